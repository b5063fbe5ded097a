package kvtest

import (
	"fmt"
	"strings"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/rsm/rsmtest"
)

var appendsOnceInOrder = checks.Add(sim.Check{
	Name:  "each append happens once, in order",
	Kind:  contract.Safety,
	Paper: "Raft extended, §8",
})

// course returns the 23 scenarios of the course, under the course's names. Most follow one recipe:
// see mix.
func course() []scenario {
	const limit = 1000
	mixed := func(name, doc string, s setup, m mix) scenario {
		s.mix = m
		sc := scenario{Name: name, Doc: doc, Paper: "§8", Course: true, Setup: s, Run: runMix}
		sc.Stalls = m.stalls
		if m.crash {
			sc.Parts = rsmtest.AboutRestarts
		}
		if s.MaxRaftState > 0 {
			sc.Parts = rsmtest.AboutSnapshots
		}
		return sc
	}
	five := setup{Servers: 5}
	unreliable := setup{Servers: 5, Unreliable: true}
	snapshots := setup{Servers: 5, MaxRaftState: limit}
	both := setup{Servers: 5, MaxRaftState: limit, Unreliable: true}
	return []scenario{
		mixed("TestBasic3A", "one client", five, mix{clients: 1}),
		{
			Name: "TestSpeed3A", Paper: "§8", Course: true,
			Doc: "many appends, one after the other, take at most 33 ms each on average",
			Run: speed,
		},
		mixed("TestConcurrent3A", "many clients", five, mix{clients: 5, stalls: sim.BriefStalls}),
		mixed("TestUnreliable3A", "many clients, lost messages", unreliable, mix{clients: 5}),
		{
			Name: "TestUnreliableOneKey3A", Paper: "§8", Course: true,
			Doc: "many clients append to one key over a network that loses messages: " +
				"each append happens once, in order",
			Setup: setup{Servers: 3, Unreliable: true}, Run: unreliableOneKey,
		}, {
			Name: "TestOnePartition3A", Paper: "§5.2, §8", Course: true,
			Doc:   "a majority goes on, and a minority completes nothing until the partition ends",
			Setup: five, Run: onePartition,
		},
		mixed("TestManyPartitionsOneClient3A", "changing partitions, one client", five,
			mix{clients: 1, partitions: true}),
		mixed("TestManyPartitionsManyClients3A", "changing partitions, many clients", five,
			mix{clients: 5, partitions: true}),
		mixed("TestPersistOneClient3A", "all servers restart, one client", five,
			mix{clients: 1, crash: true}),
		mixed("TestPersistConcurrent3A", "all servers restart, many clients", five,
			mix{clients: 5, crash: true, stalls: sim.BriefStalls}),
		mixed("TestPersistConcurrentUnreliable3A",
			"all servers restart, lost messages, many clients", unreliable,
			mix{clients: 5, crash: true, stalls: sim.BriefStalls}),
		mixed("TestPersistPartition3A",
			"all servers restart, changing partitions, many clients", five,
			mix{clients: 5, crash: true, partitions: true}),
		mixed("TestPersistPartitionUnreliable3A",
			"all servers restart, lost messages, changing partitions, many clients",
			unreliable, mix{clients: 5, crash: true, partitions: true}),
		mixed("TestPersistPartitionUnreliableLinearizable3A",
			"all servers restart, lost messages, changing partitions, "+
				"seven servers, 15 clients that share keys",
			setup{Servers: 7, Unreliable: true},
			mix{clients: 15, crash: true, partitions: true, shared: true}),
		{
			Name: "TestSnapshotRPC3B", Parts: rsmtest.AboutSnapshots,
			Paper: "§7", Course: true,
			Doc: "a server that was cut off gets a snapshot, since the log is gone, " +
				"and then serves as well as the others",
			Setup: setup{Servers: 3, MaxRaftState: limit}, Run: snapshotRPC,
		}, {
			Name: "TestSnapshotSize3B", Parts: rsmtest.AboutSnapshots,
			Paper: "§7", Course: true,
			Doc: "after 800 small operations the snapshot has at most 500 bytes, " +
				"and the Raft state at most 8 times maxraftstate",
			Setup: setup{Servers: 3, MaxRaftState: limit}, Run: snapshotSize,
			Stalls: sim.BriefStalls,
		}, {
			Name: "TestSpeed3B", Parts: rsmtest.AboutSnapshots,
			Doc: "with snapshots, many appends, one after the other, " +
				"take at most 33 ms each on average", Paper: "§8",
			Course: true, Setup: setup{Servers: 3, MaxRaftState: limit}, Run: speed,
		},
		mixed("TestSnapshotRecover3B", "all servers restart from snapshots, one client", snapshots,
			mix{clients: 1, crash: true}),
		mixed("TestSnapshotRecoverManyClients3B", "all servers restart from snapshots, 20 clients",
			snapshots, mix{clients: 20, crash: true}),
		mixed("TestSnapshotUnreliable3B", "snapshots, lost messages, many clients", both,
			mix{clients: 5}),
		mixed("TestSnapshotUnreliableRecover3B",
			"all servers restart from snapshots, lost messages, many clients", both,
			mix{clients: 5, crash: true}),
		mixed("TestSnapshotUnreliableRecoverConcurrentPartition3B",
			"all servers restart from snapshots, lost messages, changing partitions, many clients",
			both, mix{clients: 5, crash: true, partitions: true, stalls: sim.BriefStalls}),
		mixed("TestSnapshotUnreliableRecoverConcurrentPartitionLinearizable3B",
			"all servers restart from snapshots, lost messages, changing partitions, "+
				"seven servers, 15 clients that share keys",
			setup{Servers: 7, MaxRaftState: limit, Unreliable: true},
			mix{clients: 15, crash: true, partitions: true, shared: true,
				stalls: sim.BriefStalls}),
	}
}

// mix is the recipe of most of the course's scenarios. Three times, clients put, append and get
// for a while, perhaps while partitions come and go; then all servers may crash and restart.
type mix struct {
	clients           int
	crash, partitions bool
	stalls            sim.Stalls
	// The clients share their keys. Otherwise each has its own and knows its value.
	shared bool
}

const mixRounds = 3

// timetable has the durations of a round's phases.
type timetable struct {
	plain, parted time.Duration // how long the load runs, without and with partitions
	calm, healed  time.Duration // before the first partition, and after the last
	down          time.Duration // between the crash and the restart
}

// timetable returns the course's durations for the course's code, and otherwise shorter ones.
func (c *Cluster) timetable() timetable {
	if c.asCourse() {
		return timetable{plain: 5 * time.Second, parted: 6 * time.Second,
			calm: time.Second, healed: time.Second, down: time.Second}
	}
	return timetable{plain: c.stretch(900 * time.Millisecond), parted: c.stretch(2 * time.Second),
		calm: c.electionPause() / 2, down: 200 * time.Millisecond}
}

func runMix(c *Cluster) {
	m := c.setup.mix
	c.AtLeast(sim.CountOperations, int64(6*m.clients))
	if m.crash {
		c.AtLeast(trace.KindCrash, int64(mixRounds*c.N))
	}
	if m.partitions {
		c.AtLeast(countPartitions, 4)
		c.AtLeastInTen(trace.KindDropped, 500)
	}
	if c.setup.Unreliable {
		c.AtLeast(trace.KindDropped, 5)
	}
	clerks := make([]*clerk, m.clients)
	var reader *clerk
	if c.asCourse() {
		reader = c.Clerk()
	}
	for round := range mixRounds {
		for i := range clerks {
			if round == 0 || c.asCourse() {
				clerks[i] = c.Clerk()
			}
		}
		m.round(c, clerks)
		if reader != nil {
			reader.expect("all servers are up and connected", func() {
				for key := range m.clients {
					reader.Get(fmt.Sprint(key))
				}
			})
		}
		c.checkSizes()
	}
	if c.setup.MaxRaftState > 0 && c.snapshotSize() == 0 && m.clients > 1 {
		c.FailBeyond(rsmtest.CheckRaftStateStaysSmall, "There is no snapshot on any server.")
	}
}

func (m mix) round(c *Cluster, clerks []*clerk) {
	// Without a gap between operations, most of a run would be more of the same.
	gap := time.Duration(25+10*m.clients) * time.Millisecond
	clients := sim.NewWorkload(c.World)
	times := c.timetable()
	for i, k := range clerks {
		clients.Go(k.name, func(a *sim.Actor) { m.client(c.as(a), k, i, gap, clients.Stopped) })
	}
	if m.partitions {
		ended := c.Go("partitioner", func(c *Cluster) {
			c.Sleep(times.calm)
			for !clients.Stopped() {
				c.partAtRandom()
				c.Sleep(c.electionPause() + time.Duration(c.rand.IntN(200))*time.Millisecond)
			}
		})
		c.Sleep(times.parted)
		clients.Stop()
		c.Eventually(2*c.electionPause(), ended)
		c.Net().Heal()
		if times.healed > 0 {
			c.Sleep(times.healed)
		}
	} else {
		c.Sleep(times.plain)
		clients.Stop()
	}
	if m.crash {
		c.Crash()
		c.Sleep(times.down)
		c.Start()
	}
	c.await(clients)
}

// burst is the mean number of operations that a client of the course's code makes in a row. The
// course's clients never pause, but each second of that takes seconds to simulate.
const burst = 4

// client is what a client does in a round.
func (m mix) client(c *Cluster, k *clerk, me int, gap time.Duration, stopped func() bool) {
	r := c.Rand(fmt.Sprintf("mix %d", me))
	key := fmt.Sprint(me)
	if !m.shared {
		k.Put(key, "")
	}
	for !stopped() {
		if m.shared {
			key = fmt.Sprint(r.IntN(m.clients))
		}
		switch n := r.IntN(1000); {
		case m.shared && n < 100:
			k.Put(key, k.value())
		case n < 500:
			k.Append(key, k.value())
		default:
			k.Get(key)
		}
		pause := time.Duration(r.Int64N(int64(2 * gap)))
		if !c.asCourse() {
			c.Sleep(rsmtest.InStep(c.World, pause, gap))
		} else if r.IntN(burst) == 0 {
			c.Sleep(rsmtest.InStep(c.World, 2*burst*pause, 2*burst*gap))
		}
	}
	if !m.shared {
		k.Get(key)
	}
}

// partAtRandom divides the servers into two groups.
func (c *Cluster) partAtRandom() {
	groups := make([][]int, 2)
	for _, i := range c.All() {
		g := c.rand.IntN(2)
		groups[g] = append(groups[g], i)
	}
	c.Partition(groups...)
	c.Count(countPartitions)
}

func speed(c *Cluster) {
	const bound = 100 * time.Millisecond / 3
	appends := 300
	if c.asCourse() {
		appends = 1000
		c.Count(contract.Timed)
	}
	c.AtLeast(sim.CountOperations, int64(appends))
	if c.suite.OnlyCourse(c.World) {
		labtest.LocalLinks(c.World)
	}
	k := c.Clerk()
	k.expect("nothing is wrong", func() { k.Put("x", "") })
	var took time.Duration
	k.expect("nothing is wrong", func() {
		began := c.Now()
		for range appends {
			k.Append("x", k.value())
		}
		took = (c.Now() - began) / time.Duration(appends)
		k.Get("x")
	})
	c.Logf("an append took %v", took)
	if took > bound && !(c.asCourse() && labtest.BadLuck(c.World)) {
		c.FailCheck(rsmtest.CheckOperationsAreFast,
			"An append took %v on average, more than %v. "+
				"Does the leader wait for its next heartbeat?",
			took.Round(time.Microsecond), bound.Round(time.Microsecond))
	}
	c.CheckSizesBeyond(c.setup.MaxRaftState)
}

func unreliableOneKey(c *Cluster) {
	const clients, appends = 5, 10
	const when = "only one message in ten is lost"
	c.AtLeast(sim.CountOperations, clients*appends)
	c.AtLeast(trace.KindDropped, 5)
	k := c.Clerk()
	k.expect(when, func() { k.Put("k", "") })
	clerks := make([]*clerk, clients)
	var wrote [clients][]string
	for i := range clerks {
		clerks[i] = c.Clerk()
		c.Go(fmt.Sprintf("client %d", i), func(c *Cluster) {
			for range appends {
				v := clerks[i].value()
				wrote[i] = append(wrote[i], v)
				clerks[i].Append("k", v)
			}
		})
	}
	c.Wait()
	value := ""
	k.expect(when, func() { value = k.Get("k") })
	c.checkAppends(value, wrote[:]...)
	c.CheckSizesBeyond(c.setup.MaxRaftState)
}

// checkAppends checks that a value consists of what some clients appended, each once, and in the
// order of each client.
func (c *Cluster) checkAppends(value string, wrote ...[]string) {
	wrong := func(blamed, format string, args ...any) {
		c.Blame(blamed)
		c.FailAndExit(appendsOnceInOrder, format, args...)
	}
	size := 0
	for _, list := range wrote {
		last := -1
		for i, v := range list {
			size += len(v)
			at := strings.Index(value, v)
			switch {
			case at < 0:
				wrong(v, "A client appended %s and got an answer, but the value is %q.", v, value)
			case at != strings.LastIndex(value, v):
				wrong(v, "A client appended %s once, but the value is %q.", v, value)
			case at < last:
				wrong(v, "A client appended %s after %s, but the value is %q.", v, list[i-1],
					value)
			}
			last = at
		}
	}
	if len(value) != size {
		wrong("", "Clients appended %d bytes, but the value has %d: %s.", size, len(value), value)
	}
}

func onePartition(c *Cluster) {
	const when = "three of five servers are connected"
	c.AtLeast(sim.CountOperations, 6)
	k := c.Clerk()
	k.expect("nothing is wrong", func() { k.Put("1", "13") })
	leader := c.Leader()
	minority := []int{leader, (leader + 1) % c.N}
	majority := c.Others(minority...)
	c.Inject(fault.Fault{Kind: fault.KindPartition,
		Groups: [][]string{c.Names(majority...), c.Names(minority...)}})
	inMajority := c.clerkOf(majority)
	put := c.clerkOf(minority)
	get := c.clerkOf(minority)
	inMajority.expect(when, func() {
		inMajority.Put("1", "14")
		inMajority.Get("1")
	})

	putDone := c.Go(put.name, func(*Cluster) { put.Put("1", "15") })
	getDone := c.Go(get.name, func(*Cluster) { get.Get("1") })
	c.Sleep(c.electionPause())
	if putDone() || getDone() {
		c.FailCheck(rsmtest.CheckMinorityCompletesNothing,
			"Two of five servers are cut off from the others, so they must not answer clients. "+
				"But they have (Put answered: %t, Get answered: %t).", putDone(), getDone())
	}
	inMajority.expect(when, func() {
		inMajority.Get("1")
		inMajority.Put("1", "16")
	})

	c.Heal()
	healed := c.Now()
	late := c.asCourse() && !c.Eventually(4*time.Second, putDone) && !labtest.BadLuck(c.World)
	if late || !c.Eventually(c.patience(), func() bool { return putDone() && getDone() }) {
		c.FailCheck(rsmtest.CheckCompletesAfterHealing,
			"A Put and a Get were sent to the minority of a partition. %v after the partition "+
				"ended, a client still waits (Put answered: %t, Get answered: %t).",
			(c.Now() - healed).Truncate(time.Second), putDone(), getDone())
	}
	k.expect("the partition has ended", func() { k.Get("1") })
}

func snapshotRPC(c *Cluster) {
	const when = "two of three servers are connected"
	c.AtLeast(sim.CountOperations, 50)
	away := 2
	k := c.Clerk()
	k.expect("nothing is wrong", func() {
		k.Put("a", "A")
		k.Get("a")
	})
	c.Partition(c.Others(away), []int{away})
	two := c.clerkOf(c.Others(away))
	two.expect(when, func() {
		for i := range 50 {
			two.Put(fmt.Sprint(i), fmt.Sprint(i))
		}
	})
	c.Sleep(c.electionPause())
	two.expect(when, func() { two.Put("b", "B") })
	c.checkSizes()
	if c.snapshotSize() == 0 {
		c.FailBeyond(rsmtest.CheckRaftStateStaysSmall,
			"After 50 puts there is no snapshot on any server.")
	}
	// Now a majority needs the server that was away.
	c.Partition([]int{0, away}, []int{1})
	other := c.clerkOf([]int{0, away})
	other.expect(when, func() {
		other.Put("c", "C")
		other.Put("d", "D")
		other.Get("a")
		other.Get("b")
		other.Get("1")
		other.Get("49")
	})
	c.Net().Heal()
	k.expect("the partition has ended", func() {
		k.Put("e", "E")
		k.Get("c")
		k.Get("e")
		k.Get("1")
	})
}

func snapshotSize(c *Cluster) {
	const rounds, most = 200, 500
	c.AtLeast(sim.CountOperations, 4*rounds)
	k := c.Clerk()
	// In the course, a server that waits for a core falls behind, and gets the leader's snapshot
	// while it takes its own. The last rounds show whether it still trims its log.
	if c.asCourse() {
		c.Net().SetDefault(labrpc.Conditions{Delay: labrpc.Bimodal(
			labrpc.Constant(50*time.Microsecond), labrpc.Uniform(0, 50*time.Millisecond), 0.02)})
	}
	k.expect("nothing is wrong", func() {
		for round := range rounds {
			if round == rounds*2/3 && c.asCourse() {
				c.Net().SetDefault(fault.Healthy)
			}
			for _, v := range []string{"0", "1"} {
				k.Put("x", v)
				k.Get("x")
			}
		}
	})
	c.checkSizes()
	if size := c.snapshotSize(); size > most || size == 0 {
		violate := c.FailCheck
		if size == 0 {
			violate = c.FailBeyond
		}
		violate(rsmtest.CheckSnapshotsAreSmall,
			"There is one key and one client. After 800 small operations, the snapshot has %d "+
				"bytes instead of 1 to %d.", size, most)
	}
}
