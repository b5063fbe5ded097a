package mr_test

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"6.824/labrpc/labtest/sim"
	"6.824/mr"
	"6.824/mr/store"
)

// limits are those of all workers in one run. A zero field keeps the default. A scenario's small
// input never fills the default buffer, so spills and their merges would never meet a fault.
type limits struct {
	Memory int // see mr.WorkerConfig; 1 spills each pair, and 600 about every fourth
}

// drawLimits returns the limits of a run. Seed 1 keeps the defaults, since the manual shows its
// runs.
func drawLimits(w *sim.World) limits {
	if w.Seed() == 1 || !w.Varies() {
		return limits{}
	}
	memory := []int{0, 0, 1, 600, 2000, 2000}
	r := w.Rand("limits of " + w.Scenario())
	return limits{Memory: memory[r.IntN(len(memory))]}
}

// apply gives the limits to a worker, and writes them into the trace.
func (l limits) apply(cfg *mr.WorkerConfig, p *sim.Process) {
	if l != (limits{}) {
		p.Show("limits", l)
	}
	cfg.Memory = l.Memory
}

// checkAtRest fails the run if a process that has finished its work still counts some as open.
func (r reference) checkAtRest(p *sim.Process, miscounted ...error) {
	if err := errors.Join(miscounted...); err != nil && p.Alive() {
		r.world.Errorf("%s is at rest, but %v", p.Name(), err)
	}
}

// countingStore counts the files that are open.
type countingStore struct {
	store.Store
	open atomic.Int64
}

func (s *countingStore) miscounted() error {
	if n := s.open.Load(); n != 0 {
		return fmt.Errorf("%d files are open", n)
	}
	return nil
}

// opened counts a file as open, until the first call of closed.
func (s *countingStore) opened() (closed func()) {
	s.open.Add(1)
	return sync.OnceFunc(func() { s.open.Add(-1) })
}

func (s *countingStore) Open(name string) (store.Source, error) {
	return s.count(s.Store.Open(name))
}

// count takes the results of a function that opens a file for reading.
func (s *countingStore) count(f store.Source, err error) (store.Source, error) {
	if err != nil {
		return nil, err
	}
	return countedSource{f, s.opened()}, nil
}

func (s *countingStore) Create(name string) (store.Sink, error) {
	f, err := s.Store.Create(name)
	if err != nil {
		return nil, err
	}
	return countedSink{f, s.opened()}, nil
}

type countedSource struct {
	store.Source
	closed func()
}

func (f countedSource) Close() error {
	f.closed()
	return f.Source.Close()
}

type countedSink struct {
	store.Sink
	closed func()
}

func (f countedSink) Close() error {
	f.closed()
	return f.Sink.Close()
}
