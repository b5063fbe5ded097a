package kvtest

import (
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// reads returns the scenarios of servers that may answer reads with old values.
func reads() []scenario {
	const paper = "§8; Ongaro's dissertation, §6.4"
	small := setup{MaxRaftState: 1000}
	return []scenario{
		{
			Name: "TestReadAtDeposedLeader", Paper: paper,
			Doc: "a leader that is cut off from the others, but not from clients, " +
				"answers no reads after the others have gone on",
			Setup: small, Run: readAtDeposedLeader,
		}, {
			Name: "TestReadAtPausedLeader", Paper: paper,
			Needs: []labtest.Ability{labtest.Machines},
			Doc: "a leader that was paused checks that it still leads " +
				"before it answers the reads that have arrived",
			Run: readAtPausedLeader,
		}, {
			Name: "TestReadAtNewLeader", Paper: paper,
			Doc:   "a new leader finds out what is committed before it answers reads",
			Setup: setup{Servers: 5}, Run: readAtNewLeader,
		}, {
			Name: "TestReadWithLateAcks", Paper: paper,
			Doc: "a leader that answers a read does not rely on acknowledgments " +
				"that followers sent before the read",
			Setup: small, Run: readWithLateAcks,
		}, {
			Name: "TestReplacedReads", Paper: "§5.3, §8",
			Doc: "a deposed leader's read is replaced by an earlier read of the same key: " +
				"its client does not get that read's value",
			Run: replacedReads,
		},
	}
}

// readers starts clients that read a key at one server, over and over.
func (c *Cluster) readers(n, server int, key string) *sim.Workload {
	return c.repeat(n, []int{server}, func(a *sim.Actor, k *clerk) {
		k.Get(key)
		c.Count(countReadsAtOneServer)
		a.Sleep(6 * time.Millisecond)
	})
}

// writers starts clients that write a key at some servers, over and over.
func (c *Cluster) writers(n int, servers []int, key string) *sim.Workload {
	return c.repeat(n, servers, func(a *sim.Actor, k *clerk) {
		k.Put(key, k.value())
		a.Sleep(10 * time.Millisecond)
	})
}

// repeat starts n clients that reach only some servers, and make the same request over and over.
func (c *Cluster) repeat(n int, servers []int, request func(*sim.Actor, *clerk)) *sim.Workload {
	clients := sim.NewWorkload(c.World)
	clients.Start(n, func(int) sim.Client {
		k := c.clerkOf(servers)
		return sim.Client{Name: k.name, Request: func(a *sim.Actor) { request(a, k) }}
	})
	return clients
}

// end ends all faults, stops the workloads, and waits until their clients have ended.
func (c *Cluster) end(workloads ...*sim.Workload) {
	c.HealAll()
	for _, l := range workloads {
		l.Stop()
	}
	for _, l := range workloads {
		c.await(l)
	}
}

func readAtDeposedLeader(c *Cluster) {
	c.AtLeast(countReadsAtOneServer, 8)
	c.AtLeast(sim.CountOperations, 50)
	for range 3 {
		old := c.Leader()
		r := c.readers(3, old, "k")
		w := c.writers(1, c.All(), "k")
		c.Sleep(50 * time.Millisecond)
		c.Partition([]int{old}, c.Others(old))
		w.Stop()
		others := c.writers(2, c.Others(old), "k")
		c.Sleep(c.stretch(1200 * time.Millisecond))
		c.end(r, w, others)
	}
	c.Recover(nil)
}

func readAtPausedLeader(c *Cluster) {
	c.AtLeast(trace.KindPause, 3)
	c.AtLeast(sim.CountOperations, 100)
	for range 3 {
		old := c.Leader()
		r := c.readers(3, old, "k")
		c.Sleep(50 * time.Millisecond)
		c.Inject(fault.Fault{Kind: fault.KindPause, For: c.electionPause(), Nodes: c.Names(old)})
		others := c.writers(2, c.Others(old), "k")
		c.Sleep(c.electionPause() + 300*time.Millisecond)
		c.end(r, others)
	}
	c.Recover(nil)
}

func readAtNewLeader(c *Cluster) {
	c.AtLeast(trace.KindCrash, 5)
	c.AtLeast(sim.CountOperations, 22)
	k := c.Clerk()
	other := c.Clerk()
	for range 5 {
		// The leader answers a put and crashes at once, before the others hear that the entry is
		// committed.
		k.expect("nothing is wrong", func() { k.Put("k", k.value()) })
		leader := c.Leader()
		k.expect("nothing is wrong", func() {
			k.Put("k", k.value())
			c.Inject(fault.Fault{Kind: fault.KindCrash, Nodes: c.Names(leader), Mode: disk.Lose})
		})
		for range 2 {
			other.expect("four of five servers are up", func() { other.Get("k") })
		}
		c.Heal()
	}
	c.Recover(nil)
}

func readWithLateAcks(c *Cluster) {
	c.AtLeastInTen(countReadsAtOneServer, 20)
	c.AtLeastInTen(countLateAcknowledgments, 5)
	for range 2 {
		k := c.Clerk()
		k.expect("nothing is wrong", func() { k.Put("k", k.value()) })
		old := c.Leader()
		if !c.deposeUnnoticed(old) {
			continue
		}
		w := c.writers(1, c.Others(old), "k")
		r := c.readers(3, old, "k")
		c.Sleep(c.stretch(1500 * time.Millisecond))
		c.end(w, r)
	}
	c.Recover(nil)
}

// deposeUnnoticed lets the leader go on hearing from followers that can't hear it any more, and
// will elect another one. If the leader steps down before that, it ends all faults and returns
// false.
func (c *Cluster) deposeUnnoticed(old int) bool {
	others := c.Names(c.Others(old)...)
	// Messages from the followers to the leader take longer and longer, at last most of a second.
	// The delays add up, and all end together.
	const steps, pause = 8, 250 * time.Millisecond
	late := &labrpc.Conditions{Delay: labrpc.Constant(110 * time.Millisecond)}
	for step := range steps {
		lasts := 4*time.Second + time.Duration(steps-1-step)*pause
		c.Inject(fault.Fault{Kind: fault.KindLink, For: lasts, From: others, To: c.Names(old),
			Link: late})
		c.Sleep(pause)
	}
	if leader, _, ok := c.LeaderNow(); !ok || leader != old {
		c.end() // the leader took its followers for dead
		return false
	}
	c.Count(countLateAcknowledgments)
	c.Inject(fault.Fault{Kind: fault.KindCut, For: c.stretch(3 * time.Second), From: c.Names(old),
		To: others})
	return true
}

// replacedReads has the new leader commit some reads of a key, and then a write. Only then do
// clients read that key at the old leader, whose log gives them the indexes of the earlier reads.
func replacedReads(c *Cluster) {
	const clients = 3
	c.AtLeastInTen(countLateAcknowledgments, 5)
	for range 2 {
		k := c.Clerk()
		k.expect("nothing is wrong", func() { k.Put("k", k.value()) })
		old := c.Leader()
		if !c.deposeUnnoticed(old) {
			continue
		}
		// However long the clerk takes, the old leader must not come back before the reads.
		c.Inject(fault.Fault{Kind: fault.KindCut, From: c.Names(old),
			To: c.Names(c.Others(old)...)})
		k.cutOff(old)
		k.expect("two of three servers are connected", func() {
			for range clients {
				k.Get("k")
			}
			k.Put("k", k.value())
		})
		r := c.readers(clients, old, "k")
		c.Sleep(30 * time.Millisecond)
		c.end(r)
	}
	c.Recover(nil)
}
