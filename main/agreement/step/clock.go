package step

import (
	"time"

	"6.824/labrpc/loop"
)

// Synchronized returns core for a protocol whose participants share a clock: the time that they
// are given is what reference returns, not the time since their incarnation began. In between, the
// machine's own clock counts; it is set again every so often, as NTP does. Time never goes back.
func Synchronized[R any](core Core[R], reference func() time.Duration,
	every time.Duration) Core[R] {
	return &synchronized[R]{core: core, reference: reference, every: every}
}

type synchronized[R any] struct {
	core      Core[R]
	reference func() time.Duration
	every     time.Duration
	next      time.Duration // when the clock is set again, by the machine's clock
	ahead     time.Duration // of the machine's clock
	now       time.Duration
}

// Step implements [Core].
func (s *synchronized[R]) Step(now time.Duration, e Event, out *Output[R]) {
	if now >= s.next {
		s.ahead, s.next = s.reference()-now, now+s.every
	}
	s.now = max(s.now, now+s.ahead)
	s.core.Step(s.now, e, out)
}

// Membership implements [Member].
func (s *synchronized[R]) Membership() Membership {
	if m, ok := s.core.(Member); ok {
		return m.Membership()
	}
	return Membership{}
}

// ReplayErr implements [Replayer].
func (s *synchronized[R]) ReplayErr() error { return replayErr(s.core) }

// Deadline implements [Core].
func (s *synchronized[R]) Deadline() time.Duration {
	if at := s.core.Deadline(); at != loop.Never {
		return at - s.ahead
	}
	return loop.Never
}
