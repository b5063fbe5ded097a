package runner

import "regexp"

// An UnmodelledError says that code has done something that the simulator does not model. Then no
// seed of that code is a verdict on it, whether it has passed or failed.
type UnmodelledError struct {
	Binary string // its path
	What   string
	Suite  string
}

func (e *UnmodelledError) Error() string { return "no verdict: " + e.What }

// Voids reports whether a tally is about that code.
func (e *UnmodelledError) Voids(t *Tally) bool { return t.Job.Binary.Path == e.Binary }

// voided reports whether a job's seeds no longer count. what is [contract.Result.Unmodelled] of
// its latest seed. The first such seed stops all jobs of its binary, and the others go on.
func (r *run) voided(w *work, what string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if what != "" && r.unmodelled == nil {
		r.unmodelled = &UnmodelledError{w.tally.Job.Binary.Path, what, w.tally.Job.Scenario.Suite}
		for _, other := range r.all {
			if r.unmodelled.Voids(other.tally) {
				other.stop()
			}
		}
	}
	return r.unmodelled != nil && r.unmodelled.Voids(w.tally)
}

// outsideOfBubble matches how the runtime ends a process in which two runs, or a run and the rest
// of the process, share a channel, a timer or the like.
var outsideOfBubble = regexp.MustCompile(`(?m)^fatal error: (.*synctest.* bubble.*)`)

// limitBehind explains the death of a process if only the simulator can cause it, or returns "".
func limitBehind(output string) string {
	m := outsideOfBubble.FindStringSubmatch(output)
	if m == nil {
		return ""
	}
	return "The code shares a channel, a timer or a WaitGroup between seeds, which the simulator " +
		"can't run (" + m[1] + "). Make it in a constructor instead, such as Make."
}
