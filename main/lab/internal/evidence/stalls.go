package evidence

import (
	"encoding/json"
	"slices"

	"6.824/labrpc/labtest/trace"
)

var stallNeeded = breach("needs-a-stall")

// FindInShrunk is [Find] for a run that shrinking could make no smaller. A stall that is left is
// one without which the check holds, and comes first: what else went wrong follows from it.
func FindInShrunk(t *trace.Trace) []Finding {
	r := &run{Trace: t}
	for i, e := range t.Events {
		var text string
		if e.Kind == trace.Shown && e.Text == trace.Stalled && json.Unmarshal(e.State, &text) == nil {
			r.note(stallNeeded, i, "the shrunk run fails only if %s %s", e.Node, text)
		}
	}
	return slices.Concat(r.found, Find(t))
}
