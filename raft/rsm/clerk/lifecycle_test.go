package clerk_test

// This file also tests package service, which spares that package a test binary.

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/raft"
	"6.824/raft/rsm"
	"6.824/raft/rsm/clerk"
	"6.824/raft/rsm/service"
)

// chores is a machine that counts its writes. A chore says how a write goes.
type chores struct{ done int }

type chore struct {
	Takes  time.Duration
	Panics bool
	Fails  bool // with a result that can't be encoded
	Extra  any
}

type receipt struct {
	Done int
	Err  error
}

func (m *chores) Apply(c chore) receipt {
	time.Sleep(c.Takes)
	if c.Panics {
		panic("an impossible chore")
	}
	m.done++
	return m.Read(c)
}

func (m *chores) Read(c chore) receipt {
	if c.Fails {
		return receipt{Err: errors.New("failed")}
	}
	return receipt{Done: m.done}
}

func (m *chores) Capture() func() ([]byte, error) { panic("snapshots are off") }
func (m *chores) Restore([]byte) error            { panic("snapshots are off") }

// Chores is a server of that machine.
type Chores struct {
	*service.Server[chore, receipt]
}

type (
	choreServer = service.Server[chore, receipt]
	choreClient = clerk.Client[chore, receipt]
)

// startChores starts n servers, waits for an election, and returns server 0 and a client of all.
func startChores(t *testing.T, n int, change ...func(*rsm.Config)) (
	*choreServer, *choreClient, *labrpc.Network,
) {
	net := labrpc.NewNetwork(labrpc.Options{Settle: synctest.Wait})
	t.Cleanup(net.Cleanup)
	net.SetDefault(labrpc.Conditions{Delay: labrpc.Constant(time.Millisecond)})
	dialAll := func(from string) (ends []*labrpc.ClientEnd) {
		for to := range n {
			ends = append(ends, net.Dial(from, fmt.Sprint(to)))
		}
		return ends
	}
	var servers []*choreServer
	for me := range n {
		config := rsm.Config{Servers: dialAll(fmt.Sprint(me)), Me: me,
			Persister: raft.MakePersister(), Logger: slog.New(slog.DiscardHandler)}
		config.Raft.Rand = rand.New(rand.NewPCG(1, uint64(me)))
		s := &Chores{service.Start(&chores{}, config, change...)}
		t.Cleanup(s.Kill)
		rpcs := labrpc.MakeServer()
		rpcs.AddService(labrpc.MakeService(s))
		rpcs.AddService(labrpc.MakeService(s.Raft()))
		net.AddServer(fmt.Sprint(me), rpcs)
		servers = append(servers, s.Server)
	}
	time.Sleep(time.Second)
	return servers[0], clerk.NewClient[chore, receipt]("Chores", dialAll("client")), net
}

func corruptDisk(c *rsm.Config) { c.Persister.SaveRaftState([]byte("not the state of a Raft")) }

func forSeconds(t *testing.T, seconds int) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), time.Duration(seconds)*time.Second)
	t.Cleanup(cancel)
	return ctx
}

func firstRequest(t *testing.T, s *choreServer) rsm.Request {
	t.Helper()
	var opened service.OpenReply
	s.Open(&service.OpenArgs{}, &opened)
	require.Empty(t, opened.Refusal)
	return rsm.Request{Session: opened.Session, Seq: 1}
}

// requireWrite checks that a write succeeds, and is the nth that the machine has executed.
func requireWrite(t *testing.T, c *choreClient, nth int) {
	t.Helper()
	got, err := c.Write(forSeconds(t, 5), chore{})
	require.NoError(t, err)
	require.Equal(t, nth, got.Done)
}

// requireServerStopped checks that all requests fail. Change is Raft's, and has Raft's error.
func requireServerStopped(t *testing.T, s *choreServer, ofChange error) {
	t.Helper()
	request := rsm.Request{Session: 1, Seq: 1}
	var opened service.OpenReply
	var written, read service.ResultReply[receipt]
	s.Open(&service.OpenArgs{}, &opened)
	s.Write(&service.WriteArgs[chore]{Request: request}, &written)
	s.Read(&service.ReadArgs[chore]{}, &read)
	unique := uniqueID(s, service.Addressee{})
	for i, a := range []service.Answer{opened.Answer, written.Answer, read.Answer, unique.Answer} {
		require.Equal(t, service.WrongLeader, a.Refusal, "handler %d", i)
	}
	errs := map[string]error{}
	_, errs["Submit"] = s.Submit(t.Context(), request, chore{})
	_, errs["ReadAll"] = s.ReadAll(t.Context(), []chore{{}})
	for method, err := range errs {
		require.ErrorIs(t, err, rsm.ErrStopped, method)
	}
	err := s.Change(t.Context(), raft.Members{Voters: []int{0}})
	require.ErrorIs(t, err, ofChange)
}

// requireClientFails checks that all of a client's requests fail, and leave no doubt.
func requireClientFails(ctx context.Context, t *testing.T, c *choreClient, want error) {
	t.Helper()
	errs := map[string]error{}
	_, errs["Write"] = c.Write(ctx, chore{})
	_, errs["Read"] = c.Read(ctx, chore{})
	_, errs["UniqueID"] = c.UniqueID(ctx)
	for method, err := range errs {
		require.ErrorIs(t, err, want, method)
		require.NotErrorIs(t, err, clerk.ErrMaybe, method)
	}
}

func TestKilledServiceAnswersNothingAndHasNoFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, client, _ := startChores(t, 1)
		s.Kill()
		requireServerStopped(t, s, raft.ErrKilled)
		require.NoError(t, s.Raft().Err())
		requireClientFails(forSeconds(t, 1), t, client, context.DeadlineExceeded)
	})
}

func TestServiceWhoseMachinePanicsSaysWhyAndLeavesTheWriteInDoubt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, client, _ := startChores(t, 1)
		_, err := client.Write(forSeconds(t, 1), chore{Panics: true})
		require.ErrorIs(t, err, clerk.ErrMaybe)
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.ErrorContains(t, s.Raft().Err(), "an impossible chore")
		requireServerStopped(t, s, s.Raft().Err())
	})
}

func TestServiceThatCouldNotStartTellsItsClientsWhy(t *testing.T) {
	for name, change := range map[string]func(*rsm.Config){
		"corrupt disk": corruptDisk,
		"zero Config":  func(c *rsm.Config) { *c = rsm.Config{} },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s, client, _ := startChores(t, 1, change)
				reason := s.Raft().Err()
				require.Error(t, reason)
				requireServerStopped(t, s, reason)

				ctx := forSeconds(t, 1)
				requireClientFails(ctx, t, client, clerk.ErrUnreadable)
				_, err := client.Read(ctx, chore{})
				require.ErrorContains(t, err, reason.Error())
				require.NoError(t, ctx.Err(), "the client does not wait")
			})
		})
	}
}

func TestTimeoutDerivedFromARequestFiresForAnyWithin(t *testing.T) {
	const timeout = time.Second
	for _, within := range []time.Duration{
		math.MinInt64, -1, 0, 1, timeout / 2, timeout, 2 * timeout, math.MaxInt64,
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			to := service.Addressee{Within: within}
			ctx, cancel := context.WithTimeout(to.Context(), timeout)
			defer cancel()
			select {
			case <-ctx.Done():
			case <-time.After(time.Minute):
			}
			require.ErrorIs(t, ctx.Err(), context.DeadlineExceeded, "within %v", within)
			require.Equal(t, timeout, time.Since(began), "within %v", within)
		})
	}
}

func TestServerAnswersOnlyWritesAfterTheirClientsDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, _, _ := startChores(t, 1)
		defer time.Sleep(time.Second) // for the machine, if Submit gives up
		request := firstRequest(t, s)
		ctx, cancel := context.WithCancel(service.Addressee{Within: time.Millisecond}.Context())
		defer cancel()
		written, err := s.Submit(ctx, request, chore{Takes: time.Second})
		require.NoError(t, err)
		require.Equal(t, 1, written.Done)
		require.NoError(t, ctx.Err())

		_, err = s.ReadAll(ctx, []chore{{}})
		require.ErrorIs(t, err, context.DeadlineExceeded, "no retry can use the result of a read")

		late := service.Addressee{Within: -1}
		var opened service.OpenReply
		s.Open(&service.OpenArgs{To: late}, &opened)
		require.Empty(t, opened.Refusal)
		var reply service.ResultReply[receipt]
		s.Write(&service.WriteArgs[chore]{Request: rsm.Request{Session: opened.Session, Seq: 1},
			Op: chore{Takes: time.Second}, To: late}, &reply)
		require.Empty(t, reply.Refusal)
		require.Empty(t, uniqueID(s, late).Refusal)
	})
}

func TestAForwardedRequestIsGivenUpAfterItsClientsDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, client, _ := startChores(t, 1)
		ctx, cancel := context.WithTimeout(service.Addressee{Within: -1}.Context(), time.Minute)
		defer cancel()
		_, err := client.Read(ctx, chore{})
		require.ErrorIs(t, err, context.DeadlineExceeded)
	})
}

func TestServerGivesUpWithAContextDerivedFromARequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, _, _ := startChores(t, 1)
		defer time.Sleep(time.Second) // for the machine
		request := firstRequest(t, s)
		to := service.Addressee{Within: time.Millisecond}
		ctx, cancel := context.WithTimeout(to.Context(), 10*time.Millisecond)
		defer cancel()

		_, err := s.Submit(ctx, request, chore{Takes: time.Second})
		require.ErrorIs(t, err, context.DeadlineExceeded)
		_, err = s.ReadAll(ctx, []chore{{}})
		require.ErrorIs(t, err, context.DeadlineExceeded)
		err = s.Change(ctx, raft.Members{Voters: []int{0}})
		require.ErrorIs(t, err, context.DeadlineExceeded)
	})
}

func TestResultThatCannotBeEncodedIsErrMaybeAndTheNextWriteWorks(t *testing.T) {
	for _, servers := range []int{1, 3} {
		synctest.Test(t, func(t *testing.T) {
			_, client, _ := startChores(t, servers)
			ctx := forSeconds(t, 5)
			_, err := client.Write(ctx, chore{Fails: true})
			require.ErrorIs(t, err, clerk.ErrMaybe)
			require.ErrorIs(t, err, labrpc.ErrBadType)
			require.NotErrorIs(t, err, clerk.ErrRefused)

			_, err = client.Read(ctx, chore{Fails: true})
			require.ErrorIs(t, err, labrpc.ErrBadType)
			require.NotErrorIs(t, err, clerk.ErrMaybe)
			require.NoError(t, ctx.Err(), "the client does not wait")
			requireWrite(t, client, 2)
		})
	}
}

func TestOperationThatCannotBeSentIsRefusedAndTheNextWriteWorks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, client, _ := startChores(t, 1)
		_, err := client.Write(forSeconds(t, 5), chore{Extra: errors.New("no encoding")})
		require.ErrorIs(t, err, clerk.ErrRefused)
		require.ErrorIs(t, err, labrpc.ErrBadType)
		require.NotErrorIs(t, err, clerk.ErrMaybe)
		requireWrite(t, client, 1)
	})
}

func TestClientSendsNothingWithAnEndedContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, client, net := startChores(t, 1)
		requireWrite(t, client, 1)
		sent := net.GetTotalCount()
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		requireClientFails(ctx, t, client, context.Canceled)
		time.Sleep(time.Second)
		require.Equal(t, sent, net.GetTotalCount())
		requireWrite(t, client, 2)
	})
}

func TestClientWithoutServersSaysSo(t *testing.T) {
	client := clerk.NewClient[chore, receipt]("Chores", nil)
	requireClientFails(t.Context(), t, client, clerk.ErrNoServers)
	require.Zero(t, client.Cluster())
}

func TestNetworkThatClosesDuringAWriteLeavesItInDoubt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, client, net := startChores(t, 1)
		defer time.Sleep(time.Second) // for the machine
		time.AfterFunc(time.Second/2, net.Cleanup)
		_, err := client.Write(forSeconds(t, 5), chore{Takes: time.Second})
		require.ErrorIs(t, err, clerk.ErrMaybe)
		require.ErrorIs(t, err, labrpc.ErrClosed)
	})
}
