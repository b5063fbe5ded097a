package kvraft_test

import (
	"context"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/kvraft"
	"6.824/kvraft/store"
	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
	"6.824/raft"
	"6.824/raft/rsm"
	"6.824/raft/rsm/clerk"
	"6.824/raft/rsm/rsmtest"
	"6.824/raft/rsm/service"
	"6.824/shardctrler"
)

const byHand = "it replaces disks, addresses or settings, and only its own script can repair them"

// These scenarios are about operators' mistakes and limits. They use the reference's own settings
// and errors, so they are not in package kvtest.
func init() {
	add := func(name string, run func(*sim.World), doc string) {
		suite.Add(labtest.Scenario{Name: name, Doc: doc, Run: run, NoAddedFaults: byHand})
	}
	add("TestRecreatedCluster", recreatedCluster, "a new cluster refuses the old one's clients")
	add("TestRestoredBackup", restoredBackup, "servers restored from a backup reuse no session")
	add("TestForeignAddress", foreignAddress, "a client skips a server of another cluster")
	add("TestDiskOfAnotherService", anotherService, "a controller refuses a store's disk")
	add("TestDifferentLimits", differentLimits, "a replay does not depend on MaxSessions")
	add("TestRepeatedSeed", repeatedSeed, "an earlier incarnation's entry answers no request")
	add("TestOversized", oversized, "an operation that the log can't hold is refused at once")
	add("TestClerkLosesSession", clerkLosesSession, "a Clerk repeats only what was not executed")
	add("TestUniqueIDs", uniqueIDs, "unique IDs cost no client its session")
	add("TestRemovedServers", removedServers, "removed servers that stay up strand no client")
	add("TestRemovedReader", removedReader, "a removed server releases the reads that wait at it")
	add("TestAbandonedNewcomer", abandonedNewcomer, "a server that fails to join ends its reads")
}

func TestRecreatedCluster(t *testing.T)     { suite.Test(t) }
func TestRestoredBackup(t *testing.T)       { suite.Test(t) }
func TestForeignAddress(t *testing.T)       { suite.Test(t) }
func TestDiskOfAnotherService(t *testing.T) { suite.Test(t) }
func TestDifferentLimits(t *testing.T)      { suite.Test(t) }
func TestRepeatedSeed(t *testing.T)         { suite.Test(t) }
func TestOversized(t *testing.T)            { suite.Test(t) }
func TestClerkLosesSession(t *testing.T)    { suite.Test(t) }
func TestUniqueIDs(t *testing.T)            { suite.Test(t) }
func TestRemovedServers(t *testing.T)       { suite.Test(t) }
func TestRemovedReader(t *testing.T)        { suite.Test(t) }
func TestAbandonedNewcomer(t *testing.T)    { suite.Test(t) }

// site is a store whose disks and settings are in the scenario's hands.
type site struct {
	*rsmtest.Replicas
	disks []*raft.Persister // nil for an empty one
	kv    []*kvraft.KVServer
}

func newSite(w *sim.World, name string, founders, n int, change ...func(*rsm.Config)) *site {
	s := &site{disks: make([]*raft.Persister, n), kv: make([]*kvraft.KVServer, n)}
	s.Replicas = rsmtest.NewReplicas(w, name, n, func(p rsmtest.Peer) rsmtest.Server {
		if s.disks[p.Me] == nil {
			s.disks[p.Me] = raft.MakePersister()
		}
		kv := kvraft.StartKVServer(p.Ends, p.Me, s.disks[p.Me], -1,
			slices.Insert(change, 0, p.Simulated)...)
		p.Serve(kv, kv.Raft())
		s.kv[p.Me] = kv
		return kv
	})
	s.Founders = founders
	s.Start()
	s.Leader(time.Minute)
	return s
}

func (s *site) ends() []*labrpc.ClientEnd { return s.Dialer("client").Ends }
func (s *site) client() *kvraft.Client    { return kvraft.NewClient(s.ends()) }

// soon returns a context that ends in 10 seconds.
func soon() context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	context.AfterFunc(ctx, cancel)
	return ctx
}

func (s *site) append(c *kvraft.Client, value string) {
	_, err := c.Append(soon(), "k", value)
	require.NoError(s.World, err)
}

func (s *site) expect(c *kvraft.Client, want string) {
	got, _, err := c.Get(soon(), "k")
	require.NoError(s.World, err)
	require.Equal(s.World, want, got)
}

func (s *site) changeTo(voters ...int) {
	require.True(s.World, s.Change(func(ctx context.Context, leader rsmtest.Server) error {
		return leader.(*kvraft.KVServer).Change(ctx, raft.Members{Voters: voters})
	}))
}

// loseReplies drops the replies to the clients' writes until heal is called.
func loseReplies(w *sim.World) (heal func()) {
	return w.Net().Hook(func(m *labrpc.Message) labrpc.Verdict {
		return labrpc.Verdict{Drop: m.Reply && m.Method == "KVServer.Write"}
	})
}

// interrupted runs a write whose reply is lost, and whose client can't retry until meanwhile has
// returned.
func (s *site) interrupted(client string, write, meanwhile func()) {
	w := s.World
	heal := loseReplies(w)
	ended := w.Go(client, func(*sim.Actor) { write() })
	w.Sleep(100 * time.Millisecond)
	reconnect := w.Net().Hook(func(m *labrpc.Message) labrpc.Verdict {
		return labrpc.Verdict{Drop: m.From == client || m.To == client}
	})
	heal()
	meanwhile()
	reconnect()
	require.True(w, w.Eventually(time.Minute, ended))
}

func recreatedCluster(w *sim.World) {
	s := newSite(w, "kv", 3, 3)
	old := s.client()
	s.append(old, "old")
	s.Crash()
	w.Sleep(time.Second)
	clear(s.disks)
	s.Start()
	for range 2 { // before the first commit, and after
		_, err := old.Append(soon(), "k", "old")
		require.ErrorIs(w, err, kvraft.ErrWrongCluster)
		require.NotErrorIs(w, err, context.DeadlineExceeded)
		_, _, err = old.Get(soon(), "k")
		require.ErrorIs(w, err, kvraft.ErrWrongCluster)
		s.append(s.client(), "n")
	}
	s.expect(s.client(), "nn")
}

func restoredBackup(w *sim.World) {
	s := newSite(w, "kv", 1, 1)
	s.append(s.client(), "a")
	backup, old, young := s.disks[0].Copy(), s.client(), s.client()
	s.append(old, "lost")
	s.Crash()
	s.disks[0] = backup
	s.Start()
	s.append(young, "b")
	s.append(young, "c")
	_, err := old.Append(soon(), "k", "its second write, too")
	require.ErrorIs(w, err, clerk.ErrExpired)
	s.append(old, "d")
	s.expect(young, "abcd")
}

func foreignAddress(w *sim.World) {
	s, other := newSite(w, "kv", 3, 3), newSite(w, "other", 1, 1)
	other.append(other.client(), "other")
	s.append(s.client(), "a")
	c := kvraft.NewClient(append(other.ends(), s.ends()...))
	c.Expect(s.kv[s.Leader(time.Minute)].Raft().Identity().Cluster)
	s.append(c, "b")
	s.Crash(s.Leader(time.Minute))
	s.expect(c, "ab")
	other.expect(other.client(), "other")
}

func anotherService(w *sim.World) {
	s := newSite(w, "kv", 1, 1)
	s.append(s.client(), "a")
	s.Crash()
	ctrler := rsmtest.NewReplicas(w, "ctrler", 1, func(p rsmtest.Peer) rsmtest.Server {
		sc := shardctrler.StartServer(p.Ends, 0, s.disks[0], p.Simulated)
		p.Serve(sc, sc.Raft())
		return sc
	})
	ctrler.Start()
	_, err := shardctrler.NewClient(ctrler.Dialer("client").Ends).Query(soon(), -1)
	require.ErrorIs(w, err, clerk.ErrUnreadable)
	require.ErrorContains(w, err, "kvraft")
	ctrler.Crash()
	s.Start()
	s.expect(s.client(), "a")
}

func differentLimits(w *sim.World) {
	limit := 10
	s := newSite(w, "kv", 1, 1, func(c *rsm.Config) { c.MaxSessions = limit })
	a, b := s.client(), s.client()
	for range 2 {
		s.append(a, "a")
		s.append(b, "b")
	}
	s.Crash()
	limit = 1 // by which the replay would refuse the second "a"
	s.Start()
	s.expect(a, "abab")
}

func repeatedSeed(w *sim.World) {
	s := newSite(w, "kv", 1, 1, func(c *rsm.Config) { c.Rand = rand.New(rand.NewPCG(1, 1)) })
	s.append(s.client(), "a")
	s.Crash()
	s.Start()
	s.Leader(time.Minute) // so that the first request draws the first number again
	s.append(s.client(), "b")
	s.expect(s.client(), "ab")
}

func oversized(w *sim.World) {
	s := newSite(w, "kv", 3, 3, func(c *rsm.Config) { c.Raft.MaxTransferBytes = 1000 })
	c, large := s.client(), strings.Repeat("x", 2000)
	_, err := c.Put(soon(), "k", large)
	require.ErrorIs(w, err, kvraft.ErrTooLarge)
	require.NotErrorIs(w, err, kvraft.ErrMaybe)
	require.Panics(w, func() { kvraft.MakeClerk(s.ends()).Put("k", large) })
	s.append(c, "a")
	s.expect(c, "a")
	require.Empty(w, kvraft.MakeClerk(s.ends()).Get(strings.Repeat("k", kvraft.MaxKey+1)))
	_, err = c.Scan(soon(), "", strings.Repeat("k", kvraft.MaxKey)+"\x00", 0)
	require.NoError(w, err, "a scan continues after the longest key")

	limit := 0
	s = newSite(w, "other", 1, 1, func(c *rsm.Config) { c.Raft.MaxTransferBytes = limit })
	c = kvraft.NewClient(s.Dialer("client/1").Ends)
	s.interrupted("client/1", func() { s.append(c, large) }, func() {
		s.Crash()
		limit = 1000 // too late: the write was executed
		s.Start()
	})
}

func clerkLosesSession(w *sim.World) {
	s := newSite(w, "kv", 1, 1, func(c *rsm.Config) { c.MaxSessions = 1 })
	ck := kvraft.MakeClerk(s.Dialer("client/1").Ends)
	ck.Append("k", "a")
	s.append(s.client(), "b")
	ck.Append("k", "c") // dropped between two writes
	droppedDuringAWrite := func() {
		defer func() {
			reason, _ := recover().(error)
			require.ErrorIs(w, reason, kvraft.ErrMaybe)
		}()
		ck.Append("k", "d")
	}
	s.interrupted("client/1", droppedDuringAWrite, func() { s.append(s.client(), "e") })
	s.expect(s.client(), "abcde")
}

func uniqueIDs(w *sim.World) {
	s := newSite(w, "kv", 1, 1, func(c *rsm.Config) { c.MaxSessions, c.MaxRaftState = 2, 1 })
	c := kvraft.NewClient(s.Dialer("client/1").Ends)
	source, last := clerk.NewClient[store.Op, store.Result]("KVServer", s.ends()), int64(0)
	s.interrupted("client/1", func() { s.append(c, "a") }, func() {
		for range 3 {
			id, err := source.UniqueID(soon())
			require.NoError(w, err)
			require.Greater(w, id, last)
			last = id
			s.Crash()
			s.Start()
		}
	})
	s.expect(c, "a")
}

func removedServers(w *sim.World) {
	s := newSite(w, "kv", 1, 4)
	c := s.client()
	c.Follow(s.Dialer("client").DialID)
	s.append(c, "a")
	s.changeTo(1)
	s.append(c, "b")
	s.changeTo(0)
	s.expect(c, "ab")

	// Of the voters that the client knows, only one answers, and it has missed its removal.
	s.changeTo(1, 2, 3)
	s.append(c, "c")
	s.Crash(3)
	s.changeTo(0)
	s.Crash(1, 2)
	s.Start(3)
	s.expect(c, "abc")
}

// A laggard is a host that holds up its service once, whenever lags is set.
type laggard struct {
	rsm.Host
	lags *atomic.Bool
}

func (l laggard) GateOf(name string) {
	if l.lags.Swap(false) {
		time.Sleep(5 * time.Second)
	}
	l.Host.GateOf(name)
}

// The follower's machine lags behind, so that a read waits there when the follower is removed.
func removedReader(w *sim.World) {
	var lagging [3]atomic.Bool
	s := newSite(w, "kv", 3, 3, func(c *rsm.Config) {
		c.Raft.ForwardReads, c.Host = true, laggard{c.Host, &lagging[c.Me]}
	})
	leader := s.Leader(time.Minute)
	follower := (leader + 1) % 3
	lagging[follower].Store(true)
	s.append(s.client(), "a")
	var reply service.ResultReply[store.Result]
	ended := w.Go("client/1", func(a *sim.Actor) {
		a.Dial(s.Servers[follower]).Call("KVServer.Read", &service.ReadArgs[store.Op]{}, &reply)
	})
	require.False(w, w.Eventually(time.Second, ended), "the read does not wait")
	s.changeTo(leader, (leader+2)%3)
	require.True(w, w.Eventually(time.Second, ended), "the read still waits")
	require.Equal(w, service.WrongLeader, reply.Refusal)
	w.Sleep(5 * time.Second)
}

// A new server hears the leader once, and forwards a read to it. It never gets the log, so its
// addition is undone, without a new term and without its knowledge.
func abandonedNewcomer(w *sim.World) {
	s := newSite(w, "kv", 3, 4, func(c *rsm.Config) { c.Raft.ForwardReads = true })
	s.append(s.client(), "a")
	leader, newcomer := s.kv[s.Leader(time.Minute)], s.Servers[3]
	s.Start(3)
	var heard atomic.Bool
	w.Net().Hook(func(m *labrpc.Message) labrpc.Verdict {
		return labrpc.Verdict{Drop: m.To == newcomer && m.Method == "Raft.AppendEntries" &&
			heard.Swap(true)}
	})
	var err error
	changed := w.Go("operator", func(*sim.Actor) {
		err = leader.Change(soon(), raft.Members{Voters: []int{0, 1, 2, 3}})
	})
	require.True(w, w.Eventually(time.Second, heard.Load), "the leader sends nothing")
	w.Sleep(10 * time.Millisecond)

	var reply service.ResultReply[store.Result]
	ended := w.Go("client/1", func(a *sim.Actor) {
		a.Dial(newcomer).Call("KVServer.Read", &service.ReadArgs[store.Op]{}, &reply)
	})
	require.False(w, w.Eventually(50*time.Millisecond, ended), "the read does not wait")
	require.True(w, w.Eventually(time.Minute, changed))
	require.Error(w, err)
	require.True(w, w.Eventually(time.Second, ended), "the read still waits")
	require.Equal(w, service.WrongLeader, reply.Refusal)
}
