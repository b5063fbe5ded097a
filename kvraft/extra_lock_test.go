package kvraft_test

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/kvraft"
)

// oneKey is a store with one key and a fate for its next write. As within a session of the real
// store, a pending write executes before the client's next write or never.
type oneKey struct {
	value   string
	version int64 // 0 if the key does not exist
	fate    fate
	pending func()
}

// fate is what happens to a write whose reply is lost.
type fate string

const (
	dropped  fate = "dropped"
	executed fate = "executed"
	delayed  fate = "delayed" // executes after the client's next read
)

func (s *oneKey) Get(context.Context, string) (string, int64, error) {
	defer s.executePending()
	if s.version == 0 {
		return "", 0, kvraft.ErrNotFound
	}
	return s.value, s.version, nil
}

func (s *oneKey) executePending() {
	if f := s.pending; f != nil {
		s.pending = nil
		f()
	}
}

func (s *oneKey) PutIf(_ context.Context, _, value string, version int64) (int64, error) {
	err := s.write(version, func() { s.value, s.version = value, s.version+1 })
	return s.version, err
}

func (s *oneKey) DeleteIf(_ context.Context, _ string, version int64) error {
	return s.write(version, func() { s.version = 0 })
}

func (s *oneKey) write(version int64, change func()) error {
	s.pending = nil
	execute := func() error {
		switch {
		case s.version == version:
			change()
			return nil
		case s.version == 0:
			return kvraft.ErrNotFound
		}
		return kvraft.ErrVersion
	}
	fate := s.fate
	s.fate = ""
	switch fate {
	case dropped:
	case executed:
		execute()
	case delayed:
		s.pending = func() { execute() }
	default:
		return execute()
	}
	return fmt.Errorf("%w: the context ended", kvraft.ErrMaybe)
}

// holder returns who holds the lock once no write is pending.
func (s *oneKey) holder() string {
	s.executePending()
	if s.version == 0 {
		return ""
	}
	return s.value
}

func TestLockAfterUncertainAcquire(t *testing.T) {
	for _, fate := range []fate{dropped, executed, delayed} {
		s := &oneKey{fate: fate}
		lock := kvraft.NewLock(s, "lock", "me")
		require.ErrorIs(t, lock.Acquire(t.Context()), kvraft.ErrMaybe, fate)
		require.NoError(t, lock.Acquire(t.Context()), fate)
		require.Equal(t, "me", s.holder(), fate)
		require.NoError(t, lock.Release(t.Context()), fate)
		require.Empty(t, s.holder(), fate)

		s = &oneKey{fate: fate}
		lock = kvraft.NewLock(s, "lock", "me")
		require.ErrorIs(t, lock.Acquire(t.Context()), kvraft.ErrMaybe, fate)
		require.NoError(t, lock.Release(t.Context()), fate)
		require.Empty(t, s.holder(), "%s: a released lock stays free", fate)
		require.ErrorIs(t, lock.Release(t.Context()), kvraft.ErrNotFound, fate)
	}
}

func TestLockAfterUncertainRelease(t *testing.T) {
	for _, fate := range []fate{dropped, executed, delayed} {
		for _, other := range []bool{false, true} {
			s := &oneKey{}
			lock := kvraft.NewLock(s, "lock", "me")
			require.NoError(t, lock.Acquire(t.Context()), fate)
			s.fate = fate
			require.ErrorIs(t, lock.Release(t.Context()), kvraft.ErrMaybe, fate)
			if other && fate == executed {
				require.NoError(t, kvraft.NewLock(s, "lock", "other").Acquire(t.Context()))
			}
			require.NoError(t, lock.Release(t.Context()), fate)
			require.NotEqual(t, "me", s.holder(), fate)
			require.Equal(t, other && fate == executed, s.holder() == "other", fate)
			if other {
				continue
			}
			require.NoError(t, lock.Acquire(t.Context()), fate)
			s.fate = fate
			require.ErrorIs(t, lock.Release(t.Context()), kvraft.ErrMaybe, fate)
			require.NoError(t, lock.Acquire(t.Context()), fate)
			require.Equal(t, "me", s.holder(), "%s: an acquired lock stays held", fate)
		}
	}
}

func TestLockHeldByAnother(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &oneKey{value: "other", version: 1}
		lock := kvraft.NewLock(s, "lock", "me")
		require.ErrorIs(t, lock.Release(t.Context()), kvraft.ErrVersion)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		require.ErrorIs(t, lock.Acquire(ctx), context.DeadlineExceeded)
		require.Equal(t, "other", s.holder())
	})
}
