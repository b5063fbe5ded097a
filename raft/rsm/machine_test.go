package rsm

import (
	"context"
	"encoding/json"
	"reflect"
	"runtime"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/raft"
)

// A read whose context ends while it is queued is never served. One that is being served
// completes, whatever its context says.
func TestReadGivenUp(t *testing.T) {
	inBubble(t, 3, nil, func(c *cluster) {
		s := c.servers[c.leader()]
		c.open(c.leader())
		looking, first := make(chan struct{}), make(chan error)
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		looked := false
		go func() {
			first <- s.Read(ctx, func() {
				close(looking)
				time.Sleep(5 * time.Second)
				looked = true
			})
		}()
		<-looking
		err := s.Read(ctx, func() { t.Error("a read that was given up is made") })
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.NoError(t, <-first)
		require.True(t, looked)
		require.NoError(t, s.Read(context.Background(), func() {}))
		require.True(t, s.admission.Idle())
		require.Empty(t, s.readers)
	})
}

func TestLookThatPanics(t *testing.T) {
	inBubble(t, 3, nil, func(c *cluster) {
		s := c.servers[c.leader()]
		require.Panics(t, func() { s.Read(context.Background(), func() { panic("oh") }) })
		require.NoError(t, s.Read(context.Background(), func() {}), "the machine continues")
	})
}

func TestLookThatEndsItsGoroutine(t *testing.T) {
	inBubble(t, 3, nil, func(c *cluster) {
		s := c.servers[c.leader()]
		answers := make(chan error, 4)
		read := func(look func()) { answers <- s.Read(context.Background(), look) }
		go read(func() { time.Sleep(time.Second) }) // the others wait until they all may look
		time.Sleep(500 * time.Millisecond)
		for range 3 {
			go read(func() { runtime.Goexit() })
		}
		stopped := 0
		for range cap(answers) { // in any order: all come at one instant
			if err := <-answers; err != nil {
				require.ErrorIs(t, err, ErrStopped)
				stopped++
			}
		}
		require.Equal(t, 3, stopped, "the first read was served")
		require.ErrorIs(t, s.Read(context.Background(), func() {}), ErrStopped)
		require.ErrorIs(t, s.Err(), errGoexit)
	})
}

// Two attempts at a request share one outcome.
func TestRepeatedWhileUnderWay(t *testing.T) {
	inBubble(t, 3, nil, func(c *cluster) {
		leader := c.leader()
		s, session := c.servers[leader], c.open(leader)
		results := make(chan int, 3)
		for range cap(results) {
			go func() {
				n, err := s.Submit(context.Background(), Request{session, 1}, "a")
				require.NoError(t, err)
				results <- n
			}()
		}
		for range cap(results) {
			require.Equal(t, 1, <-results)
		}
		require.Equal(t, []string{"a"}, c.done(leader))
		require.Empty(t, s.waiters)
		require.Zero(t, s.retries.Load())
		require.Equal(t, 2, s.Raft().Status().LastIndex, "they share one entry")
	})
}

func TestDecodable(t *testing.T) {
	type plain struct {
		A int
		B []map[string][2]*float64
		_ any
	}
	type within struct{ Next *within }
	for _, yes := range []any{0, "", []byte{}, plain{}} {
		require.True(t, decodable(reflect.TypeOf(yes), nil), "%T", yes)
	}
	for _, no := range []any{[]any{}, within{}, time.Time{}, struct{ R json.Marshaler }{}} {
		require.False(t, decodable(reflect.TypeOf(no), nil), "%T", no)
	}
}

func TestTruncatedCommand(t *testing.T) {
	ops := operationsOf[string]()
	op := "operation"
	c := command{Request: Request{300, 5}, closes: 7}
	b, err := ops.encode(c, &op)
	require.NoError(t, err)
	whole, _, err := commandOf(raft.Raw(b))
	require.NoError(t, err)
	require.Equal(t, c.Request, whole.Request)
	require.Equal(t, c.closes, whole.closes)
	var again string
	require.NoError(t, ops.decode(whole.op, &again))
	require.Equal(t, op, again)
	for n := range b {
		cut, _, err := commandOf(raft.Raw(b[:n]))
		if err == nil {
			err = ops.decode(cut.op, &again)
		}
		require.Error(t, err, "after %d bytes", n)
	}
}
