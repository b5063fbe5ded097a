package rsm

import (
	"errors"
	"log/slog"
	"reflect"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labgob"
	"6.824/labrpc"
	"6.824/raft"
)

// anything is a machine whose operations have any type, so that some can't be encoded.
type anything struct{ applied int }

type wrapped struct{ V any }

func (m *anything) Apply(wrapped) struct{} { m.applied++; return struct{}{} }
func (m *anything) Capture() func() ([]byte, error) {
	return func() ([]byte, error) { return nil, nil }
}
func (m *anything) Restore([]byte) error { return nil }

type unregistered struct{ X int }

func TestBadOperationIsRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		net := labrpc.NewNetwork(labrpc.Options{Settle: synctest.Wait})
		defer net.Cleanup()
		m := &anything{}
		s := Start[wrapped, struct{}](m, Config{
			Servers: []*labrpc.ClientEnd{net.Dial(0, 0)}, Persister: raft.MakePersister(),
			Logger: slog.New(slog.DiscardHandler),
		})
		defer s.Kill()
		var session int64
		for session == 0 {
			session, _ = s.Open(t.Context(), 0)
			time.Sleep(100 * time.Millisecond)
		}
		before := s.Raft().Status().LastIndex
		_, err := s.Submit(t.Context(), Request{session, 1}, wrapped{unregistered{1}})
		require.ErrorIs(t, err, ErrBadOp)
		_, err = s.Submit(t.Context(), Request{session, 1}, wrapped{func() {}})
		require.ErrorIs(t, err, ErrBadOp)
		_, err = s.Propose(t.Context(), wrapped{unregistered{1}})
		require.ErrorIs(t, err, ErrBadOp)
		require.Equal(t, before, s.Raft().Status().LastIndex, "the log did not grow")
		require.Zero(t, m.applied)
		_, err = s.Submit(t.Context(), Request{session, 1}, wrapped{7})
		require.NoError(t, err)
		require.Equal(t, 1, m.applied)
	})
}

// bytes from the network or the disk are untrusted.
func FuzzRestore(f *testing.F) {
	s := &Server[string, int]{config: Config{MaxSessions: 3}, machine: &journal{}}
	s.formats = newFormats(s.machine)
	two := NewSessions[int](3)
	two.Open(0)
	two.Open(0)
	good, err := encodeSnapshot(header{envelopeVersion, 1}, two,
		func() ([]byte, error) { return []byte("a\nb"), nil })
	require.NoError(f, err)
	require.NoError(f, s.restore(good))
	codec, err := labgob.CodecFor(reflect.TypeFor[snapshot[int]]())
	require.NoError(f, err)
	twice, err := codec.Append(nil,
		snapshot[int]{Sessions: []Session[int]{{ID: 3, Used: 3}, {ID: 3, Used: 4}}})
	require.NoError(f, err)
	require.Error(f, s.restore(twice))
	for _, seed := range [][]byte{good, twice, nil, good[:len(good)/2],
		append([]byte{0xff}, good...)} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		s := &Server[string, int]{config: Config{MaxSessions: 3}, machine: &journal{}}
		s.formats = newFormats(s.machine)
		if s.restore(b) != nil {
			return
		}
		all := s.sessions
		again, err := encodeSnapshot(header{envelopeVersion, 1}, all, s.machine.Capture())
		require.NoError(t, err)
		require.NoError(t, s.restore(again))
		require.Equal(t, slices.Collect(all.Since(0)), slices.Collect(s.sessions.Since(0)))
	})
}

// oneWay can be encoded, but not decoded.
type oneWay struct{}

func (oneWay) MarshalBinary() ([]byte, error) { return []byte{1}, nil }
func (*oneWay) UnmarshalBinary([]byte) error  { return errors.New("one way") }

func requireRefused[Op any](t *testing.T, op Op) {
	ops := operationsOf[Op]()
	_, err := ops.encode(command{}, &op)
	require.ErrorIs(t, err, ErrBadOp, "%T", op)
	require.Error(t, ops.decode([]byte{1, 1}, &op), "%T", op)
}

// Every replica must be able to apply every entry, wherever in its operation the problem is.
func TestOperationThatCannotBeDecodedIsRefused(t *testing.T) {
	requireRefused(t, oneWay{})
	requireRefused(t, map[oneWay]int{{}: 1})
	requireRefused(t, map[int]oneWay{1: {}})
	requireRefused(t, []struct{ A, B *oneWay }{{B: &oneWay{}}})
	requireRefused(t, make(chan int))
}

func TestResultTypeThatCannotBeEncodedIsAnError(t *testing.T) {
	_, _, err := envelope(header{}, machineType{}, NewSessions[[]chan int](0), 1)
	require.Error(t, err)
	_, err = decodeSnapshot[[]chan int, int](firstNamed-1, []byte{0})
	require.Error(t, err)
}
