package mrtest

import (
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// late is the scenarios in which messages are late or come again.
func late() []scenario {
	return []scenario{
		{
			Name: "TestDoubledMessages", Paper: "MapReduce §3.3", Setup: setup{Files: 20},
			Doc: "half of the messages arrive twice, which repeats no task",
			Run: doubled,
		},
		{
			Name: "TestLateMessages", Paper: "MapReduce §3.3",
			Doc: "requests arrive again, up to 15 s later",
			Run: lateMessages,
		},
		{
			Name: "TestRepeatedRequests", Paper: "MapReduce §3.3",
			Doc: "all requests so far arrive again while the last task of a phase runs, and " +
				"after the job",
			Run: repeatedRequests,
		},
		{
			Name: "TestConcurrentCalls", Seeds: 3,
			Stalls: sim.BriefStalls,
			Doc:    "a coordinator gets all requests of a job at once (for the race detector)",
			Run:    concurrentCalls,
		},
	}
}

func doubled(c *cluster) {
	c.AtLeast(trace.KindDuplicated, 20)
	c.Inject(fault.Schedule{{Kind: fault.KindLink, For: time.Minute, Nodes: []string{"*"},
		Link: &labrpc.Conditions{
			Duplicate: 0.5, Reorder: 0.3, ReorderBy: labrpc.Uniform(0, time.Second),
		}}})
	// Much longer than the delays, so that no worker seems slow, but shorter than any timeout.
	c.mapTime = func(int) time.Duration { return 3 * time.Second }
	c.reduceTime = func(int) time.Duration { return 300 * time.Millisecond }
	c.Start()
	c.AwaitDone()
	c.calledOnce(mapping, reducing)
}

func lateMessages(c *cluster) {
	c.AtLeast(countLateMessages, 5)
	r := c.Rand("late")
	c.Net().Hook(func(m *labrpc.Message) (v labrpc.Verdict) {
		if m.Reply {
			return v
		}
		v.Duplicates = r.IntN(3)
		if v.Duplicates > 0 {
			v.Delay = time.Duration(r.IntN(15000)) * time.Millisecond
			c.Count(countLateMessages)
		}
		return v
	})
	c.Start()
	c.AwaitDone()
}

// requests are all requests that the coordinator was sent.
type requests []*labrpc.Message

func (c *cluster) recordRequests() *requests {
	all := new(requests)
	c.Net().Hook(func(m *labrpc.Message) (v labrpc.Verdict) {
		if !m.Reply && !m.OneWay {
			*all = append(*all, m)
		}
		return v
	})
	return all
}

// repeat sends the requests again, as late duplicates. Replies are discarded.
func (all requests) repeat(dial func(from string) *labrpc.ClientEnd) {
	ends := map[string]*labrpc.ClientEnd{}
	for _, m := range all {
		if ends[m.From] == nil {
			ends[m.From] = dial(m.From)
		}
		ends[m.From].Send(m.Method, m.Body)
	}
}

// repeatedRequests makes the first task of each phase its last one: it ends when all others are
// done and everything was repeated. So a coordinator that counts reports instead of tasks ends the
// phase early.
func repeatedRequests(c *cluster) {
	c.AtLeast(countRequestReplays, 2)
	sent := c.recordRequests()
	again := func() {
		c.Count(countRequestReplays)
		c.Annotate("", "old requests arrive again")
		sent.repeat(func(from string) *labrpc.ClientEnd { return c.World.Dial(from, coordinator) })
	}
	left := [2]func() int{
		func() int { return len(c.unmapped()) },
		func() int { return c.setup.Reduces - len(c.share.outputs()) },
	}
	c.onCall = func(worker int, p phase, _ string) {
		if len(c.calls[p].log) > 1 {
			return
		}
		for start := c.Now(); left[p]() > 1 && c.Now()-start < 5*time.Second; {
			time.Sleep(50 * time.Millisecond)
		}
		c.workers[worker].Process().GateOf("repeat") // nothing else happens now
		again()
		time.Sleep(2 * time.Second)
	}
	c.Start()
	c.AwaitDone()
	again()
}

// concurrentCalls sends all requests of a job to a second coordinator, over a network that
// delivers them at the same time, and calls Done meanwhile. The results are meaningless, so the
// coordinator can't affect anything; but the race detector sees what its handlers share without a
// lock.
func concurrentCalls(c *cluster) {
	sent := c.recordRequests()
	c.Start()
	c.AwaitDone()
	if c.Stalling() {
		c.Heal() // the order of stalls on another network would be left to the scheduler
	}
	var second Coordinator
	m := c.AddMachine("mr/second", func(p *sim.Process) func() {
		if second == nil {
			second, _ = c.im.Coordinator(c.coordinatorEnv(p, newShare(c.World, false)))
		}
		return nil
	})
	m.Start()
	m.Crash(disk.Keep)
	if second == nil {
		return
	}
	c.Add(countConcurrentCalls, int64(len(*sent)))
	c.AtLeast(countConcurrentCalls, 10)
	net := labrpc.NewNetwork(labrpc.Options{})
	defer net.Cleanup()
	server := labrpc.MakeServer()
	server.AddService(labrpc.MakeService(second))
	net.AddServer(coordinator, server)
	go second.Done()
	sent.repeat(func(from string) *labrpc.ClientEnd { return net.Dial(from, coordinator) })
	go second.Done()
	c.Sleep(time.Second)
	second.Kill()
}
