package evidence

import (
	"encoding/json"
	"strings"
	"time"

	"6.824/labrpc/labtest/trace"
)

// Package raft/internal/rules records these facts in the trace: see sim.Breach.
var _ = []fact{
	breach("vote-not-saved"),
	breach("vote-for-an-old-term"),
	breach("vote-for-a-worse-log"),
	breach("old-term-committed"),
	breach("entries-not-saved"),
	breach("snapshot-saved-apart"),
	breach("elected-by-old-votes"),
	breach("elected-by-a-minority"),
	sign("committed-by-a-minority"), // a wrong matchIndex has the same effect
	breach("led-without-an-election"),
	breach("old-leader-obeyed"),
	breach("cut-without-conflict"),
	breach("conflicting-tail-kept"),
}

// breaches adds the findings that the rules have recorded.
func (r *run) breaches() {
	for i, e := range r.Events {
		var text string
		name, ok := strings.CutPrefix(e.Text, trace.Found)
		if ok && e.Kind == trace.Shown && json.Unmarshal(e.State, &text) == nil {
			r.note(fact{name, facts[name].breach}, i, "%s", strings.TrimSuffix(text, "."))
			if last := &r.found[len(r.found)-1]; last.event == i && e.N > 0 {
				last.At = time.Duration(e.N)
			}
		}
	}
}
