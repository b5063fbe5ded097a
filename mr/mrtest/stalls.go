package mrtest

import (
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

// stalls returns the scenarios in which goroutines stall between their critical sections.
func stalls() []scenario {
	return []scenario{{
		Name: "TestStalls", Paper: "MapReduce §3.3", Seeds: 30, Stalls: sim.LongStalls,
		Doc:   "goroutines stall while workers ask and report at the same time",
		Setup: setup{Files: 12, Reduces: 6, Workers: 6}, Run: stalled,
	}}
}

func stalled(c *cluster) {
	if c.Seed()%2 == 0 {
		stalledWithFaults(c)
		return
	}
	c.Stall(4 * time.Second) // too short for a task to time out
	c.Start()
	c.AwaitDone()
	if !c.suite.Has(Heartbeats) && !c.suite.Has(Backups) { // these may give up sooner
		c.calledOnce(mapping, reducing)
	}
}

// stalledWithFaults has reports race with their duplicates, and with the course's timeout.
func stalledWithFaults(c *cluster) {
	const span, timeout = time.Minute, 10 * time.Second
	c.Stall(span)
	c.Inject(fault.Schedule{{Kind: "link", For: span, Nodes: []string{"*"},
		Link: &labrpc.Conditions{Duplicate: 0.3}}})
	slow := timeout - time.Duration(c.rand.IntN(50))*time.Millisecond
	c.mapTime = func(worker int) time.Duration {
		if worker%2 == 0 && c.Now() < timeout {
			return slow
		}
		return 300 * time.Millisecond
	}
	c.Start()
	c.AwaitDone()
}
