package rsm

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/raft"
	"6.824/raft/rsm/internal/errs"
)

// crowded is a single server with a slow applier.
type crowded struct {
	*Server[string, int]
	t       *testing.T
	config  Config
	session int64
}

const crowd = 4 // MaxInFlight

func withCrowded(t *testing.T, f func(*crowded)) {
	synctest.Test(t, func(t *testing.T) {
		c := &crowded{t: t}
		c.config = Config{Servers: only, Persister: raft.MakePersister(), MaxInFlight: crowd}
		c.start(0)
		defer func() {
			c.Kill()
			requireAtRest(t, c.Server)
		}()
		time.Sleep(time.Minute)
		var err error
		c.session, err = c.Open(t.Context(), 0)
		require.NoError(t, err)
		f(c)
	})
}

// start starts the server. Its applier waits for a minute before each entry beyond the first skip.
func (c *crowded) start(skip int) {
	config, steps := c.config, 0
	config.Host = gate(func() {
		steps++
		if steps > skip {
			time.Sleep(time.Minute)
		}
	})
	c.Server = Start[string, int](&journal{}, config)
	time.Sleep(time.Second)
}

// fill leaves no room for another operation.
func (c *crowded) fill() {
	for range crowd {
		go c.Propose(context.Background(), "other")
	}
	synctest.Wait()
}

// submit makes an attempt that gives up after a second.
func (c *crowded) submit(seq int64) error {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	_, err := c.Submit(ctx, Request{c.session, seq}, "mine")
	return err
}

func (c *crowded) requireBusy(seq int64, refused bool) {
	c.t.Helper()
	err := c.submit(seq)
	require.ErrorIs(c.t, err, ErrBusy)
	require.Equal(c.t, refused, Refused(err), "Refused(%q)", err)
}

func TestRetryWaitsForItsFirstAttemptAtABusyServer(t *testing.T) {
	withCrowded(t, func(c *crowded) {
		require.ErrorIs(t, c.submit(1), context.DeadlineExceeded)
		c.fill()
		got, err := c.Submit(context.Background(), Request{c.session, 1}, "mine")
		require.NoError(t, err)
		require.Equal(t, 1, got)
	})
}

func TestRetriesAreBoundedButNotRefused(t *testing.T) {
	withCrowded(t, func(c *crowded) {
		for range 1 + crowd {
			go c.Submit(context.Background(), Request{c.session, 1}, "mine")
		}
		synctest.Wait()
		c.requireBusy(1, false)
	})
}

func TestExecutedRequestIsNotRefused(t *testing.T) {
	withCrowded(t, func(c *crowded) {
		_, err := c.Submit(context.Background(), Request{c.session, 2}, "mine")
		require.NoError(t, err)
		c.fill()
		c.requireBusy(1, false)
		c.requireBusy(2, false)
		c.requireBusy(3, true)
	})
}

func TestRequestThatMayBeInAnInheritedEntryIsNotRefused(t *testing.T) {
	withCrowded(t, func(c *crowded) {
		require.ErrorIs(t, c.submit(1), context.DeadlineExceeded)
		c.Kill()
		c.start(1) // which applies the session's entry, but not the request's
		c.fill()
		require.Contains(t, c.attempts.lastSeq, c.session)
		c.requireBusy(1, false)
	})
}

func TestServerKnowsTheSessionsOfItsSnapshot(t *testing.T) {
	withCrowded(t, func(c *crowded) {
		c.Kill()
		c.config.MaxRaftState = 1
		c.start(0)
		_, err := c.Submit(context.Background(), Request{c.session, 1}, "mine")
		require.NoError(t, err)
		time.Sleep(time.Hour)
		c.Kill()
		c.start(0)
		time.Sleep(time.Hour)
		c.fill()
		c.requireBusy(1, false)
		c.requireBusy(2, true)
	})
}

func TestClosedSessionsAreForgotten(t *testing.T) {
	withLoner(t, Config{Servers: only, MaxSessions: 3}, func(l *loner) {
		for range 100 {
			_, err := l.Open(context.Background(), 0)
			require.NoError(t, err)
		}
		synctest.Wait()
		require.LessOrEqual(t, len(l.attempts.lastSeq), 2*3+1)
	})
}

func TestErrMaybeIsNeverARefusal(t *testing.T) {
	for _, err := range []error{ErrBusy, ErrTooLarge, ErrBadOp} {
		require.True(t, Refused(err))
		require.False(t, Refused(fmt.Errorf("%w: %w", errs.ErrMaybe, err)))
	}
}
