package rafttest

import (
	"fmt"
	"time"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/internal/property"
)

// churn returns the last scenarios of the course's part 2C.
func churn() []scenario {
	return []scenario{
		{
			Name:   "TestUnreliableAgree2C",
			Doc:    "many clients agree on commands over a network that loses messages",
			Paper:  "§5.3, §5.5",
			Course: true, Setup: setup{Servers: 5, Unreliable: true}, Run: unreliableAgree,
			Stalls: sim.BriefStalls,
		}, {
			Name: "TestReliableChurn2C", Parts: aboutCrashes,
			Doc: "servers are isolated, crash and come back all the time", Paper: "§5.5",
			Course: true, Setup: setup{Servers: 5}, Run: churnServers, Stalls: sim.BriefStalls,
			ForeignSeeds: longLogSeeds,
		}, {
			Name: "TestUnreliableChurn2C", Parts: aboutCrashes,
			Doc:    "servers are isolated, crash and come back all the time, and messages are lost",
			Paper:  "§5.5",
			Course: true, Setup: setup{Servers: 5, Unreliable: true}, Run: churnServers,
			Stalls: sim.BriefStalls, ForeignSeeds: longLogSeeds,
		}, {
			Name: "TestLongChurn", Parts: aboutCrashes,
			Doc:   "for 20 s servers crash and come back all the time, under a light load",
			Paper: "§5",
			Setup: setup{Servers: 5, Snapshots: true}, Run: longChurn,
		},
	}
}

func unreliableAgree(c *Cluster) {
	c.AtLeast(countAgreed, 245)
	c.AtLeast(trace.KindDropped, 20)
	const rounds, clients = 49, 4
	others := sim.NewWorkload(c.World)
	for round := range rounds {
		for me := range clients { // they don't wait for those of earlier rounds
			command := 1000*(me+1) + round
			others.Go(fmt.Sprint("actor ", command),
				func(a *sim.Actor) { c.as(a).One(command, 1, true) })
		}
		c.One(round, 1, true)
	}
	c.Unreliable(false)
	c.awaitEnd(others)
	c.One(c.command(), c.N, true)
}

func churnServers(c *Cluster) {
	c.AtLeast(countClientSawCommand, 5)
	c.AtLeastInTen(trace.KindCrash, 10)
	c.AtLeastInTen(countTerms, 12)
	stop := false
	seen := make([][]int, 3)
	rounds := 20
	if c.DetectsRaces() { // a long log is costly under the race detector
		rounds = 10
	}
	c.Go("churn", func(c *Cluster) {
		for range rounds {
			c.churnOnce()
			c.Sleep(700 * time.Millisecond)
		}
		c.Unreliable(false)
		for i := range c.N {
			c.Restart(i)
		}
		c.Connect(c.All()...)
		c.mu.Lock()
		stop = true
		c.mu.Unlock()
	})
	c.together(len(seen), func(c *Cluster, me int) {
		r := c.Rand("client " + string(rune('0'+me)))
		for n := 0; ; n++ {
			c.mu.Lock()
			done := stop
			c.mu.Unlock()
			if done {
				return
			}
			if command := freshCommand(r, me+1, n); c.sawCommand(command) {
				seen[me] = append(seen[me], command)
				c.Count(countClientSawCommand)
				c.Sleep(time.Duration(49+me*7) * time.Millisecond)
			} else {
				c.Sleep(time.Duration(79+me*17) * time.Millisecond)
			}
		}
	})

	if c.asCourse {
		c.Sleep(c.electionPause())
	}
	c.expectCommandsSurvived(seen)
}

// expectCommandsSurvived checks that the final log has each command that a client has seen
// applied. seen lists these commands by client.
func (c *Cluster) expectCommandsSurvived(seen [][]int) {
	last := c.One(c.command(), c.N, true)
	survived := map[any]bool{}
	for index := 1; index <= last; index++ {
		_, command := c.Applied(index)
		survived[command] = true
	}
	for me := range seen {
		for _, command := range seen[me] {
			if !survived[command] {
				c.FailCheck(property.AcknowledgedEntriesSurvive,
					"Client %d saw its command %d applied, but it is not among the %d commands "+
						"that all servers have agreed on.", me, command, last)
			}
		}
	}
}

// churnOnce may isolate, reconnect, restart or crash a server.
func (c *Cluster) churnOnce() {
	if c.rand.IntN(5) == 0 {
		c.Disconnect(c.rand.IntN(c.N))
	}
	if c.rand.IntN(2) == 0 {
		i := c.rand.IntN(c.N)
		c.Restart(i)
		c.Connect(i)
	}
	if c.rand.IntN(5) == 0 {
		c.Crash(c.rand.IntN(c.N))
	}
}

// sawCommand proposes a command to all servers and reports whether it is soon applied at the index
// that one of them has returned.
func (c *Cluster) sawCommand(command int) bool {
	index := -1
	for i := range c.N {
		if at, _, ok := c.Start(i, command); ok {
			index = at
		}
	}
	if index < 0 {
		return false
	}
	for _, wait := range []time.Duration{10, 20, 50, 100, 200} {
		if n, got := c.Applied(index); n > 0 {
			return got == any(command)
		}
		c.Sleep(wait * time.Millisecond)
	}
	return false
}

func longChurn(c *Cluster) {
	const span = 20 * time.Second
	c.AtLeastInTen(trace.KindCrash, 100)
	c.AtLeastInTen(sim.CountOperations, 700)
	c.AtLeastInTen(countTerms, 16)
	l := c.Load(Load{Clients: 2, Gap: 250 * time.Millisecond, Reads: 0.3})
	c.World.Inject(fault.Churn(c.Rand("churn"), c.Names(), span))
	c.Sleep(span)
	l.Stop()
	c.Recover(c.electionBound())
}
