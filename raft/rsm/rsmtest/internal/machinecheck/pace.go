package machinecheck

import (
	"math/rand/v2"
	"syscall"
	"time"
)

// How time passes within a history. A correct machine may loop over every tick that has passed, so
// histories are drawn in the order of growing pauses, until the machine gets slow.

// longestHistory bounds the sum of a history's pauses.
const longestHistory = 90 * 24 * time.Hour

// pauseBound returns the bound on the pauses of a search's i-th trial: from a second to six days,
// so that some trials suit a lease of a second, and others one of a week.
func pauseBound(i int) time.Duration { return time.Second << i }

// randomPauses returns a function that pauses at every fourth call, on average.
func randomPauses(r *rand.Rand, clock Clock, bound time.Duration) func() {
	left := longestHistory
	return func() {
		if r.IntN(4) == 0 {
			pause := time.Duration(r.Int64N(int64(bound)))
			left -= pass(clock, min(pause, left))
		}
	}
}

// slowedByPauses reports whether a trial takes much longer than its operations at one instant. Only
// real time shows that. A busy computer can only add to it, so one fast try of many decides.
func (s *Subject) slowedByPauses(t trial) bool {
	const tries, factor, slack = 40, 3, 500 * time.Microsecond
	instant, mistake := s.redraw(t)
	if mistake != nil {
		return false
	}
	usual := s.timeOf(instant)
	for range tries {
		usual = min(usual, s.timeOf(instant))
		if s.timeOf(t) <= factor*usual+slack {
			return false
		}
	}
	return true
}

// timeOf returns the real time in which a new machine executes a trial.
func (s *Subject) timeOf(t trial) time.Duration {
	e := &experiment{subject: s} // the rules will find its mistake, if any
	begun := realTime()
	e.newMachine("a", t.ops(early, late, probe))
	return realTime().Sub(begun)
}

// realTime is time.Now for the computer's clock, also in a simulation.
func realTime() time.Time {
	var now syscall.Timeval
	_ = syscall.Gettimeofday(&now) // fails in WebAssembly, where no trial then counts as slow
	return time.Unix(now.Unix())
}

// leaveOut notes that a search has left out the trials from a bound on their pauses.
func (s *Subject) leaveOut(bound time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.leftOut == 0 || bound < s.leftOut {
		s.leftOut = bound
	}
}

// LeftOut returns the lowest bound on pauses at which a search has stopped, or 0 if none has.
func (s *Subject) LeftOut() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.leftOut
}
