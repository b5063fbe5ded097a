package mrtest

import (
	"slices"
	"strings"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// workers returns the scenarios in which workers crash or the network fails.
func workers() []scenario {
	return []scenario{
		{
			Name: "TestLossyNetwork", Paper: "MapReduce §3.3", Setup: setup{Files: 20},
			Doc: "messages are lost, duplicated, late and out of order",
			Run: lossy,
		},
		{
			Name: "TestCrashAtEveryStep", Paper: "MapReduce §3.3", Seeds: 3,
			Doc: "a worker crashes before the first file operation of a task, the next one " +
				"before the second, and so on",
			Setup: setup{Files: 2, Reduces: 2, Workers: 2}, Run: crashAtEveryStep,
		},
		{
			Name: "TestCrashAtEveryWrite", Paper: "MapReduce §3.3", Seeds: 20,
			Doc: "machines crash during their n-th write, for every n, and may lose unsynced " +
				"files",
			Needs: []labtest.Ability{Reexecution}, Run: crashAtEveryWrite,
		},
		{
			Name: "TestCrashAtEveryMessage", Paper: "MapReduce §3.3", Seeds: 20,
			Doc:   "machines crash when their n-th request or its reply arrives, for every n",
			Needs: []labtest.Ability{Reexecution}, Run: crashAtEveryMessage,
		},
		{
			Name: "TestLongTasks", Paper: "MapReduce §3.3", Setup: setup{Files: 6},
			Doc:   "tasks take longer than the timeout of a worker, and none is repeated",
			Needs: []labtest.Ability{Heartbeats}, Run: longTasks,
		},
		{
			Name: "TestOneWorkerLives", Paper: "MapReduce §3.3", Setup: setup{Workers: 5},
			Doc: "all workers but one die for good",
			Run: oneLives,
		},
		{
			Name: "TestSwarm", Paper: "MapReduce §3.3", Seeds: 20,
			Doc:   "a random mix of all faults",
			Setup: setup{Workers: 4, Files: 12},
			Needs: []labtest.Ability{Reexecution, Journal}, Run: swarm,
		},
	}
}

func lossy(c *cluster) {
	c.AtLeast(trace.KindDropped, 3)
	c.Inject(fault.Schedule{{Kind: fault.KindLink, For: time.Minute, Nodes: []string{"*"},
		Link: &labrpc.Conditions{
			DropRequest: 0.25, DropReply: 0.25, Duplicate: 0.2, Reorder: 0.2,
			ReorderBy: labrpc.Uniform(0, time.Second),
		}}})
	c.Start()
	c.AwaitDone()
}

// crashAtEveryStep picks the first file that is mapped and the first key that is reduced. Whenever
// their task is attempted again, the worker gets one file operation further before its process
// crashes. The files stay as they are, as when a real process is killed.
func crashAtEveryStep(c *cluster) {
	c.AtLeast(countCrashesAtStep, 2)
	var chosen [2]string
	var attempts [2]int
	fuses := map[string]int{} // by worker, the operations until it crashes
	c.onCall = func(worker int, p phase, what string) {
		if chosen[p] == "" {
			chosen[p] = what
		}
		m := c.workers[worker].Name()
		if p == mapping { // the last task went well
			delete(fuses, m)
		}
		if what == chosen[p] {
			attempts[p]++
			fuses[m] = attempts[p]
		}
	}
	c.share.before = func(p *sim.Process, _ operation, _ string) {
		if fuses[p.Name()] == 0 {
			return
		}
		fuses[p.Name()]--
		if fuses[p.Name()] == 0 {
			c.Count(countCrashesAtStep)
			m := c.Machine(p.Name())
			m.Crash(disk.Keep)
			c.restart(m, restartAfter)
		}
	}
	c.Start()
	c.AwaitDone()
}

var crashModes = []disk.CrashMode{disk.Keep, disk.Lose, disk.Torn}

func crashAtEveryWrite(c *cluster) {
	c.AtLeastInTen(trace.KindCrash, 20)
	c.Start()
	for k := 0; !c.Done() && k <= 12; k++ {
		target := c.workers[c.rand.IntN(len(c.workers))]
		target.Start()
		target.Disk().CrashAtWrite(1+int(c.Seed())%5+k%3, crashModes[c.rand.IntN(3)])
		c.Sleep(time.Duration(200+c.rand.IntN(600)) * time.Millisecond)
		for _, m := range c.workers {
			m.Start()
		}
	}
}

func crashAtEveryMessage(c *cluster) {
	c.AtLeast(countCrashesAtMessage, 1)
	const most = 16 // crashes
	left := int(c.Seed()) % 7
	crashes := 0
	c.OnEvent(func(e sim.Event) {
		if (e.Kind != trace.KindDelivered && e.Kind != trace.KindReturned) ||
			(!strings.Contains(e.Method, "Report") && left%2 == 0) {
			return
		}
		left--
		if left >= 0 || crashes == most {
			return
		}
		crashes++
		left = 1 + c.rand.IntN(9)
		c.Count(countCrashesAtMessage)
		c.Inject(fault.Schedule{{Kind: fault.KindCrash, For: 400 * time.Millisecond,
			Nodes: []string{e.Node}, Mode: crashModes[c.rand.IntN(3)]}})
	})
	c.Start()
	c.AwaitDone()
}

func longTasks(c *cluster) {
	c.mapTime = func(int) time.Duration { return 35 * time.Second }
	c.Start()
	c.AwaitDone()
	c.calledOnce(mapping)
}

func oneLives(c *cluster) {
	c.AtLeast(trace.KindCrash, 4)
	c.Start()
	for _, i := range c.rand.Perm(len(c.workers))[1:] {
		c.Sleep(time.Duration(c.rand.IntN(400)) * time.Millisecond)
		c.workers[i].Crash(disk.Torn)
	}
	c.AwaitDone()
}

func swarm(c *cluster) {
	c.AtLeastInTen(trace.KindCrash, 5)
	c.AtLeastInTen(trace.KindDropped, 10)
	r := c.Rand("swarm")
	var names []string
	for _, m := range c.workers {
		names = append(names, m.Name())
	}
	const span = 10 * time.Second
	schedule := fault.Swarm(r, append(slices.Clone(names), coordinator), span,
		slices.DeleteFunc(fault.GeneratorNames(),
			func(g string) bool { return g == "disk-faults" || g == "clock-skew" })...)
	schedule = append(schedule, fault.Swarm(r, names, span, "disk-faults")...)
	c.Inject(schedule)
	c.reduceTime = func(int) time.Duration { return 100 * time.Millisecond }
	c.Start()
	c.Sleep(span)
}
