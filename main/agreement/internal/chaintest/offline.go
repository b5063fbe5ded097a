package chaintest

import (
	"time"

	"6.824/main/agreement/step"
)

// Offline is a number of replicas that run without a network: every message arrives at once. So an
// attacker can make a whole history in no time, and a test can count messages.
type Offline[R any] struct {
	Cores []step.Core[R]
	Sent  func(m step.Message) // is called for each message between two replicas; may be nil
	Seen  func(event any)      // is called for each event that a replica reports; may be nil
	Now   time.Duration
}

// Run runs the replicas until a time, which passes in ticks.
func (o *Offline[R]) Run(until, tick time.Duration) {
	for ; o.Now < until; o.Now += tick {
		for id := range o.Cores {
			o.Deliver(step.ID(id), step.Event{From: step.ID(id)})
		}
	}
}

// Deliver handles an event and everything that follows from it.
func (o *Offline[R]) Deliver(id step.ID, e step.Event) {
	var out step.Output[R]
	o.Cores[id].Step(o.Now, e, &out)
	for _, event := range out.Events {
		if o.Seen != nil {
			o.Seen(event)
		}
	}
	for _, m := range out.Messages {
		if m.To < 0 || int(m.To) >= len(o.Cores) {
			continue // a client
		}
		if m.To != id && o.Sent != nil {
			o.Sent(m)
		}
		o.Deliver(m.To, step.Event{From: id, Message: m.Body})
	}
}
