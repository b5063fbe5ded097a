package mr

import (
	"sync/atomic"

	"6.824/mr/store"
)

// fileWatch counts a worker's file operations. Heartbeats go on while a disk hangs, so they must
// say that the worker is blocked, or it would keep its task for good.
type fileWatch struct{ begun, ended atomic.Int64 }

// pending returns the number of the operation in progress, from 1, or 0 if there is none.
func (w *fileWatch) pending() int64 {
	if n := w.begun.Load(); n > w.ended.Load() {
		return n
	}
	return 0
}

func (w *fileWatch) begin() *fileWatch {
	w.begun.Add(1)
	return w
}

func (w *fileWatch) end() { w.ended.Add(1) }

func (w *fileWatch) open(open func(string) (store.Source, error),
	name string) (store.Source, error) {
	defer w.begin().end()
	f, err := open(name)
	if err != nil {
		return nil, err
	}
	return watchedSource{f, w}, nil
}

type watchedStore struct {
	store.Store
	*fileWatch
}

func (s watchedStore) Open(name string) (store.Source, error) { return s.open(s.Store.Open, name) }

func (s watchedStore) Create(name string) (store.Sink, error) {
	defer s.begin().end()
	f, err := s.Store.Create(name)
	if err != nil {
		return nil, err
	}
	return watchedSink{f, s.fileWatch}, nil
}

func (s watchedStore) Rename(from, to string) error {
	defer s.begin().end()
	return s.Store.Rename(from, to)
}

func (s watchedStore) Sync(name string) error {
	defer s.begin().end()
	return s.Store.Sync(name)
}

func (s watchedStore) Remove(name string) error {
	defer s.begin().end()
	return s.Store.Remove(name)
}

type watchedSource struct {
	store.Source
	*fileWatch
}

func (f watchedSource) ReadAt(b []byte, offset int64) (int, error) {
	defer f.begin().end()
	return f.Source.ReadAt(b, offset)
}

type watchedSink struct {
	store.Sink
	*fileWatch
}

func (f watchedSink) Write(b []byte) (int, error) {
	defer f.begin().end()
	return f.Sink.Write(b)
}

func (f watchedSink) Close() error {
	defer f.begin().end()
	return f.Sink.Close()
}
