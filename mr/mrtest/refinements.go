package mrtest

import (
	"slices"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

var (
	stragglersGetBackups = checks.Add(sim.Check{
		Name:  "stragglers get backups",
		Kind:  contract.Cost,
		Paper: "MapReduce §3.6",
	})
	badRecordsAreSkipped = checks.Add(sim.Check{
		Name:  "bad records are skipped",
		Kind:  contract.Cost,
		Paper: "MapReduce §4.6",
	})
)

// refinements is the scenarios about backup tasks and the paper's section 4.
func refinements() []scenario {
	return []scenario{
		{
			Name: "TestStraggler", Paper: "MapReduce §3.6", Needs: []labtest.Ability{Backups},
			Doc: "one worker is ten times slower than the others: the job takes at most half as " +
				"long again",
			Setup: setup{Workers: 4, Files: 24, Reduces: 8}, Run: straggler,
		},
		{
			Name: "TestAttemptsDoNotMix", Paper: "MapReduce §3.3",
			Needs: []labtest.Ability{Backups},
			Doc: "all reduce tasks read the same attempt at a map task, even if Map is not " +
				"deterministic",
			Setup: setup{Workers: 3, Files: 12, Reduces: 6, Nonces: true}, Run: attemptsDoNotMix,
		},
		{
			Name: "TestBadRecords", Paper: "MapReduce §4.6", Needs: []labtest.Ability{Skipping},
			Doc:   "a record at which Map panics is skipped",
			Setup: setup{Files: 4, Skip: true, Poison: true}, Run: badRecords,
		},
		{
			Name: "TestDeadlyRecords", Paper: "MapReduce §4.6", Needs: []labtest.Ability{Skipping},
			Doc:   "a record that kills every worker that reads it is skipped",
			Setup: setup{Files: 4, Skip: true, Poison: true, Deadly: true}, Run: badRecords,
		},
		{
			Name: "TestLocality", Paper: "MapReduce §3.4", Needs: []labtest.Ability{Locality},
			Doc: "map tasks run where their input is", Setup: setup{Files: 30}, Run: locality,
		},
	}
}

func straggler(c *cluster) {
	const slow = 0 // the worker
	c.mapTime = func(w int) time.Duration {
		if w == slow {
			return 10 * time.Second
		}
		return time.Second
	}
	c.reduceTime = func(w int) time.Duration {
		if w == slow {
			return time.Second
		}
		return 100 * time.Millisecond
	}
	c.Start()
	c.Annotate(c.workers[slow].Name(), "is ten times slower than the others")
	c.AwaitDone()
	took := c.Now()
	// With four equal workers: six rounds of map tasks, and two of reduce tasks with ten keys
	// each.
	equal := 6*time.Second + 2*time.Second
	c.Add(countStragglerPercent, int64(100*took/equal))
	if took > equal*3/2 {
		c.FailCheck(stragglersGetBackups,
			"the job took %v; with equal workers it takes %v", took, equal)
	}
}

func attemptsDoNotMix(c *cluster) {
	c.AtLeast(countLateMaps, 1)
	// The slow worker finishes its map task while the others, who have repeated it, reduce.
	slow := 7*time.Second + time.Duration(c.Rand("slow").Int64N(int64(4*time.Second)))
	c.mapTime = func(w int) time.Duration {
		if w == 0 {
			return slow
		}
		return time.Second
	}
	c.reduceTime = func(int) time.Duration { return 300 * time.Millisecond }
	c.Start()
	c.AwaitDone()
	if len(c.calls[mapping].log) > len(c.files) {
		c.Count(countLateMaps)
	}
}

func badRecords(c *cluster) {
	c.AtLeast(countPoisonedRecords, 2)
	c.Start()
	c.AwaitDone()
	most := int64(4)
	if c.setup.Deadly {
		// Until the first death is noticed, nobody knows the record, and each attempt may get a
		// backup.
		most = 6
	}
	if n := c.Counter(countPoisonedRecords); n > most {
		c.FailCheck(badRecordsAreSkipped,
			"Map was called %d times with the same bad record; %d would do", n, most)
	}
}

func locality(c *cluster) {
	c.Start()
	c.AwaitDone()
	for _, call := range c.calls[mapping].log {
		if slices.Index(c.files, call.what)%len(c.workers) == call.worker {
			c.Count(countLocalMaps)
		}
	}
	c.AtLeast(countLocalMaps, int64(len(c.files)*8/10))
}
