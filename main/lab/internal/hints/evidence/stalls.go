package evidence

import (
	"slices"

	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// FindInShrunk is [Find] for a run from which shrinking has removed every fault that the failure
// does not need. It also looks for a stall: a fault that suspends one goroutine, to expose a race.
//
// If a stall remains, the failure needs it. The last stall then becomes the first finding, since
// the other findings are its consequences. In a run that is not shrunk, a stall proves nothing.
func FindInShrunk(t *trace.Trace) []Finding {
	if !stallsAreEvidence(t) {
		return Find(t)
	}
	a := &analysis{Trace: t}
	for i, e := range slices.Backward(t.Events) {
		if e.Text == trace.Stalled && e.Words != nil {
			a.addFinding(factNeedsStall, i, "the shrunk run fails only if %s %s", e.Node, *e.Words)
			break
		}
	}
	return slices.Concat(a.findings, Find(t))
}

// stallsAreEvidence reports whether a stall that remains in a shrunk run helps to explain it.
func stallsAreEvidence(t *trace.Trace) bool {
	// The report of a deadlock shows the cycle of locks, which explains more.
	if t.Footer != nil && t.Footer.Check == sim.NoDeadlock {
		return false
	}
	// A pause of a MapReduce worker must hit one exact step, so a stall may remain only because it
	// preserves the timing.
	isPause := func(e trace.Event) bool { return e.Kind == trace.KindPause }
	hasPausedWorker := t.Header.Suite == "mr" && slices.ContainsFunc(t.Events, isPause)
	return !hasPausedWorker
}
