package rsm

import (
	"errors"
	"log/slog"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/raft"
)

// echo counts its operations, each of which is the index of its result.
type echo[Result any] struct {
	results []Result
	applied int
}

func (m *echo[Result]) Apply(i int) Result { m.applied++; return m.results[i] }

func (m *echo[Result]) Capture() func() ([]byte, error) {
	state := strconv.Itoa(m.applied)
	return func() ([]byte, error) { return []byte(state), nil }
}

func (m *echo[Result]) Restore(b []byte) (err error) {
	m.applied, err = strconv.Atoi(string(b))
	return err
}

// testUnsaved gives one session a bad result, and another a good one. The retry of the latter must
// get goodErr.
func testUnsaved[Result any](t *testing.T, bad, good Result, goodErr error) {
	synctest.Test(t, func(t *testing.T) {
		const limit, fill = 1000, 100
		ctx, disk := t.Context(), raft.MakePersister()
		var m *echo[Result]
		start := func() *Server[int, Result] {
			m = &echo[Result]{results: []Result{bad, good}}
			s := Start(m, Config{Servers: only, Persister: disk, MaxRaftState: limit,
				Logger: slog.New(slog.DiscardHandler)})
			t.Cleanup(s.Kill)
			time.Sleep(time.Second)
			return s
		}
		s := start()
		var requests [2]Request
		for i := range requests {
			session, err := s.Open(ctx, 0)
			require.NoError(t, err)
			requests[i] = Request{session, 1}
			_, err = s.Submit(ctx, requests[i], i)
			require.NoError(t, err)
		}

		for range 2 { // the second snapshot is made from the first
			for range fill {
				_, err := s.Propose(ctx, 1)
				require.NoError(t, err)
				time.Sleep(time.Millisecond)
			}
			require.Less(t, disk.RaftStateSize(), limit)
			s.Kill()
			s = start()

			_, err := s.Submit(ctx, requests[0], 0)
			require.ErrorIs(t, err, ErrStale, "a zero result would look like success")
			require.False(t, Refused(err))
			result, err := s.Submit(ctx, requests[1], 1)
			require.ErrorIs(t, err, goodErr)
			if err == nil {
				require.Equal(t, good, result)
			}
		}
		_, err := s.Submit(ctx, Request{requests[0].Session, 2}, 1)
		require.NoError(t, err, "the session goes on, as at replicas that have its result")
		require.Equal(t, 3+2*fill, m.applied)
	})
}

func TestSnapshotsLeaveOutResultsThatCannotBeEncoded(t *testing.T) {
	type withError struct {
		N   int
		Err error
	}
	type unexported struct{ n int }
	testUnsaved(t, withError{Err: errors.New("no")}, withError{N: 7}, nil)
	type halfExported struct{ N, n int }
	testUnsaved(t, halfExported{7, 1}, halfExported{N: 7}, nil)
	testUnsaved(t, errors.New("no"), nil, nil)
	testUnsaved[any](t, unregistered{}, 7, nil)
	testUnsaved(t, []*int{nil}, []*int{new(7)}, nil)
	testUnsaved(t, unexported{1}, unexported{2}, ErrStale)
	testUnsaved(t, [1]*int{}, [1]*int{new(7)}, ErrStale)
}
