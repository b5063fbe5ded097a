package rafttest

import (
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

// An episode is a short piece of a cluster's life that takes servers through the less common paths
// of their code. Scenarios string episodes together at random. Each is about one server, and ends
// by the deadline, although faults of the links that it has begun may last longer.
type episode func(c *Cluster, server int, deadline time.Duration)

// episodes are drawn with equal odds, so those that are listed twice come twice as often.
var episodes = []episode{
	(*Cluster).burst, (*Cluster).burst, (*Cluster).absence, (*Cluster).absence,
	(*Cluster).lag, (*Cluster).succession, (*Cluster).comeback, (*Cluster).rivals,
	(*Cluster).straggler, (*Cluster).echoes, (*Cluster).restartOther, (*Cluster).relapse,
	(*Cluster).bridge,
}

// episode runs a random episode.
func (c *Cluster) episode(server int, deadline time.Duration) {
	episodes[c.rand.IntN(len(episodes))](c, server, deadline)
	c.sleepUntil(deadline, sim.LogUniform(c.rand, time.Millisecond, 150*time.Millisecond))
}

// sleepUntil sleeps for d, but not beyond the deadline.
func (c *Cluster) sleepUntil(deadline, d time.Duration) {
	c.Sleep(max(0, min(d, deadline-c.Now())))
}

// burst offers commands to all servers. Most bursts are short, so that rival leaders often have
// logs of the same length. Some are long enough for a snapshot or two.
func (c *Cluster) burst(_ int, deadline time.Duration) {
	n := []int{1, 1, 2, 4}[c.rand.IntN(4)]
	if c.setup.Snapshots && c.rand.IntN(2) == 0 {
		n = 1 + c.rand.IntN(2*SnapshotInterval)
	}
	c.offerMany(n, deadline)
}

// offerMany offers n commands to each server.
func (c *Cluster) offerMany(n int, deadline time.Duration) {
	gap := sim.LogUniform(c.rand, 100*time.Microsecond, 20*time.Millisecond)
	for ; n > 0 && c.Now() < deadline; n-- {
		for i := range c.N {
			c.Start(i, c.command())
		}
		c.sleepUntil(deadline, c.upTo(gap))
	}
}

// absence cuts a server off while the others go on. If it leads, it takes commands that it can't
// commit, and comes back to a new term.
func (c *Cluster) absence(server int, deadline time.Duration) {
	leader, _, led := c.LeaderNow()
	c.Disconnect(server)
	defer c.Connect(server)
	if led && leader == server {
		c.Start(server, c.command())
		c.until(min(c.electionPause(), deadline-c.Now()),
			func() bool { _, _, ok := c.LeaderNow(); return ok })
	}
	c.burst(server, deadline)
	c.sleepUntil(deadline, sim.LogUniform(c.rand, time.Millisecond, c.electionPause()/4))
}

// lag has a follower miss commands: with snapshots, so many that it needs one. It is usually back
// before its election timeout ends. If the server leads, another one lags.
func (c *Cluster) lag(server int, deadline time.Duration) {
	if leader, _, ok := c.LeaderNow(); ok && leader == server {
		server = c.another(server)
	}
	c.Disconnect(server)
	c.offerMany(c.drawLag(), deadline)
	c.sleepUntil(deadline, 10*time.Millisecond)
	c.Connect(server)
	c.sleepUntil(deadline, c.electionPause()/8)
}

// drawLag draws a number of commands: a few, or with snapshots, enough for one.
func (c *Cluster) drawLag() int {
	if c.setup.Snapshots {
		return SnapshotInterval + c.rand.IntN(SnapshotInterval)
	}
	return 1 + c.rand.IntN(3)
}

// relapse restarts a follower that has caught up and gone further. Before the leader reaches it,
// it gets some old requests again, which it can only judge by what it has saved.
func (c *Cluster) relapse(_ int, deadline time.Duration) {
	follower := c.anyFollower()
	requests, stop := c.record(follower)
	c.lag(follower, deadline)
	c.offerMany(c.drawLag(), deadline)
	c.sleepUntil(deadline, c.electionPause()/8)
	stop()
	c.rebootIfSaved(follower)
	requests.sample(c.rand).replay(c, 5)
}

// comeback makes a follower the leader. What it still has from an earlier time as the leader then
// counts again.
func (c *Cluster) comeback(server int, deadline time.Duration) {
	deadline = min(deadline, c.Now()+c.electionPause())
	c.promote(server, deadline)
	c.burst(server, deadline)
}

// promote helps a server to become the leader, by restarting the others before their election
// timeouts end, or by dropping their requests for votes if they would forget everything.
func (c *Cluster) promote(server int, deadline time.Duration) {
	if c.SkipIfMissing(contract.Persistence) {
		c.elect(server, deadline-c.Now())
		return
	}
	for leader, _, ok := c.LeaderNow(); c.Now() < deadline && (!ok || leader != server); {
		c.Reboot(c.Others(server)...)
		c.sleepUntil(deadline, c.electionPause()/5)
		leader, _, ok = c.LeaderNow()
	}
}

// succession cuts the leader off for a while, so that another server is elected. If there is no
// leader, it cuts the given server off.
func (c *Cluster) succession(server int, deadline time.Duration) {
	if leader, _, ok := c.LeaderNow(); ok {
		server = leader
	}
	c.absence(server, deadline)
}

// rivals holds all messages for about an election timeout. Several followers stand for election in
// the same term, and their requests arrive at once, mixed with those of the old leader.
func (c *Cluster) rivals(server int, deadline time.Duration) {
	long := c.electionPause()/4 + c.upTo(c.electionPause()/2)
	c.Inject(fault.Fault{At: 1, For: long, Kind: fault.KindHold, Nodes: c.Names()})
	c.Count(countRivals)
	c.burst(server, deadline)
	c.sleepUntil(deadline, long)
}

// lateness draws how late a message is: from a part of an election timeout to several.
func (c *Cluster) lateness() time.Duration {
	return sim.LogUniform(c.rand, c.electionPause()/16, 2*c.electionPause())
}

// bridge splits the other servers into two halves, of which only this server hears both. So each
// half may elect a leader with its vote, and neither learns of the other's election.
func (c *Cluster) bridge(server int, deadline time.Duration) {
	others := c.Names(c.Others(server)...)
	long := c.electionPause()
	c.rand.Shuffle(len(others), func(i, j int) { others[i], others[j] = others[j], others[i] })
	half := len(others) / 2
	c.Inject(fault.Fault{At: 1, For: long, Kind: fault.KindPartition,
		Groups: [][]string{others[:half], others[half:]}})
	c.sleepUntil(deadline, c.upTo(long))
}

// straggler holds the messages on one link of a server, while the next episodes go on.
func (c *Cluster) straggler(server int, _ time.Duration) {
	ends := [][]string{c.Names(server), c.Names(c.another(server))}
	way := c.rand.IntN(2)
	c.Inject(fault.Fault{At: 1, For: c.lateness(), Kind: fault.KindHold, From: ends[way],
		To: ends[1-way]})
	c.Count(countStragglers)
}

// echoes duplicates some of a server's next messages, and delays some by up to several election
// timeouts.
func (c *Cluster) echoes(server int, _ time.Duration) {
	late := labrpc.Uniform(time.Millisecond, c.lateness())
	c.Inject(fault.Fault{At: 1, For: c.electionPause() / 2, Kind: fault.KindLink,
		Nodes: c.Names(server),
		Link:  &labrpc.Conditions{Duplicate: 0.5, Reorder: 0.3, ReorderBy: late}})
}

// restartOther restarts another server than the one that the episodes are about.
func (c *Cluster) restartOther(server int, _ time.Duration) { c.rebootIfSaved(c.another(server)) }

// another returns a random server other than the given one.
func (c *Cluster) another(server int) int { return (server + 1 + c.rand.IntN(c.N-1)) % c.N }
