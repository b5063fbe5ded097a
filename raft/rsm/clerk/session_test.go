package clerk_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/raft/rsm"
	"6.824/raft/rsm/clerk"
	"6.824/raft/rsm/service"
)

// opener assigns session IDs, and records which sessions were closed.
type opener struct {
	closed []int64
	err    error
}

func (o *opener) open(_ context.Context, closes int64) (int64, error) {
	o.closed = append(o.closed, closes)
	return int64(len(o.closed)), o.err
}

func TestSession(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := &opener{}
		s := clerk.NewSession(o.open)
		var names [][2]int64
		do := func(sent int, err error) error {
			return s.Do(t.Context(), func(q rsm.Request) (int, error) {
				names = append(names, [2]int64{q.Session, q.Seq})
				return sent, err
			})
		}
		require.NoError(t, do(1, nil))
		require.NoError(t, do(5, nil))
		err := do(1, clerk.ErrExpired)
		require.ErrorIs(t, err, clerk.ErrMaybe, "the network may have duplicated the request")
		require.NoError(t, do(1, nil))
		time.Sleep(time.Minute)
		require.NoError(t, do(1, nil), "after a long pause, it opens a new session")
		lost := errors.New("lost")
		require.ErrorIs(t, do(1, lost), clerk.ErrMaybe)
		require.NoError(t, do(1, nil), "a higher number in the same session supersedes it")
		err = do(0, lost)
		require.ErrorIs(t, err, lost)
		require.NotErrorIs(t, err, clerk.ErrMaybe, "nothing was sent")
		err = do(1, clerk.ErrRefused)
		require.ErrorIs(t, err, clerk.ErrRefused)
		require.NotErrorIs(t, err, clerk.ErrMaybe)
		require.Equal(t, [][2]int64{
			{1, 1}, {1, 2}, {1, 3}, {2, 1}, {3, 1}, {3, 2}, {3, 3}, {3, 4}, {3, 5},
		}, names)
		require.Equal(t, []int64{0, 1, 2}, o.closed)

		// The reply to Open is lost: session 3 may be closed, and is not used again.
		time.Sleep(time.Minute)
		o.err = lost
		require.NotErrorIs(t, do(1, nil), clerk.ErrMaybe)
		o.err = nil
		require.NoError(t, do(1, nil))
		require.Equal(t, []int64{0, 1, 2, 3, 3}, o.closed)
	})
}

func TestSessionWaitsForItsTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := clerk.NewSession((&opener{}).open)
		go s.Do(t.Context(), func(rsm.Request) (int, error) {
			time.Sleep(time.Hour)
			return 1, nil
		})
		synctest.Wait()
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		err := s.Do(ctx, func(rsm.Request) (int, error) { panic("not its turn") })
		require.ErrorIs(t, err, context.DeadlineExceeded)
		time.Sleep(2 * time.Hour)
	})
}

// Only a write that has succeeded confirms the session.
func TestSessionIsReplacedAfterTenIdleSeconds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := &opener{}
		s := clerk.NewSession(o.open)
		for i, step := range []struct {
			idle     time.Duration
			err      error
			sessions int
		}{
			{0, clerk.ErrRefused, 1}, {10 * time.Second, nil, 1},
			{10 * time.Second, clerk.ErrRefused, 1},
			{1, nil, 2},
		} {
			time.Sleep(step.idle)
			err := s.Do(t.Context(), func(rsm.Request) (int, error) { return 1, step.err })
			require.Equal(t, step.err, err)
			require.Len(t, o.closed, step.sessions, "step %d", i)
		}
	})
}

// A write is repeated in a new session only if it was certainly not executed, and if its caller
// has no way to return an error.
func TestDroppedWriteIsRepeatedOnlyForAClerkOfTheCourse(t *testing.T) {
	for _, refusal := range []service.Refusal{service.Dropped, service.Expired} {
		for _, course := range []bool{false, true} {
			withFakes(t, 1, func(f *fakes) {
				ctx, s := context.Background(), clerk.NewSession((&opener{}).open)
				if course {
					ctx = clerk.WithRetryUntilRepaired(ctx)
				}
				err := s.Do(ctx, func(r rsm.Request) (int, error) {
					f.answers(func(int) service.Answer {
						return map[int64]service.Answer{1: {Refusal: refusal}}[r.Session]
					})
					return f.askWith(ctx, nil)
				})
				require.Equal(t, course && refusal == service.Dropped, err == nil)
			})
		}
	}
	_, err := clerk.Opener(clerk.New(nil), "Fake.Open")(t.Context(), 0)
	require.ErrorIs(t, err, clerk.ErrNoServers)
}
