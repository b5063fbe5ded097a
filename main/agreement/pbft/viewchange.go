package pbft

import (
	"slices"

	"6.824/labrpc/loop"
	"6.824/main/agreement/auth"
	"6.824/main/agreement/step"
)

// maxDoublings bounds the timeout. A replica that joins view changes but executes nothing would
// otherwise double it until it overflows.
const maxDoublings = 10

// suspect leaves the present view, and votes for a later one (§4.4). Each time the replica gets
// more patient (§4.5.2).
func (r *replica) suspect(view uint64) {
	r.write(Record{Left: view})
	r.out.Report(Suspected{view})
	r.patience = min(2*r.patience, r.Timeout<<maxDoublings)
	r.suspicion = loop.Never
	r.progress()
	r.broadcast(r.changes[r.ID])
	r.tally()
}

// viewChange takes a replica's vote for a later view.
func (r *replica) viewChange(m *ViewChange) {
	if old := r.changes[m.From]; (old == nil || old.View < m.View) && r.valid(m) {
		r.changes[m.From] = m
		r.stabilize(m.Stable)
		r.tally()
	}
}

// valid reports whether a view-change message makes sense. That must depend on nothing but the
// message: what the primary accepts goes into its new-view message, which all must accept.
func (r *replica) valid(m *ViewChange) bool {
	h := m.Stable.Seq
	return r.proven(m.Stable) &&
		!slices.ContainsFunc(m.Claims, func(c Claim) bool {
			return c.Seq <= h || c.Seq > h+2*r.Interval || c.View >= m.View ||
				c.Prepared && c.PreparedIn > c.View || c.Digest != auth.DigestOf(&c.Request)
		})
}

// tally counts the votes for later views.
func (r *replica) tally() {
	m := &NewView{View: r.view}
	var later []uint64
	for id := range step.ID(r.Replicas) {
		switch v := r.changes[id]; {
		case v == nil:
		case v.View > r.view:
			later = append(later, v.View)
		case v.View == r.view:
			m.V = append(m.V, *v)
		}
	}
	switch {
	case len(later) >= r.weak(): // one of them is correct (§4.5.2)
		r.suspect(slices.Min(later))
	case !r.active && len(later)+len(m.V) >= r.quorum():
		if r.suspicion == loop.Never { // until now, the others may have had no reason (§4.5.2)
			r.suspicion = r.now + r.patience
		}
		if r.primary() == r.ID {
			r.begin(m)
		}
	}
}

// begin begins a view as its primary, if V is enough.
func (r *replica) begin(m *NewView) {
	start, o, ok := r.outcome(m.View, m.V)
	if ok && r.reaches(start) {
		m.O = o
		r.broadcast(m)
		r.start(m)
	}
}

// enter checks a new-view message, and enters the view.
func (r *replica) enter(m *NewView) {
	if m.From != r.primaryOf(m.View) {
		return
	}
	for i := range m.V {
		v := &m.V[i]
		if i > 0 && v.From <= m.V[i-1].From || v.View != m.View || !r.genuine(v) || !r.valid(v) {
			return
		}
	}
	start, o, ok := r.outcome(m.View, m.V)
	if ok && auth.DigestOf(&o) == auth.DigestOf(&m.O) && r.reaches(start) {
		r.start(m)
	}
}

// reaches reports whether the replica has the state at which a view starts.
func (r *replica) reaches(start Certificate) bool {
	ok := r.stabilize(start)
	if !ok {
		r.ask()
	}
	return ok
}

// start starts a view, in which the requests in O already have their order.
func (r *replica) start(m *NewView) {
	r.write(Record{NewView: m})
	r.out.Report(Entered{m})
	for i := range r.waiting {
		r.waiting[i].ordered = false
	}
	r.watch()
	r.progress()
	for _, p := range m.O {
		if p.Seq > r.stable.Seq {
			r.vote(p.Seq)
		}
	}
	r.propose()
	if r.behind { // some messages of this view came too early
		r.ask()
	}
}
