package shardtest

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	kvsrv "6.5840/kvsrv1"
	"6.5840/kvsrv1/rpc"
	"6.5840/labrpc"
	"6.5840/shardkv1/shardcfg"
	tester "6.5840/tester1"
	"6.5840/versiontest"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
)

const (
	// perGroup is the number of servers of each group.
	perGroup = 3
	// mostPerGroup is the number of servers that the last group may have if setup.Varied is true.
	mostPerGroup = 5
	// configServer is the machine that keeps the configurations. It never crashes, as it has no
	// disk.
	configServer = "kvsrv/0"
	// courseMaxRaftState is the maxraftstate of the course's only test with snapshots.
	courseMaxRaftState = 10_000
	// patience is how long an operation or a change may take while nothing is in its way.
	patience = versiontest.Patience
	healthy  = "all groups that have shards are up, and the network is healthy"
)

// A Store is a sharded store, with its clients and controllers. Groups are numbered from 1,
// and the first one begins with all shards.
type Store struct {
	*versiontest.Clients

	mu      sync.Mutex          // guards these while controllers churn
	groups  []*rsmtest.Replicas // from group 0, which is nil
	retired []int

	world   *sim.World // the same as Clients.World, which is set only after the first groups start
	suite   *labtest.Suite
	im      code
	setup   setup
	rand    *rand.Rand // the scenario's own random numbers
	admin   *Controller
	made    int // controllers
	configs configurations
	moves   *monitor
	owners  *owners
	brake   *loadBrake
}

// newStore starts groups with this total of servers, and stores the first configuration.
func newStore(w *sim.World, suite *labtest.Suite, im code, setup setup, servers int) *Store {
	setup.Varied = setup.Varied && w.Varies()
	if setup.Varied {
		_, setup.MaxRaftState = rsmtest.Vary(w, setup.MaxRaftState)
	}
	if setup.MaxRaftState > 0 && suite.AsCourse(w) && w.Varies() { // older cases keep their limit
		setup.MaxRaftState = courseMaxRaftState
	}
	owners := watchOwners(w)
	// Our own store reports the states of its shards, which say more.
	owners.tells = suite.Foreign && w.Traced()
	if owners.tells {
		logConfigWrites(w)
	}
	brakeRetries(w)
	declareQuotes(w)
	st := &Store{world: w, suite: suite, im: im, setup: setup, rand: w.Rand("scenario"),
		groups: make([]*rsmtest.Replicas, 1), moves: watch(w), owners: owners, brake: brakeLoad(w)}
	if w.HasAddedFaults() {
		st.signalMoves()
	}
	versiontest.StartSingle(w, configServer, kvsrv.StartKVServer)
	for gid := tester.Tgid(1); servers > 0; gid++ {
		n := perGroup
		if setup.Varied && int(gid) == setup.Groups && servers <= mostPerGroup {
			n = mostPerGroup
		}
		st.add(min(servers, n))
		servers -= n
	}
	for _, g := range st.groups[1:] {
		g.Start()
	}
	st.Clients = versiontest.New(w, im.clerks(w))
	st.admin = st.Controller()
	first := shardcfg.MakeShardConfig()
	first.JoinBalance(map[tester.Tgid][]string{shardcfg.Gid1: st.groups[shardcfg.Gid1].Servers})
	st.admin.call(func(ctrler Ctrler) { ctrler.InitConfig(first) })
	return st
}

// store is the [versiontest.Start] of a store with three groups.
func (im code) store(w *sim.World, servers int) func(client string) versiontest.Clerk {
	if servers == 0 {
		servers = 3 * perGroup
	}
	st := newStore(w, &labtest.Suite{}, im, setup{}.withDefaults(), servers)
	for gid := 2; gid < len(st.groups); gid++ {
		st.admin.Join(gid)
	}
	return im.clerks(w)
}

// clerks returns a function that makes clerks.
func (im code) clerks(w *sim.World) func(client string) versiontest.Clerk {
	return func(client string) versiontest.Clerk {
		return im.clerk(connect(w, client), connect(w, client))
	}
}

// connect returns a client's connection.
func connect(w *sim.World, client string) *tester.Clnt {
	return connectBy(func(machine string) *labrpc.ClientEnd { return w.Dial(client, machine) })
}

// connectBy returns a connection that dials machines. The configurations name the machines of the
// groups. The controllers know the server of the configurations by its name in the course.
func connectBy(dial func(machine string) *labrpc.ClientEnd) *tester.Clnt {
	return tester.NewClnt(func(server string) *labrpc.ClientEnd {
		if server == tester.ServerName(tester.GRP0, 0) {
			server = configServer
		}
		return dial(server)
	})
}

// names returns the names of the servers of all groups.
func (st *Store) names() (all []string) {
	for _, g := range st.all() {
		all = append(all, st.groups[g].Servers...)
	}
	return all
}

// all lists the groups.
func (st *Store) all() (groups []int) {
	for g := range st.groups[1:] {
		groups = append(groups, g+1)
	}
	return groups
}

// crash crashes all servers of some groups, and start starts them.
func (st *Store) crash(groups ...int) {
	for _, g := range groups {
		st.replicas(g).Crash()
	}
}

func (st *Store) start(groups ...int) {
	for _, g := range groups {
		st.replicas(g).Start()
	}
}

// ms draws a duration between lo and hi milliseconds.
func (st *Store) ms(lo, hi int) time.Duration {
	return time.Duration(lo+st.rand.IntN(hi-lo+1)) * time.Millisecond
}

// within runs f, which must end within d while the store is healthy.
func (st *Store) within(d time.Duration, check sim.Check, f func()) {
	ended := st.Go("within", func(*sim.Actor) { f() })
	st.await(d, ended, check, contract.Term(healthy))
}

// await checks that something ends within d. when says why that can be expected.
func (st *Store) await(d time.Duration, ended func() bool, check sim.Check,
	when contract.Message) {
	defer st.brake.watch()()
	for wait := labtest.BeginWait(st.World); !st.Eventually(d, ended); {
		wait.Fail(check, "%v have passed, and %s.", wait.Lasted().Truncate(time.Millisecond), when)
	}
}

// quiesce ends every scenario. Once the faults are over, a new controller completes what others
// have left, every shard is served by the group that has it, and by no other. The course's tests
// have no such ending.
func (st *Store) quiesce() {
	st.Heal()
	st.Unreliable(false)
	st.start(st.all()...)
	st.within(patience, newControllerRecovers, func() {
		st.Controller().Init()
	})
	k := st.Client()
	st.Expect(patience, healthy, func() {
		for _, key := range oneOfEach() {
			k.Get(key)
			for k.Put(key, k.Value(), k.Known(key)) != rpc.OK {
				k.Get(key)
			}
		}
	})
	st.settled()
}

// settled checks that only the group that has a shard answers with its content. Others may say
// that there is no such key, if they have never had the shard: no client asks them.
func (st *Store) settled() {
	config := st.admin.Query()
	for i, key := range oneOfEach() {
		for _, g := range st.all() {
			if config.Shards[i] != tester.Tgid(g) {
				st.Ensure(!st.finds(g, key), oneGroupServesShard,
					"Group %d still finds the key %q of shard %d, which belongs to group %d: %v",
					g, key, i, config.Shards[i], config)
			}
		}
	}
	st.Ensure(st.Eventually(patience, func() bool { return st.moves.settled(config) }),
		movedShardsAreDeleted,
		"%v after the last change, the shards have not finished moving.\nThe configuration is "+
			"%v.\n%v", patience, config, st.moves)
}

// finds reports whether a group returns a value for a key. A group that does not answer counts as
// not finding the key. So does one whose RPCs the owners can't read: they have said so.
func (st *Store) finds(group int, key string) bool {
	service := st.owners.service.Load()
	if service == nil {
		return false
	}
	for range 3 {
		for _, server := range st.groups[group].Servers {
			var reply rpc.GetReply
			end := st.Dial("client/probe", server)
			if end.Call(*service+"Get", &rpc.GetArgs{Key: key}, &reply) &&
				reply.Err != rpc.ErrWrongLeader {
				return reply.Err == rpc.OK
			}
		}
		st.Sleep(100 * time.Millisecond)
	}
	return false
}

// oneOfEach returns a key of each shard, by shard.
func oneOfEach() []string { return keys(1) }

// keys returns n keys of each shard: first one of each, in order, and then the others.
func keys(n int) []string { return named("key", n) }

// named is keys for keys that begin with a prefix.
func named(prefix string, n int) []string {
	all := make([]string, n*shardcfg.NShards)
	var found [shardcfg.NShards]int
	for i := 0; slices.Contains(all, ""); i++ {
		key := fmt.Sprint(prefix, i)
		if s := shardcfg.Key2Shard(key); found[s] < n {
			all[found[s]*shardcfg.NShards+int(s)] = key
			found[s]++
		}
	}
	return all
}

// group returns the number of a server's group, 0 for any other machine.
func group(machine string) (gid int) {
	if name, _, ok := strings.Cut(machine, "/"); ok {
		fmt.Sscanf(name, "g%d", &gid)
	}
	return gid
}
