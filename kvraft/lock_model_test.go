package kvraft_test

import (
	"context"
	"errors"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/kvraft"
)

var errDown = errors.New("the request was not sent")

// contested is a oneKey whose calls fail at random, and whose lock another owner takes and
// releases between them.
type contested struct {
	oneKey
	t       *testing.T
	r       *rand.Rand
	failure error     // of the latest call
	doubt   bool      // a write has returned ErrMaybe, and the lock has not resolved that
	other   bool      // the other owner holds the lock
	seen    error     // the error of a Release that finds what the latest Get has found
	seenAt  time.Time // when it did so; zero once the lock's method has returned
}

// begin starts a call, and reports whether it is sent.
func (s *contested) begin() bool {
	require.NoError(s.t, s.failure, "the lock goes on after a failure")
	require.Equal(s.t, s.other, s.version > 0 && s.value == "other", "the other owner's lock")
	if s.r.IntN(4) == 0 && (s.other || s.version == 0) {
		s.other, s.value, s.version = !s.other, "other", 1-s.version
	}
	if s.r.IntN(8) == 0 {
		s.failure = errDown
	}
	return s.failure == nil
}

func (s *contested) Get(ctx context.Context, key string) (string, int64, error) {
	if !s.begin() {
		return "", 0, errDown
	}
	value, version, err := s.oneKey.Get(ctx, key)
	if s.seen, s.seenAt = err, time.Now(); s.other {
		s.seen = kvraft.ErrVersion
	}
	return value, version, err
}

func (s *contested) send(write func() error) error {
	if !s.begin() {
		return errDown
	}
	s.fate = []fate{dropped, executed, delayed, "", "", "", "", "", ""}[s.r.IntN(9)]
	err := write()
	if errors.Is(err, kvraft.ErrMaybe) {
		s.failure, s.doubt = err, true
	}
	return err
}

func (s *contested) PutIf(ctx context.Context, key, value string, version int64) (int64, error) {
	if !s.seenAt.IsZero() {
		require.Equal(s.t, s.seen == kvraft.ErrVersion, time.Since(s.seenAt) > 0,
			"Acquire pauses if, and only if, the lock is taken")
	}
	err := s.send(func() error {
		_, err := s.oneKey.PutIf(ctx, key, value, version)
		return err
	})
	s.doubt = s.doubt && s.failure != nil
	return s.version, err
}

func (s *contested) DeleteIf(ctx context.Context, key string, version int64) error {
	return s.send(func() error { return s.oneKey.DeleteIf(ctx, key, version) })
}

func TestLockKeepsItsPromisesWhateverFails(t *testing.T) {
	for _, owner := range []string{"me", ""} { // a failed Get returns "", too
		checkLock(t, owner)
	}
}

func checkLock(t *testing.T, owner string) {
	synctest.Test(t, func(t *testing.T) {
		s := &contested{t: t, r: rand.New(rand.NewPCG(1, 1))}
		lock, releases := kvraft.NewLock(s, "lock", owner), map[error]bool{}
		for range 2000 {
			acquire, method := true, lock.Acquire
			if s.r.IntN(3) > 0 {
				acquire, method = false, lock.Release
			}
			s.failure, s.seenAt = nil, time.Time{}
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			err := method(ctx)
			cancel()
			switch {
			case s.failure != nil:
				require.Equal(t, s.failure, err)
				continue
			case acquire || s.doubt:
				require.NoError(t, err)
			default:
				require.Equal(t, s.seen, err)
				releases[err] = true
			}
			s.doubt = false
			require.Equal(t, acquire, s.holder() == owner && s.version > 0)
		}
		require.Len(t, releases, 3)
	})
}
