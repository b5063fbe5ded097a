package quote

import (
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/stalls"
)

// provided reports whether a step is one of the store that the suite provides for a lock. The
// lock's author has no such file.
func (j *journal) provided(s step) bool { return j.lock && !lockPackage.MatchString(s.Package) }

// ofLock quotes the last put that has changed a lock's store, and what a client has decided last:
// the one that has just got the lock, or else one that waits. A put by which that first client has
// got the lock says less than the put before, which may have freed it.
func (q *quoter) ofLock() {
	var acquired step
	if q.Kind != contract.Liveness {
		acquired = q.last(0, q.end(), func(s step) bool {
			return s.Task == q.Task && !q.provided(s)
		})
		q.lastDecisions(acquired)
	}
	put := q.executedPut(acquired.node())
	if !put.none() {
		q.add(contract.Say("%s changed the lock's key", put.node()), put, q.guard(put))
	}
	if acquired.none() {
		waits := func(s step) bool { return !q.provided(s) && q.At-s.At < recent }
		q.lastDecisions(q.last(0, q.end(), func(s step) bool {
			return waits(s) && s.Task == put.Task
		}).or(q.last(0, q.end(), waits)))
	}
}

// lastDecisions quotes a client's last step, with the two decisions before it.
func (q *quoter) lastDecisions(last step) {
	if last.none() {
		return
	}
	steps := []step{last}
	for range 2 {
		steps = append(steps, q.last(0, steps[len(steps)-1].index, func(s step) bool {
			return s.Task == last.Task && s.Func == last.Func && s.decides() && !q.provided(s)
		}))
	}
	q.add(contract.Say("%s has just run", last.node()), steps...)
}

// executedPut returns where a lock has made the last put that the store has executed, not counting
// those of one client.
func (q *quoter) executedPut(except string) step {
	for _, c := range slices.Backward(q.calls) {
		if c.From != except && !q.last(c.delivered, c.replied, step.writes).none() {
			return q.last(0, c.delivered,
				func(s step) bool { return s.Kind == stalls.Put && s.node() == c.From })
		}
	}
	return step{}
}
