package mrtest

import (
	"slices"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/mr/mrtest/internal/jobcheck"
)

var (
	brokenDiskStopsCoordinator = checks.Add(sim.Check{
		Name:     "a broken disk stops the coordinator",
		Kind:     contract.Safety,
		Scripted: true,
	})
	workerServesOneJob = checks.Add(sim.Check{
		Name:     "a worker serves one job",
		Kind:     contract.Safety,
		Scripted: true,
	})
)

// operationalFaults returns the scenarios with broken disks and operators' mistakes.
func operationalFaults() []scenario {
	all := []scenario{
		{
			Name: "TestHungWorker", Setup: setup{Files: 1}, Run: hungWorker,
			Doc: "a worker's disk hangs in the only map task, while its heartbeats go on",
		},
		{
			Name: "TestOneFullDisk", Setup: setup{Files: 2, Workers: 2}, Run: oneFullDisk,
			Doc:           "one worker can't write while the other is busy with a long task",
			NoAddedFaults: "the job rightly fails if only the worker with the full disk is heard",
		},
		{
			Name: "TestHungJournal", Run: hungJournal,
			Doc: "the coordinator's disk hangs: it stops with an error, and another resumes",
		},
		{
			Name: "TestRottenJournal", Run: rottenJournal,
			Doc: "a bit of the journal flips: the coordinator does not start",
		},
		{
			Name: "TestJobRestarted", Run: jobRestarted,
			Doc: "a job begins again without its journal: the workers go on",
		},
		{
			Name: "TestJobReplaced", Run: jobReplaced,
			Doc: "another job begins at the coordinator's address: the old workers leave",
		},
		{
			Name: "TestMishaps", Seeds: 20, Run: operationalSwarm,
			Doc: "a random mix of late messages and of hung, rotten, wiped and outdated disks; " +
				"then only the coordinator and one worker are healed",
		},
	}
	for i := range all {
		all[i].Needs = []labtest.Ability{Mishaps, Heartbeats, Journal, Reexecution}
		all[i].Seeds = max(all[i].Seeds, 2)
	}
	return all
}

func hungWorker(c *cluster) {
	c.AtLeast(fault.HitCounter(fault.KindHangDisk), 1)
	c.Inject(fault.Schedule{{Kind: fault.KindHangDisk, Nodes: []string{c.workers[0].Name()}}})
	c.main.Start()
	c.workers[0].Start()
	c.Sleep(time.Second)
	c.Start()
	c.AwaitDone()
}

func oneFullDisk(c *cluster) {
	c.AtLeast(fault.HitCounter(fault.KindFailWrites), 2)
	c.mapTime = func(worker int) time.Duration { return time.Duration(worker) * time.Minute }
	fullDisk := fault.Fault{Kind: fault.KindFailWrites, N: -1,
		Nodes: []string{c.workers[0].Name()}}
	c.Inject(fault.Schedule{fullDisk})
	c.Start()
	c.AwaitDone()
}

// running returns the coordinator, or nil if there is none.
func (c *cluster) running() Coordinator {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.coord
}

// startMapping starts the job, and waits until some of its map tasks are done.
func (c *cluster) startMapping() {
	c.Start()
	c.Sleep(c.mapTime(0) * 3 / 2)
}

func hungJournal(c *cluster) {
	c.AtLeast(fault.HitCounter(fault.KindHangDisk), 1)
	c.startMapping()
	c.Inject(fault.Schedule{{Kind: fault.KindHangDisk, Nodes: []string{coordinator}}})
	c.Sleep(2 * time.Minute)
	if co, ok := c.running().(interface{ Err() error }); !ok || co.Err() == nil {
		c.FailCheck(brokenDiskStopsCoordinator,
			"its disk has hung for two minutes, and Err returns no reason")
	}
	c.main.Crash(disk.Lose)
}

func rottenJournal(c *cluster) {
	c.startMapping()
	c.main.Crash(disk.Keep)
	good := c.main.Disk().Image()
	rotten, _, _ := good.Flip(1 + c.rand.IntN(1000))
	c.main.Disk().Restore(rotten)
	c.main.Start()
	if c.running() != nil {
		c.FailCheck(brokenDiskStopsCoordinator, "it starts with a damaged journal")
	}
	c.main.Crash(disk.Keep)
	c.main.Disk().Restore(good)
}

// loseJournal starts the job, crashes the coordinator and wipes its disk.
func (c *cluster) loseJournal() {
	empty := c.main.Disk().Image()
	c.startMapping()
	c.main.Crash(disk.Keep)
	c.main.Disk().Restore(empty)
}

func jobRestarted(c *cluster) {
	c.loseJournal()
	c.main.Start()
	c.AwaitDone()
	if n := c.Counter(countWorkersThatGaveUp); n > 0 {
		c.FailCheck(jobcheck.WorkersStayUntilJobIsOver,
			"The coordinator began the job again, and %d of the workers gave up.", n)
	}
}

func jobReplaced(c *cluster) {
	c.loseJournal()
	c.files = slices.Concat(c.files[1:], c.files[:1]) // other tasks, with the same output
	c.main.Start()
	c.AwaitDone()
	if n := c.Counter(countWorkersThatGaveUp); n < int64(len(c.workers)) {
		c.FailCheck(workerServesOneJob, "only %d of the %d workers of the first job left",
			n, len(c.workers))
	}
}

func operationalSwarm(c *cluster) {
	c.AtLeastInTen(trace.KindCrash, 5)
	names := []string{coordinator}
	for _, m := range c.workers {
		names = append(names, m.Name())
	}
	c.Permit(func(fault.Fault, string) bool { // the paper's output is on a replicated file system
		c.mu.Lock()
		defer c.mu.Unlock()
		return len(c.calls[reducing].log) == 0
	})
	const span = 6 * time.Second
	r := c.Rand("swarm")
	c.mapTime = func(int) time.Duration { return 2 * time.Second }
	c.Start()
	c.Inject(fault.Swarm(r, names, span,
		"stragglers", "zeroed-tails", "hung-disks", "bit-rot", "lost-disks"))
	c.Sleep(span/2 + time.Duration(r.Int64N(int64(span/2))))
	c.Inject(fault.OnlyQuorum(r, names, names[:2]))
	c.AwaitDone()
}
