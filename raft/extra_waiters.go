package raft

import (
	"container/list"
	"context"
	"sync"
	"sync/atomic"
)

// A period is a stretch of time in which a peer serves callers. It ends when the peer stops or its
// disk hangs. All callers that wait then get an error, and the driver drops their events. A new
// period begins if the disk comes back.
//
// The period lends each caller a waiter, and wakes all of its waiters when it ends. Closing one
// shared channel would be simpler, but every call would then need a select, which is slow if many
// goroutines wait in it: a read would cost a third more.
type period struct {
	ended atomic.Bool

	mu    sync.Mutex // also held to set ended, so that no waiter is lent too late to be woken
	all   list.List  // of *waiter: those that are lent, and the spare ones
	spare []*waiter
}

// maxSpareWaiters limits the memory that a period keeps after a burst of callers.
const maxSpareWaiters = 4096

// lend returns a waiter, or nil if the period has ended. The caller must recycle or abandon it.
func (p *period) lend() *waiter {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.ended.Load() {
		return nil
	}
	if last := len(p.spare) - 1; last >= 0 {
		w := p.spare[last]
		p.spare = p.spare[:last]
		return w
	}
	w := &waiter{wake: make(chan bool, 2)}
	w.loan = loan{p, p.all.PushBack(w)}
	return w
}

// recycle returns an answered waiter to its period, for reuse.
func (w *waiter) recycle() {
	p := w.loan.period
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.spare) == maxSpareWaiters {
		p.all.Remove(w.loan.element)
		return
	}
	w.result = result{}
	p.spare = append(p.spare, w)
}

// abandon removes an unanswered waiter from its period. It can't be reused, since the driver may
// still answer it.
func (w *waiter) abandon() {
	w.loan.period.mu.Lock()
	defer w.loan.period.mu.Unlock()
	w.loan.period.all.Remove(w.loan.element)
}

// end ends the period and wakes its waiters, unless it has ended already. Waking a spare waiter is
// harmless, since it will not be lent again.
func (p *period) end() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.ended.Swap(true) {
		return
	}
	for e := p.all.Front(); e != nil; e = e.Next() {
		e.Value.(*waiter).wake <- false
	}
}

// A loan says which period has lent a waiter.
type loan struct {
	period  *period
	element *list.Element // in period.all
}

// hasEnded reports whether the caller has been given an error, so that its event must have no
// effect.
func (l loan) hasEnded() bool { return l.period != nil && l.period.ended.Load() }

// borrowWaiter returns a waiter for a call, or the reason that the call is refused.
func (rf *Raft) borrowWaiter(ctx context.Context) (*waiter, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if !rf.stopping() {
		if w := rf.period.Load().lend(); w != nil {
			return w, nil
		}
	}
	return nil, rf.refusal()
}

// returnWaiter ends the loan of a waiter, and returns its result or the reason that it has none.
func (rf *Raft) returnWaiter(ctx context.Context, w *waiter, answered bool) (result, error) {
	if answered {
		defer w.recycle()
		return w.result, nil
	}
	w.abandon()
	if w.loan.hasEnded() {
		return result{}, rf.refusal()
	}
	return result{}, ctx.Err()
}

// unavailable returns an error if the peer has stopped, or its disk hangs.
func (rf *Raft) unavailable() error {
	if rf.stopping() || rf.period.Load().ended.Load() {
		return rf.refusal()
	}
	return nil
}

// refusal returns the error for the callers of a period that has ended.
func (rf *Raft) refusal() error {
	if rf.stopping() {
		return context.Cause(rf.running)
	}
	return ErrDiskHung
}

// beginPeriod begins a period, which ends at once if the peer has stopped.
func (rf *Raft) beginPeriod() {
	p := new(period)
	if last := rf.period.Swap(p); last != nil {
		last.end() // after a Kill, nothing else may have ended it
	}
	if rf.stopping() {
		p.end()
	}
}
