package evidence

import (
	"time"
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

// The suites of the sharded stores record this.
var _ = sign("served-without-the-shard")

// The suite for the course's MapReduce records these when a check fails: see mr/mrtest/lab1.
var _ = []fact{
	sign("finished-file-emptied"), sign("file-written-by-two"), sign("unfinished-file-read"),
	sign("file-read-before-it-exists"), sign("file-read-after-its-removal"),
	sign("used-file-removed"), sign("file-replaced-by-a-shorter-one"), sign("unfinished-output"),
	sign("late-report"), sign("worker-left-early"), sign("reduce-before-the-maps-end"),
	sign("file-never-mapped"), sign("key-never-reduced"), sign("values-lost"),
	sign("values-repeated"), sign("result-in-no-file"), sign("standstill-after-a-failure"),
}

// breaches adds the findings that the rules have recorded.
func (r *run) breaches() {
	for i, e := range r.Events {
		if e.Finding != "" && e.Words != nil {
			r.note(fact{e.Finding, facts[e.Finding].breach}, i, "%s", *e.Words)
			if last := &r.found[len(r.found)-1]; last.event == i && e.N > 0 {
				last.At = time.Duration(e.N)
			}
		}
	}
}
