package shardctrler

import (
	"context"
	"log"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/raft"
	"6.824/raft/rsm"
	"6.824/raft/rsm/service"
)

// withServer runs f in a simulation, with the ends of a controller that is one server of m.
func withServer(t *testing.T, m service.Machine[op, result],
	f func(*testing.T, []*labrpc.ClientEnd)) {
	synctest.Test(t, func(t *testing.T) {
		net := labrpc.NewNetwork(labrpc.Options{Settle: synctest.Wait})
		defer net.Cleanup()
		server := service.Start(m, rsm.Config{Servers: []*labrpc.ClientEnd{nil},
			Persister: raft.MakePersister(), MaxRaftState: -1, Service: "shardctrler"})
		defer server.Kill()
		s := labrpc.MakeServer()
		s.AddService(labrpc.MakeService(&ShardCtrler{Server: server}))
		net.AddServer("server", s)
		f(t, []*labrpc.ClientEnd{net.Dial("admin", "server")})
	})
}

// failures makes each request that can be refused, and returns the errors by method. The results
// that come with them must be zero.
func failures(t *testing.T, c *Client) map[string]error {
	ctx, servers := t.Context(), []string{"a"}
	errOf := func(result any, err error) error {
		require.Zero(t, result)
		return err
	}
	return map[string]error{
		"Query":       errOf(c.Query(ctx, -1)),
		"Join":        errOf(c.Join(ctx, map[int][]string{1: servers})),
		"Leave":       errOf(c.Leave(ctx, []int{1})),
		"Move":        errOf(c.Move(ctx, 0, 1)),
		"Replace":     errOf(c.Replace(ctx, 1, servers)),
		"Relocate":    c.Relocate(ctx, 1, servers),
		"Standings":   errOf(c.Standings(ctx)),
		"Report":      errOf(c.Report(ctx, 1, Standing{Cluster: 1})),
		"Claim":       c.Claim(ctx, 1, 1),
		"AcceptLoss":  c.AcceptLoss(ctx, 1, 1),
		"Dispensable": errOf(c.Dispensable(ctx, 1)),
	}
}

func TestEveryRequestFailsWithoutServers(t *testing.T) {
	c := NewClient(nil)
	for method, err := range failures(t, c) {
		require.ErrorIs(t, err, ErrNoServers, method)
	}
	_, err := c.Locate(t.Context(), 1)
	require.ErrorIs(t, err, ErrNoServers)
}

// refuser is a controller that refuses every request.
type refuser struct {
	*extended
	why string
}

func (r refuser) Apply(op) result  { return result{Err: r.why, Dispensable: true} }
func (r refuser) Read(o op) result { return r.Apply(o) }

func TestEveryRefusalReachesTheCaller(t *testing.T) {
	for _, why := range []string{"ErrClaimed", "ErrLater"} {
		withServer(t, refuser{newExtended(), why}, func(t *testing.T, ends []*labrpc.ClientEnd) {
			c := NewClient(ends)
			for method, err := range failures(t, c) {
				if refusal := refusals[why]; refusal != nil && method != "Query" {
					require.ErrorIs(t, err, refusal, method)
				} else {
					require.ErrorContains(t, err, why, method)
				}
			}
			servers, _ := c.Locate(t.Context(), 1)
			require.Nil(t, servers)
		})
	}
}

func TestClerkLogsAnInvalidChangeAndReturns(t *testing.T) {
	var logged strings.Builder
	defer log.SetOutput(log.Writer()) // SetDefault redirects it
	defer slog.SetDefault(slog.Default())
	slog.SetDefault(slog.New(slog.NewTextHandler(&logged, nil)))
	withServer(t, newExtended(), func(t *testing.T, ends []*labrpc.ClientEnd) {
		ck := MakeClerk(ends)
		ck.Join(map[int][]string{1: {"a"}})
		for want, call := range map[error]func(){
			ErrBadGroup:    func() { ck.Join(nil) },
			ErrGroupExists: func() { ck.Join(map[int][]string{1: {"b"}}) },
			ErrNoGroup:     func() { ck.Leave([]int{2}) },
			ErrBadShard:    func() { ck.Move(NShards, 1) },
		} {
			call()
			require.Contains(t, logged.String(), want.Error())
		}
		require.Equal(t, 1, ck.Query(-1).Num)
	})
}

func TestFirstConfigurationHasAnEmptyMapOfGroups(t *testing.T) {
	withServer(t, newExtended(), func(t *testing.T, ends []*labrpc.ClientEnd) {
		first, err := NewClient(ends).Query(t.Context(), -1)
		require.NoError(t, err)
		require.Equal(t, Config{Groups: map[int][]string{}}, first)
	})
}

func TestClientTalksOnlyToTheControllerThatItExpects(t *testing.T) {
	withServer(t, newExtended(), func(t *testing.T, ends []*labrpc.ClientEnd) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		c := NewClient(ends)
		standing := Standing{Cluster: 7, Steps: 3}
		got, err := c.Report(ctx, 1, standing)
		require.NoError(t, err)
		require.Equal(t, standing, got)
		cluster := c.Cluster()
		require.NotZero(t, cluster)
		c.Expect(cluster + 1)
		_, err = c.Query(ctx, -1)
		require.ErrorIs(t, err, ErrWrongCluster)
		c.Expect(0)
		_, err = c.Query(t.Context(), -1)
		require.NoError(t, err)
		require.Equal(t, cluster, c.Cluster())
	})
}

// The server is a stub: it names a voter that the client does not know, and omits the empty map.
func TestClientLearnsOfNewServersAndMendsAMissingMap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		net := labrpc.NewNetwork(labrpc.Options{Settle: synctest.Wait})
		defer net.Cleanup()
		s := labrpc.MakeServer()
		s.AddService(labrpc.MakeServiceOf("ShardCtrler", []string{"Read"},
			func(_ *service.ReadArgs[op], reply *service.ResultReply[result]) {
				reply.Answer = service.Answer{Cluster: 1, Voters: []int{0, 7}}
				reply.Result.Config = &Config{}
			}))
		net.AddServer("server", s)
		c := NewClient([]*labrpc.ClientEnd{net.Dial("admin", "server")})
		var dialled []int
		c.Follow(func(number int) *labrpc.ClientEnd {
			dialled = append(dialled, number)
			return nil
		})
		config, err := c.Query(t.Context(), 0)
		require.NoError(t, err)
		require.NotNil(t, config.Groups)
		require.Contains(t, dialled, 7)
	})
}
