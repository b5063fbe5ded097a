package stalls

import (
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
)

// This file detects and explains the deadlocks that actually happen in a run.

const (
	// lockTimeout is how long a goroutine must wait for a lock before the wait is reported.
	lockTimeout = time.Second

	// sendTimeout is how long a channel send must block under a lock to count as a deadlock. The
	// receiver may be in an RPC, which takes up to seven seconds to fail in the course's network.
	// Each lost message restarts the timeout, since the receiver may be waiting for a partition to
	// heal.
	sendTimeout = 8 * time.Second
)

// watchForCycle is called when t begins to wait for a lock. If the wait closes a cycle that still
// exists after lockTimeout, the run fails. d.mu must be held.
func (d *Director) watchForCycle(t *task) {
	if !t.owner.Alive() || findWaitCycle(t) == nil {
		return
	}
	wait := t.lockWait
	d.world.At(wait.since+lockTimeout, "deadlock "+t.owner.Name, func() {
		var e Explanation
		d.mu.Lock()
		if t.lockWait == wait {
			e = explainWaitCycle(findWaitCycle(t))
		}
		d.mu.Unlock()
		if !e.IsZero() {
			d.world.Deadlocked(e)
		}
	})
}

// watchSends schedules a call of checkBlockedSends, unless one is scheduled. d.mu must be held.
func (d *Director) watchSends() {
	if !d.watchingSends {
		d.watchingSends = true
		d.world.At(d.world.Now()+time.Second, "blocked sends", d.checkBlockedSends)
	}
}

// checkBlockedSends fails the run if a goroutine waits for a lock whose holder is stuck in a
// channel send. The channel's receiver is then probably waiting for that lock, although this
// cannot be verified. The check repeats as long as any goroutine waits for a lock.
func (d *Director) checkBlockedSends() {
	var e Explanation
	d.mu.Lock()
	d.watchingSends = false
	for _, t := range d.lockWaiters {
		if !t.owner.Alive() {
			continue
		}
		if e.IsZero() && d.isStuckBehindSend(t) {
			e = explainBlockedSend(t)
		}
		d.watchSends()
	}
	d.mu.Unlock()
	if !e.IsZero() {
		d.world.Deadlocked(e)
	}
}

// isStuckBehindSend reports whether all of the following were true throughout the last
// sendTimeout: t waited for a lock, the lock's holder was blocked in a single channel send, no
// message was lost, and no goroutine of t's process was stalled.
func (d *Director) isStuckBehindSend(t *task) bool {
	lock := t.lockWait.lock
	start := d.world.Now() - sendTimeout
	if t.lockWait.since > start || d.lastLossAt > start {
		return false
	}
	if lock.releasedByOther || len(lock.holders) == 0 {
		return false
	}
	sender := lock.holders[0]
	site := sender.lastSite
	isSending := site != nil && site.precedesSend()
	if !isSending || sender.lastSiteAt > start {
		return false
	}
	return !slices.ContainsFunc(d.stalls,
		func(s *Stall) bool { return s.owner == t.owner && s.end() > start })
}

// explainBlockedSend describes the deadlock that isStuckBehindSend found.
func explainBlockedSend(waiter *task) Explanation {
	sender := waiter.lockWait.lock.holders[0]
	e := newExplanation(waiter.owner.Name)
	e.addRow(contract.Say("%s is deadlocked:", waiter.owner.Name))
	e.addRow(contract.Say("a goroutine holds the lock that it took %s", e.cite(sender.lockSite)))
	e.addRow(contract.Say("and for %v nobody has received what it sends %s", sendTimeout,
		e.cite(sender.lastSite)))
	e.addRow(contract.Say("another waits for that lock %s", e.cite(waiter.lastSite)))
	return e
}

// findWaitCycle returns a list of holders in which each waits for the next one's lock. The last
// holder is t, which waits for the first one's lock. It returns nil if there is no such cycle.
func findWaitCycle(t *task) []holder {
	var visited []*task
	var search func(*task) []holder
	search = func(waiter *task) []holder {
		wait := waiter.lockWait
		if wait == nil || wait.lock.releasedByOther || slices.Contains(visited, waiter) {
			return nil
		}
		visited = append(visited, waiter)
		for _, h := range wait.lock.holders {
			if h.task == t {
				return []holder{h}
			}
			if rest := search(h.task); rest != nil {
				return append([]holder{h}, rest...)
			}
		}
		return nil
	}
	return search(t)
}

// explainWaitCycle describes a result of findWaitCycle, which may be nil.
func explainWaitCycle(holders []holder) Explanation {
	if len(holders) == 0 {
		return Explanation{}
	}
	node := holders[0].owner.Name
	e := newExplanation(node)
	e.addRow(contract.Say("%s is deadlocked:", node))
	for i, h := range holders {
		e.addRow(contract.Say("goroutine %d holds the lock that it took %s", i+1,
			e.cite(h.lockSite)))
		if len(holders) == 1 {
			e.addRow(contract.Say("and waits for itself %s", e.cite(h.lastSite)))
		} else {
			next := (i+1)%len(holders) + 1
			e.addRow(contract.Say("and waits for goroutine %d %s", next, e.cite(h.lastSite)))
		}
	}
	return e
}

// ExplainLockWait explains why a goroutine on a relevant, live node has waited for a lock for at
// least lockTimeout. It describes a cycle of waits if there is one, and otherwise where the lock's
// holder was last seen. It returns the zero Explanation if no goroutine has waited that long.
func (d *Director) ExplainLockWait(now time.Duration,
	isRelevant func(node string) bool) Explanation {
	d.mu.Lock()
	defer d.mu.Unlock()
	var e Explanation
	for _, t := range d.lockWaiters {
		waited := now - t.lockWait.since
		if !t.owner.Alive() || waited < lockTimeout || !isRelevant(t.owner.Name) {
			continue
		}
		if holders := findWaitCycle(t); holders != nil {
			return explainWaitCycle(holders)
		}
		holders := t.lockWait.lock.holders
		if e.IsZero() && len(holders) > 0 && holders[0].lockWait == nil {
			e = explainLongWait(t, holders[0], waited)
		}
	}
	return e
}

// explainLongWait describes a wait for a lock that h does not release.
func explainLongWait(waiter *task, h holder, waited time.Duration) Explanation {
	e := newExplanation(waiter.owner.Name)
	e.addRow(contract.Say("%s has waited %v for a lock %s", waiter.owner.Name,
		waited.Round(time.Millisecond), e.cite(waiter.lastSite)))
	e.addRow(contract.Say("another goroutine took it %s", e.cite(h.lockSite)))
	if h.lastSite != h.lockSite {
		e.addRow(contract.Say("and was last seen, still holding it, %s", e.cite(h.lastSite)))
	}

	// The most informative line comes first: the operation in which the holder is blocked or, if
	// its last known operation has finished, its call of Lock.
	lines := e.Quote.Lines
	slices.Reverse(lines)
	citesLastOp := len(lines) > 2 // the order is now: last operation, holder's Lock, waiter's Lock
	if citesLastOp && h.lastSite.After {
		lines[0], lines[1] = lines[1], lines[0]
	}
	return e
}
