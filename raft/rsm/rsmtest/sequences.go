package rsmtest

import (
	"maps"
	"slices"
	"sync"
)

// Sequences track the values of a store's keys while clients use it. Between two writes of a key
// that don't overlap, a read must see one certain value. The linearizability checker finds that
// out, too, but only after the run. The zero value is for an empty store.
type Sequences struct {
	mu   sync.Mutex
	keys map[string]*sequence
}

// sequence is the state of one key.
type sequence struct {
	value   string // "" if the key does not exist
	unclear bool   // value is not certain
	writing int    // writes in progress
	writes  int    // writes begun
}

func (s *Sequences) of(key string) *sequence {
	if s.keys == nil {
		s.keys = map[string]*sequence{}
	}
	if s.keys[key] == nil {
		s.keys[key] = &sequence{}
	}
	return s.keys[key]
}

// Write begins a write. Call done when the write has succeeded, with a function that returns the
// new value, and whether that is certain even if the old one is not.
func (s *Sequences) Write(key string) (done func(becomes func(old string) (value string,
	certain bool))) {
	s.mu.Lock()
	defer s.mu.Unlock()
	k := s.of(key)
	k.writes++
	k.writing++
	mine := k.writes
	alone := k.writing == 1
	return func(becomes func(string) (string, bool)) {
		s.mu.Lock()
		defer s.mu.Unlock()
		k.writing--
		value, certain := becomes(k.value)
		k.value = value
		if !alone || k.writes != mine {
			k.unclear = true
		} else if certain {
			k.unclear = false
		}
	}
}

// Read begins a read. Call want when the read has succeeded: it returns the value that the read
// must have returned, if that is certain.
func (s *Sequences) Read(key string) (want func() (value string, certain bool)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	k := s.of(key)
	before := k.writes
	quiet := k.writing == 0
	return func() (string, bool) {
		s.mu.Lock()
		defer s.mu.Unlock()
		return k.value, quiet && k.writes == before && !k.unclear
	}
}

// Keys returns the keys that clients have used, in order.
func (s *Sequences) Keys() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Sorted(maps.Keys(s.keys))
}
