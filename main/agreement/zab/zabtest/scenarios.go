package zabtest

import (
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/agreetest"
	"6.824/main/agreement/internal/progress"
	"6.824/main/agreement/quorum"
)

var scenarios = []agreetest.Scenario{
	{Name: "TestHalfLinks", Doc: "the best replica hears all, but too few hear it", Seeds: 2,
		Replicas: 5, Needs: []labtest.Ability{agreetest.AnyQuorum}, Run: halfLinks},
	{Name: "TestSynchronization", Seeds: 8, Paper: "Phase 2",
		Doc: "leaders change all the time, and replicas crash while they catch up",
		Run: synchronization},
	{Name: "TestRivals", Replicas: 5, Seeds: 6, Paper: "Phase 1",
		Doc: "links are slow and fail for moments, so that several replicas try to lead",
		Run: rivals},
	{Name: "TestRejoin", Seeds: 2, Paper: "step ℓ.3.3",
		Doc: "followers that come back catch up, and the leader keeps its leadership",
		Run: rejoin},
	{Name: "TestQuorum", Seeds: 3, Replicas: agreetest.AnySize, Paper: "quorums",
		Doc: "f replicas may stop; with one more, all wait until it is back", Run: stall},
	{Name: "TestForgetfulDisk", Seeds: 3, Paper: "stable storage", Breaks: true,
		Doc: "one replica stops, and another forgets what it has promised", Run: forget},
}

// synchronization lets another majority talk to each other every few hundred milliseconds. Clients
// reach all replicas, so deposed leaders collect proposals that can't be committed. And replicas
// crash in the middle of one of their next writes, which is when records, promises and
// acknowledgements must not have come in the wrong order.
func synchronization(c *agreetest.Cluster) {
	const span = 7 * time.Second
	c.AtLeastInTen(sim.CountOperations, 500)
	c.AtLeastInTen(countEstablishedLeaders, 50)
	c.AtLeastInTen(countDiff, 50)
	c.AtLeastInTen(countTrunc, 3)
	c.AtLeastInTen(countSnap, 3)
	p := watchProgress(c)
	l := c.Load(agreetest.Load{Clients: 4, Reads: 0.2, Gap: 10 * time.Millisecond})
	majority := quorum.Majority(len(c.Replicas))
	var faults fault.Schedule
	for at := time.Second; at < span; {
		round := time.Duration(300+c.Rand.IntN(500)) * time.Millisecond
		var order []string
		for _, i := range c.Rand.Perm(len(c.Replicas)) {
			order = append(order, c.Replicas[i])
		}
		faults = append(faults, fault.Fault{At: at, For: round, Kind: fault.KindPartition,
			Groups: [][]string{order[:majority], order[majority:]}})
		if c.Rand.IntN(2) == 0 {
			faults = append(faults, fault.Fault{At: at, For: round, Kind: fault.KindCrashAtWrite,
				Nodes: order[:1], N: 1 + c.Rand.IntN(8),
				Mode: []disk.CrashMode{disk.Lose, disk.Torn}[c.Rand.IntN(2)]})
		}
		at += round
	}
	c.Inject(faults)
	c.Sleep(span)
	c.Recover(l)
	p.converge(c)
}

// rivals keeps replicas from agreeing whom to follow. Phase 1 takes almost as long as a leader
// waits for its followers, copies of old messages turn up, and every few moments a replica loses
// touch with some of the others. Two have slow clocks: they take old news for fresh, and go on
// with what the others have given up long ago.
func rivals(c *agreetest.Cluster) {
	const span = 8 * time.Second
	c.AtLeastInTen(sim.CountOperations, 200)
	c.AtLeastInTen(countEstablishedLeaders, 15)
	ms := func(lo, hi int) time.Duration {
		return time.Duration(lo+c.Rand.IntN(hi-lo)) * time.Millisecond
	}
	p := watchProgress(c)
	l := c.Load(agreetest.Load{Clients: 2, Reads: 0.2})
	faults := fault.Schedule{{For: span, Kind: fault.KindLink, Nodes: c.Replicas,
		Link: &labrpc.Conditions{
			Delay: labrpc.Uniform(0, ms(10, 40)), Duplicate: 0.3,
			Reorder: 0.1, ReorderBy: labrpc.Uniform(0, 500*time.Millisecond)}}}
	for _, i := range c.Rand.Perm(len(c.Replicas))[:2] {
		faults = append(faults, fault.Fault{For: span, Kind: fault.KindSkew,
			Pace:  0.1 + 0.4*c.Rand.Float64(),
			Nodes: []string{c.Replicas[i]}})
	}
	for at := time.Duration(0); at < span; at += ms(20, 200) {
		order := c.Rand.Perm(len(c.Replicas))
		f := fault.Fault{At: at, For: ms(50, 400), Kind: fault.KindCut,
			From: []string{c.Replicas[order[0]]}}
		for _, i := range order[1 : 2+c.Rand.IntN(3)] {
			f.To = append(f.To, c.Replicas[i])
		}
		faults = append(faults, f)
	}
	c.Inject(faults)
	c.Sleep(span)
	c.Recover(l)
	p.converge(c)
}

// rejoin crashes followers, one at a time. Some are away for so long that they need a snapshot.
func rejoin(c *agreetest.Cluster) {
	c.AtLeastInTen(countSnap, 5)
	p := watchProgress(c)
	l := c.Load(agreetest.Load{Clients: 4, Gap: 25 * time.Millisecond})
	c.Sleep(time.Second)
	for range 3 {
		followers := p.followers(c)
		away := time.Duration(50+c.Rand.IntN(800)) * time.Millisecond
		c.Inject(fault.Schedule{{For: away, Kind: fault.KindCrash,
			Nodes: followers[c.Rand.IntN(len(followers)):][:1]}})
		c.Sleep(away + 500*time.Millisecond)
	}
	if n := c.Counter(countEstablishedLeaders); n != 1 {
		c.FailCheck(progress.LeaderWithQuorumStays,
			"Only followers failed, and yet %d leaders were established.", n)
	}
	c.Recover(l)
	p.converge(c)
}

// stall stops f replicas, and then one more.
func stall(c *agreetest.Cluster) {
	f := quorum.CrashFaults(len(c.Replicas))
	order := c.Rand.Perm(len(c.Replicas))
	stop := func(i int) {
		c.Inject(fault.Schedule{{Kind: fault.KindCrash, Nodes: []string{c.Replicas[order[i]]}}})
		c.Sleep(time.Second) // requests on their way are answered, or there is another leader
	}
	l := c.Load(agreetest.Load{Clients: 1})
	c.Sleep(time.Second)
	for i := range f {
		stop(i)
	}
	before := c.Counter(sim.CountOperations)
	c.Sleep(2 * time.Second)
	if c.Counter(sim.CountOperations) == before {
		c.FailCheck(progress.MajorityIsEnough,
			"%d of %d replicas have stopped, and nobody answers.",
			f, len(order))
	}
	stop(f)
	before = c.Counter(sim.CountOperations)
	c.Sleep(2 * time.Second)
	if c.Counter(sim.CountOperations) != before {
		c.FailCheck(progress.DecisionNeedsMajority,
			"%d of %d replicas have stopped, and the others still answer.", f+1, len(order))
	}
	c.Recover(l)
}

// forget commits something with a quorum. Then one replica of that quorum stops, and another loses
// its disk. So the third one, which has heard nothing, makes up a quorum without a memory.
// Replicas may crash as often as they like, but stable storage must be stable.
func forget(c *agreetest.Cluster) {
	c.AtLeastOverall(countViolations(totalOrderAndAgreement), 1)
	decide := func() {
		c.Load(agreetest.Load{Operations: 5})
		c.Sleep(3 * time.Second)
	}
	decide()
	order := c.Rand.Perm(len(c.Replicas))
	one := func(i int) []string { return []string{c.Replicas[order[i]]} }
	c.Inject(fault.Schedule{{For: 3 * time.Second, Kind: fault.KindIsolate, Nodes: one(2)}})
	decide()
	c.Inject(fault.Schedule{{Kind: fault.KindCrash, Nodes: one(1)}})
	forgetful := c.Machine(one(0)[0])
	forgetful.Crash(disk.Keep)
	forgetful.Disk().Clear()
	forgetful.Start()
	decide()
}

// halfLinks lets replica 0 reach only one of the three that must form a quorum.
func halfLinks(c *agreetest.Cluster) {
	c.Inject(fault.Schedule{{Kind: fault.KindCrash, Nodes: c.Replicas[1:2]},
		{Kind: fault.KindCut, From: c.Replicas[:1], To: c.Replicas[3:]}})
	l := c.Load(agreetest.Load{Clients: 1, Operations: 1})
	if !c.Eventually(time.Second, l.Ended) {
		c.FailCheck(progress.MajorityIsEnough,
			"%s has no quorum, and keeps three others from electing a leader", c.Replicas[0])
	}
	c.Recover(l)
}
