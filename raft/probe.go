package raft

import (
	"fmt"

	"6.824/raft/consensus"
)

// A probe is a [Host] through which the references' suites reach into a peer: see internal/limits.
type probe interface {
	// Tune changes settings of the node that Config does not offer.
	Tune(*consensus.Config)
	// Miscounted reports a counter that differs from what it counts.
	Miscounted(error)
}

// audit compares the driver's counters with what they count, and tells the probe of a difference.
// A counter that leaks does no harm at first, and then makes the peer busy for ever.
func (d *driver) audit(p probe) {
	check := func(name string, counted, actual int) {
		if counted != actual {
			p.Miscounted(fmt.Errorf("counts %d %s, but has %d", counted, name, actual))
		}
	}
	status, uncommitted := d.node.Status(), 0
	for index := status.CommitIndex + 1; index <= status.LastIndex; index++ {
		entry := consensus.Apply{Data: d.entry(index).Data}
		uncommitted += entry.Size()
	}
	check("uncommitted bytes", d.node.Uncommitted(), uncommitted)

	starts := 0
	for _, queued := range d.admission.queue {
		if queued.waiter != nil {
			starts++
		}
	}
	check("waiting calls of Start", d.admission.starts, starts)

	a := d.rf.applier
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.idle {
		check("unapplied bytes", int(a.bytes.Load()), 0)
	}
}
