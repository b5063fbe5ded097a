package agreetest

import (
	"time"

	"6.824/main/agreement/step"
)

// twins are two correct replicas with one identity.
type twins[R any] struct {
	id    step.ID
	two   [2]step.Core[R]
	knows func(twin int, id step.ID) bool
}

// NewTwins returns a liar that is two correct replicas with one identity (Bano et al., "Twins: BFT
// Systems Made Robust", OPODIS 2021). The last replicas lie, as many as liars says. Of the others,
// the first twin knows those with even IDs and the second twin the rest. Each does what is right,
// but together they contradict themselves. They forget everything when they crash.
func NewTwins[R any](p Peer, liars int, boot func() step.Core[R]) step.Core[R] {
	return &twins[R]{p.ID, [2]step.Core[R]{boot(), boot()}, func(twin int, id step.ID) bool {
		return int(id) >= p.Replicas || (int(id) < p.Replicas-liars && int(id)%2 == twin)
	}}
}

// Deadline implements [step.Core].
func (t *twins[R]) Deadline() time.Duration {
	return min(t.two[0].Deadline(), t.two[1].Deadline())
}

// Step implements [step.Core].
func (t *twins[R]) Step(now time.Duration, e step.Event, out *step.Output[R]) {
	for i, twin := range t.two {
		if e.Message != nil && !t.knows(i, e.From) {
			continue
		}
		for events := []step.Event{e}; len(events) > 0; events = events[1:] {
			var said step.Output[R]
			twin.Step(now, events[0], &said)
			for _, m := range said.Messages {
				if m.To == t.id {
					events = append(events, step.Event{From: t.id, Message: m.Body})
				} else if t.knows(i, m.To) {
					out.Send(m.To, m.Body)
				}
			}
		}
	}
}
