package swarm

import (
	"context"
	"errors"

	"github.com/stretchr/testify/require"

	"6.824/kvraft"
	"6.824/labrpc/labtest/sim"
)

// lockKey is in the first row, so it moves with other keys and shows in scans.
const lockKey = "dlock"

// useLock tries to acquire the lock until the request's deadline, and releases it.
func (u *user) useLock(ctx context.Context, a *sim.Actor, q request) {
	calls := lockCalls{u, a, q.Client}
	l := kvraft.NewLock(calls, lockKey, u.name)
	err := l.Acquire(ctx)
	a.Yield()
	acquired, mayHold := err == nil, errors.Is(err, kvraft.ErrMaybe)
	if mayHold && ctx.Err() != nil { // a call that sends nothing must not end the doubt
		require.Error(u, l.Acquire(ctx), "an Acquire whose context has ended")
		a.Yield()
	}
	if acquired {
		u.Count(countLocks)
		require.Empty(u, u.holder, "the holder of a lock that %s acquires", u.name)
		u.holder = u.name
		a.Sleep(q.Deadline / 8)
		u.holder = ""
	}
	ctx, cancel := contextFor(q)
	defer cancel()
	err = l.Release(ctx)
	for errors.Is(err, kvraft.ErrMaybe) || ctx.Err() != nil && errors.Is(err, ctx.Err()) {
		a.Sleep(10 * ms)
		err = l.Release(context.Background())
	}
	if acquired || mayHold {
		require.NoError(u, err, "the Release of a lock that %s may hold", u.name)
	} else {
		require.Error(u, err, "the Release of a lock that %s does not hold", u.name)
	}
	holder, _, _ := calls.Get(context.Background(), lockKey)
	require.NotEqual(u, u.name, holder, "the holder after Release has returned %v", err)
}

// lockCalls is the store of a lock. It records the lock's calls in the history.
type lockCalls struct {
	user   *user
	actor  *sim.Actor
	client int
}

func (c lockCalls) record(ctx context.Context, q request) (answer, error) {
	c.actor.Yield() // the lock may have slept
	q.Client = c.client
	return c.user.record(ctx, c.actor, q)
}

func (c lockCalls) Get(ctx context.Context, key string) (string, int64, error) {
	a, err := c.record(ctx, request{Kind: get, Key: key})
	return a.Value, a.Version, err
}

func (c lockCalls) PutIf(ctx context.Context, key, value string, version int64) (int64, error) {
	a, err := c.record(ctx, request{Kind: putIf, Key: key, Value: value, Version: version})
	return a.Version, err
}

func (c lockCalls) DeleteIf(ctx context.Context, key string, version int64) error {
	_, err := c.record(ctx, request{Kind: deleteIf, Key: key, Version: version})
	return err
}
