package mrtest

import (
	"slices"
	"time"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/trace"
	"6.824/mr/mrtest/internal/jobcheck"
)

// scenarios lists all scenarios: the course's, then those about what fails.
func scenarios() []scenario {
	return slices.Concat(course(), workers(), attempts(), late(), files(), coordinators(),
		refinements(), operationalFaults(), stalls())
}

// course is the course's checks in virtual time, and similar ones. Commands.Check has the same
// checks for real processes.
func course() []scenario {
	return []scenario{
		{
			Name: "TestWordCount", Course: true,
			Doc: "nothing fails: the output is that of a sequential run",
			Run: plain,
		},
		{
			Name: "TestMoreWorkersThanTasks", Seeds: 3,
			Doc:   "a single file, and more workers and reduce tasks than there is work for",
			Setup: setup{Files: 1, Reduces: 50, Workers: 6}, Run: plain,
		},
		{
			Name: "TestOneOfEach", Seeds: 3, Doc: "one file, one reduce task, one worker",
			Setup: setup{Files: 1, Reduces: 1, Workers: 1}, Run: plain,
		},
		{
			Name: "TestAnyStrings", Seeds: 3,
			Doc:   "keys and values have quotes, newlines, percent signs, umlauts or 70,000 bytes",
			Setup: setup{Odd: true}, Run: plain,
		},
		{
			Name: "TestMapParallelism", Course: true, Doc: "map tasks run in parallel",
			Setup: setup{Workers: 2}, Run: func(c *cluster) { parallel(c, mapping) },
		},
		{
			Name: "TestReduceParallelism", Course: true, Doc: "reduce tasks run in parallel",
			Setup: setup{Workers: 2}, Run: func(c *cluster) { parallel(c, reducing) },
		},
		{
			Name: "TestJobCount", Course: true,
			Doc:   "8 map tasks take 2 to 5 s each: Map is called 8 times",
			Setup: setup{Workers: 4}, Run: jobCount,
		},
		{
			Name: "TestLongJob", Seeds: 3,
			Doc: "each phase takes longer than any timeout, but no task does: none is repeated",
			// The only worker never waits.
			Setup: setup{Files: 20, Reduces: 12, Workers: 1}, Run: longJob,
		},
		{
			Name: "TestEarlyExit", Course: true,
			Doc: "no worker exits while the last reduce task runs",
			Run: earlyExit,
		},
		{
			Name: "TestCrash", Course: true, Doc: "workers crash or hang in one of eight calls",
			Run: crash,
		},
	}
}

func plain(c *cluster) {
	c.AtLeast(countMapCalls, int64(len(c.files)))
	c.Start()
	c.AwaitDone()
}

func parallel(c *cluster, p phase) {
	// Long enough for an idle worker to ask again.
	c.reduceTime = func(int) time.Duration { return 300 * time.Millisecond }
	c.Start()
	c.AwaitDone()
	tasks := []int{len(c.files), c.setup.Reduces}[p]
	if most := c.calls[p].most; most < min(2, len(c.workers), tasks) {
		c.FailCheck(jobcheck.TasksRunInParallel,
			"there are %d workers, but never more than %d calls of %v at a time",
			len(c.workers), most, p)
	}
}

func jobCount(c *cluster) {
	r := c.Rand("times")
	times := map[int]time.Duration{}
	for i := range c.workers {
		times[i] = 2*time.Second + time.Duration(r.Int64N(int64(3*time.Second)))
	}
	c.mapTime = func(w int) time.Duration { return times[w] }
	c.Start()
	c.AwaitDone()
	c.calledOnce(mapping)
}

func longJob(c *cluster) {
	c.mapTime = func(int) time.Duration { return 3 * time.Second }
	c.reduceTime = func(int) time.Duration { return 500 * time.Millisecond }
	c.Start()
	c.AwaitDone()
	c.calledOnce(mapping, reducing)
}

func earlyExit(c *cluster) {
	c.reduceTime = func(w int) time.Duration {
		if w == 0 {
			return 700 * time.Millisecond
		}
		return time.Millisecond
	}
	c.Start()
	c.AwaitDone()
}

func crash(c *cluster) {
	c.AtLeastInTen(trace.KindCrash, 5)
	r := c.Rand("crashes") // the calls draw from it in their order
	c.onCall = func(worker int, _ phase, _ string) {
		node := []string{c.workers[worker].Name()}
		switch p := r.IntN(1000); {
		case p < 60:
			c.Inject(fault.Schedule{{Kind: fault.KindCrash, For: time.Second, Nodes: node}})
		case p < 120:
			c.Inject(fault.Schedule{{Kind: fault.KindPause, Nodes: node,
				For: time.Duration(r.IntN(12000)) * time.Millisecond}})
		}
		time.Sleep(time.Millisecond)
	}
	c.Start()
	c.AwaitDone()
}
