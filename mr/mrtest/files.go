package mrtest

import (
	"errors"
	"io/fs"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// files returns the scenarios in which files are lost or corrupt, or can't be written.
func files() []scenario {
	return []scenario{
		{
			Name: "TestLostFiles", Paper: "MapReduce §3.3", Needs: []labtest.Ability{Reexecution},
			Doc: "intermediate files disappear while they are needed",
			Run: func(c *cluster) { damage(c, true) },
		},
		{
			Name: "TestTornFiles", Paper: "MapReduce §3.3", Needs: []labtest.Ability{Reexecution},
			Doc: "intermediate files are truncated, or a bit flips in them",
			Run: func(c *cluster) { damage(c, false) },
		},
		{
			Name: "TestBitRot", Paper: "MapReduce §3.3", Needs: []labtest.Ability{Reexecution},
			Doc:   "a bit flips in every intermediate file: no key is skipped as a bad record",
			Setup: setup{Skip: true}, Run: bitRot,
		},
		{
			Name: "TestLocalDisks", Paper: "MapReduce §3.3", Needs: []labtest.Ability{Reexecution},
			Doc:   "a worker dies after the map phase, and its files are gone with it",
			Setup: setup{LocalDisks: true, Workers: 4}, Run: localDisks,
		},
		{
			Name: "TestLostOnReport", Paper: "MapReduce §3.3",
			Needs: []labtest.Ability{Reexecution},
			Doc:   "a worker's latest file disappears while the worker reports it",
			Run:   lostOnReport,
		},
		{
			Name: "TestFullDisks", Doc: "files can be created, but every other write fails",
			Run: fullDisks,
		},
		{
			Name: "TestFailingDisks",
			Doc:  "some disks fail all writes for a while, and then all disks do",
			Run:  failingDisks,
		},
		{
			Name: "TestSlowDisks", Doc: "each write takes up to a second, also the coordinator's",
			Run: slowDisks,
		},
		{
			Name: "TestOutputsRefused", Paper: "MapReduce §3.3",
			Doc: "for 12 s, output files can't be created",
			Run: outputsRefused,
		},
	}
}

// addIdleMachine adds a machine that holds damaged files. Nothing runs on it.
func (c *cluster) addIdleMachine() *sim.Machine {
	return c.AddMachine("attic", func(*sim.Process) func() { return nil })
}

// intermediate returns the files that are not output, with their contents, unless they are empty.
func (c *cluster) intermediate(yield func(name string, contents []byte) bool) {
	for _, name := range c.share.names("") {
		if b, ok := c.share.read(name); ok && len(b) > 0 && !isOutput(name) && !yield(name, b) {
			return
		}
	}
}

// flip flips one bit.
func (c *cluster) flip(b []byte) []byte {
	b[c.rand.IntN(len(b))] ^= 1 << c.rand.IntN(8)
	return b
}

// damage loses or corrupts some intermediate files around the end of the map phase.
func damage(c *cluster, lose bool) {
	c.AtLeastInTen(countDamagedFiles, 20)
	attic := c.addIdleMachine()
	c.Start()
	c.reduceTime = func(int) time.Duration { return 100 * time.Millisecond }
	for range 6 {
		c.Sleep(time.Duration(300+c.rand.IntN(500)) * time.Millisecond)
		for name, b := range c.intermediate {
			if c.rand.IntN(6) > 0 {
				continue
			}
			if c.Done() {
				return
			}
			c.Count(countDamagedFiles)
			switch {
			case lose:
				c.share.lose(name)
			case c.rand.IntN(2) == 0:
				c.share.spoil(name, b[:c.rand.IntN(len(b))], attic)
			default:
				c.share.spoil(name, c.flip(b), attic)
			}
		}
	}
}

func bitRot(c *cluster) {
	c.AtLeast(countDamagedFiles, 4)
	attic := c.addIdleMachine()
	c.reduceTime = func(int) time.Duration { return 100 * time.Millisecond }
	c.Start()
	c.Eventually(time.Minute, c.allMapped)
	c.Sleep(10 * time.Millisecond)
	for name, b := range c.intermediate {
		c.share.spoil(name, c.flip(b), attic)
		c.Count(countDamagedFiles)
	}
	c.AwaitDone()
}

func localDisks(c *cluster) {
	c.AtLeast(trace.KindCrash, 1)
	c.reduceTime = func(int) time.Duration { return 200 * time.Millisecond }
	c.Start()
	target := c.workers[c.rand.IntN(len(c.workers))]
	c.Eventually(time.Minute, c.allMapped)
	target.Crash(disk.Keep)
	c.AwaitDone()
}

func lostOnReport(c *cluster) {
	c.AtLeastInTen(countDamagedFiles, 20)
	left := 5
	c.OnEvent(func(e sim.Event) {
		if e.Kind != trace.KindSent || e.To != coordinator || left == 0 {
			return
		}
		if c.Seed()%2 == 0 && !c.allMapped() { // with even seeds, only reduce tasks lose files
			return
		}
		if name := c.share.latest(e.Node); name != "" && !isOutput(name) && c.rand.IntN(3) == 0 {
			c.share.lose(name)
			c.Count(countDamagedFiles)
			left--
		}
	})
	c.Start()
	c.AwaitDone()
}

// fullDisks lets every other write fail for some seconds, though files can be created and renamed.
func fullDisks(c *cluster) {
	c.AtLeast(countDiskFullErrors, 2)
	n := 0
	c.share.refuse = func(op operation, _ string) error {
		if op != opWrite || c.Now() > 4*time.Second {
			return nil
		}
		n++
		if n%2 == 0 {
			return nil
		}
		c.Count(countDiskFullErrors)
		return errors.New("no space left on device")
	}
	c.Start()
	c.AwaitDone()
}

func failingDisks(c *cluster) {
	c.AtLeast(fault.HitCounter(fault.KindFailWrites), 2)
	c.Start()
	c.Inject(fault.Schedule{
		{Kind: fault.KindFailWrites, N: -1, For: 4 * time.Second,
			Nodes: []string{c.workers[0].Name(), c.workers[1%len(c.workers)].Name()}},
		{Kind: fault.KindFailWrites, N: -1, At: 5 * time.Second, For: 10 * time.Second,
			Nodes: []string{"mr/worker*"}},
	})
	c.mapTime = func(int) time.Duration { return time.Second }
	c.AwaitDone()
}

func slowDisks(c *cluster) {
	c.AtLeast(fault.HitCounter(fault.KindSlowDisk), 20)
	c.Inject(fault.Schedule{{Kind: fault.KindSlowDisk, For: time.Minute, Nodes: []string{"mr/*"},
		Latency: labrpc.Uniform(0, time.Second)}})
	c.Start()
	c.AwaitDone()
}

func outputsRefused(c *cluster) {
	c.AtLeast(countRefusedOperations, 2)
	c.share.refuse = func(op operation, name string) error {
		if op == opWrite || !isOutput(name) || c.Now() > 12*time.Second {
			return nil
		}
		c.Count(countRefusedOperations)
		return fs.ErrPermission
	}
	c.Start()
	c.AwaitDone()
	if c.suite.Has(Journal) { // what is done stays done
		c.calledAtMost(reducing, 4) // one more per timeout is fair
	}
}
