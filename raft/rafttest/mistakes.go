package rafttest

import (
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/fault"
	"6.824/raft/internal/property"
)

// mistakes returns the scenarios with one mistake of an operator, or one bad disk.
func mistakes() []scenario {
	const witnessed = "a lost disk is noticed only by a server that has heard what was on it"
	needs := []labtest.Ability{Operators}
	return []scenario{
		{
			Name: "TestWipedVoter", Doc: "one of two servers with a committed entry is wiped",
			Paper: "§5.4.1", Needs: needs, Setup: setup{Servers: 3},
			NoAddedFaults: witnessed,
			Run:           func(c *Cluster) { forgetfulVoter(c, fault.KindWipe) },
		}, {
			Name:  "TestOutdatedVoter",
			Doc:   "a voter with a committed entry is restored from a backup",
			Paper: "§5.4.1", Needs: needs, Setup: setup{Servers: 3},
			NoAddedFaults: witnessed,
			Run:           func(c *Cluster) { forgetfulVoter(c, fault.KindOldDisk) },
		}, {
			Name: "TestReusedAddress", Doc: "one server answers at the addresses of several",
			Paper: "§5.2", Needs: needs, Setup: setup{Servers: 5}, Run: reusedAddress,
		}, {
			Name: "TestShortPeerList", Doc: "a server restarts with only itself as a peer",
			Paper: "§5.2", Needs: needs, Setup: setup{Servers: 3}, Run: shortPeerList,
		}, {
			Name: "TestForeignDisk", Doc: "a server restarts on the disk of another cluster",
			Paper: "§5.3", Needs: needs, Setup: setup{Servers: 3, HasOperator: true},
			Run: foreignDisk,
		}, {
			Name: "TestHungLeader", Doc: "the leader's disk hangs while snapshots are due",
			Paper: "§7", Needs: needs, Setup: setup{Servers: 3, Snapshots: true}, Run: hungLeader,
		},
	}
}

// forgetfulVoter leaves a server that lacks a committed entry alone with one that has lost it. The
// server that is behind has had time to learn that the other server's disk once held more entries
// than it does afterwards.
func forgetfulVoter(c *Cluster, mistake string) {
	c.AtLeast(fault.BegunCounter(mistake), 1)
	c.One(c.command(), c.N, true)
	c.Inject(fault.Fault{Kind: fault.KindBackup, Nodes: c.Names()})
	for range 3 {
		c.Sleep(time.Second)
		c.One(c.command(), c.N, true)
	}
	leader := c.Leader()
	behind := (leader + 1) % c.N
	forgetful := (leader + 2) % c.N
	c.Crash(behind)
	c.One(c.command(), 2, true)
	c.Crash(leader)
	c.Crash(forgetful)
	c.monitor.DiskExchanged(c.Servers[forgetful], false)
	c.Inject(fault.Fault{Kind: mistake, Nodes: c.Names(forgetful)})
	c.Sleep(electionPoll)
	c.Reboot(behind, forgetful)
	c.staysLeaderless()
	c.Restart(leader)
	c.One(c.command(), 2, true)
}

func reusedAddress(c *Cluster) {
	c.AtLeast(fault.HitCounter(fault.KindMisroute), 1)
	c.One(c.command(), c.N, true)
	for i := range c.N {
		c.Crash(i)
	}
	c.Inject(fault.Fault{Kind: fault.KindMisroute, From: c.Names(0), To: c.Names(2, 3),
		Nodes: c.Names(1)})
	c.Reboot(0, 1)
	c.staysLeaderless()
	c.Restart(4)
	c.One(c.command(), 3, true)
}

func shortPeerList(c *Cluster) {
	c.AtLeast(fault.BegunCounter(fault.KindWrongPeers), 1)
	c.One(c.command(), c.N, true)
	c.Crash(1)
	c.Crash(2)
	c.Inject(fault.Fault{Kind: fault.KindWrongPeers, Nodes: c.Names(0), To: c.Names(0)})
	c.staysLeaderless()
	c.Reboot(1, 2)
	c.One(c.command(), 2, true)
}

// foreignDisk mixes up two clusters with one entry each, which their terms rarely tell apart.
func foreignDisk(c *Cluster) {
	c.AtLeast(fault.BegunCounter(fault.KindWrongDisk), 1)
	c.One(c.command(), c.N, true)
	c.Sleep(2 * time.Second)
	c.Inject(fault.Fault{Kind: fault.KindWrongDisk, For: 4 * time.Second, Nodes: c.Names(2),
		From: MakeServers("other", otherServers).Names(2)})
	c.Sleep(electionPoll)
	c.Crash(0)
	c.Reboot(1)
	c.staysLeaderless()
	c.Sleep(time.Second)
	c.One(c.command(), 2, true)
}

func hungLeader(c *Cluster) {
	c.AtLeast(fault.BegunCounter(fault.KindHangDisk), 1)
	// A leader writes in the background only if writes take time.
	c.Inject(fault.Fault{Kind: fault.KindSlowDisk, Nodes: c.Names(),
		Latency: labrpc.Constant(time.Millisecond)})
	c.One(c.command(), c.N, true)
	c.Inject(fault.Fault{Kind: fault.KindHangDisk, Nodes: c.Names(c.Leader())})
	for range 30 {
		c.One(c.command(), 2, true)
	}
	c.Sleep(5 * time.Second)
	index := c.One(c.command(), 2, true)
	if leader := c.Leader(); c.service(leader).upTo() < index {
		c.FailCheck(property.QuorumMakesProgress,
			"%s still leads, but its service waits for the disk, and can answer no client.",
			c.Servers[leader])
	}
	c.Recover(c.agreementBound())
}

func (c *Cluster) staysLeaderless() {
	for end := c.Now() + 3*time.Second; c.Now() < end; {
		c.Sleep(electionPoll)
		c.NoLeader()
	}
}
