package shardkv_test

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
	"6.824/raft"
	"6.824/raft/rsm"
	"6.824/raft/rsm/rsmtest"
	"6.824/shardctrler"
	"6.824/shardkv"
)

const byHand = "it replaces disks, addresses or settings, and only its own script can repair them"

// These scenarios are about operators' mistakes and limits. They use the reference's own settings
// and errors, so they are not in package shardtest.
func init() {
	add := func(name string, run func(*site), doc string) {
		suite.Add(labtest.Scenario{Name: name, Doc: doc, NoAddedFaults: byHand,
			Run: func(w *sim.World) { run(newSite(w, "")) }})
	}
	add("TestWrongAddress", wrongAddress, "a group joins with the address of another")
	add("TestAddressInAnotherStore", anotherStore, "a group joins with another store's address")
	add("TestWrongController", wrongController, "a group restarts with another store's controller")
	add("TestOutdatedController", outdatedController, "the controller is restored from a backup")
	add("TestDiskOfAnotherGroup", anotherGroup, "a server restarts with another gid")
	add("TestRecreatedGroup", recreatedGroup, "a wiped group hides no loss, and reuses no session")
	add("TestReplacedRecipient", replacedRecipient, "all shards follow a group's new servers")
	add("TestDepartedRecipient", departedRecipient, "they do so after the group has left, too")
	add("TestReplacedController", replacedController, "all follow the controller's new servers")
	add("TestDifferentLimits", differentLimits, "shards move to a group with smaller limits")
	add("TestRefusalAfterLostCall", refusalAfterLostCall, "another group may still get the write")
	add("TestWriteOfReplacedSession", writeOfReplacedSession, "it is not executed after the next")
}

func TestWrongAddress(t *testing.T)           { suite.Test(t) }
func TestAddressInAnotherStore(t *testing.T)  { suite.Test(t) }
func TestWrongController(t *testing.T)        { suite.Test(t) }
func TestOutdatedController(t *testing.T)     { suite.Test(t) }
func TestDiskOfAnotherGroup(t *testing.T)     { suite.Test(t) }
func TestRecreatedGroup(t *testing.T)         { suite.Test(t) }
func TestReplacedRecipient(t *testing.T)      { suite.Test(t) }
func TestDepartedRecipient(t *testing.T)      { suite.Test(t) }
func TestReplacedController(t *testing.T)     { suite.Test(t) }
func TestDifferentLimits(t *testing.T)        { suite.Test(t) }
func TestWriteOfReplacedSession(t *testing.T) { suite.Test(t) }
func TestRefusalAfterLostCall(t *testing.T)   { suite.Test(t) }

// site is a store with the groups 1 to 3. Group 1 has joined, and each shard has a key.
type site struct {
	*sim.World
	ctrler *pair
	groups [4]*pair
	admin  *shardctrler.Client
	client *shardkv.Client
}

// pair is a cluster of one server, and a spare. Its settings take effect at the next start.
type pair struct {
	*rsmtest.Replicas
	disks  [2]*raft.Persister
	gid    int // 0 for a controller
	ctrler *pair
	limits rsm.Config
}

func newPair(w *sim.World, name string, gid int, ctrler *pair) *pair {
	c := &pair{gid: gid, ctrler: ctrler, disks: [2]*raft.Persister{{}, {}}}
	c.Replicas = rsmtest.NewReplicas(w, name, 2, func(p rsmtest.Peer) rsmtest.Server {
		if c.gid == 0 {
			sc := shardctrler.StartServer(p.Ends, p.Me, c.disks[p.Me], p.Simulated,
				func(c *rsm.Config) { c.MaxRaftState = 1 })
			p.Serve(sc, sc.Raft())
			return sc
		}
		names := c.ctrler.Servers
		dial := func(id int) *labrpc.ClientEnd { return p.Dial(names[id]) }
		kv := shardkv.StartServer(p.Ends, p.Me, c.disks[p.Me], c.limits.MaxRaftState, c.gid,
			[]*labrpc.ClientEnd{dial(0)}, p.Dial, func(config *shardkv.Config) {
				p.Simulated(&config.Config)
				config.DialCtrler, config.MaxSessions = dial, c.limits.MaxSessions
				config.Raft.MaxTransferBytes = c.limits.Raft.MaxTransferBytes
			})
		p.Serve(kv, kv.Raft())
		return kv
	})
	c.Founders = 1
	c.Start()
	return c
}

func (c *pair) restart(change func()) {
	c.Crash()
	change()
	c.Start()
	c.World.Sleep(2 * time.Second)
}

// replace puts the spare in the place of the server, which stays up.
func (c *pair) replace() {
	to := raft.Members{Voters: []int{1}}
	require.True(c.World, c.Change(func(ctx context.Context, leader rsmtest.Server) error {
		if kv, ok := leader.(*shardkv.ShardKV); ok {
			return kv.Change(ctx, to, c.Names(1))
		}
		return leader.(*shardctrler.ShardCtrler).Change(ctx, to)
	}))
}

func newSite(w *sim.World, name string) *site {
	s := &site{World: w, ctrler: newPair(w, name+"ctrler", 0, nil)}
	for gid := 1; gid <= 3; gid++ {
		s.groups[gid] = newPair(w, fmt.Sprint(name, "g", gid), gid, s.ctrler)
	}
	d := s.ctrler.Dialer("client")
	s.admin, s.client = shardctrler.NewClient(d.Ends), s.newClient()
	s.admin.Follow(d.DialID)
	s.join(1, name+"g1/0")
	s.fill(s.client, name+"v")
	return s
}

func (s *site) newClient() *shardkv.Client {
	d := s.ctrler.Dialer("client")
	c := shardkv.NewClient(d.Ends, d.Dial)
	c.Follow(d.DialID)
	return c
}

// soon returns a context that ends in 10 seconds.
func soon() context.Context { return within(10 * time.Second) }

func (s *site) must(_ any, err error) { require.NoError(s, err) }

func (s *site) join(gid int, servers ...string) {
	s.must(s.admin.Join(soon(), map[int][]string{gid: servers}))
	s.Sleep(time.Second)
}

// fill appends to a key of each shard, and expect reads them.
func (s *site) fill(c *shardkv.Client, value string) {
	for key := range shardctrler.NShards {
		s.must(c.Append(soon(), fmt.Sprint(key), value))
	}
}

func (s *site) expect(want string) {
	for key := range shardctrler.NShards {
		got, _, err := s.client.Get(soon(), fmt.Sprint(key))
		require.NoError(s, err, "key %d", key)
		require.Equal(s, want, got, "key %d", key)
	}
}

// holdShards loses all shards on their way until heal is called.
func (s *site) holdShards() (heal func()) {
	return s.Net().Hook(func(m *labrpc.Message) labrpc.Verdict {
		return labrpc.Verdict{Drop: m.Method == "ShardKV.Install"}
	})
}

// joinAt has group 2 join with a wrong address, and then adds the right one.
func (s *site) joinAt(wrong string) {
	s.join(2, wrong)
	_, err := s.client.Put(soon(), "9", "misdirected")
	require.ErrorIs(s, err, shardkv.ErrWrongCluster)
	s.must(s.admin.Replace(soon(), 2, []string{wrong, "g2/0"}))
	s.expect("v")
}

func wrongAddress(s *site) { s.joinAt("g3/0") }

func anotherStore(s *site) {
	other := newSite(s.World, "x")
	other.join(2, "xg2/0")
	s.joinAt("xg2/0")
	other.expect("xv")
}

func wrongController(s *site) {
	other, g := newPair(s.World, "xctrler", 0, nil), s.groups[1]
	admin := shardctrler.NewClient(other.Dialer("client").Ends)
	s.must(admin.Join(soon(), map[int][]string{1: {"g1/0"}})) // the same history so far
	answered := s.Go("client/1", func(*sim.Actor) {
		d := other.Dialer("client/1")
		shardkv.MakeClerk(d.Ends, d.Dial).Get("0")
	})
	require.False(s, s.Eventually(3*time.Second, answered), "a new clerk reads another store")
	s.must(admin.Join(soon(), map[int][]string{2: {"g2/0"}}))
	g.restart(func() { g.limits.MaxRaftState = 1 }) // the ID must survive a snapshot
	g.restart(func() { g.ctrler = other })
	s.expectUnavailable("0")
	require.Contains(s, s.status(1).Trouble, "waits for its controller")
	g.restart(func() { g.ctrler = s.ctrler })
	s.join(3, "g3/0")
	s.expect("v")
}

func outdatedController(s *site) {
	backup := s.ctrler.disks[0].Copy()
	s.groups[3].Crash()
	s.join(2, "g2/0")
	s.expect("v")
	latest := s.ctrler.disks[0]
	s.ctrler.restart(func() { s.ctrler.disks[0] = backup })
	s.groups[3].Start()
	s.join(3, "g3/0") // number 2 again
	s.must(s.admin.Leave(soon(), []int{1}))
	s.Sleep(time.Second)
	// The repair comes between two calls of group 1, which may be steps of one adoption.
	var calls atomic.Int64
	last := s.Rand("last call").Int64N(4)
	heal := s.Net().Hook(func(m *labrpc.Message) labrpc.Verdict {
		isCall := !m.Reply && m.From == "g1/0" && m.To == "ctrler/0"
		return labrpc.Verdict{Drop: isCall && calls.Add(1) > last}
	})
	s.Sleep(time.Second)
	s.ctrler.restart(func() {
		s.ctrler.disks[0] = latest
		heal()
	})
	s.expect("v")
}

func anotherGroup(s *site) {
	g := s.groups[1]
	g.restart(func() { g.gid = 2 })
	require.ErrorIs(s, g.Raft(0).(*raft.Raft).Err(), raft.ErrIdentity)
	g.restart(func() { g.gid = 1 })
	s.expect("v")
}

func recreatedGroup(s *site) {
	g, young := s.groups[1], s.newClient()
	s.ctrler.restart(func() {}) // from a snapshot
	g.restart(func() { g.disks[0] = raft.MakePersister() })
	ctx, cancel := context.WithTimeout(soon(), time.Second)
	defer cancel()
	_, _, err := young.Get(ctx, "0")
	require.ErrorIs(s, err, context.DeadlineExceeded, "a lost key is not just missing")
	s.acceptLoss(1)
	s.fill(young, "a")
	s.fill(young, "b")
	_, err = s.client.Put(soon(), "0", "its second write, too")
	require.ErrorIs(s, err, shardkv.ErrMaybe)
	s.expect("ab")
}

func replacedRecipient(s *site) {
	heal := s.holdShards()
	s.join(2, "g2/0")
	s.groups[2].replace()
	heal()
	s.expect("v")
}

func departedRecipient(s *site) {
	heal := s.holdShards()
	s.join(2, "g2/0")
	s.must(s.admin.Leave(soon(), []int{2}))
	s.groups[1].Crash()
	s.groups[2].replace()
	s.groups[2].Crash(0)
	s.Sleep(time.Second)
	s.ctrler.restart(heal) // from a snapshot
	s.groups[1].Start()
	s.expect("v")
}

func replacedController(s *site) {
	s.ctrler.replace()
	s.join(2, "g2/0")
	s.groups[2].replace()
	s.client = s.newClient()
	s.expect("v")
}

func differentLimits(s *site) {
	large := strings.Repeat("x", 5000)
	s.fill(s.newClient(), large)
	s.fill(s.client, "!")
	one, two := s.groups[1], s.groups[2]
	one.restart(func() { one.limits.MaxSessions = 1 })
	two.restart(func() {
		two.disks[0], two.limits.Raft.MaxTransferBytes = raft.MakePersister(), 2000
	})
	// Group 1 executes a write whose retry is too large for group 2.
	s.Net().Hook(func(m *labrpc.Message) labrpc.Verdict {
		return labrpc.Verdict{Drop: m.Reply && m.Method == "ShardKV.Write" &&
			(m.From == "g1/0" || m.To == "g1/0")}
	})
	ended := s.Go("client/1", func(*sim.Actor) { s.must(s.client.Put(soon(), "99", large)) })
	s.Sleep(100 * time.Millisecond)
	s.join(2, "g2/0")
	require.True(s, s.Eventually(time.Minute, ended))
	_, err := s.client.Put(soon(), "9", large)
	require.ErrorIs(s, err, shardkv.ErrTooLarge)
	s.expect("v" + large + "!")
}

func refusalAfterLostCall(s *site) {
	two := s.groups[2]
	two.restart(func() {
		two.disks[0], two.limits.Raft.MaxTransferBytes = raft.MakePersister(), 2000
	})
	s.Net().Hook(func(m *labrpc.Message) labrpc.Verdict {
		return labrpc.Verdict{Drop: m.Method == "ShardKV.Write" && m.To == "g1/0"}
	})
	ended := s.Go("client/1", func(*sim.Actor) {
		_, err := s.client.Put(soon(), "9", strings.Repeat("x", 5000))
		require.ErrorIs(s, err, shardkv.ErrTooLarge)
		require.ErrorIs(s, err, shardkv.ErrMaybe)
	})
	s.Sleep(100 * time.Millisecond)
	s.join(2, "g2/0")
	require.True(s, s.Eventually(time.Minute, ended))
}

// writeOfReplacedSession delays a write until its client has replaced the idle session.
func writeOfReplacedSession(s *site) {
	heal := s.Net().Hook(func(m *labrpc.Message) labrpc.Verdict {
		if m.Method == "ShardKV.Write" {
			return labrpc.Verdict{Delay: 15 * time.Second}
		}
		return labrpc.Verdict{}
	})
	_, err := s.client.Append(within(100*time.Millisecond), "0", "late")
	require.ErrorIs(s, err, shardkv.ErrMaybe)
	heal()
	s.Sleep(11 * time.Second)
	s.fill(s.client, "!")
	s.Sleep(5 * time.Second)
	s.expect("v!")
}
