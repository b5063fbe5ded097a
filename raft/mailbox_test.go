package raft

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/loop"
	"6.824/raft/consensus"
)

func TestEndOfPeriodWakesAllCallers(t *testing.T) {
	for want, end := range map[error]func(*Raft){
		ErrKilled: (*Raft).Kill, ErrDiskHung: (*Raft).suspend,
	} {
		synctest.Test(t, func(t *testing.T) {
			rf := stillRaft(MakePersister(), quiet)
			var callers sync.WaitGroup
			for _, ctx := range []context.Context{context.Background(), t.Context(), t.Context()} {
				callers.Go(func() {
					_, err := rf.submit(ctx, consensus.Read{})
					assert.Equal(t, want, err)
				})
			}
			synctest.Wait()
			end(rf)
			callers.Wait()
		})
	}
}

// The caller takes the driver's turn, so all three have happened before it waits.
func TestCallerPrefersTheAnswer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for range 50 { // a select chooses at random
			rf := stillRaft(MakePersister())
			ctx, cancel := context.WithCancel(t.Context())
			go rf.mailbox.Run(func(_ time.Duration, batch []event) (time.Duration, bool) {
				for _, e := range batch {
					e.waiter.answer()
					cancel()
					rf.Kill()
				}
				return loop.Never, true
			})
			synctest.Wait()
			_, err := rf.submit(ctx, consensus.Read{})
			require.NoError(t, err)
		}
	})
}
