package evidence

import (
	"slices"

	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/syllabus"
	"6.824/labrpc/labtest/trace"
)

// FindInShrunk is like [Find], but for a shrunk run: one that was minimized to the faults needed
// to reproduce the failure. It also looks for a stall, which is a fault that suspends one
// goroutine to expose a race.
//
// Any stall in a shrunk run is necessary for the failure, which is not true in other runs. The
// last stall is returned as the first finding, because the other findings are its consequences.
func FindInShrunk(t *trace.Trace) []Finding {
	if !stallsAreEvidence(t) {
		return Find(t)
	}
	a := &analysis{Trace: t}
	for i, e := range slices.Backward(t.Events) {
		// Words is the description of the stall.
		if e.Text == trace.Stalled && e.Words != nil {
			a.addFinding(factNeedsStall, i, "the shrunk run fails only if %s %s", e.Node, *e.Words)
			break
		}
	}
	return slices.Concat(a.findings, Find(t))
}

// stallsAreEvidence reports whether a stall that remains in a shrunk run helps to explain the
// failure.
func stallsAreEvidence(t *trace.Trace) bool {
	// The report of a deadlock shows the lock cycle, which is a better explanation.
	if t.Footer != nil && t.Footer.Check == sim.NoDeadlock {
		return false
	}
	// Pausing a MapReduce worker causes a failure only at one exact point of its execution. A
	// stall may then survive shrinking merely because removing it would shift that timing.
	isPause := func(e trace.Event) bool { return e.Kind == trace.KindPause }
	isMapReduce := syllabus.Of(t.Header.Suite).Kind == syllabus.MapReduce
	hasPausedWorker := isMapReduce && slices.ContainsFunc(t.Events, isPause)
	return !hasPausedWorker
}
