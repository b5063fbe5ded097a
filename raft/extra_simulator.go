package raft

import (
	"fmt"
	"time"

	"6.824/labrpc/loop"
	"6.824/raft/consensus"
)

// This file has all that a peer does differently in a simulation, or only for its tests.

// NewCoursePersister returns a Persister on a simulated disk that stands in for the course's:
// unlike with [NewPersister], a majority of empty servers founds a cluster.
func NewCoursePersister(s Storage) *Persister { return &Persister{disk: s} }

// A probe is a [Host] through which the references' suites reach into a peer: see internal/limits.
type probe interface {
	// Tune changes settings of the node that Config does not offer.
	Tune(*consensus.Config)
	// Miscounted reports a counter that differs from what it counts.
	Miscounted(error)
}

// auditInTests compares the driver's counters with what they count, and tells a probe of any
// difference. A counter that leaks does no harm at first, and then makes the peer busy for ever.
func (x *extraDriver) auditInTests() {
	p, ok := x.d.rf.config.Host.(probe)
	if !ok {
		return
	}
	check := func(name string, counted, actual int) {
		if counted != actual {
			p.Miscounted(fmt.Errorf("counts %d %s, but has %d", counted, name, actual))
		}
	}
	starts := 0
	for _, queued := range x.admission.queue {
		if queued.waiter != nil {
			starts++
		}
	}
	check("waiting calls of Start", x.admission.starts, starts)

	a := x.d.rf.applier
	a.mu.Lock()
	defer a.mu.Unlock()
	if len(a.queue) == 0 && len(a.batch) == 0 {
		check("unapplied bytes", int(a.bytes.Load()), 0)
	}
}

// keepRunRepeatable lets virtual time pass after a background write that has taken none. The event
// of its end would otherwise race with the other events of this instant.
func (s *slowDisk) keepRunRepeatable() {
	if s.d.journal.LastWriteTime() == 0 {
		time.Sleep(time.Nanosecond)
	}
}

// isSimulated reports whether the peer runs on a simulated machine.
func (rf *Raft) isSimulated() bool { return rf.config.Host != loop.Real }
