package evidence

import (
	"slices"

	"6.824/labrpc/labtest/trace"
)

// FindInShrunk is [Find] for a run that has been shrunk completely. If a stall remains, the
// failure needs it, so its finding comes first: the others are its consequences. In other runs,
// stalls are no evidence.
func FindInShrunk(t *trace.Trace) []Finding {
	if t.Footer != nil && t.Footer.Check == "no deadlock" { // the cycle of locks explains more
		return Find(t)
	}
	// A pause of a MapReduce worker must hit one exact step, so a stall may remain only because it
	// preserves the timing.
	if t.Header.Suite == "mr" &&
		slices.ContainsFunc(t.Events,
			func(e trace.Event) bool { return e.Kind == trace.KindPause }) {
		return Find(t)
	}
	r := &run{Trace: t}
	for i, e := range slices.Backward(t.Events) {
		if e.Text == trace.Stalled && e.Words != nil {
			r.note(factNeedsStall, i, "the shrunk run fails only if %s %s", e.Node, *e.Words)
			break
		}
	}
	return slices.Concat(r.found, Find(t))
}
