package rafttest

import (
	"slices"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
)

// This file lets scenarios run on a Raft that is written only in part: see
// sim.World.SkipIfMissing.

// The parts that scenarios declare. One that declares none is about the log, and about snapshots
// if its setup has them.
var (
	aboutElections = []contract.Part{}
	aboutLog       = []contract.Part{contract.Log}
	aboutCrashes   = []contract.Part{contract.Log, contract.Persistence}
	aboutSnapshots = []contract.Part{contract.Log, contract.Snapshots}
	aboutAll       = contract.Parts()
)

// The names of the stages, which the course calls the parts of lab 2.
const (
	stage2A = "2A" // elections
	stage2B = "2B" // the log
	stage2C = "2C" // persistence
	stage2D = "2D" // snapshots
)

// stages has what each part of the assignment adds.
var stages = []labtest.Stage{
	{Name: stage2A, Can: []labtest.Ability{Disk}},
	{Name: stage2B, Adds: aboutLog},
	{Name: stage2C, Adds: aboutCrashes},
	{Name: stage2D, Adds: aboutSnapshots, Can: []labtest.Ability{Snapshots}},
}

// partsOf returns the parts that a scenario is about.
func partsOf(sc scenario) []contract.Part {
	switch {
	case sc.Parts != nil:
		return sc.Parts
	case sc.Setup.Snapshots:
		return aboutSnapshots
	}
	return aboutLog
}

// needsSnapshots reports whether a scenario can't do without the snapshots of its setup. For code
// of the course, which had none until 2021, it can unless it is about them.
func needsSnapshots(sc scenario, course bool) bool {
	return sc.Setup.Snapshots && (!course || slices.Contains(sc.Parts, contract.Snapshots))
}

// rebootIfSaved restarts servers, unless they would forget everything.
func (c *Cluster) rebootIfSaved(servers ...int) {
	if !c.SkipIfMissing(contract.Persistence) {
		c.Reboot(servers...)
	}
}

// forgetLeader makes the servers hold an election: it restarts them all, or if they would forget
// everything, isolates them until their election timeouts end.
func (c *Cluster) forgetLeader() {
	if !c.SkipIfMissing(contract.Persistence) {
		c.Reboot(c.All()...)
		return
	}
	c.Disconnect(c.All()...)
	c.Sleep(c.electionPause())
	c.Connect(c.All()...)
	c.Sleep(c.electionPause() / 4) // for the old leader to hear of it
}

// takeDown crashes a server, or isolates it if it would forget everything. back ends that.
func (c *Cluster) takeDown(i int) (back func()) {
	if c.SkipIfMissing(contract.Persistence) {
		c.Disconnect(i)
		return func() { c.Connect(i) }
	}
	c.Crash(i)
	return func() { c.Restart(i) }
}
