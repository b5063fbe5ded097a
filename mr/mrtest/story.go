package mrtest

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/mr"
)

// newNarrator returns a function that turns the coordinator's events into lines of a timeline.
func newNarrator() func(sim.Event) contract.Message {
	return func(e sim.Event) contract.Message {
		ch, ok := e.State.(mr.Change)
		if !ok {
			return contract.Message{}
		}
		what := contract.Term(ch.What)
		if ch.What != "over" && ch.What != "resumed" {
			what = contract.Say("%v: %s, attempt %v of %s", ch.ID, what, ch.Attempt, ch.Worker)
		}
		return contract.Join(": ", what, contract.Verbatim(ch.Text))
	}
}
