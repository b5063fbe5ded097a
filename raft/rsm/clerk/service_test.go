package clerk_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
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

// sum is a machine that adds up its writes. A read returns the sum plus its operation.
type sum struct{ total int }

func (s *sum) Apply(n int) int                 { s.total += n; return s.total }
func (s *sum) Read(n int) int                  { return s.total + n }
func (s *sum) Capture() func() ([]byte, error) { panic("snapshots are off") }
func (s *sum) Restore([]byte) error            { panic("snapshots are off") }

// Sum is the only server of such a service.
type Sum struct{ *service.Server[int, int] }

// withSum calls f in virtual time, with a server that leads and an end to it.
func withSum(t *testing.T, f func(*testing.T, *Sum, []*labrpc.ClientEnd)) {
	synctest.Test(t, func(t *testing.T) {
		net := labrpc.NewNetwork(labrpc.Options{Settle: synctest.Wait})
		defer net.Cleanup()
		net.SetDefault(labrpc.Conditions{Delay: labrpc.Constant(time.Millisecond)})
		s := &Sum{service.Start(&sum{}, rsm.Config{Servers: []*labrpc.ClientEnd{nil},
			Persister: raft.MakePersister()})}
		defer s.Kill()
		rpcs := labrpc.MakeServer()
		rpcs.AddService(labrpc.MakeService(s))
		net.AddServer("server", rpcs)
		time.Sleep(time.Second)
		f(t, s, []*labrpc.ClientEnd{net.Dial("client", "server")})
	})
}

func TestNoRequestForAnotherClusterIsExecuted(t *testing.T) {
	withSum(t, func(t *testing.T, s *Sum, _ []*labrpc.ClientEnd) {
		var opened service.OpenReply
		s.Open(&service.OpenArgs{}, &opened)
		own, first := opened.Cluster, rsm.Request{Session: opened.Session, Seq: 1}
		type reply = service.ResultReply[int]
		for name, request := range map[string]func(service.Addressee) reply{
			"Open": func(to service.Addressee) reply {
				var r service.OpenReply
				s.Open(&service.OpenArgs{To: to}, &r)
				return reply{Result: int(r.Session), Answer: r.Answer}
			},
			"UniqueID": func(to service.Addressee) reply {
				r := uniqueID(s.Server, to)
				return reply{Result: int(r.Result), Answer: r.Answer}
			},
			"Write": func(to service.Addressee) (r reply) {
				s.Write(&service.WriteArgs[int]{Request: first, Op: 1, To: to}, &r)
				return r
			},
			"Read": func(to service.Addressee) (r reply) {
				s.Read(&service.ReadArgs[int]{Op: 1, To: to}, &r)
				return r
			},
		} {
			last := s.Raft().Status().LastIndex
			r := request(service.Addressee{Cluster: own + 1})
			require.Equal(t, service.WrongCluster, r.Refusal, name)
			require.Zero(t, r.Result, name)
			require.Equal(t, last, s.Raft().Status().LastIndex, name)
			r = request(service.Addressee{Cluster: own})
			require.Empty(t, r.Refusal, name)
			require.Positive(t, r.Result, name)
		}
	})
}

func uniqueID[Op, Result any](s *service.Server[Op, Result], to service.Addressee) (
	reply service.ResultReply[int64],
) {
	s.UniqueID(&to, &reply)
	return reply
}

func TestClientInTheServersProcessSharesItsSessions(t *testing.T) {
	withSum(t, func(t *testing.T, s *Sum, ends []*labrpc.ClientEnd) {
		session, err := clerk.Opener(clerk.New(ends), "Sum.Open")(t.Context(), 0)
		require.NoError(t, err)
		for range 2 {
			n, err := s.Submit(t.Context(), rsm.Request{Session: session, Seq: 1}, 10)
			require.NoError(t, err)
			require.Equal(t, 10, n)
		}
		sums, err := s.ReadAll(t.Context(), []int{1, 2})
		require.NoError(t, err)
		require.Equal(t, []int{11, 12}, sums)
		s.Kill()
		_, err = s.ReadAll(t.Context(), []int{1})
		require.Error(t, err)
	})
}

// Two first requests may reach different clusters. The client keeps to the one that answers first.
func TestAnswerOfASecondClusterIsDiscarded(t *testing.T) {
	withSum(t, func(t *testing.T, s *Sum, ends []*labrpc.ClientEnd) {
		first := uniqueID(s.Server, service.Addressee{}) // the first commit fixes the cluster's ID
		require.Empty(t, first.Refusal)
		c, other := clerk.NewClient[int, int]("Sum", ends), s.Raft().Identity().Cluster+1
		time.AfterFunc(time.Millisecond/2, func() { c.Expect(other) })
		n, err := c.Read(t.Context(), 1)
		require.ErrorIs(t, err, clerk.ErrWrongCluster)
		require.Zero(t, n)
		require.Equal(t, other, c.Cluster())
	})
}

// A client tells its caller that a write is refused only if no attempt can have been executed.
func TestEachErrorOfAServerHasItsMeaningAtTheClient(t *testing.T) {
	retried := context.DeadlineExceeded
	for _, test := range []struct {
		server, client error
		refusal        service.Refusal
		refused        bool
	}{
		{rsm.ErrBusy, retried, service.Busy, true},
		{rsm.ErrBadOp, clerk.ErrRefused, service.BadOp, true},
		{rsm.ErrTooLarge, clerk.ErrRefused, service.TooLarge, true},
		{rsm.ErrWrongLeader, retried, service.WrongLeader, false},
		{rsm.ErrStopped, retried, service.WrongLeader, false},
		{rsm.ErrSessionExpired, clerk.ErrExpired, service.Expired, false},
		{rsm.ErrSessionDropped, clerk.ErrExpired, service.Dropped, false},
		{rsm.ErrStale, clerk.ErrExpired, service.Expired, false},
	} {
		var answer service.Answer
		wrapped := fmt.Errorf("wrapped: %w", test.server)
		withSum(t, func(_ *testing.T, s *Sum, _ []*labrpc.ClientEnd) {
			answer = service.AnswerOf(wrapped, 0, s.Raft())
		})
		require.Equal(t, test.refusal, answer.Refusal, test.server)
		require.Equal(t, test.refused, rsm.Refused(wrapped), test.server)
		withFakes(t, 1, func(f *fakes) {
			f.answers(func(int) service.Answer { return answer })
			err := f.ask(0, 0, time.Second)
			require.ErrorIs(t, err, test.client, test.server)
			require.True(t, test.refused || !errors.Is(err, clerk.ErrRefused), test.server)
		})
	}
}

func TestClientKeepsToTheClusterOfItsFirstAnswer(t *testing.T) {
	withSum(t, func(t *testing.T, s *Sum, ends []*labrpc.ClientEnd) {
		c := clerk.NewClient[int, int]("Sum", ends)
		for want := 5; want <= 10; want += 5 {
			got, err := c.Write(t.Context(), 5)
			require.NoError(t, err)
			require.Equal(t, want, got)
		}
		got, err := c.Read(t.Context(), 1)
		require.NoError(t, err)
		require.Equal(t, 11, got)
		id, err := c.UniqueID(t.Context())
		require.NoError(t, err)
		require.Positive(t, id)
		own := s.Raft().Identity().Cluster
		require.Equal(t, own, c.Cluster())

		for _, other := range []uint64{own - 1, own + 1} {
			c.Expect(other)
			require.Equal(t, other, c.Cluster())
			_, err = c.Write(t.Context(), 5)
			require.ErrorIs(t, err, clerk.ErrWrongCluster)
			c.Expect(0)
			time.AfterFunc(time.Millisecond/2, func() { c.Expect(other) })
			_, err = c.Read(t.Context(), 1)
			require.ErrorIs(t, err, clerk.ErrWrongCluster, "another cluster was faster")
		}
	})
}

// Old is a server of a release without cluster IDs, which has been joined by server 1.
type Old struct{}

func (*Old) Read(_ *service.ReadArgs[int], reply *service.ResultReply[int]) {
	reply.Voters = []int{0,
		1}
}

func TestAnswerWithoutAClusterIsAccepted(t *testing.T) {
	withFakes(t, 0, func(f *fakes) {
		server, dialed := labrpc.MakeServer(), 0
		server.AddService(labrpc.MakeService(&Old{}))
		f.net.AddServer("old", server)
		c := clerk.NewClient[int, int]("Old", []*labrpc.ClientEnd{f.net.Dial("client", "old")})
		c.Follow(func(number int) *labrpc.ClientEnd { dialed = number; return nil })
		c.Expect(7)
		_, err := c.Read(context.Background(), 0)
		require.NoError(t, err)
		require.Equal(t, 1, dialed)
	})
}

// A server that does not know its cluster yet finds out if it leads, and else sends the client on.
func TestAddresseeIsCheckedBeforeTheFirstCommit(t *testing.T) {
	refusals := map[int]service.Refusal{1: service.WrongCluster, 3: service.WrongLeader}
	for servers, want := range refusals {
		synctest.Test(t, func(t *testing.T) {
			s := service.Start(&sum{}, rsm.Config{},
				func(c *rsm.Config) { c.Servers = make([]*labrpc.ClientEnd, servers) })
			defer s.Kill()
			time.Sleep(time.Second)
			require.Equal(t, want, uniqueID(s, service.Addressee{Cluster: 7}).Refusal)
			s.Kill()
			require.Equal(t, want, uniqueID(s, service.Addressee{Cluster: 7}).Refusal)
		})
	}
}

func TestAnswerDescribesItsServer(t *testing.T) {
	withSum(t, func(t *testing.T, s *Sum, _ []*labrpc.ClientEnd) {
		require.Zero(t, service.AnswerOf(nil, 0, s.Raft()))
		require.NoError(t, s.Change(t.Context(),
			raft.Members{Voters: []int{0}, Learners: []int{1}}))
		require.Equal(t, service.Answer{Refusal: service.WrongCluster, Voters: []int{0},
			Cluster: s.Raft().Identity().Cluster},
			service.AnswerOf(clerk.ErrWrongCluster, 0, s.Raft()))

		disk := raft.MakePersister()
		disk.SaveRaftState([]byte("not the state of a Raft"))
		broken := service.Start(&sum{}, rsm.Config{Me: 2, Persister: disk,
			Logger: slog.New(slog.DiscardHandler), Raft: raft.Config{ForwardReads: true}})
		defer broken.Kill()
		var opened service.OpenReply
		broken.Open(&service.OpenArgs{}, &opened)
		require.Equal(t, service.Answer{Refusal: service.WrongLeader, Server: 2, Leader: -1,
			Followers: true, Unreadable: broken.Raft().Err().Error()}, opened.Answer)
		var written, read service.ResultReply[int]
		var unique service.ResultReply[int64]
		broken.Write(&service.WriteArgs[int]{Request: rsm.Request{Session: 1, Seq: 1}}, &written)
		broken.Read(&service.ReadArgs[int]{}, &read)
		broken.UniqueID(&service.Addressee{}, &unique)
		for _, got := range []service.Answer{written.Answer, read.Answer, unique.Answer} {
			require.Equal(t, opened.Answer, got)
		}
	})
	require.Zero(t, new(service.ResultReply[int]).Size())
	require.Equal(t, 3, new(service.ResultReply[sized]).Size())
}

type sized struct{}

func (sized) Size() int { return 3 }
