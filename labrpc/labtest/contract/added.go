package contract

import (
	"maps"
	"slices"
	"strings"
)

// The counters of a run whose scenario has stopped under the faults of -lab.inject.
const (
	Unjudged  = "not judged: " // followed by the check at which it has stopped
	Recovered = "progress after the added faults"
)

// SetAside says which checks were not judged in runs with these sums of counters, if any.
func SetAside(sums map[string]int64) Message {
	var checks []Message
	var stopped int64
	for _, counter := range slices.Sorted(maps.Keys(sums)) {
		if check, ok := strings.CutPrefix(counter, Unjudged); ok {
			checks, stopped = append(checks, Term(check)), stopped+sums[counter]
		}
	}
	if stopped == 0 {
		return Message{}
	}
	return Say("not judged, since the added faults can break it in correct code: %s. "+
		"Seeds that stopped there: %d; of those, seen to make progress after the faults: %d. "+
		"Invariants and answers were checked throughout.",
		Join("; ", checks...), stopped, sums[Recovered])
}
