package raft

import (
	"container/list"
	"context"
	"sync"
	"sync/atomic"

	"6.824/raft/consensus"
)

// A waiter stands for a goroutine that waits for the result of an event. The driver fills in the
// result, calls answer, and must not touch the waiter afterwards.
type waiter struct {
	// wake receives true if the driver answers, and false if the period ends. It has room for
	// both, so that neither sender blocks.
	wake    chan bool
	period  *period       // that has lent the waiter
	element *list.Element // in period.all

	// The result of a call of the service.
	index, term int
	err         error

	// For an RPC handler.
	from      int               // the server that has sent the request
	reply     consensus.Message // nil if the node has not seen the request, or has ignored it
	header    string            // of the reply
	forwarded bool              // the request is a read that a follower has forwarded
}

func (w *waiter) answer() { w.wake <- true }

// answerAll answers some waiters, and returns the emptied slice.
func answerAll(waiters []*waiter) []*waiter {
	for _, w := range waiters {
		w.answer()
	}
	clear(waiters)
	return waiters[:0]
}

// wait waits until the driver answers, the period ends or ctx ends. If several of these have
// happened, it prefers the answer, so that the result does not depend on the scheduler.
func (w *waiter) wait(ctx context.Context) (answered bool) {
	if ctx.Done() == nil { // as for Start and all RPCs; a receive is cheaper than a select
		answered = <-w.wake
	} else {
		select {
		case answered = <-w.wake:
		case <-ctx.Done():
		}
	}
	for !answered && len(w.wake) > 0 { // an answer may be queued behind the end of the period
		answered = <-w.wake
	}
	return answered
}

// A period is a stretch of time in which a peer serves callers. It ends when the peer stops or its
// disk hangs. All callers that wait then get an error, and the driver drops their events. A new
// period begins if the disk comes back.
//
// The period lends each caller a waiter, and wakes all of its waiters when it ends. Closing one
// shared channel would be simpler, but every call would then need a select, which is slow if many
// goroutines wait in it.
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
	w := &waiter{wake: make(chan bool, 2), period: p}
	w.element = p.all.PushBack(w)
	return w
}

// recycle returns an answered waiter to its period, for reuse.
func (w *waiter) recycle() {
	p := w.period
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.spare) == maxSpareWaiters {
		p.all.Remove(w.element)
		return
	}
	*w = waiter{wake: w.wake, period: p, element: w.element}
	p.spare = append(p.spare, w)
}

// abandon removes an unanswered waiter from its period. It can't be reused, since the driver may
// still answer it.
func (w *waiter) abandon() {
	w.period.mu.Lock()
	defer w.period.mu.Unlock()
	w.period.all.Remove(w.element)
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
