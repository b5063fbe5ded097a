package rsm

import (
	"iter"
	"sync/atomic"
	"time"
)

// An entry in the log can't be taken back. A server that appended every request would, under
// overload, work only for callers who have given up. So a request with a deadline enters the log
// only if the queue there leaves it time. Otherwise it pauses in admit, where giving up costs
// nothing.

// fewWaiters is the length below which a queue says nothing about a server's capacity.
const fewWaiters = 4

// manyBytes is the size of a queue for which a slow link or disk needs a second.
const manyBytes = 1 << 20

// tooSlowFor reports whether the caller of w may be gone before the answer. s.mu is held.
func (s *Server[Op, Result]) tooSlowFor(w *waiter[Result]) bool {
	ws, pace := &s.waiters, &s.waiters.pace
	queue := place{commands: len(ws.byRequest), bytes: ws.bytes}
	if w.deadline.IsZero() || queue.commands == 0 {
		return false
	}
	short := queue.commands < fewWaiters
	if short && s.config.hasOwnBound() {
		return false
	}
	spare := w.deadline.Sub(w.began) - pace.least

	// Under overload, the queue may use a third of the time to spare: a snapshot can make it take
	// twice as long.
	if len(ws.pausing) > 0 || s.config.hasOwnBound() {
		return pace.longestWait(queue) > spare/3
	}
	// Otherwise it may use all of that time, so that a burst that fits is not held up. Until the
	// answers slow down or the queue is large, only the applier's time is known to add up. And a
	// wait that is shorter than the fastest answer does not count.
	wait := pace.shortestWait(queue)
	slowed := pace.latest-pace.least > max(spare/3, pace.least)
	if !short && (slowed || queue.bytes >= manyBytes) {
		wait = max(wait, pace.longestWait(queue))
	}
	return wait > max(spare, pace.least)
}

// pauses returns the growing pauses between the attempts to admit a request whose caller waits
// until due. They take up to seven eighths of that time, so that ErrBusy still reaches the caller.
// A service with its own bound on the backlog gives up after about a quarter.
func (s *Server[Op, Result]) pauses(due time.Time) iter.Seq[time.Duration] {
	reserve := time.Until(due) / 8
	pause := time.Millisecond + time.Duration(s.nonce())%time.Millisecond // not all at once
	return func(yield func(time.Duration) bool) {
		if s.config.hasOwnBound() {
			for 8*pause < time.Until(due) && yield(pause) {
				pause *= 2
			}
			return
		}
		for time.Until(due)-pause > reserve && yield(pause) {
			// The queue lasts for a third of the time that is left, and must not run empty.
			pause = min(pause*3/2, time.Until(due)/4)
		}
	}
}

// pace is what a server has measured of its own speed.
type pace struct {
	// applying is the time that the applier needs for an entry, as a moving average in
	// nanoseconds. The applier writes it without s.mu.
	applying atomic.Int64

	least  time.Duration // the fastest answer since the server was idle
	latest time.Duration // how long the latest answer took
	place  place         // where the latest answer's request stood in the queue
}

// A place is the length of the queue, up to and including a request.
type place struct{ commands, bytes int }

// applied records how long the applier has needed for an entry.
func (p *pace) applied(took time.Duration) {
	const span = 4 // entries
	p.applying.Add((int64(took) - p.applying.Load()) / span)
}

// answered records how long the answer to a request has taken.
func (p *pace) answered(took time.Duration, at place) {
	p.latest, p.place = took, at
	if at.commands == 1 || took < p.least {
		p.least = took
	}
}

// shortestWait estimates the time that a queue adds to an answer if only the applier is slow.
func (p *pace) shortestWait(queue place) time.Duration {
	return time.Duration(p.applying.Load()) * time.Duration(queue.commands)
}

// longestWait estimates that time for a saturated server, at which a queue twice as long as the
// latest, by number or by size, takes twice the time. For any other server it is too high.
func (p *pace) longestWait(queue place) time.Duration {
	byNumber := float64(queue.commands) / float64(max(p.place.commands, 1))
	bySize := float64(queue.bytes) / float64(p.place.bytes+entryOverhead)
	answer := time.Duration(float64(p.latest) * max(byNumber, bySize))
	return max(answer-p.least, 0)
}
