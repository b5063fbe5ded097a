package rsm

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/raft"
)

func TestOnlyRequestsThatWouldBeLateAreRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		within := func(d time.Duration) context.Context {
			ctx, cancel := context.WithTimeout(t.Context(), d)
			t.Cleanup(cancel)
			return ctx
		}
		for ctx, want := range map[context.Context]int{
			within(time.Second): 34, within(time.Millisecond): fewWaiters, t.Context(): 1000,
		} {
			s := &Server[string, int]{waiters: newWaiters[int](),
				config: Config{MaxInFlight: 2000}}
			s.waiters.pace.gap = float64(10 * time.Millisecond)
			for session := range int64(1000) {
				_, _, _ = s.register(ctx, Request{session, 1}, 0)
			}
			require.Len(t, s.waiters.byRequest, want)
			_, _, err := s.register(ctx, Request{0, 1}, 0)
			require.NoError(t, err, "a retry costs nothing")
		}
	})
}

// One after the other, these operations would take many times their deadline.
func TestBurstThatTheServerCanTakeIsNotRefused(t *testing.T) {
	inBubble(t, 3, nil, func(c *cluster) {
		s := c.servers[c.leader()]
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		for range 10 {
			c.open(c.leader())
		}
		answers := make(chan error, 2000)
		for range cap(answers) {
			go func() { _, err := s.Propose(ctx, "a"); answers <- err }()
		}
		for range cap(answers) {
			require.NoError(t, <-answers)
		}
	})
}

// Each answer takes more than half of the deadline, but not because of the other requests.
func TestLongLinkIsNoOverload(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &Server[string, int]{waiters: newWaiters[int](), config: Config{MaxInFlight: 2000}}
		refused := 0
		for session := range int64(10_000) {
			ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
			if _, _, err := s.register(ctx, Request{session, 1}, 0); err != nil && session > 5000 {
				refused++
			}
			cancel()
			s.advance(0, Request{session - 60, 1}, outcome[int]{})
			time.Sleep(time.Millisecond)
		}
		require.Zero(t, refused)
	})
}

func TestBusyServerSaysThatAnOperationIsTooLarge(t *testing.T) {
	for limit, config := range map[string]Config{
		"calls": {MaxInFlight: 1}, "bytes": {MaxInFlightBytes: 100},
	} {
		config.Servers, config.Raft.MaxTransferBytes = only, 1000
		withLoner(t, config, func(l *loner) {
			_, _, err := l.register(context.Background(), Request{1, 1}, 100)
			require.NoError(t, err)
			for size, want := range map[int]error{500: ErrBusy, 1000: ErrTooLarge} {
				_, err = l.Propose(context.Background(), string(make([]byte, size)))
				require.ErrorIs(t, err, want, limit)
			}
		})
	}
}

func TestServerAndRaftAgreeOnWhatIsTooLarge(t *testing.T) {
	withLoner(t, Config{Raft: raft.Config{MaxTransferBytes: 1000}}, func(l *loner) {
		for size := 990; size < 1010; size++ {
			err := l.Raft().Offer(make([]byte, size))
			require.Equal(t, errors.Is(err, ErrTooLarge), l.tooLarge(size), "%d bytes", size)
		}
	})
}
