package rsm

import (
	"iter"
	"sync/atomic"
	"time"
)

// An entry in the log can't be taken back. A server that appended every request would, under
// overload, work only for callers who have given up. So a request with a deadline enters the log
// only if the queue there leaves it time. Otherwise it pauses in registerLater, where giving up
// costs nothing.

// fewWaiters is the length below which a queue says nothing about a server's capacity.
const fewWaiters = 4

// manyBytes is the size of a queue for which a slow link or disk needs a second.
const manyBytes = 1 << 20

// tooSlowFor reports whether the caller of w may be gone before the answer. s.mu is held.
func (s *Server[Op, Result]) tooSlowFor(w *waiter[Result]) bool {
	ws, pace := &s.waiters, &s.waiters.pace
	inLog := queue{commands: len(ws.byRequest), bytes: ws.bytes}
	if w.deadline.IsZero() || inLog.commands == 0 {
		return false
	}
	// Under overload, the queue may use a third of the time to spare: a snapshot can make it take
	// twice as long. A service with its own bound on the backlog always keeps to that.
	spare := w.deadline.Sub(w.began) - pace.least
	if s.config.hasOwnBound() {
		return inLog.commands >= fewWaiters && pace.longestWait(inLog) > spare/3
	}
	all := queue{inLog.commands + len(ws.pausing), inLog.bytes + ws.pausingBytes}
	inLog, all = inLog.seenBy(w.size), all.seenBy(w.size)
	// There is an overload if requests are being held back, and not all of them can be served in
	// time. Otherwise the queue may use all of that time, so that a burst can be served.
	afterRefusal := w.deadline.Before(ws.refusesUntil)
	holdsBack := len(ws.pausing) > 0 || afterRefusal
	if holdsBack && pace.likelyWait(all, spare, afterRefusal) > spare {
		return max(pace.shortestWait(inLog), pace.longestWait(inLog)) > spare/3
	}
	wait := pace.likelyWait(inLog, spare, afterRefusal)
	return wait > max(spare, pace.least) // one round trip is no queue
}

// refused records that a request has paused in vain. Its caller was willing to wait for patience,
// and will be back. Callers with much more time are not concerned.
func (ws *waiters[Result]) refused(patience time.Duration) {
	if until := time.Now().Add(3 * patience); until.After(ws.refusesUntil) {
		ws.refusesUntil = until
	}
}

// A queue is the length of a series of commands.
type queue struct{ commands, bytes int }

// seenBy returns the queue as far as it concerns a command of size bytes. Holding back a small
// command does not relieve a link or a disk of the large ones.
func (q queue) seenBy(size int) queue {
	return queue{q.commands, int(min(int64(q.bytes), int64(q.commands)*int64(size)))}
}

// pauses returns the growing pauses between the attempts to admit a request whose caller waits
// until due. They take up to seven eighths of that time, so that ErrBusy still reaches the caller.
// A service with its own bound on the backlog gives up within a quarter of it.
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
			// A longer pause could let the log run empty: it has work for a third of the time left.
			pause = min(pause*3/2, time.Until(due)/4)
		}
	}
}

// pace is what a server has measured of its own speed.
type pace struct {
	gap    float64       // the nanoseconds between two answers, without idle time; a moving average
	size   float64       // the bytes of a command; a moving average
	least  time.Duration // the fastest answer since the server was idle
	latest time.Duration // how long the latest answer since then has taken
	since  time.Time     // the last answer, or the end of the last idle time

	// The applier writes these without s.mu.
	applying  atomic.Int64  // the nanoseconds that it needs for an entry; a moving average
	lastEntry time.Duration // the time that it has needed for the last entry
}

// applied records how long the applier has needed for an entry. A single slow entry says nothing
// about the next ones, so the faster of the last two counts.
func (p *pace) applied(took time.Duration) {
	const span = 4 // entries
	p.applying.Add((int64(min(took, p.lastEntry)) - p.applying.Load()) / span)
	p.lastEntry = took
}

// answered records the answer to a command that had this place in the queue.
func (p *pace) answered(began time.Time, size, place int) {
	gap := time.Since(p.since)
	span := float64(2 * max(place, fewWaiters)) // answers come in batches: average over two
	p.gap += (float64(gap) - p.gap) / span
	p.size += (float64(size) - p.size) / span
	p.since = p.since.Add(gap)
	p.latest = p.since.Sub(began)
	if place == 1 || p.latest < p.least {
		p.least = p.latest
	}
}

// shortestWait estimates the time that a queue adds to an answer if only the applier is slow.
func (p *pace) shortestWait(q queue) time.Duration {
	return time.Duration(p.applying.Load()) * time.Duration(q.commands)
}

// longestWait estimates that time by the number of the commands or by their size, whichever takes
// longer. The estimate is right for a saturated server. For any other it is too high, and falls as
// the load rises.
func (p *pace) longestWait(q queue) time.Duration {
	commands := max(float64(q.commands), float64(q.bytes)/(p.size+entryOverhead))
	return time.Duration(p.gap*commands) - p.least
}

// likelyWait estimates that time for a caller with some time to spare. It errs on the low side,
// unless such a caller has just been refused or answered too late.
func (p *pace) likelyWait(q queue, spare time.Duration, afterRefusal bool) time.Duration {
	long := q.commands >= fewWaiters
	late := long && p.latest > max(spare, 2*p.least)
	switch {
	case late || afterRefusal:
		// Add the client's own round trip, which may be as long as that between the servers.
		return max(p.shortestWait(q), p.longestWait(q)+p.least)
	case long && q.bytes >= manyBytes:
		// While Raft's windows grow, a link seems several times as slow as it is.
		return max(p.shortestWait(q), p.longestWait(q)/3)
	}
	return p.shortestWait(q)
}
