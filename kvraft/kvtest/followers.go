package kvtest

import (
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

// followers returns the scenarios in which followers answer reads, or a leader by lease. In all
// other scenarios, followers answer reads if the seed is even.
func followers() []scenario {
	return []scenario{
		{
			Name: "TestReadAtFollower", Paper: "§8; Ongaro's dissertation, §6.4",
			Doc: "a follower answers reads with the latest values, " +
				"and with none while it reaches nobody but a deposed leader",
			Needs: []labtest.Ability{FollowerReads},
			Setup: setup{Servers: 5, MaxRaftState: 1000, FollowerReads: true}, Run: readAtFollower,
		}, {
			Name: "TestReadByLease", Paper: "Ongaro's dissertation, §6.4.1",
			Doc: "a leader that is cut off from the others answers reads until its lease ends, " +
				"though clocks are as wrong as they may be",
			Needs: []labtest.Ability{Leases, labtest.Machines},
			Setup: setup{MaxRaftState: 1000, LeaseDrift: leaseDrift}, Run: readByLease,
		},
	}
}

func readAtFollower(c *Cluster) {
	const rounds = 3
	c.AtLeast(countReadsAtOneServer, 10*rounds)
	c.AtLeast(sim.CountOperations, 60)
	for range rounds {
		old := c.Leader()
		follower := (old + 1 + c.rand.IntN(c.N-1)) % c.N
		r := c.readers(3, follower, "k")
		k := c.clerkOf([]int{follower})
		w := c.Clerk()
		// So the follower may hear of an entry that it lacks.
		c.Inject(fault.Fault{Kind: fault.KindLink, From: c.Names(old), To: c.Names(follower),
			Link: &labrpc.Conditions{DropRequest: 0.5}})
		for range 10 {
			w.expect("nothing is wrong", func() { w.Put("k", w.value()) })
			k.expect("nothing is wrong", func() { k.Get("k") })
		}
		minority := []int{old, follower}
		c.Partition(minority, c.Others(minority...))
		others := c.writers(2, c.Others(minority...), "k")
		c.Sleep(c.stretch(1200 * time.Millisecond))
		c.end(r, others)
	}
	c.Recover(nil)
}

// leaseDrift is the drift that readByLease allows for.
const leaseDrift = 0.1

func readByLease(c *Cluster) {
	for i := range c.N {
		c.Inject(fault.Fault{Kind: fault.KindSkew, Nodes: c.Names(i),
			Pace: 1 + leaseDrift*(2*c.rand.Float64()-1)})
	}
	readAtDeposedLeader(c)
}
