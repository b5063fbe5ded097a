package rsmtest

import (
	"bytes"
	"encoding/gob"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"
)

// A shelf is a machine that can be made with one of the usual mistakes.
type shelf struct {
	stock
	variant variant
	cache   map[string]int
	lastPut time.Time
}

type stock struct {
	Counts  map[string]int
	Recent  []int
	Tickets int
	Padding string
}

type variant int

const (
	inJSON variant = iota
	inGob
	paddedSnapshot

	restoreMerges
	restoreKeepsCache
	restoreLeavesNil
	restoreClearsCaptured
	restoreFails
	snapshotLacksField
	applyRangesOverMap
	applyRollsDice
	applyStoresTime
	applyStoresYear
	applyExpires
	readRangesOverMap
	readExpires
	readSorts
	readTellsYear
	applyChecksDeadline
	captureSharesSlice
	captureResets
	captureExpires
	startsFromClock
	resultSharesSlice
	resultHasError
)

type shelfOp struct {
	Kind, Key string
	N         int
}

type shelfResult struct {
	N    int
	List []int
	Err  error
}

func (v variant) newShelf() *shelf {
	s := &shelf{variant: v, cache: map[string]int{},
		stock: stock{Counts: map[string]int{}, Recent: make([]int, 3)}}
	if v == startsFromClock {
		s.Tickets = time.Now().Nanosecond()
	}
	return s
}

// drawShelfOp returns a function that draws operations on so many keys.
func drawShelfOp(keys int) func(*rand.Rand) (shelfOp, bool) {
	kinds := []string{"get", "first", "recent", "put", "put", "delete", "evict", "ticket"}
	return func(r *rand.Rand) (shelfOp, bool) {
		kind := r.IntN(len(kinds))
		return shelfOp{kinds[kind], fmt.Sprint("k", r.IntN(keys)), 1 + r.IntN(99)}, kind < 3
	}
}

func (s *shelf) firstKey(inAnyOrder bool) string {
	keys := append(slices.Collect(maps.Keys(s.Counts)), "none")
	if inAnyOrder {
		return keys[0]
	}
	return slices.Min(keys)
}

func (s *shelf) expired() bool { return !s.lastPut.IsZero() && time.Since(s.lastPut) > time.Hour }

func (s *shelf) Apply(o shelfOp) (r shelfResult) {
	clear(s.cache)
	s.Counts = maps.Clone(s.Counts) // Capture does not copy the map
	if s.variant == applyExpires && s.expired() {
		clear(s.Counts)
	}
	switch o.Kind {
	case "put":
		s.put(o.Key, o.N)
	case "delete":
		if s.variant == resultHasError && s.Counts[o.Key] == 0 {
			r.Err = errors.New("no such key")
		}
		delete(s.Counts, o.Key)
	case "evict":
		delete(s.Counts, s.firstKey(s.variant == applyRangesOverMap))
	case "ticket":
		s.Tickets++
		r.N = s.Tickets
	}
	return r
}

func (s *shelf) put(key string, n int) {
	s.Recent[n%len(s.Recent)] = n
	s.lastPut = time.Now()
	switch s.variant {
	case applyRollsDice:
		n = rand.IntN(6)
	case applyStoresTime:
		n = time.Now().Nanosecond()
	case applyChecksDeadline:
		n = time.Now().Compare(time.Unix(int64(n), 0))
	case applyStoresYear:
		n = time.Now().Year()
	}
	s.Counts[key] = n
}

func (s *shelf) Read(o shelfOp) shelfResult {
	switch {
	case s.variant == readExpires && s.expired():
		return shelfResult{}
	case s.variant == readTellsYear:
		return shelfResult{N: time.Now().Year()}
	case o.Kind == "first":
		return shelfResult{N: s.Counts[s.firstKey(s.variant == readRangesOverMap)]}
	case o.Kind == "recent" && s.variant == resultSharesSlice:
		return shelfResult{List: s.Recent}
	case o.Kind == "recent":
		if s.variant == readSorts {
			slices.Sort(s.Recent)
		}
		return shelfResult{List: slices.Clone(s.Recent)}
	}
	if _, cached := s.cache[o.Key]; !cached {
		s.cache[o.Key] = s.Counts[o.Key]
	}
	return shelfResult{N: s.cache[o.Key]}
}

func (s *shelf) Capture() func() ([]byte, error) {
	now := stock{Counts: s.Counts, Recent: slices.Clone(s.Recent), Tickets: s.Tickets}
	switch s.variant {
	case captureSharesSlice:
		now.Recent = s.Recent
	case snapshotLacksField:
		now.Tickets = 0
	case captureExpires:
		if s.expired() {
			now.Counts = map[string]int{}
		}
	case captureResets:
		s.Tickets = 0
	case paddedSnapshot:
		now.Padding = fmt.Sprint(time.Now(), make([]int, rand.IntN(20)))
	}
	return func() ([]byte, error) {
		if s.variant != inGob {
			return json.Marshal(now)
		}
		var b bytes.Buffer
		err := gob.NewEncoder(&b).Encode(now)
		return b.Bytes(), err
	}
}

func (s *shelf) Restore(snapshot []byte) error {
	old := s.Counts
	s.stock = s.variant.newShelf().stock
	if s.variant != restoreKeepsCache {
		clear(s.cache)
	}
	switch s.variant {
	case inGob:
		return gob.NewDecoder(bytes.NewReader(snapshot)).Decode(&s.stock)
	case restoreMerges:
		s.Counts = maps.Clone(old)
	case restoreClearsCaptured:
		clear(old)
	case restoreLeavesNil:
		s.cache = nil
	case restoreFails:
		snapshot = snapshot[1:]
	}
	return json.Unmarshal(snapshot, &s.stock)
}
