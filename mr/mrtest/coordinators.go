package mrtest

import (
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

var completedTasksStayCompleted = checks.Add(sim.Check{
	Name:  "completed tasks stay completed",
	Kind:  contract.Safety,
	Paper: "MapReduce §3.3",
})

// coordinators is the scenarios in which the coordinator crashes.
func coordinators() []scenario {
	needs := []labtest.Ability{Journal}
	return []scenario{
		{
			Name: "TestCoordinatorCrash", Paper: "MapReduce §3.3", Needs: needs, Seeds: 40,
			Doc: "the coordinator crashes during its n-th write, for every n, and no completed " +
				"task is repeated",
			Run: coordinatorCrash,
		},
		{
			Name: "TestCrashAtCommit", Paper: "MapReduce §3.3", Needs: needs, Seeds: 4,
			Doc: "the coordinator crashes while it renames the n-th output file, for every n",
			Run: crashAtCommit,
		},
		{
			Name: "TestZombieAfterCrash", Paper: "MapReduce §3.3", Needs: needs, Seeds: 5,
			Doc: "a worker pauses in Map while the coordinator crashes and another worker " +
				"repeats the task; it goes on while that output is reduced",
			Setup: setup{Files: 1, Reduces: 6, Nonces: true}, Run: zombieAfterCrash,
		},
		{
			Name: "TestCoordinatorRestarts", Paper: "MapReduce §3.3", Needs: needs, Seeds: 30,
			Doc: "the coordinator crashes at any time, again and again",
			Run: coordinatorRestarts,
		},
		{
			Name: "TestPowerFailure", Paper: "MapReduce §3.3", Seeds: 30,
			Doc: "the power fails during the coordinator's n-th write, for every n, and after " +
				"the job: nothing that was done is lost",
			Needs: []labtest.Ability{Journal, Durability}, Run: powerFails,
		},
	}
}

func coordinatorCrash(c *cluster) {
	c.AtLeastInTen(countCoordinatorCrashes, 7)
	c.Start()
	c.main.Disk().CrashAtWrite(1+int(c.Seed())%20, crashModes[c.rand.IntN(3)])
	c.surviveCrash()
}

func crashAtCommit(c *cluster) {
	c.AtLeast(countCoordinatorCrashes, 1)
	left := 1 + int(c.Seed())%c.setup.Reduces
	c.share.before = func(_ *sim.Process, op operation, name string) {
		if op != opRename || !isOutput(name) {
			return
		}
		left--
		if left == 0 {
			c.main.Disk().CrashAtWrite(1, disk.Lose)
		}
	}
	c.Start()
	c.surviveCrash()
}

// awaitCrash reports whether the coordinator crashes before the job is over.
func (c *cluster) awaitCrash() bool {
	c.Eventually(time.Minute, func() bool { return !c.main.Up() || c.Done() })
	return !c.main.Up()
}

// surviveCrash restarts the coordinator after its crash. Nothing that was done may be lost.
func (c *cluster) surviveCrash() {
	if c.awaitCrash() {
		c.Count(countCoordinatorCrashes)
		c.Sleep(200 * time.Millisecond)
		c.main.Start()
	}
	c.AwaitDone()
	c.keptWork()
}

// keptWork requires that a single crash has repeated no more map tasks than were running: one per
// worker.
func (c *cluster) keptWork() {
	if n := len(c.calls[mapping].log); n > len(c.files)+len(c.workers) {
		c.FailCheck(completedTasksStayCompleted.AsScripted(),
			"Map was called %d times for %d files by %d workers, after a single crash",
			n, len(c.files), len(c.workers))
	}
}

func zombieAfterCrash(c *cluster) {
	c.AtLeast(fault.HitCounter(fault.KindPause), 1)
	c.AtLeast(fault.HitCounter(fault.KindCrash), 1)
	c.mapTime = func(int) time.Duration { return time.Second }
	c.reduceTime = func(int) time.Duration { return 300 * time.Millisecond }
	// The others begin to reduce after a good second. They have three tasks each, of about two
	// seconds.
	pause := 2*time.Second + time.Duration(c.rand.Int64N(int64(2*time.Second)))
	first := true
	c.onCall = func(worker int, _ phase, _ string) {
		if !first {
			return
		}
		first = false
		c.Inject(fault.Schedule{
			{Kind: fault.KindPause, For: pause, Nodes: []string{c.workers[worker].Name()}},
			{Kind: fault.KindCrash, At: 100 * time.Millisecond, For: 100 * time.Millisecond,
				Nodes: []string{coordinator}},
		})
	}
	c.Start()
	c.AwaitDone()
}

func coordinatorRestarts(c *cluster) {
	c.AtLeast(countCoordinatorCrashes, 3)
	c.Start()
	for range 4 {
		c.Sleep(time.Duration(50+c.rand.IntN(600)) * time.Millisecond)
		c.main.Crash(crashModes[c.rand.IntN(3)])
		c.Count(countCoordinatorCrashes)
		c.Sleep(time.Duration(c.rand.IntN(2000)) * time.Millisecond)
		c.main.Start()
	}
}

func powerFails(c *cluster) {
	c.AtLeast(countPowerFailures, 1)
	attic := c.addIdleMachine()
	c.Start()
	c.main.Disk().CrashAtWrite(1+int(c.Seed())%30, disk.Lose)
	c.awaitCrash()
	if !c.Done() {
		c.powerFailure(attic)
		c.Start()
	}
	c.AwaitDone()
	c.keptWork()
	c.powerFailure(attic) // nobody need come back to repair anything
	c.checkOutputUnchanged(completedTasksStayCompleted)
}
