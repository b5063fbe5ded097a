// Package watchdog tells a worker that its task hangs. A worker's heartbeats go on while its task
// is blocked, in a file operation or in a function of the job. They must say so, or the worker
// would keep the task forever.
//
// The worker does all its file operations through a [Watch], and calls [Watch.Advance] for its
// other steps. Before each heartbeat, it calls [Watch.Blocked] and [Watch.Quiet].
package watchdog

import (
	"sync"
	"sync/atomic"
	"time"

	"6.824/mr/store"
)

// A Watch counts file operations, and takes overlapping ones for one. The zero Watch is ready for
// use.
type Watch struct {
	begun, ended atomic.Int64
	advanced     atomic.Bool // there was a step since the latest call of Quiet

	mu         sync.Mutex
	previous   int64     // the latest operation, from 1, that Blocked found in progress
	reported   int64     // the latest operation that was reported as blocked
	quietSince time.Time // when Quiet last found a new step
}

// Advance records a step of the task, such as a record or an emitted pair. Each read or write of
// a file is a step, too.
func (w *Watch) Advance() {
	if !w.advanced.Load() { // far cheaper than a store, and this runs for every pair
		w.advanced.Store(true)
	}
}

// Quiet returns how long the task has gone without a step. It is too low by up to the time between
// two calls.
func (w *Watch) Quiet() time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	if advanced := w.advanced.Swap(false); advanced || w.quietSince.IsZero() {
		w.quietSince = time.Now()
	}
	return time.Since(w.quietSince)
}

// Store returns s with its operations counted, including those on the files that it opens.
func (w *Watch) Store(s store.Store) store.Store { return watchedStore{s, w} }

// Blocked reports whether one operation has been in progress since the previous call of Blocked,
// and whether this is the first report of that operation.
func (w *Watch) Blocked() (blocked, first bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	n := w.begun.Load()
	if n <= w.ended.Load() {
		return false, false
	}
	if n != w.previous {
		w.previous = n
		return false, false
	}
	first, w.reported = n != w.reported, n
	return true, first
}

// Open opens a file with open. It counts that operation, and each read of the file.
func (w *Watch) Open(open func(string) (store.Source, error), name string) (store.Source, error) {
	defer w.begin().end()
	f, err := open(name)
	if err != nil {
		return nil, err
	}
	return watchedSource{f, w}, nil
}

// begin and end enclose an operation: defer w.begin().end().
func (w *Watch) begin() *Watch {
	w.begun.Add(1)
	return w
}

func (w *Watch) end() { w.ended.Add(1) }

type watchedStore struct {
	store.Store
	watch *Watch
}

func (s watchedStore) Open(name string) (store.Source, error) {
	return s.watch.Open(s.Store.Open, name)
}

func (s watchedStore) Create(name string) (store.Sink, error) {
	defer s.watch.begin().end()
	f, err := s.Store.Create(name)
	if err != nil {
		return nil, err
	}
	return watchedSink{f, s.watch}, nil
}

func (s watchedStore) Rename(from, to string) error {
	defer s.watch.begin().end()
	return s.Store.Rename(from, to)
}

func (s watchedStore) Sync(name string) error {
	defer s.watch.begin().end()
	return s.Store.Sync(name)
}

func (s watchedStore) Remove(name string) error {
	defer s.watch.begin().end()
	return s.Store.Remove(name)
}

type watchedSource struct {
	store.Source
	watch *Watch
}

func (f watchedSource) ReadAt(b []byte, offset int64) (int, error) {
	defer f.watch.begin().end()
	f.watch.Advance()
	return f.Source.ReadAt(b, offset)
}

type watchedSink struct {
	store.Sink
	watch *Watch
}

func (f watchedSink) Write(b []byte) (int, error) {
	defer f.watch.begin().end()
	f.watch.Advance()
	return f.Sink.Write(b)
}

func (f watchedSink) Close() error {
	defer f.watch.begin().end()
	return f.Sink.Close()
}
