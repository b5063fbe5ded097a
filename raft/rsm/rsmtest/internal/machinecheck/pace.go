package machinecheck

import (
	"math/rand/v2"
	"slices"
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

// timeLimit returns how long a machine may take for a trial with pauses, given some without. Only
// real time shows that a machine is slow.
func (s *Subject) timeLimit(withoutPauses []trial) time.Duration {
	const factor, slack, noLimit = 3, 500 * time.Microsecond, time.Hour
	longest := slices.MaxFunc(withoutPauses, func(a, b trial) int { return len(a) - len(b) })
	usual := min(s.timeOf(longest, noLimit), s.timeOf(longest, noLimit))
	return factor*usual + slack
}

// isSlow reports whether a trial takes longer than limit. A busy computer can only add to its time,
// so one fast try of many decides.
func (s *Subject) isSlow(t trial, limit time.Duration) bool {
	const tries, patience = 40, 300 * time.Millisecond
	var spent time.Duration
	for try := 0; try < tries && (try < 2 || spent < patience); try++ {
		took := s.timeOf(t, limit)
		if took <= limit {
			return false
		}
		spent += took
	}
	return true
}

// timeOf returns the real time in which a new machine executes a trial, and restores its own
// snapshot. It gives up once that is over limit.
func (s *Subject) timeOf(t trial, limit time.Duration) time.Duration {
	e := &experiment{subject: s} // the rules will find its mistake, if any
	m := e.newMachine("a", nil)
	begun := realTime()
	for _, step := range t {
		m.do(step.op)
		if took := realTime().Sub(begun); took > limit {
			return took
		}
	}
	m.restore(m.snapshot())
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
