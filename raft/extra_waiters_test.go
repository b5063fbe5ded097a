package raft

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/raft/consensus"
)

func TestEndOfPeriodWakesAllCallers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := new(period)
		p.lend().recycle() // the first caller gets a waiter that was used before
		var callers sync.WaitGroup
		for _, ctx := range []context.Context{context.Background(), t.Context(), t.Context()} {
			w := p.lend()
			callers.Go(func() { assert.False(t, w.wait(ctx)) })
		}
		synctest.Wait()
		p.end()
		callers.Wait()
	})
}

func TestCallersLearnWhyTheirPeriodHasEnded(t *testing.T) {
	for want, end := range map[error]func(*Raft){
		ErrKilled: (*Raft).Kill, ErrDiskHung: (*Raft).suspend,
	} {
		synctest.Test(t, func(t *testing.T) {
			rf := stillRaft(MakePersister(), quiet)
			time.AfterFunc(time.Second, func() { end(rf) })
			for range 2 {
				_, err := rf.submit(t.Context(), consensus.Read{})
				require.Equal(t, want, err)
			}
		})
	}
}

func TestEndedPeriodLendsNothing(t *testing.T) {
	p := new(period)
	p.lend().recycle()
	p.end()
	require.Nil(t, p.lend())
}

func TestWaiterPrefersTheAnswer(t *testing.T) {
	canceled, cancel := context.WithCancel(context.Background())
	cancel()
	end := func(w *waiter) { w.loan.period.end() }
	for name, steps := range map[string][]func(*waiter){
		"answer":                 {(*waiter).answer},
		"answer, then end":       {(*waiter).answer, end},
		"end, then answer":       {end, (*waiter).answer},
		"end twice, then answer": {end, end, (*waiter).answer},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { // fails if a step blocks
				for range 50 { // a select chooses at random
					for _, ctx := range []context.Context{context.Background(), canceled} {
						w := new(period).lend()
						for _, step := range steps {
							step(w)
						}
						require.True(t, w.wait(ctx))
					}
				}
			})
		})
	}
}

func TestRecycledWaiterHasNoResult(t *testing.T) {
	p := new(period)
	w := p.lend()
	fresh := *w
	w.index, w.term, w.err = 1, 2, errors.New("old")
	w.recycle()
	require.Same(t, w, p.lend())
	require.Equal(t, fresh, *w)
	require.NotSame(t, w, p.lend())
}

func TestPeriodKeepsFewWaitersAfterABurst(t *testing.T) {
	p := new(period)
	burst := make([]*waiter, maxSpareWaiters+10)
	for i := range burst {
		burst[i] = p.lend()
	}
	for _, w := range burst {
		w.recycle()
	}
	require.Len(t, p.spare, maxSpareWaiters)
	require.Equal(t, maxSpareWaiters, p.all.Len())
}

// A call whose context has ended leaves its event in the mailbox, and the driver answers it later.
func TestAbandonedWaiterIsNeitherKeptNorReused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := stillLoop(t, MakePersister())
		defer d.rf.Kill()
		ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
		defer cancel()
		_, err := d.rf.submit(ctx, consensus.Read{})
		require.ErrorIs(t, err, context.DeadlineExceeded)
		p := d.rf.period.Load()
		require.Zero(t, p.all.Len())

		next := p.lend()
		require.True(t, d.once())
		require.False(t, next.answered())
	})
}
