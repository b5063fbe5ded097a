package pbft

import (
	"time"

	"6.824/labrpc/loop"
	"6.824/main/agreement/step"
)

// In the paper, messages are sent again until they arrive. Here, replicas ask for what they miss
// (thesis, §5.2), so nothing is sent twice while all is well.

// questions say when a replica asks the others.
type questions struct {
	behind  bool          // others know more
	retry   time.Duration // when the replica will ask them
	backoff time.Duration
}

// remind asks again if it is time to.
func (r *replica) remind() {
	if r.now >= r.retry {
		r.retry = loop.Never
		r.backoff = min(2*r.backoff, 4*r.Timeout)
		r.ask()
	}
}

// progress puts off the next question.
func (r *replica) progress() { r.retry, r.backoff = loop.Never, r.Timeout/4 }

// schedule makes the replica ask in a while if something should happen until then.
func (r *replica) schedule() {
	switch open := !r.active || r.behind || len(r.waiting) > 0 || r.last > r.finished() ||
		len(r.checkpoints) > 0; {
	case !open:
		r.retry = loop.Never
	case r.retry == loop.Never:
		r.retry = r.now + r.backoff
	}
}

// finished returns the number up to which this replica needs no more votes. A request that it has
// executed in an earlier view must still prepare in this one: replicas that have not executed that
// request may be unable to commit it without this replica's vote.
func (r *replica) finished() uint64 {
	for seq := r.stable.Seq + 1; seq <= min(r.executed, r.last); seq++ {
		if s := r.slots[seq]; s == nil || !s.prepared {
			return seq - 1
		}
	}
	return r.executed
}

// ask asks the others for what this replica misses, and reminds the primary of requests.
func (r *replica) ask() {
	r.behind = false
	r.broadcast(&Status{View: r.view, Active: r.active, Stable: r.stable.Seq,
		Executed: r.finished(), Last: r.last})
	for _, w := range r.waiting {
		if r.active && !r.leads() && !w.ordered {
			r.out.Send(r.primary(), &w.Request)
		}
	}
}

// lacks reports whether another replica has something that this one has missed: a view, a vote for
// one, or an order.
func (r *replica) lacks(m *Status) bool {
	if m.View > r.view {
		vote := r.changes[m.From]
		return m.Active || vote == nil || vote.View < m.View
	}
	return m.View == r.view && m.Last > r.last
}

// answer repeats what another replica has missed. That one may be waiting for a vote about
// something that this one has never heard of. Then this one asks in turn.
func (r *replica) answer(m *Status) {
	r.behind = r.behind || r.lacks(m)
	if m.Stable < r.stable.Seq {
		r.out.Send(m.From, &State{r.stable, *r.snapshots[r.stable.Seq]})
	}
	for seq := r.stable.Seq + r.Interval; seq <= r.high(); seq += r.Interval {
		for _, v := range r.checkpoints[seq] {
			if v.From == r.ID {
				r.out.Send(m.From, &v)
			}
		}
	}
	switch {
	case !r.active:
		r.out.Send(m.From, r.changes[r.ID])
	case r.newView != nil && (m.View < r.view || m.View == r.view && !m.Active):
		r.out.Send(m.From, r.newView)
	case m.View == r.view:
		for seq := max(m.Executed, r.stable.Seq) + 1; seq <= r.last; seq++ {
			r.repeat(m.From, seq)
		}
	}
}

// repeat repeats what this replica has said about a number in this view.
func (r *replica) repeat(to step.ID, seq uint64) {
	s := r.slot(seq)
	c := s.accepted(r.view)
	switch {
	case c == nil:
		return
	case r.leads():
		r.send(to, &PrePrepare{Order: c.Order, Request: c.Request})
	default:
		r.send(to, &Prepare{Order: c.Order})
	}
	if s.prepared {
		r.send(to, &Commit{Order: c.Order})
	}
}
