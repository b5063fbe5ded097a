package mrtest

import (
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

// stalls returns the scenarios in which goroutines stall between their critical sections.
func stalls() []scenario {
	return []scenario{{
		Name: "TestStalls", Paper: "MapReduce §3.3", Seeds: 30, Stalls: sim.LongStalls,
		Doc:   "goroutines stall while workers ask and report at the same time",
		Setup: setup{Files: 12, Reduces: 6, Workers: 6}, Run: stalled,
	}, {
		Name: "TestDataRaces", Seeds: 4, Stalls: sim.FreeRun, Run: seekRaces,
		Doc:   "goroutines run freely while workers ask, report and time out",
		Setup: setup{Files: 12, Reduces: 6, Workers: 6},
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
	c.Inject(fault.Schedule{{Kind: fault.KindLink, For: span, Nodes: []string{"*"},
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

// seekRaces has workers report at the same time. One is too slow, one crashes, and so does a
// coordinator that can restart.
func seekRaces(c *cluster) {
	c.mapTime = func(worker int) time.Duration {
		if worker == 0 && c.Now() < time.Second {
			return 10 * time.Second
		}
		return 300 * time.Millisecond
	}
	c.Start()
	c.Sleep(400 * time.Millisecond)
	c.workers[1].Crash(disk.Keep)
	if c.suite.Has(Journal) {
		c.main.Crash(disk.Keep)
	}
	c.Start()
	c.AwaitDone()
}
