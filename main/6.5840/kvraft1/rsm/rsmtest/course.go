package rsmtest

import (
	"slices"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	replicas "6.824/raft/rsm/rsmtest"
)

var (
	healthyLeaderAnswers = checks.Add(sim.Check{
		Name:     "a healthy leader answers",
		Kind:     contract.Safety,
		Scripted: true,
	})
	minorityExecutesNothing = checks.Add(sim.Check{
		Name:  "a minority executes nothing",
		Kind:  contract.Safety,
		Paper: "Raft extended, §5.2",
	})
	submitWaitsWhenCutOff = checks.Add(sim.Check{
		Name:     "Submit waits while a leader is cut off",
		Kind:     contract.Safety,
		Paper:    "the course's TestLeaderPartition4A",
		Scripted: true,
	})
)

// course returns the course's scenarios.
func course() []scenario {
	return []scenario{
		{
			Name: "TestBasic4A", Doc: "one request after the other, executed by all replicas",
			Paper: "§8", Course: true, Run: basic,
		}, {
			Name: "TestConcurrent4A", Doc: "50 requests at once", Paper: "§8", Course: true,
			Stalls: sim.BriefStalls,
			Run:    func(g *Group) { g.all(50, Patience, healthy, one); g.counted() },
		}, {
			Name: "TestLeaderFailure4A", Paper: "§5.2, §8", Course: true, Run: leaderFailure,
			Doc: "the leader is cut off: the others go on, and it catches up later",
		}, {
			Name: "TestLeaderPartition4A", Paper: "§5.2, §8", Course: true, Run: leaderPartition,
			Doc: "requests at a leader that was cut off are not executed: Submit waits, and " +
				"returns soon after the partition",
		}, {
			Name: "TestRestartReplay4A", Parts: replicas.AboutRestarts,
			Paper: "§8", Course: true,
			Doc: "all replicas restart, and execute their logs again",
			Run: func(g *Group) { restartAfter(g); g.counted() },
		}, {
			Name: "TestShutdown4A", Course: true, Needs: []labtest.Ability{Stops},
			Doc: "the servers are killed soon after their start, and again while requests wait " +
				"at their leader: Submit returns",
			Run: func(g *Group) {
				shutdown(g)
				g.Start()
				killLeader(g)
			},
		}, {
			Name: "TestRestartSubmit4A", Parts: replicas.AboutRestarts,
			Paper: "§8", Course: true,
			Needs: []labtest.Ability{Stops},
			Doc:   "all replicas restart, are killed 20 ms after many requests, and restart again",
			Run: func(g *Group) {
				restartAfter(g)
				g.counted()
				g.Sleep(time.Second)
				shutdown(g)
				g.Start()
				g.all(1, Patience, healthy, one)
				g.agree()
			},
		}, {
			Name: "TestSnapshot4C", Parts: replicas.AboutSnapshots,
			Paper: "§7", Course: true, Setup: setup{MaxRaftState: 1000},
			Run: snapshots,
			Doc: "snapshots keep the Raft state small, and replicas restart from them",
		},
	}
}

const healthy = "all servers are up and connected"

// one submits one request.
func one(a *sim.Actor, c *client) { c.do(a, 0) }

// restart crashes all servers and starts them again.
func (g *Group) restart() {
	g.Crash()
	g.Sleep(time.Second)
	g.Start()
}

// restartAfter executes 100 requests, restarts all servers, and executes one more.
func restartAfter(g *Group) {
	for range 100 {
		g.all(1, Patience, healthy, one)
		g.counted()
	}
	g.restart()
	g.all(1, Patience, healthy, one)
}

// counted is [Group.agree] where the course also counts the executed requests. Its clients submit
// a refused request again, so a leader must not refuse one that it goes on to execute. Only an
// election excuses that.
func (g *Group) counted() {
	g.agree()
	executed := int64(g.replica(0).counter.count())
	answered := g.Counter(sim.CountOperations)
	if g.suite.AsCourse(g.World) && executed > answered &&
		(executed > answered+g.Counter(deposed) || !labtest.BadLuck(g.World)) {
		g.FailAndExit(healthyLeaderAnswers,
			"%d requests were executed, but Submit has returned OK for only %d.", executed,
			answered)
	}
}

func basic(g *Group) {
	g.AtLeast(sim.CountOperations, 10)
	g.calm = true
	for range 10 {
		g.all(1, Patience, healthy, one)
		g.counted()
	}
	g.CheckSizesBeyond(g.limit)
}

func leaderFailure(g *Group) {
	rounds, clients := 2, 5
	if g.suite.OnlyCourse(g.World) {
		rounds, clients = 1, 1
	}
	g.AtLeast(sim.CountOperations, int64(1+rounds*clients))
	g.all(1, Patience, healthy, one)
	g.agree()
	for range rounds {
		g.cut(g.elected())
		g.all(clients, Patience, "two of three servers are connected", one)
		g.agree()
		g.connect()
		g.agree()
	}
}

func leaderPartition(g *Group) {
	const requests = 100
	g.AtLeast(countSubmittedInMinority, requests)
	g.all(1, Patience, healthy, one)
	g.agree()
	old := g.elected()
	g.cut(old)
	submitters := g.start(requests, func(a *sim.Actor, c *client) {
		if c.once(a, old) {
			g.FailCheck(minorityExecutesNothing,
				"One of three servers, cut off from the others, has answered a request with OK.")
		}
	})
	g.Sleep(10 * time.Millisecond)
	g.Add(countSubmittedInMinority, int64(len(submitters.Running())))
	g.all(1, Patience, "two of three servers are connected", one)
	g.Sleep(time.Second)
	if submitters.Ended() {
		g.FailCheck(submitWaitsWhenCutOff,
			"A leader that can't reach the others does not know whether its requests will be "+
				"executed, and its clients could not ask anybody else. But Submit has returned.")
	}
	g.connect()
	g.require(submitters, time.Second, "the partition has ended")
	g.agree()
}

// afterKill is how long the course lets Submit go on after its server was killed.
const afterKill = 11 * time.Second

// shutdown submits requests to all servers and kills them 20 ms later, as the course does. By then
// a fast group has answered, and a new one has no leader yet: killLeader covers the other cases.
func shutdown(g *Group) {
	submitters := g.start(100*len(g.Servers), func(a *sim.Actor, c *client) {
		c.once(a, c.number%len(g.Servers))
	})
	g.Sleep(20 * time.Millisecond)
	g.Crash()
	g.require(submitters, afterKill, "the servers were killed")
}

func snapshots(g *Group) {
	g.AtLeast(sim.CountOperations, 201)
	for range 2 {
		g.all(1, time.Minute, healthy, func(a *sim.Actor, c *client) {
			for range 100 {
				c.do(a, 0)
			}
		})
		g.counted()
		g.checkSizes(2)
		g.Crash()
		g.Start()
	}
	g.all(1, Patience, healthy, one)
	g.counted()
}

// checkSizes checks that no server's log is longer than a multiple of maxraftstate, and that there
// are snapshots.
func (g *Group) checkSizes(times int) {
	for i, size := range g.StateSizes() {
		if size > times*g.limit {
			g.FailAndExit(replicas.CheckRaftStateStaysSmall,
				"maxraftstate is %d, but the Raft state of %s has %d bytes.", g.limit,
				g.Servers[i], size)
		}
	}
	if slices.Max(g.SnapshotSizes()) == 0 {
		g.FailBeyond(replicas.CheckRaftStateStaysSmall, "No server has a snapshot.")
	}
}
