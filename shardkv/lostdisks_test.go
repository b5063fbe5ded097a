package shardkv_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
	"6.824/raft"
	"6.824/shardctrler"
	"6.824/shardkv"
)

// These scenarios are about groups that lose all their disks, or get older ones. The course asks
// for none of this, so they are not in package shardtest.
func init() {
	suite.Add(labtest.Scenario{Name: "TestLostDisksSwarm", Run: lostDisksSwarm, Seeds: 20,
		Doc: "while shards move, whole groups are wiped, restored, duplicated " +
			"and given up",
		NoAddedFaults: "a backup is detected only if the controller answers in time"})
	suite.Add(labtest.Scenario{Name: "TestWipedGroupsSwarm", Run: wipedGroupsSwarm, Seeds: 5,
		Doc: "while shards move, whole groups are wiped, duplicated and given up"})
	add := func(name string, run func(*site), doc string) {
		suite.Add(labtest.Scenario{Name: name, Doc: doc, Seeds: 3, NoAddedFaults: byHand,
			Run: func(w *sim.World) { run(newSite(w, "")) }})
	}
	add("TestWipedSender", wipedSender, "a group leaves, is wiped, and gets its disks back")
	add("TestWipedRecipient", wipedRecipient, "a lost group's shards survive if they have a copy")
	add("TestReplay", replay, "a wiped group serves no shard while it replays old configurations")
	add("TestRecentBackup", recentBackup, "a backup that nobody can detect deletes no real copy")
	add("TestBackupOfRecipient", backupOfRecipient, "it awaits shards that the sender has deleted")
	add("TestAbandonedDisks", abandonedDisks, "disks whose loss was accepted undo no later write")
	add("TestFollowerOfNewGroup", followerOfNewGroup, "it can lead without the controller")
	add("TestRetiredGroup", retiredGroup, "a group's disks are deleted as soon as that is allowed")
}

func TestLostDisksSwarm(t *testing.T) { suite.Test(t) }
func TestWipedSender(t *testing.T)    { suite.Test(t) }
func TestWipedRecipient(t *testing.T) { suite.Test(t) }
func TestReplay(t *testing.T)         { suite.Test(t) }
func TestRecentBackup(t *testing.T)   { suite.Test(t) }
func TestRetiredGroup(t *testing.T)   { suite.Test(t) }

func TestWipedGroupsSwarm(t *testing.T)   { suite.Test(t) }
func TestAbandonedDisks(t *testing.T)     { suite.Test(t) }
func TestBackupOfRecipient(t *testing.T)  { suite.Test(t) }
func TestFollowerOfNewGroup(t *testing.T) { suite.Test(t) }

// swap restarts a server on another disk, and returns the disk that it had.
func (c *pair) swap(disk *raft.Persister) (old *raft.Persister) {
	c.Crash()
	old, c.disks[0] = c.disks[0].Copy(), disk
	c.Start()
	return old
}

func (s *site) status(gid int) shardkv.GroupStatus {
	status, err := s.client.Status(soon(), gid, s.groups[gid].Names(0))
	require.NoError(s, err)
	return status
}

// expectLoss waits until a group tells the operator of a loss.
func (s *site) expectLoss(gid int, reason string) {
	require.True(s, s.Eventually(10*time.Second, func() bool { return s.status(gid).Lost }),
		"group %d reports no loss", gid)
	require.Contains(s, s.status(gid).Trouble, reason)
}

func (s *site) acceptLoss(gid int) {
	require.NoError(s, s.admin.AcceptLoss(soon(), gid, s.status(gid).Cluster))
}

func (s *site) dispensable(gid int) bool {
	is, err := s.admin.Dispensable(soon(), gid)
	return err == nil && is
}

// within returns a context that ends after d.
func within(d time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), d)
	context.AfterFunc(ctx, cancel)
	return ctx
}

func (s *site) expectUnavailable(key string) {
	_, _, err := s.client.Get(within(time.Second), key)
	require.ErrorIs(s, err, context.DeadlineExceeded, "key %s", key)
}

// argument returns a field of a request whose type is not exported.
func argument(m *labrpc.Message, field string) reflect.Value {
	return reflect.ValueOf(m.Body).Elem().FieldByName(field)
}

func wipedSender(s *site) {
	g := s.groups[1]
	g.Crash()
	s.join(2, "g2/0")
	s.must(s.admin.Leave(soon(), []int{1}))
	intact := g.swap(raft.MakePersister())
	s.expectLoss(1, "lost their disks")
	s.expectUnavailable("2")
	require.False(s, s.dispensable(1))
	g.swap(intact)
	s.expect("v")
}

func wipedRecipient(s *site) {
	const arrived, held = 9, 8 // the shards of the keys "1" and "0"
	heal := s.Net().Hook(func(m *labrpc.Message) labrpc.Verdict {
		return labrpc.Verdict{Drop: m.Method == "ShardKV.Install" && !m.Reply &&
			argument(m, "Shard").Int() != arrived}
	})
	s.join(2, "g2/0")
	states := s.status(1).States
	require.Equal(s, []shardkv.State{shardkv.Absent, shardkv.Leaving},
		[]shardkv.State{states[arrived], states[held]})
	s.groups[2].swap(raft.MakePersister())
	heal()
	s.expectLoss(2, "lost their disks")
	s.expectUnavailable("1")
	s.acceptLoss(2)
	_, _, err := s.client.Get(soon(), "1")
	require.ErrorIs(s, err, shardkv.ErrNotFound)
	s.must(s.newClient().Put(soon(), "1", "v"))
	s.expect("v")
}

func replay(s *site) {
	s.join(2, "g2/0") // s.client does not know
	s.groups[1].swap(raft.MakePersister())
	s.Net().Hook(func(m *labrpc.Message) labrpc.Verdict { // keeps group 1 at configuration 1
		return labrpc.Verdict{Drop: m.From == "g1/0" && m.Method == "ShardCtrler.Read" &&
			!m.Reply && argument(m, "Op").FieldByName("Num").Int() > 1}
	})
	s.acceptLoss(1)
	require.True(s, s.Eventually(10*time.Second, func() bool { return s.status(1).Num == 1 }))
	value, _, err := s.client.Get(soon(), "1") // in shard 9, which has moved
	require.NoError(s, err)
	require.Equal(s, "v", value)
}

func recentBackup(s *site) {
	g := s.groups[1]
	unreported := s.Net().Hook(func(m *labrpc.Message) labrpc.Verdict {
		return labrpc.Verdict{Drop: m.From == "g1/0" && m.Method == "ShardCtrler.Write"}
	})
	backup := g.disks[0].Copy()
	s.fill(s.client, "w")
	g.Crash()
	s.join(2, "g2/0")
	latest := g.swap(backup)
	require.True(s, s.Eventually(time.Minute, func() bool {
		return s.status(1).States[9] == shardkv.Absent
	}), "the backup was detected")
	g.swap(latest)
	unreported()
	s.expectLoss(1, "keeps its own copy")
	require.Equal(s, shardkv.Leaving, s.status(1).States[9])
	s.acceptLoss(1)
	s.must(s.admin.Leave(soon(), []int{1}))
	require.True(s, s.Eventually(10*time.Second, func() bool { return s.dispensable(1) }))
}

// The controller hears nothing of the group between its backup and the restore, so only the
// sender's progress shows the loss.
func backupOfRecipient(s *site) {
	g := s.groups[2]
	release := s.holdShards()
	s.join(2, "g2/0")
	s.Sleep(3 * time.Second)
	backup := g.disks[0].Copy()
	heal := s.Net().Hook(func(m *labrpc.Message) labrpc.Verdict {
		return labrpc.Verdict{Drop: m.From == "g2/0" && m.To == "ctrler/0"}
	})
	release()
	s.Sleep(3 * time.Second)
	s.expect("v")
	g.swap(backup)
	heal()
	s.expectLoss(2, "received before")
	s.expectUnavailable("1")
	s.acceptLoss(2)
	_, _, err := s.client.Get(soon(), "1")
	require.ErrorIs(s, err, shardkv.ErrNotFound)
}

func abandonedDisks(s *site) {
	g := s.groups[1]
	backup := g.disks[0].Copy()
	for range 5 { // more entries than the backup will get
		s.fill(s.client, "lost")
	}
	s.Sleep(2 * time.Second) // for a report
	abandoned := g.swap(backup)
	s.expectLoss(1, "older")
	s.acceptLoss(1)
	s.fill(s.newClient(), "w")
	s.Sleep(2 * time.Second)
	latest := g.swap(abandoned)
	s.expectLoss(1, "older")
	s.expectUnavailable("1")
	g.swap(latest)
	s.expect("vw")
}

func followerOfNewGroup(s *site) {
	s.groups[2].swap(raft.MakePersister()) // both servers hear that another cluster is group 2
	s.Sleep(3 * time.Second)
	s.join(2, "g2/0")
	s.Net().Hook(func(m *labrpc.Message) labrpc.Verdict {
		return labrpc.Verdict{Drop: m.From == "g2/1" && m.To == "ctrler/0"}
	})
	s.groups[2].replace()
	s.expect("v")
}

func retiredGroup(s *site) {
	// Group 2 gets shards from group 1 and passes them on, but group 1 does not hear of that.
	heal := s.Net().Hook(func(m *labrpc.Message) labrpc.Verdict {
		return labrpc.Verdict{Drop: m.Reply && m.From == "g1/0" && m.To == "g2/0"}
	})
	s.must(s.admin.Join(soon(), map[int][]string{2: {"g2/0"}, 3: {"g3/0"}}))
	config, err := s.admin.Query(soon(), -1)
	require.NoError(s, err)
	for shard, gid := range config.Shards {
		if gid == 2 {
			s.must(s.admin.Move(soon(), shard, 3))
		}
	}
	s.must(s.admin.Leave(soon(), []int{2}))
	s.Sleep(5 * time.Second)
	require.Zero(s, s.status(2).States)
	require.False(s, s.dispensable(2), "group 1 still needs its answer")
	heal()
	require.True(s, s.Eventually(time.Minute, func() bool { return s.dispensable(2) }))

	s.groups[2].swap(raft.MakePersister())
	s.Sleep(2 * time.Second)
	s.join(2, "g2/0")
	s.expect("v")
}

// careless is an operator who mishandles the disks of whole groups. Each shard has one key, whose
// value counts up. Every read must return the last value that was acknowledged, or a later one,
// unless the operator has accepted the loss of that shard.
type careless struct {
	*site
	rand         *rand.Rand
	readers      []*shardkv.Client // some know only old configurations
	acked, tried [shardctrler.NShards]int
	backups      [4]*backup
	twins        int

	// pendingRepair ends the current mistake. It runs again if added faults interrupt it.
	pendingRepair func()
}

// backup is a copy of a group's disk, with a standing that the group has had since.
type backup struct {
	disk *raft.Persister
	shardctrler.Standing
}

func lostDisksSwarm(w *sim.World) {
	w.AtLeastOverall("restored", 2)
	o := newCareless(w)
	o.makeMistakes(o.wipe, o.restore, o.restore, o.giveUp, o.retire, o.retire, o.twin)
}

// wipedGroupsSwarm is lostDisksSwarm without backups, so that it can take added faults.
func wipedGroupsSwarm(w *sim.World) {
	o := newCareless(w)
	o.makeMistakes(o.wipe, o.giveUp, o.retire, o.retire, o.twin)
}

// newCareless starts a store, and returns its operator.
func newCareless(w *sim.World) *careless {
	for _, what := range []string{"wiped", "given up", "retired", "twins"} {
		w.AtLeastOverall(what, 2)
	}
	w.AtLeastInTen("reads", 200)
	w.HoldAddedFaults()
	o := &careless{site: newSite(w, ""), rand: w.Rand("operator")}
	for _, g := range o.groups[1:] {
		g.limits.MaxRaftState = []int{-1, 500}[o.rand.IntN(2)]
		g.swap(g.disks[0])
	}
	w.OnRecovery(o.expectAllKeys)
	return o
}

// makeMistakes makes a random series of the given mistakes, and then reads all keys.
func (o *careless) makeMistakes(mistakes ...func(gid int)) {
	for range 8 {
		o.work()
		mistakes[o.rand.IntN(len(mistakes))](1 + o.rand.IntN(3))
	}
	o.expectAllKeys()
}

// repair ends the current mistake, if there is one.
func (o *careless) repair() {
	if o.pendingRepair != nil {
		o.pendingRepair()
		o.pendingRepair = nil
	}
}

// expectAllKeys checks that every key can be read. Added faults may have stopped the scenario in
// the middle of a mistake, so it repairs that first.
func (o *careless) expectAllKeys() {
	o.repair()
	o.admin.Join(soon(), map[int][]string{1: {"g1/0"}}) // in case all have left
	for key := range o.acked {
		require.True(o, o.read(o.newClient(), key, time.Minute), "key %d is unavailable", key)
	}
}

// work changes the configuration, and writes and reads. Moves may be unfinished afterwards.
func (o *careless) work() {
	for range o.rand.IntN(3) {
		switch gid := 1 + o.rand.IntN(3); o.rand.IntN(4) { // many of these are refused
		case 0:
			o.admin.Leave(soon(), []int{gid})
		case 1:
			o.admin.Move(soon(), o.rand.IntN(shardctrler.NShards), gid)
		default:
			o.admin.Join(soon(), map[int][]string{gid: o.groups[gid].Names(0)})
		}
	}
	o.readers = append(o.readers, o.newClient())
	for _, key := range o.rand.Perm(len(o.acked))[:o.rand.IntN(len(o.acked))] {
		o.read(o.readers[o.rand.IntN(len(o.readers))], key, 100*time.Millisecond)
		o.tried[key]++
		value := strconv.Itoa(o.tried[key])
		_, err := o.client.Put(within(100*time.Millisecond), fmt.Sprint(key), value)
		if err == nil {
			o.acked[key] = o.tried[key]
		}
	}
	o.Sleep(sim.LogUniform(o.rand, time.Millisecond, time.Second))
}

// read checks a key, and reports whether it was available.
func (o *careless) read(c *shardkv.Client, key int, timeout time.Duration) bool {
	value, _, err := c.Get(within(timeout), fmt.Sprint(key))
	if err != nil && !errors.Is(err, shardkv.ErrNotFound) {
		return false
	}
	o.Count("reads")
	n, _ := strconv.Atoi(value) // 0 for the first value, and for none
	o.Require(n >= o.acked[key], "nothing is lost", "",
		"key %d has the value %q, but %d was acknowledged", key, value, o.acked[key])
	return true
}

func (o *careless) standing(gid int) shardctrler.Standing {
	all, err := o.admin.Standings(soon())
	require.NoError(o, err)
	return all[gid]
}

// wipe runs a group without its disk for a while. If the group had no shards, the controller may
// take the empty disk for the group, and the old one stays out.
func (o *careless) wipe(gid int) {
	o.Count("wiped")
	g := o.groups[gid]
	g.Crash()
	if o.rand.IntN(2) == 0 { // as an operator would with a group that is down
		o.admin.Leave(soon(), []int{gid})
	}
	o.work()
	intact := g.swap(raft.MakePersister())
	o.pendingRepair = func() {
		empty := o.status(gid).Cluster
		g.Crash()
		o.Sleep(time.Second) // for a report that is on its way
		if s := o.standing(gid); s.Cluster != empty {
			g.swap(intact)
		}
		g.Start()
	}
	o.work()
	o.repair()
}

// restore runs a group on a backup for a while, if the controller knows of a later state.
// Otherwise it takes a backup.
func (o *careless) restore(gid int) {
	g, b, now := o.groups[gid], o.backups[gid], o.standing(gid)
	if b == nil || b.Cluster != now.Cluster || b.Excused != now.Excused {
		b = &backup{disk: g.disks[0].Copy()}
		o.Sleep(3 * time.Second) // for a report
		b.Standing, o.backups[gid] = o.standing(gid), b
		o.work()
		o.Sleep(2 * time.Second)
	}
	if o.standing(gid).Steps <= b.Steps {
		return
	}
	o.Count("restored")
	latest := g.swap(b.disk.Copy())
	o.work()
	o.expectLoss(gid, "older")
	g.swap(latest)
}

// giveUp loses a group's disk for good. The shards that others serve meanwhile are not lost.
func (o *careless) giveUp(gid int) {
	o.Count("given up")
	o.groups[gid].Crash()
	o.work()
	for key := range o.acked {
		if !o.read(o.client, key, 300*time.Millisecond) {
			o.acked[key] = 0
		}
	}
	o.groups[gid].swap(raft.MakePersister())
	o.pendingRepair = func() { o.acceptLoss(gid) }
	o.repair()
}

// retire lets a group leave, and deletes its disk as soon as that is allowed.
func (o *careless) retire(gid int) {
	o.admin.Leave(soon(), []int{gid})
	if o.Eventually(2*time.Second, func() bool { return o.dispensable(gid) }) {
		o.Count("retired")
		o.groups[gid].swap(raft.MakePersister())
		o.pendingRepair = func() {
			o.Sleep(2 * time.Second)
			// A group that joins before the controller knows its new disk is halted.
			isKnown := func() bool { return o.standing(gid).Cluster == o.status(gid).Cluster }
			require.True(o, o.Eventually(time.Minute, isKnown), "group %d stays unknown", gid)
		}
		o.repair()
	}
}

// twin runs a second group with the gid of one that has shards, and sends clients to it.
func (o *careless) twin(gid int) {
	config, err := o.admin.Query(soon(), -1)
	require.NoError(o, err)
	if config.Groups[gid] == nil || o.standing(gid).Cluster == 0 {
		return
	}
	o.Count("twins")
	o.twins++
	o.must(o.admin.Move(soon(), o.rand.IntN(shardctrler.NShards), gid))
	twin := newPair(o.World, fmt.Sprint("twin", o.twins), gid, o.ctrler)
	o.pendingRepair = func() {
		twin.Crash()
		o.must(o.admin.Replace(soon(), gid, o.groups[gid].Names(0)))
	}
	o.must(o.admin.Replace(soon(), gid, twin.Names(0)))
	o.must(o.admin.Move(soon(), o.rand.IntN(shardctrler.NShards), gid))
	for key := range o.acked {
		o.read(o.newClient(), key, 100*time.Millisecond)
	}
	o.repair()
}
