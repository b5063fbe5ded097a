package rafttest

import (
	"slices"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// races returns the scenarios that look for data races, one for each part of the lab.
func races() []scenario {
	of := func(part, doc string, parts []contract.Part) scenario {
		return scenario{
			Name: "TestDataRaces" + part, Doc: doc, Parts: parts, Stalls: sim.FreeRun,
			Seeds: 4, ForeignSeeds: 4, Run: func(c *Cluster) { seekRaces(c, parts) },
			Setup: setup{Snapshots: slices.Contains(parts, contract.Snapshots)},
		}
	}
	return []scenario{
		of("2A", "goroutines run freely while leaders are deposed", aboutElections),
		of("2B", "the same with concurrent clients", aboutLog),
		of("2C", "the same while servers restart", aboutCrashes),
		of("2D", "the same while followers fall behind snapshots", aboutAll),
	}
}

// seekRaces deposes one leader after the other, with as much else going on as the parts allow.
func seekRaces(c *Cluster, parts []contract.Part) {
	rush := func(int) {}
	if slices.Contains(parts, contract.Log) {
		rush = c.rush
		c.AtLeast("operations", 10)
		defer c.Load(Load{Clients: 5, Gap: 60 * time.Millisecond, Reads: 0.3}).Stop()
	}
	if c.setup.Snapshots {
		c.AtLeast("snapshots taken", 1)
	}
	for round := range 4 {
		c.Unreliable(round >= 2)
		old := c.Leader()
		c.Sleep(300 * time.Millisecond)
		c.Disconnect(old)
		next := c.Leader()
		rush(next)
		c.Sleep(200 * time.Millisecond)
		c.Connect(old)
		rush(next)
		if slices.Contains(parts, contract.Persistence) {
			c.Sleep(c.upTo(200 * time.Millisecond))
			c.rebootIfSaved(c.rand.IntN(c.N))
		}
	}
}

// rush calls a server's Start on several goroutines, while links mostly take no time. So commands
// and messages arrive while a server still works on others, as in the course's tests.
func (c *Cluster) rush(server int) {
	defer c.Net().Checkpoint()()
	labtest.LocalLinks(c.World)
	s, calls := c.service(server), make([]func(), 6)
	for i := range calls {
		commands := []int{c.command(), c.command(), c.command(), c.command()}
		calls[i] = func() {
			s.process.Enter()
			for _, command := range commands {
				if index, _, leads := s.rf.Start(command); leads {
					s.wait(index, 0, 2*time.Millisecond)
				}
			}
		}
	}
	c.Ask(calls...)
}
