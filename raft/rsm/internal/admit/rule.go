package admit

import (
	"iter"
	"time"
)

// tooSlow reports whether the caller of an operation may be gone before the answer. c.mu is held.
func (c *Control) tooSlow(kind Kind, size int, now, deadline time.Time) bool {
	l, other := &c.lanes[kind], &c.lanes[1-kind]
	if l.admitted.calls == 0 {
		return false
	}
	w := waits{pace: &l.pace, shared: other.pace.workFor(other.admitted), backlog: c.limits.Backlog,
		spare: deadline.Sub(now) - l.pace.least, afterRefusal: deadline.Before(l.refusesUntil)}
	admitted := l.admitted.seenBy(size)
	all := l.admitted.plus(l.pausing).seenBy(size)
	// There is an overload if calls are being held back, and not all of them can be served in time.
	// The queue may then use a third of the time to spare: a snapshot can make it take twice as
	// long. Otherwise it may use all of that time, so that a burst can be served.
	holdsBack := l.pausing.calls > 0 || w.afterRefusal
	if holdsBack && w.likely(all) > w.spare {
		return max(w.shortest(admitted), w.longest(admitted)) > w.spare/3
	}
	return w.likely(admitted) > max(w.spare, l.pace.least) // one round trip is no queue
}

// refused records that a call has paused in vain. Its caller was willing to wait for patience, and
// will be back. Callers with much more time are not concerned.
func (l *lane) refused(patience time.Duration) {
	if until := time.Now().Add(3 * patience); until.After(l.refusesUntil) {
		l.refusesUntil = until
	}
}

// pauses returns the growing pauses between the attempts to admit a call whose caller waits until
// deadline. They take up to seven eighths of that time, so that ErrBusy still reaches the caller.
func pauses(pause time.Duration, deadline time.Time) iter.Seq[time.Duration] {
	reserve := time.Until(deadline) / 8
	return func(yield func(time.Duration) bool) {
		for time.Until(deadline)-pause > reserve && yield(pause) {
			// A longer pause could empty the queue, which has work for a third of the time left.
			pause = min(pause*3/2, time.Until(deadline)/4)
		}
	}
}
