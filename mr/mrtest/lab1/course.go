package lab1

import (
	"regexp"
	"runtime"
	"slices"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/mr/mrtest/internal/jobcheck"
	"6.824/mr/mrtest/internal/system"
)

const lab = "course lab 1"

// courseTests returns the course's tests, with the names that they have had since 2026. Each
// verdict looks at the output when all processes have had time to end, which asks no more than the
// course does.
func courseTests(s *labtest.Suite) []scenario {
	inYear := func(before2026, since int) int {
		if s.Since(2026) {
			return since
		}
		return before2026
	}
	all := []scenario{{
		Name: "TestWc", Doc: "three workers count words",
		Setup: setup{app: wordCount, workers: 3, verdict: (*job).requireOutput},
	}, {
		Name: "TestIndexer", Doc: "two workers list the files that have each word",
		Setup: setup{app: indexer, workers: 2, foreground: !s.Since(2026),
			verdict: (*job).requireOutput},
	}, {
		Name: "TestMapParallel", Doc: "two workers run map tasks at the same time",
		Setup: setup{app: mapTiming, workers: 2, verdict: mapsInParallel},
	}, {
		Name: "TestReduceParallel", Doc: "two workers run reduce tasks at the same time",
		Setup: setup{app: reduceTiming, workers: 2, verdict: reducesInParallel},
	}, {
		Name: "TestJobCount", Doc: "8 map tasks take 2 to 5 s each: Map is called 8 times",
		// The script starts its third and fourth worker only when the second has exited.
		Setup: setup{app: jobCount, workers: inYear(2, 4), verdict: mapsOnce},
	}, {
		Name: "TestEarlyExit", Doc: "no process exits before the output is complete",
		Setup: setup{app: earlyExit, workers: inYear(3, 4), verdict: noEarlyExit},
	}, {
		Name: "TestCrashWorker", Seeds: 6, Run: crashes,
		Doc:   "a third of the calls of Map and Reduce crash, and many take up to 10 s",
		Setup: setup{app: fewKeys, workers: 3, replaced: true, verdict: (*job).requireOutput},
	}}
	for i := range all {
		t := &all[i]
		short := s.Since(2023) && s.Before(2026)
		t.Course = true
		switch {
		case t.Run == nil:
			t.Run = noFaults
			if short {
				t.Setup.limit = 45 * time.Second
			}
		case short:
			t.Setup.limit = 2 * time.Minute
		case !s.Since(2026):
			t.Setup.limit = patience
		}
	}
	return all
}

func noFaults(*job) {}

// crashes kills workers for as long as any year's test allows a job, so that a run with bad luck
// ends, too.
func crashes(j *job) {
	r := j.Rand("crashes")
	j.fault = func(p *system.Process, step system.Step) {
		j.mu.Lock()
		dies := (step.Op == "Map" || step.Op == "Reduce") && j.Now() < patience && r.IntN(3) == 0
		j.mu.Unlock()
		if dies {
			j.kill(p)
		}
	}
}

func (j *job) requireOutput() { j.checkOutput(j.output(), !j.rightOnce.Load(), inTheEnd) }

func inTheEnd(mismatch contract.Message) contract.Message {
	return contract.Say("in the end, %s", mismatch)
}

// readsOutputAfter reports whether the course's test reads the output as soon as a process has
// ended. Until 2025, its test of crashes waits for all.
func (j *job) readsOutputAfter(p *system.Process) bool {
	switch {
	case j.verdict == nil || j.app.varies:
		return false
	case j.foreground:
		return p.Name == j.machines[len(j.machines)-1].Name()
	}
	return p.Name == j.coordinator.Name() && (!j.replaced || j.suite.Since(2026))
}

// checkLimit checks that the output is there when the course's test would end the job.
func (j *job) checkLimit() {
	if j.isDone() || j.hasOutput() || labtest.BadLuck(j.World) {
		return
	}
	j.blame(jobcheck.JobEnds, true,
		contract.Say("the course's test ends the job after %v, and the output "+
			"is not complete by then", j.limit), j.obstacles()...)
}

// matching counts the lines of the output that match a regular expression.
func (j *job) matching(pattern string) (n int) {
	re := regexp.MustCompile(pattern)
	for _, line := range j.output().lines {
		if re.MatchString(line) {
			n++
		}
	}
	return n
}

// abort is [job.blame] for a check of the course, and ends the run's verdict.
func (j *job) abort(check sim.Check, text contract.Message, clues ...clue) {
	j.blame(check, true, text, clues...)
	runtime.Goexit()
}

// requireAnyOutput ends a run whose output says nothing about what the test asks.
func (j *job) requireAnyOutput() {
	if o := j.output(); len(o.lines) == 0 {
		why := contract.Say("there is no output")
		if o.unreadable != "" {
			why = o.difference(nil)
		}
		j.abort(jobcheck.OutputIsSequential, inTheEnd(why), j.withoutModel(o)...)
	}
}

func mapsInParallel(j *job) {
	j.requireAnyOutput()
	if n := j.matching(`^times-`); n != 2 {
		j.abort(jobcheck.TasksRunInParallel,
			contract.Say("the output must have a key times-PID for each of the 2 "+
				"workers, but has %d", n), j.turns("Map")...)
	}
	// Since 2026 the course does not look at the number.
	if j.matching(`^parallel.* 2`) == 0 && !j.suite.Since(2026) {
		j.abort(jobcheck.TasksRunInParallel,
			contract.Say("the output shows no two calls of Map at a time"),
			j.turns("Map")...)
	}
}

func reducesInParallel(j *job) {
	j.requireAnyOutput()
	if n := j.matching(`^[a-z] 2`); n < 2 {
		j.abort(jobcheck.TasksRunInParallel,
			contract.Say("the output shows that %d calls of Reduce began while "+
				"another ran; at least 2 must", n), j.turns("Reduce")...)
	}
}

func mapsOnce(j *job) {
	if j.matching(`^\S+ +8\b`) == 1 {
		return
	}
	if calls := j.Counter(slowMaps); calls > int64(len(j.files)) {
		j.abort(jobcheck.NoTaskIsRepeatedWithoutNeed,
			contract.Say("no worker was killed or frozen, but Map was called %d "+
				"times for %d files", calls, len(j.files)), j.repetition("Map")...)
	}
	o := j.output()
	j.abort(jobcheck.OutputIsSequential, inTheEnd(o.difference([]string{"a 8"})),
		j.withoutModel(o)...)
}

func noEarlyExit(j *job) {
	j.requireAnyOutput()
	first := j.firstExit.Load()
	last := j.output()
	if first != nil && !slices.Equal(first.output.lines, last.lines) {
		c := first.clue
		if j.isWorker(c.By) {
			c.fact = contract.FactWorkerLeftEarly
		}
		j.blame(jobcheck.WorkersStayUntilJobIsOver, true,
			contract.Say("a process exited at %.1f s, and the output was not final then: %s",
				first.At.Seconds(), first.output.difference(last.lines)),
			append([]clue{c}, j.unfinishedAt(first.At)...)...)
	}
	j.checkPartition(last) // the assignment runs this test once there are several reduce tasks
	// Since 2026 the test waits for all workers. Before, it ended them.
	if j.coordinator.Up() {
		return
	}
	j.awaitWorkers(patience)
	if j.anyWorker((*sim.Machine).Up) {
		j.blame(jobcheck.WorkersExitWhenJobIsOver, j.suite.Since(2026),
			contract.Say("the coordinator has been gone for %v, and a worker still runs",
				patience),
			j.workerStates()...)
	}
}
