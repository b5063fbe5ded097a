package paxostest

import (
	"cmp"
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/agreetest"
	"6.824/main/agreement/internal/progress"
	"6.824/main/agreement/paxos"
)

func scenarios() []agreetest.Scenario {
	return append([]agreetest.Scenario{
		{Name: "TestDuel", Doc: "no message is lost, but those that would end a duel are late",
			Paper: "§2.4; Fischer, Lynch, Paterson 1985", Seeds: 2, Run: duel},
		{Name: "TestRivals", Doc: "leaders fall after few have accepted their proposals",
			Paper: "§2.2, P2c", Replicas: 5, Run: rivals},
		{Name: "TestDeposed",
			Doc:   "a client reads from a leader that does not know of its successor",
			Paper: "linearizability", Seeds: 3, Run: deposed},
		{Name: "TestPowerFailures", Doc: "all servers lose power at once, again and again",
			Paper: "§2.5", Seeds: 4, Run: powerFailures},
		{Name: "TestLaggard", Doc: "a server that has missed much is needed for a majority",
			Paper: "§3", Seeds: 2, Run: laggard},
		{Name: "TestHalf", Doc: "n = 2f: half of the servers decide nothing, one more decides",
			Paper: "§2.2", Replicas: 4, Run: half},
		{Name: "TestAmnesia", Doc: "an acceptor forgets its disk: two values are chosen",
			Paper: "§2.2, P1a; §2.5", Seeds: 2, Breaks: true, Run: amnesia},
		{Name: "TestLongOutage", Doc: "a client has waited for minutes, and still tries often",
			Seeds: 1, Run: agreetest.LongOutage},
		{Name: "TestOldBackup", Doc: "a server that is restored from a backup stops", Seeds: 1,
			Needs: []labtest.Ability{agreetest.Named}, Run: oldBackup,
			NoAddedFaults: "an outdated disk is noticed only if a witness speaks first",
			Watch:         func(*agreetest.Cluster) {}}, // it starts without its votes, by design
		{Name: "TestOutsiders", Doc: "promises and votes of others than the servers don't count",
			Seeds: 1, Run: outsiders},
	}, agreetest.Liars(func(int) int { return 0 }, learned)...)
}

// learned says which reports are decisions.
func learned(report any) (slot int, value string, ok bool) {
	l, ok := report.(paxos.Learned)
	return l.Slot, l.Value.Op.String(), ok
}

// duel delays every accept request and every heartbeat until a rival has certainly begun a higher
// ballot. So each proposer wins phase 1, and none wins phase 2, as long as that goes on.
func duel(c *agreetest.Cluster) {
	const rounds = 20
	late := map[string]bool{"Replica.Accept": true, "Replica.Heartbeat": true}
	c.AtLeast(countUndecidedBallots, rounds)
	release := c.Net().Hook(func(m *labrpc.Message) (v labrpc.Verdict) {
		if late[m.Method] {
			v.Delay = 10 * time.Second
		}
		return v
	})
	l := c.Load(agreetest.Load{Clients: 1, Operations: 2})
	if !c.Eventually(5*time.Minute, func() bool { return c.Counter(countLeaders) >= rounds }) {
		c.FailCheck(progress.LeaderEmerges, "%d ballots in 5 minutes", c.Counter(countBallots))
	}
	if c.Counter(countChosen) == 0 {
		c.Add(countUndecidedBallots, c.Counter(countLeaders))
	}
	release()
	c.Recover(l)
}

// rivals lets many slots have proposals of several leaders, of which each has reached few
// acceptors, or reaches them when there is another leader. Then it matters which value the next
// one takes, and who has promised what.
func rivals(c *agreetest.Cluster) {
	c.AtLeastInTen(countRivals, 50)
	c.AtLeastInTen(countNoOps, 20)
	c.Inject(fault.Schedule{{Kind: fault.KindLink, From: c.Replicas, To: c.Replicas,
		Link: &labrpc.Conditions{DropRequest: 0.4, Duplicate: 0.3, Reorder: 0.3,
			ReorderBy: labrpc.Uniform(0, 500*time.Millisecond)}}})
	l := c.Load(agreetest.Load{Clients: 8, Gap: time.Millisecond})
	leader := leader(c)
	for range c.Rounds(10) {
		was := leader()
		c.Eventually(2*time.Second, func() bool { return leader() != was })
		c.Sleep(time.Duration(c.Rand.IntN(300)) * time.Millisecond)
		c.Inject(fault.Schedule{{For: time.Duration(300+c.Rand.IntN(300)) * time.Millisecond,
			Kind: fault.KindIsolate, Nodes: []string{leader()}}})
	}
	c.Recover(l)
}

// leader returns a function that returns the latest replica to become leader, at first replica 0.
func leader(c *agreetest.Cluster) func() string {
	latest := watchLeader(c)
	return func() string { return cmp.Or(latest(), c.Replicas[0]) }
}

// watchLeader is like leader, but its function returns "" before the first election.
func watchLeader(c *agreetest.Cluster) func() string {
	latest := ""
	c.OnEvent(func(e sim.Event) {
		if _, ok := e.State.(paxos.Leads); ok {
			latest = e.Node
		}
	})
	return func() string { return latest }
}

// deposed cuts the leader off, together with a client.
func deposed(c *agreetest.Cluster) {
	c.AtLeast(countLeaders, 2)
	l := c.Load(agreetest.Load{Keys: 1, Reads: 0.5})
	leader := leader(c)
	for range 2 {
		c.Sleep(500 * time.Millisecond)
		others := slices.DeleteFunc(slices.Clone(c.Replicas),
			func(name string) bool { return name == leader() })
		c.Inject(fault.Schedule{{For: time.Second, Kind: fault.KindPartition, Groups: [][]string{
			{leader(), "client/0"}, append(others, "client/1", "client/2")}}})
		c.Sleep(time.Second)
	}
	c.Recover(l)
}

func powerFailures(c *agreetest.Cluster) {
	c.AtLeast(sim.CountOperations, 50)
	l := c.Load(agreetest.Load{})
	for range 5 {
		c.Sleep(time.Duration(300+c.Rand.IntN(500)) * time.Millisecond)
		for _, name := range c.Replicas {
			c.Machine(name).Crash(disk.Lose)
		}
		for _, name := range c.Replicas {
			c.Machine(name).Start()
		}
	}
	c.Recover(l)
}

// laggard cuts one server off until its slots are only in snapshots, and then another one.
func laggard(c *agreetest.Cluster) {
	c.AtLeast(countInstalled, 1)
	executed := map[string]int{} // how many slots, by server
	c.OnEvent(func(e sim.Event) {
		switch r := e.State.(type) {
		case paxos.Learned:
			executed[e.Node] = r.Slot + 1
		case paxos.Snapshotted:
			executed[e.Node] = r.Snapshot.Slot
		}
	})
	l := c.Load(agreetest.Load{Gap: 20 * time.Millisecond})
	for _, i := range c.Rand.Perm(len(c.Replicas))[:2] {
		c.Inject(fault.Schedule{
			{For: 2 * time.Second, Kind: fault.KindIsolate, Nodes: c.Replicas[i : i+1]}})
		c.Sleep(2 * time.Second)
	}
	c.Recover(l)
	all := int(c.Counter(countChosen))
	if !c.Eventually(time.Second, func() bool {
		return !slices.ContainsFunc(c.Replicas,
			func(name string) bool { return executed[name] < all })
	}) {
		c.FailCheck(progress.AllLearnChosenValue,
			"%d values are chosen, and the servers have executed %v", all, executed)
	}
}

// half crashes half of the servers, or cuts the network into halves.
func half(c *agreetest.Cluster) {
	c.AtLeast(countStalled, 1)
	l := c.Load(agreetest.Load{})
	c.Sleep(time.Second)
	names := slices.Clone(c.Replicas)
	c.Rand.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
	some := names[:len(names)/2]
	others := names[len(names)/2:]
	crash := c.Rand.IntN(2) == 0
	if crash {
		for _, name := range some {
			c.Machine(name).Crash(disk.Lose)
		}
	} else {
		c.Inject(fault.Schedule{{Kind: fault.KindPartition, Groups: [][]string{some, others}}})
	}
	c.Sleep(100 * time.Millisecond) // for what is on its way
	before := c.Counter(countChosen)
	c.Sleep(5 * time.Second)
	if now := c.Counter(countChosen); now != before {
		c.FailCheck(progress.HalfOfServersCannotDecide, "%d values were chosen", now-before)
	}
	c.Count(countStalled)
	if crash {
		c.Machine(some[0]).Start()
		if !c.Eventually(10*time.Second, func() bool { return c.Counter(countChosen) > before }) {
			c.FailCheck(progress.MajorityDecides, "One more server is up, and nothing is chosen.")
		}
	}
	c.Recover(l)
}

// amnesia makes the only server that two majorities share forget what it has promised and
// accepted.
func amnesia(c *agreetest.Cluster) {
	c.AtLeast(countTwoValuesChosen, 1)
	a := c.Replicas[0]
	b := c.Replicas[1]
	both := c.Replicas[2]
	apart := func(one string, others ...string) fault.Schedule {
		return fault.Schedule{{For: 2 * time.Second, Kind: fault.KindPartition,
			Groups: [][]string{{one}, others}}}
	}
	c.Inject(apart(b, a, both))
	l := c.Load(agreetest.Load{Clients: 2})
	c.Sleep(2 * time.Second)

	c.Inject(apart(a, b, both))
	c.Machine(both).Crash(disk.Lose)
	c.Machine(both).Disk().Clear()
	c.Machine(both).Start()
	c.Sleep(2 * time.Second)
	l.Stop()
}
