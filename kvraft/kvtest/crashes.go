package kvtest

import (
	"context"
	"fmt"
	"strings"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/rsm/rsmtest"
)

// crashes returns the scenarios of servers that crash or fall behind.
func crashes() []scenario {
	small := setup{MaxRaftState: 600}
	return []scenario{
		{
			Name: "TestCrashAtEveryWrite", Parts: rsmtest.AboutRestarts,
			Paper: "§7, §8",
			Doc:   "servers crash in the middle of their k-th write, for each small k",
			Needs: []labtest.Ability{Disk}, Setup: small, Run: crashAtEveryWrite,
		}, {
			Name: "TestPowerFailures", Parts: rsmtest.AboutRestarts,
			Paper: "§5.1, §8",
			Doc:   "all servers crash at once, again and again, under load",
			Setup: setup{Servers: 5, MaxRaftState: 600}, Run: powerFailures,
		}, {
			Name: "TestFarBehindFollower", Parts: rsmtest.AboutSnapshots,
			ForeignSeeds: 3, Paper: "§7, Figure 13",
			Doc: "a server that was away gets a snapshot under load, " +
				"and then a majority needs it",
			Setup: small, Run: farBehindFollower,
		}, {
			Name: "TestSnapshotReplaces", Paper: "§7, Figure 13",
			Needs: []labtest.Ability{Clients},
			Doc: "keys that were deleted while a server was away " +
				"do not come back when it gets a snapshot",
			Setup: small, Run: snapshotReplaces,
		},
	}
}

// anyCrash draws what happens to unsynced writes.
func (c *Cluster) anyCrash() disk.CrashMode {
	return []disk.CrashMode{disk.Keep, disk.Lose, disk.Torn}[c.rand.IntN(3)]
}

// countInstalls counts the snapshots that servers send each other. It knows them by the names of
// the RPC methods.
func (c *Cluster) countInstalls() {
	c.OnEvent(func(e sim.Event) {
		if e.Kind == trace.KindDelivered && strings.Contains(strings.ToLower(e.Method), "snap") {
			c.Count(countSnapshotsSent)
		}
	})
}

func crashAtEveryWrite(c *Cluster) {
	c.AtLeast(countCrashedInWrite, 10)
	c.AtLeast(sim.CountOperations, 50)
	l := c.Load(Load{Gap: 20 * time.Millisecond, Reads: 0.3, Rich: 0.4})
	for k := 1; k <= 6; k++ {
		for _, i := range c.rand.Perm(c.N) {
			node := c.Machine(c.Servers[i])
			c.crashAtWrite(i, k, c.anyCrash())
			if c.Eventually(c.stretch(time.Second), func() bool { return !node.Up() }) {
				c.Count(countCrashedInWrite)
			}
			c.Sleep(c.stretch(time.Duration(c.rand.IntN(300)) * time.Millisecond))
			c.crashAtWrite(i, 0, disk.Keep)
			c.Start(i)
			c.Sleep(time.Duration(c.rand.IntN(100)) * time.Millisecond)
		}
	}
	c.Recover(l)
	c.checkSizes()
}

func powerFailures(c *Cluster) {
	c.AtLeast(trace.KindCrash, 30)
	c.AtLeast(sim.CountOperations, 40)
	l := c.Load(Load{Gap: 15 * time.Millisecond, Reads: 0.3, Rich: 0.4})
	for range 6 {
		c.Leader()
		c.Sleep(time.Duration(200+c.rand.IntN(300)) * time.Millisecond)
		c.Inject(fault.Fault{Kind: fault.KindCrash,
			For: time.Duration(1+c.rand.IntN(200)) * time.Millisecond, Nodes: c.Names(),
			Mode: c.anyCrash()})
		c.Sleep(250 * time.Millisecond)
	}
	c.Recover(l)
	c.checkSizes()
}

func farBehindFollower(c *Cluster) {
	c.AtLeast(sim.CountOperations, 150)
	c.AtLeast(countSnapshotsSent, 3)
	c.countInstalls()
	l := c.Load(Load{Clients: 4, Gap: 50 * time.Millisecond, Reads: 0.3, Rich: 0.5})
	for range 4 {
		away := c.rand.IntN(c.N)
		long := c.stretch(1500 * time.Millisecond)
		c.Inject(fault.Fault{Kind: fault.KindIsolate, For: long, Nodes: c.Names(away)})
		c.Sleep(long + 50*time.Millisecond)
		// It is back, and another server crashes. Now a majority needs it, and if the leader
		// crashes, it may be elected.
		gone := (away + 1 + c.rand.IntN(c.N-1)) % c.N
		c.Inject(fault.Fault{Kind: fault.KindCrash, For: c.stretch(700 * time.Millisecond),
			Nodes: c.Names(gone), Mode: disk.Lose})
		c.Sleep(c.electionPause())
	}
	c.Recover(l)
	c.checkSizes()
}

func snapshotReplaces(c *Cluster) {
	const keys = 10
	c.AtLeast(countSnapshotsSent, 1)
	c.AtLeast(sim.CountOperations, 2*keys)
	c.countInstalls()
	k := c.Rich()
	each := func(kind string) {
		k.expect("a majority is up", func() {
			for i := range keys {
				key := fmt.Sprintf("gone%d", i)
				op := Op{Kind: kind, Key: key, Version: -1}
				if kind == "put" {
					op.Value = k.value()
					op.Version = 0
				}
				k.do(context.Background(), op)
			}
		})
	}
	each("put")
	away := (c.Leader() + 1) % c.N
	c.Partition([]int{away}, c.Others(away))
	each("delete")
	c.fill(c.Others(away), 40)
	c.Net().Heal()
	c.Sleep(c.electionPause())
	for _, other := range c.Others(away) {
		// The server that was away is in the majority in any case, and leads in about half of the
		// runs.
		c.Crash(other)
		each("get")
		c.Start(other)
		c.Sleep(c.electionPause() / 2)
	}
	c.Recover(nil)
}

// filler is the key that fill appends to. A later read shows whether all servers have all
// commands, also those around a snapshot.
const filler = "filler"

// fill has a new client make a number of appends at some servers, which fills their logs. These
// servers must be a majority.
func (c *Cluster) fill(servers []int, appends int) {
	k := c.clerkOf(servers)
	k.expectAs("a majority is up and connected", func(c *Cluster) {
		for range appends {
			k.Append(filler, k.value())
			// Appends that touch in time count as concurrent. If one got lost, the check would try
			// all their orders to explain the failure.
			c.Sleep(time.Millisecond)
		}
	})
}
