package pbft

import (
	"slices"

	"6.824/labrpc/loop"
	"6.824/main/agreement/service"
)

// waiting is a request that the replica got from its client, or from a backup that passed it on,
// and has not executed.
type waiting struct {
	service.Request
	ordered bool // it has a number in this view
}

// request takes a request. A client that missed its answer gets it again (§4.1).
func (r *replica) request(q *service.Request) {
	if q.Fast { // §5.1
		if q.Op.ReadOnly() && r.fromClient(*q) {
			r.reply(*q, r.registers.Read(q.Op.Key))
		}
		return
	}
	if _, executed := r.registers.Answered(q.Client, q.N); executed {
		if value, ok := r.registers.Apply(*q); ok {
			r.reply(*q, value)
		}
		return
	}
	i := slices.IndexFunc(r.waiting, func(w waiting) bool { return w.Client == q.Client })
	if i >= 0 && r.waiting[i].N >= q.N || !r.signedByClient(*q) {
		return
	}
	if i >= 0 { // a client has one request at a time
		r.waiting[i] = waiting{Request: *q}
	} else if r.waiting = append(r.waiting, waiting{Request: *q}); len(r.waiting) == 1 {
		r.watch()
	}
	if r.leads() {
		r.propose()
	} else if r.active {
		r.out.Send(r.primary(), q)
	}
}

// watch starts the timer of a backup if it waits for a request (§4.4). It is for the oldest one,
// so a primary can't let one client wait for ever while it serves others.
//
// Unlike in the paper, the primary has a timer too, a longer one. Backups that have left the view
// no longer repeat their votes, and without the primary they may be too few to end it.
func (r *replica) watch() {
	switch {
	case !r.active: // then the timer is for the next view: see tally
	case len(r.waiting) == 0:
		r.suspicion = loop.Never
	case r.leads():
		r.suspicion = r.now + 4*r.patience
	default:
		r.suspicion = r.now + r.patience
	}
}

// settled forgets the requests that have been executed.
func (r *replica) settled() {
	if len(r.waiting) == 0 {
		return
	}
	oldest := r.waiting[0].Client
	r.waiting = slices.DeleteFunc(r.waiting, func(w waiting) bool {
		_, executed := r.registers.Answered(w.Client, w.N)
		return executed
	})
	if len(r.waiting) == 0 || r.waiting[0].Client != oldest {
		r.watch()
	}
}
