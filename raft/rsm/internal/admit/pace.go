package admit

import "time"

// A queue is the length of a series of operations.
type queue struct{ calls, bytes int }

// add adds n operations of size bytes each. n is negative for operations that leave.
func (q *queue) add(n, size int) {
	q.calls += n
	q.bytes += n * size
}

func (q queue) plus(r queue) queue { return queue{q.calls + r.calls, q.bytes + r.bytes} }

// seenBy returns the queue as far as it concerns an operation of size bytes. Holding back a small
// one does not relieve a link or a disk of the large ones.
func (q queue) seenBy(size int) queue {
	return queue{q.calls, int(min(int64(q.bytes), int64(q.calls)*int64(size)))}
}

const (
	fewCalls  = 4       // a shorter queue says nothing about a server's capacity
	manyBytes = 1 << 20 // the size of a queue for which a slow link or disk needs a second
	overhead  = 64      // the bytes that the log needs for an operation, besides its own
)

// pace is what a server has measured of its own speed, for one kind of operations.
type pace struct {
	gap    float64       // the nanoseconds between two answers, without idle time; a moving average
	size   float64       // the bytes of an operation; a moving average
	least  time.Duration // the fastest answer since the lane was idle
	latest time.Duration // how long the latest answer since then has taken
	since  time.Time     // the last answer, or the end of the last idle time

	work     time.Duration // the time that the machine needs for an operation; a moving average
	lastWork time.Duration // the time that it has needed for the last one
}

// worked records how long the machine has needed for an operation. A single slow one says nothing
// about the next ones, so the faster of the last two counts.
func (p *pace) worked(took time.Duration) {
	const span = 4 // operations
	p.work += (min(took, p.lastWork) - p.work) / span
	p.lastWork = took
}

// workFor estimates the time that the machine needs for a queue.
func (p *pace) workFor(q queue) time.Duration { return p.work * time.Duration(q.calls) }

// answered records the answer to an operation that had this place in the queue.
func (p *pace) answered(began time.Time, size, place int) {
	gap := time.Since(p.since)
	span := float64(2 * max(place, fewCalls)) // answers come in batches: average over two
	p.gap += (float64(gap) - p.gap) / span
	p.size += (float64(size) - p.size) / span
	p.since = p.since.Add(gap)
	p.latest = p.since.Sub(began)
	if place == 1 || p.latest < p.least {
		p.least = p.latest
	}
}

// waits estimates the time that a queue adds to the answer for one caller.
type waits struct {
	*pace
	shared       time.Duration // the machine's work for the other kind of operations
	backlog      int           // see Limits
	spare        time.Duration // the caller's time beyond the fastest answer
	afterRefusal bool          // such a caller has just been refused
}

// shortest is right if only the machine is slow.
func (w waits) shortest(q queue) time.Duration { return w.workFor(q) + w.shared }

// longest goes by the number of the operations or by their size, whichever takes longer. It is
// right for a saturated server. For any other it is too high, and falls as the load rises.
func (w waits) longest(q queue) time.Duration {
	calls := max(float64(q.calls), float64(q.bytes)/(w.size+overhead))
	return time.Duration(w.gap*calls) - w.least
}

// likely errs on the low side, unless the server has proved to be saturated: such a caller has just
// been refused or answered too late, or the queue is more than Raft takes at a time.
func (w waits) likely(q queue) time.Duration {
	long := q.calls >= fewCalls
	late := long && w.latest > max(w.spare, 2*w.least)
	full := long && q.bytes > w.backlog
	switch {
	case w.afterRefusal || late || full:
		// Add the client's own round trip, which may be as long as that between the servers.
		return max(w.shortest(q), w.longest(q)+w.least)
	case long && q.bytes >= manyBytes:
		// While Raft's windows grow, a link seems several times as slow as it is.
		return max(w.shortest(q), w.longest(q)/3)
	}
	return w.shortest(q)
}
