// Package marker keeps a file whose name says whether an attempt is inside a call of Map or Reduce.
// The file outlives a worker that dies, and so tells the coordinator whether a record may be to
// blame (§4.6).
//
// A marker can only prove a record innocent. The store may refuse the file or lose it with the
// worker, and a user's own worker may keep none.
package marker

import (
	"errors"
	"io/fs"
	"sync/atomic"

	"6.824/labgob/wal"
	"6.824/mr/store"
)

// The endings of a marker's name, during a call of Map or Reduce and at other times.
const (
	BusySuffix = ".marker"
	IdleSuffix = ".marker.idle"
)

// A Marker is the marker of one attempt. It is safe for concurrent use.
type Marker struct {
	store     store.Store
	output    string
	connected func() bool
	inRecord  atomic.Bool

	lock chan struct{} // guards name; waiting for a mutex would stop a simulation's clock
	name string        // the file's current name; "" if there is no file
}

// New returns the marker of the attempt that writes the named output. It has no file yet.
//
// A worker that is cut off passes for dead, although its record has not killed it. So the marker is
// idle whenever connected reports false.
func New(s store.Store, output string, connected func() bool) *Marker {
	return &Marker{store: s, output: output, connected: connected, lock: make(chan struct{}, 1)}
}

// Set records whether Map or Reduce is running.
func (m *Marker) Set(inRecord bool) {
	m.inRecord.Store(inRecord)
	m.Update()
}

// Update gives the file the right name. After an error, the next call tries again. The file
// outlasts the attempt, since the coordinator may look at it again after later deaths.
func (m *Marker) Update() {
	m.lock <- struct{}{}
	defer func() { <-m.lock }()
	name := m.output + IdleSuffix
	if m.inRecord.Load() && m.connected() {
		name = m.output + BusySuffix
	}
	if name == m.name {
		return
	}
	var err error
	if m.name == "" {
		err = m.create(name)
	} else {
		err = m.store.Rename(m.name, name)
	}
	switch {
	case err == nil, m.name == "" && errors.Is(err, fs.ErrExist):
		m.name = name
	case errors.Is(err, store.ErrNotExist):
		m.name = ""
	}
}

// create creates an empty file.
func (m *Marker) create(name string) error {
	f, err := m.store.Create(name)
	if err != nil {
		return err
	}
	_ = f.Close() // the file may exist all the same, so its name must be kept up to date
	return nil
}

// MayBeInRecord reports whether the attempt that writes the named output is known to have no idle
// marker.
func MayBeInRecord(s store.Store, output string) bool {
	err := wal.Await(0, func() error {
		_, err := store.ReadFile(s, output+IdleSuffix)
		return err
	})
	return errors.Is(err, store.ErrNotExist)
}
