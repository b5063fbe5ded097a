package shardtest

import (
	"slices"
	"sync"
	"time"

	"6.824/labrpc/labtest/contract"
)

// standstill is how long a whole test of the course may take. If clients wait for that long and
// none is answered, the run ends with a report on the oldest operation, not at its time limit.
const standstill = 2 * time.Minute

// waiting has the operations that are not answered yet, the oldest first.
type waiting struct {
	mu    sync.Mutex
	open  []*awaited
	since time.Duration // the time of the last answer, or of the oldest open call if later
}

type awaited struct {
	client string
	request
}

// begin notes that an operation begins, and returns a function to call when it is answered.
func (w *waiting) begin(op *awaited, now time.Duration) (answered func(now time.Duration)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.open = append(w.open, op)
	if len(w.open) == 1 {
		w.since = now
	}
	return func(now time.Duration) {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.open = slices.DeleteFunc(w.open, func(o *awaited) bool { return o == op })
		w.since = now
	}
}

// oldest returns the oldest operation, and for how long none has been answered. It returns nil and
// 0 if no client waits.
func (w *waiting) oldest(now time.Duration) (*awaited, time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.open) == 0 {
		return nil, 0
	}
	return w.open[0], now - w.since
}

// forgetWaits keeps the time under added faults from counting as a standstill.
func (st *Store) forgetWaits() {
	st.waiting.mu.Lock()
	defer st.waiting.mu.Unlock()
	st.pace.mu.Lock()
	defer st.pace.mu.Unlock()
	st.waiting.open, st.pace.asked = nil, st.Now()
}

// checkStandstill reports a store of somebody else that has stopped answering.
func (st *Store) checkStandstill() {
	op, lull := st.waiting.oldest(st.Now())
	if lull <= standstill || !st.suite.Foreign || lull <= st.healthy() {
		return
	}
	st.FailCheck(everyOperationIsAnswered, "%s", contract.Join("\n",
		contract.Say("For %v no operation has been answered. %s waits for %.60v.",
			lull.Truncate(time.Second), op.client, op.request),
		st.owners.lastMove(shardOf(op.Key))))
}

// lastMove says when a shard has last changed its group, as far as the controller's replies show.
func (o *owners) lastMove(shard int) contract.Message {
	o.mu.Lock()
	defer o.mu.Unlock()
	for num := o.latest; num > 0; num-- {
		is, seen := o.configs[num]
		was, seenBefore := o.configs[num-1]
		if !seen || (!seenBefore && num > 1) {
			break
		} else if is[shard] != was[shard] {
			return contract.Say("Its key is in shard %d, which configuration %d moves from group "+
				"%d to group %d. The latest is configuration %d.", shard, num, was[shard],
				is[shard], o.latest)
		}
	}
	return contract.Say("Its key is in shard %d.", shard)
}
