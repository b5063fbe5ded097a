package runner

import "regexp"

// An UnmodelledError reports that the code under test did something that the simulator does not
// model. This invalidates all results of that test binary, passes as well as failures.
type UnmodelledError struct {
	Binary      string // path of the test binary
	Description string // description of what the code did
	Suite       string // name of the suite that was running
}

func (e *UnmodelledError) Error() string { return "no verdict: " + e.Description }

// Invalidates reports whether tally comes from the affected binary.
func (e *UnmodelledError) Invalidates(tally *Tally) bool {
	return tally.Job.Binary.Path == e.Binary
}

// recordUnmodelled records unmodelled behavior in job, and stops all jobs of the same binary. It
// does nothing if description is "", or if the run already has such an error.
func (s *scheduler) recordUnmodelled(job Job, description string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if description == "" || s.unmodelled != nil {
		return
	}
	s.unmodelled = &UnmodelledError{
		Binary:      job.Binary.Path,
		Description: description,
		Suite:       job.Scenario.Suite,
	}
	for _, state := range s.jobs {
		if s.unmodelled.Invalidates(state.tally) {
			state.stop()
		}
	}
}

// isInvalidated reports whether an [UnmodelledError] has made the job's results meaningless.
func (s *scheduler) isInvalidated(state *jobState) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.unmodelled != nil && s.unmodelled.Invalidates(state.tally)
}

// synctestError matches errors such as "fatal error: send on synctest channel from outside
// bubble". Each seed runs in a bubble of package testing/synctest, and the Go runtime ends the
// process if a channel, timer or WaitGroup is used outside the bubble that created it.
var synctestError = regexp.MustCompile(`(?m)^fatal error: (.*synctest.* bubble.*)`)

// explainUnmodelledCrash returns advice for the student if output shows a crash that can happen
// only in the simulator. Otherwise it returns "".
func explainUnmodelledCrash(output string) string {
	groups := synctestError.FindStringSubmatch(output)
	if groups == nil {
		return ""
	}
	return "The code shares a channel, a timer or a WaitGroup between seeds, which the simulator " +
		"can't run (" + groups[1] + "). Make it in a constructor instead, such as Make."
}
