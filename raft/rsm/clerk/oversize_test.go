package clerk_test

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/tcp"
	"6.824/raft/rsm"
	"6.824/raft/rsm/clerk"
	"6.824/raft/rsm/service"
)

// A Doubler answers an operation with twice its text, if it is server 1.
type Doubler struct {
	me       int
	executed *atomic.Int64
}

func (d *Doubler) Open(_ *service.OpenArgs, reply *service.OpenReply) {
	reply.Session, reply.Server = 1, d.me
}

func (d *Doubler) Read(args *service.ReadArgs[string], reply *service.ResultReply[string]) {
	reply.Answer = service.Answer{Server: d.me, Leader: 1, Refusal: service.WrongLeader}
	if d.me == 1 {
		d.executed.Add(1)
		reply.Result, reply.Refusal = args.Op+args.Op, ""
	}
}

func (d *Doubler) Write(args *service.WriteArgs[string], reply *service.ResultReply[string]) {
	d.Read(&service.ReadArgs[string]{Op: args.Op}, reply)
}

func TestMessageThatIsTooLargeIsNotRetried(t *testing.T) {
	const limit = 10_000
	node := func(name string) *tcp.Node {
		n, err := tcp.New(tcp.Config{Name: name, MaxMessage: limit})
		require.NoError(t, err)
		t.Cleanup(func() { n.Close() })
		return n
	}
	client, executed := node(""), new(atomic.Int64)
	var ends []*labrpc.ClientEnd
	for i := range 3 {
		listener, err := tcp.Security{}.Listen("127.0.0.1:0")
		require.NoError(t, err)
		server := labrpc.MakeServer()
		server.AddService(labrpc.MakeService(&Doubler{i, executed}))
		go node(fmt.Sprint(i)).Serve(listener, tcp.Services{Clients: server})
		ends = append(ends, client.Dial(fmt.Sprint(i), listener.Addr().String()))
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	c := clerk.NewClient[string, string]("Doubler", ends)

	_, err := c.Write(ctx, strings.Repeat("x", limit))
	require.ErrorIs(t, err, clerk.ErrRefused)
	require.NotErrorIs(t, err, clerk.ErrMaybe)
	require.ErrorContains(t, err, "exceeds MaxMessage, 10000")

	_, err = c.Read(ctx, strings.Repeat("x", limit/2))
	require.ErrorContains(t, err, "exceeds MaxMessage, 10000")
	_, err = c.Write(ctx, strings.Repeat("x", limit/2))
	require.ErrorIs(t, err, clerk.ErrMaybe, "only its result is too large")
	require.EqualValues(t, 2, executed.Load())

	_, err = c.Write(ctx, "x")
	require.NoError(t, err)
}

func TestCallerThatGivesUpLearnsOfTheOverload(t *testing.T) {
	withFakes(t, 3, func(f *fakes) {
		f.answers(func(int) service.Answer { return service.Answer{Refusal: service.Busy} })
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		sent, err := f.askWith(ctx, nil)
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.ErrorIs(t, err, rsm.ErrBusy)
		require.False(t, rsm.Refused(err), "a later attempt may have been accepted")
		require.Equal(t, 14, sent, "five calls while the backoff grows, and then one in 102 ms")
	})
}

// A call takes 2 ms here. The longer it takes to send a large request, the less often it is sent.
func TestLargeRequestIsRetriedLessOften(t *testing.T) {
	withFakes(t, 1, func(f *fakes) {
		f.answers(func(int) service.Answer {
			return service.Answer{Refusal: service.WrongLeader, Leader: -1}
		})
		sent := func(size int) int {
			ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
			defer cancel()
			_, n, _ := clerk.Ask[Reply](ctx, f.servers,
				clerk.Request{Method: "Fake.Do", Args: &Args{}, Size: size})
			return n
		}
		require.Less(t, 2*sent(1<<20), sent(0))
	})
}
