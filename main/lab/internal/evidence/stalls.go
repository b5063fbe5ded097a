package evidence

import (
	"encoding/json"
	"slices"

	"6.824/labrpc/labtest/trace"
)

var (
	stalled     = sign("goroutines-stalled")
	stallNeeded = breach("needs-a-stall")
)

// FindInShrunk is [Find] for a run that shrinking could make no smaller. A stall that is left is
// one without which the check holds, and comes first: what else went wrong follows from it.
func FindInShrunk(t *trace.Trace) []Finding {
	r := &run{Trace: t}
	r.stall(stallNeeded, "the shrunk run fails only if %s %s")
	return slices.Concat(r.found, Find(t))
}

// stall notes the last stall of the run. The format takes its node and its description.
func (r *run) stall(f fact, format string) {
	if r.Footer != nil && r.Footer.Check == "no deadlock" { // its cycle says more
		return
	}
	for i, e := range slices.Backward(r.Events) {
		var text string
		if e.Text == trace.Stalled && json.Unmarshal(e.State, &text) == nil {
			r.note(f, i, format, e.Node, text)
			return
		}
	}
}
