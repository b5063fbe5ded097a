package rafttest

import (
	"strings"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

var (
	linkIsUsed = checks.Add(sim.Check{
		Name:  "a link is used",
		Kind:  contract.Cost,
		Paper: "Ongaro's dissertation, §10.2",
	})
	slowServerCatchesUp = checks.Add(sim.Check{
		Name:  "a slow server catches up",
		Kind:  contract.Liveness,
		Paper: "Raft extended, §7",
	})
	heartbeatsDoNotQueue = checks.Add(sim.Check{
		Name:  "heartbeats don't queue behind commands",
		Kind:  contract.Cost,
		Paper: "Ongaro's dissertation, §6.4",
	})
)

// links returns the scenarios with slow or thin links that lose little.
func links() []scenario {
	flow := []labtest.Ability{FlowControl}
	return []scenario{
		{
			Name: "TestWideArea", Doc: "messages take long, and are still sent only once",
			Paper: "§5.6", Seeds: 3, Run: wideArea,
		}, {
			Name:  "TestThinLinkLog",
			Doc:   "a server that was isolated catches up from the log over a thin link",
			Paper: "§5.3", Seeds: 3, Needs: flow,
			Run: func(c *Cluster) { thinLink(c, 60, 5000, 0) },
		}, {
			Name:  "TestThinLinkSnapshot",
			Doc:   "a server that was isolated catches up from a snapshot over a thin link",
			Paper: "§7, Figure 13", Seeds: 3, Needs: flow,
			Setup: setup{Snapshots: true, Pad: 300_000},
			Run:   func(c *Cluster) { thinLink(c, SnapshotInterval+2, 10, 300_000) },
		}, {
			Name: "TestSlowFollower",
			Doc: "a server catches up though new snapshots are taken faster than its " +
				"link can carry them",
			Paper: "§7", Seeds: 3, Needs: flow, Setup: setup{Snapshots: true, Pad: 50_000},
			Run: slowFollower,
		}, {
			Name:  "TestLargeCommands",
			Doc:   "a command that takes a second to send does not cost the leader its leadership",
			Paper: "§5.2, §5.6", Seeds: 1, Needs: flow, Run: largeCommands,
		},
	}
}

// readBound is the limit for a round of heartbeats while a link is busy.
const readBound = 200 * time.Millisecond

// throttle limits the links from a server to others to rate bytes per second, and makes them drop
// a share of the messages.
func (c *Cluster) throttle(rate int, drop float64, from int, to ...int) {
	c.Inject(fault.Fault{
		Kind: fault.KindLink, For: time.Hour, From: c.Names(from), To: c.Names(to...),
		Link: &labrpc.Conditions{Bandwidth: rate, DropRequest: drop},
	})
	c.Yield() // so that the fault has begun
}

// expectBytes checks that little more than the needed bytes were sent since the network's byte
// count had the value before.
func (c *Cluster) expectBytes(before int64, needed int, why string) {
	if sent := c.Net().GetTotalBytes() - before; float64(sent) > 1.2*float64(needed)+10_000 {
		c.FailCheck(CheckNoNeedlessSends,
			"%d bytes were sent where %d are enough: %s.", sent, needed, contract.Term(why))
	}
}

func wideArea(c *Cluster) {
	const commands, size = 30, 5000
	c.AtLeast(countAgreed, commands/5)
	c.One(c.command(), c.N, true)
	leader, term, _ := c.LeaderNow()
	// A call takes up to 27 ms in the course's network, and some Rafts give up on it after 50 ms.
	way := 13 * time.Millisecond
	if c.suite.Has(FlowControl) {
		way = 95 * time.Millisecond // almost a third of the usual election timeout
		if first := time.Duration(c.firstMessage.Load()); first < 300*time.Millisecond {
			way = first / 6 // the first timeout to end is less than twice the shortest possible
		}
	}
	c.Inject(fault.Fault{
		Kind: fault.KindLink, For: time.Hour, Nodes: c.Names(),
		Link: &labrpc.Conditions{Delay: labrpc.Uniform(way-way/10, way)},
	})
	c.Sleep(time.Second)
	before := c.Net().GetTotalBytes()
	for range commands / 5 {
		for range 4 { // close together, so that they may overtake one another
			c.Start(leader, c.text(size))
			c.Sleep(time.Duration(c.rand.IntN(5)) * time.Millisecond)
		}
		c.One(c.text(size), c.N, true)
	}
	if c.suite.Has(FlowControl) {
		c.expectTerm(leader, term, "a message may take a third of an election timeout")
		c.expectBytes(before, commands*size*(c.N-1), "a late reply is not a lost one")
	}
	c.Recover(c.electionBound())
}

// thinLink has a follower catch up over a thin link after it has missed commands of size bytes
// each, and perhaps a snapshot.
func thinLink(c *Cluster, commands, size, snapshot int) {
	const rate = 200_000 // bytes per second
	c.AtLeast(countCaughtUp, 1)
	if snapshot > 0 {
		c.AtLeast(countSnapshotsInstalled, 1)
	}
	c.One(c.command(), c.N, true)
	leader, term, _ := c.LeaderNow()
	away := (leader + 1 + c.rand.IntN(c.N-1)) % c.N
	c.Disconnect(away)
	c.Sleep(c.electionPause())
	for range commands {
		c.Start(leader, c.text(size))
		c.Sleep(time.Millisecond)
	}
	last := c.One(c.command(), c.N-1, true)
	c.throttle(rate, 0.03, leader, away)
	before := c.Net().GetTotalBytes()
	began := c.Now()
	c.Connect(away)
	needed := commands*size + snapshot
	ideal := time.Duration(needed) * time.Second / rate
	caughtUp := func() bool { return c.service(away).upTo() >= last }
	if !c.until(ideal*13/10+300*time.Millisecond, caughtUp) {
		c.FailCheck(linkIsUsed,
			"%s lacks %d bytes, which its link carries in %v, but it has not caught up after %v.",
			c.Servers[away], needed, ideal, c.Now()-began)
	}
	c.Count(countCaughtUp)
	c.expectBytes(before, needed, "only lost messages are retransmitted")
	c.expectTerm(leader, term, "sending to one server must not delay heartbeats to any")
	c.Recover(c.electionBound())
}

func slowFollower(c *Cluster) {
	const rate = 200_000 // bytes per second: four snapshots
	c.AtLeast(countCaughtUp, 1)
	c.AtLeast(countSnapshotsTaken, 50)
	c.AtLeast(countSnapshotsInstalled, 1)
	c.One(c.command(), c.N, true)
	leader, term, _ := c.LeaderNow()
	away := (leader + 1 + c.rand.IntN(c.N-1)) % c.N
	l := c.Load(Load{Gap: 10 * time.Millisecond})
	c.Disconnect(away)
	c.Sleep(c.electionPause())
	c.throttle(rate, 0, leader, away)
	c.Connect(away)
	behind := func() int { return c.service(leader).upTo() - c.service(away).upTo() }
	if !c.until(2*time.Second, func() bool { return behind() <= SnapshotInterval }) {
		c.FailCheck(slowServerCatchesUp,
			"The link to %s carries a snapshot in 250 ms, and what clients write meanwhile in "+
				"far less. After 2 s the server is still %d commands behind: does the leader "+
				"start over with each new snapshot?", c.Servers[away], behind())
	}
	c.Count(countCaughtUp)
	c.expectTerm(leader, term, "sending to one server must not delay heartbeats to any")
	l.Stop()
	c.Recover(c.electionBound())
}

func largeCommands(c *Cluster) {
	const size, rate = 4 << 20, 4 << 20
	c.AtLeast(countAgreed, 2)
	c.One(c.command(), c.N, true)
	leader, term, _ := c.LeaderNow()
	c.throttle(rate, 0, leader, c.Others(leader)...)
	before := c.Net().GetTotalBytes()
	large := strings.Repeat(c.text(64), size/64)
	index, _, ok := c.Start(leader, large)
	if !ok {
		c.expectTerm(leader, term, "nothing has failed")
	}
	applied := func() bool { n, _ := c.Applied(index); return n == c.N }
	for began := c.Now(); !applied(); c.Sleep(20 * time.Millisecond) {
		if took := c.Now() - began; took > 1300*time.Millisecond {
			c.FailCheck(linkIsUsed,
				"A command of %d bytes has not been applied everywhere after %v, though each "+
					"link carries it in a second.", size, took)
		}
		if !c.suite.Has(Reads) {
			continue
		}
		asked := c.Now()
		_, err := c.service(leader).readIndex(answerBound)
		if took := c.Now() - asked; err != nil || took > readBound {
			c.FailCheck(heartbeatsDoNotQueue,
				"While a large command was in flight, a read waited %v for its round of "+
					"heartbeats (error: %v).", took, err)
		}
	}
	c.expectBytes(before, size*(c.N-1), "no message was lost")
	c.expectTerm(leader, term, "heartbeats must not queue behind a command, however large it is")
	c.One(c.command(), c.N, true)
	c.Recover(c.electionBound())
}
