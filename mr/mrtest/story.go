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
		return contract.Join(": ", describeChange(ch), contract.Verbatim(ch.Text))
	}
}

// describeChange says what the coordinator does.
func describeChange(ch mr.Change) contract.Message {
	var action contract.Message
	switch ch.What {
	case "over":
		return contract.Say("ends the job")
	case "resumed":
		return contract.Say("resumes the job")
	case "handed out":
		action = contract.Say("gives %v to %s", ch.ID, ch.Worker)
	case "finished":
		action = contract.Say("accepts %v from %s", ch.ID, ch.Worker)
	case "refused":
		action = contract.Say("refuses %v from %s", ch.ID, ch.Worker)
	case "failed":
		action = contract.Say("learns that %v failed at %s", ch.ID, ch.Worker)
	case "committed":
		action = contract.Say("commits the output of %v", ch.ID)
	case "not committed":
		action = contract.Say("fails to commit the output of %v", ch.ID)
	default:
		action = contract.Say("%v: %s", ch.ID, ch.What)
	}
	return contract.Say("%s (attempt %v)", action, ch.Attempt)
}
