package lab1

import (
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/mr/mrtest/internal/jobcheck"
	"6.824/mr/mrtest/internal/system"
)

// This file has the final checks of the course's tests; see [courseTests].

// An exitSnapshot is the exit of a process, and the job's output at that time.
type exitSnapshot struct {
	exit   clue
	output output
}

// outputReadDelay is the minimum time from the exit of a process until the course's real test
// reads the output. The test first has to start the sort command.
const outputReadDelay = 2 * time.Millisecond

// sampleOutputAtExit saves what the course's tests would see after a process has exited. The final
// checks run later, when the output may have changed.
func (j *job) sampleOutputAtExit(exit clue) {
	snapshot := func() *exitSnapshot { return &exitSnapshot{exit: exit, output: j.readOutput()} }
	if j.firstExit.Load() == nil {
		isFirst := j.firstExit.CompareAndSwap(nil, snapshot())
		if isFirst && j.isRealistic {
			time.AfterFunc(outputReadDelay, func() { j.firstExit.Store(snapshot()) })
		}
	}
	if j.courseReadsOutputAfter(exit.By) && j.hasCompleteOutput() {
		j.courseSawCorrectOutput.Store(true)
	}
}

// courseReadsOutputAfter reports whether the course's test compares the output as soon as p exits.
func (j *job) courseReadsOutputAfter(p *system.Process) bool {
	switch {
	case !j.isCourseTest() || j.app.isNondeterministic:
		return false
	case j.waitsForLastWorker:
		return p.Name == j.workers[len(j.workers)-1].Name()
	case j.replacesWorkers && !j.suite.Since(goTestYear):
		return false // the script's crash test waits for all processes
	}
	return p.Name == j.coordinator.Name()
}

func prefixInTheEnd(problem contract.Message) contract.Message {
	return contract.Say("in the end, %s", problem)
}

// checkFinalOutput checks that the output equals that of a sequential run.
func checkFinalOutput(j *job) {
	scope := inCourse
	if j.courseSawCorrectOutput.Load() {
		scope = beyondCourse
	}
	j.checkOutput(j.readOutput(), scope, prefixInTheEnd)
}

// requireSomeOutput ends the test if the output is empty, since further checks would mislead.
func (j *job) requireSomeOutput() {
	out := j.readOutput()
	if len(out.lines) > 0 {
		return
	}
	problem := contract.Say("there is no output")
	if out.unreadableFile != "" {
		problem = out.describeDiff(nil)
	}
	clues := j.explainUnpredictableOutput(out)
	j.failCourseTest(jobcheck.OutputIsSequential, prefixInTheEnd(problem), clues...)
}

// checkParallelMaps checks the output of [mapTiming]. It must have a line such as "times-4002 1.0"
// for both workers, and a line such as "parallel-4002 1 2", which shows two calls at once.
func checkParallelMaps(j *job) {
	j.requireSomeOutput()
	if n := j.readOutput().countMatches(`^times-`); n != 2 {
		text := contract.Say("the output must have a key times-PID for each of the 2 "+
			"workers, but has %d", n)
		j.failCourseTest(jobcheck.TasksRunInParallel, text, j.explainSerialCalls(system.OpMap)...)
	}
	// Since 2026 the course's test no longer checks the number of simultaneous calls.
	if j.readOutput().countMatches(`^parallel.* 2`) == 0 && !j.suite.Since(goTestYear) {
		text := contract.Say("the output shows no two calls of Map at a time")
		j.failCourseTest(jobcheck.TasksRunInParallel, text, j.explainSerialCalls(system.OpMap)...)
	}
}

// checkParallelReduces checks the output of [reduceTiming]. It must have at least two lines such
// as "c 2", each of which shows two calls at once.
func checkParallelReduces(j *job) {
	j.requireSomeOutput()
	if n := j.readOutput().countMatches(`^[a-z] 2`); n < 2 {
		text := contract.Say("the output shows that %d calls of Reduce began while "+
			"another ran; at least 2 must", n)
		clues := j.explainSerialCalls(system.OpReduce)
		j.failCourseTest(jobcheck.TasksRunInParallel, text, clues...)
	}
}

// checkMapCount checks that the output of [jobCount] is "a 8": one call of Map per input file.
func checkMapCount(j *job) {
	out := j.readOutput()
	if out.countMatches(`^\S+ +8\b`) == 1 {
		return
	}
	if calls := j.Counter(countSlowMaps); calls > int64(len(j.inputPaths)) {
		text := contract.Say("no worker was killed or frozen, but Map was called %d "+
			"times for %d files", calls, len(j.inputPaths))
		clues := j.logSnapshot().findRepeatedCall(system.OpMap)
		j.failCourseTest(jobcheck.NoTaskIsRepeatedWithoutNeed, text, clues...)
	}
	text := prefixInTheEnd(out.describeDiff([]string{"a 8"}))
	j.failCourseTest(jobcheck.OutputIsSequential, text, j.explainUnpredictableOutput(out)...)
}

// checkNoEarlyExit checks that the output has not changed since the first process exited, and that
// all workers exit eventually.
func checkNoEarlyExit(j *job) {
	j.requireSomeOutput()
	first := j.firstExit.Load()
	final := j.readOutput()
	if first != nil && !slices.Equal(first.output.lines, final.lines) {
		exit := first.exit
		if j.isWorker(exit.By) {
			exit.fact = contract.FactWorkerLeftEarly
		}
		text := contract.Say("a process exited at %.1f s, and the output was not final then: %s",
			exit.At.Seconds(), first.output.describeDiff(final.lines))
		clues := append([]clue{exit}, j.logSnapshot().findCallReturningAfter(exit.At)...)
		j.reportFailure(jobcheck.WorkersStayUntilJobIsOver, inCourse, text, clues...)
	}

	// The assignment enables this test in the part that introduces several reduce tasks.
	j.checkPartitioning(final)
	j.checkWorkersExit()
}

// checkWorkersExit checks that all workers exit once the coordinator has. Since 2026 the course's
// test waits for the workers. Before that, it killed them.
func (j *job) checkWorkersExit() {
	if j.coordinator.Up() {
		return
	}
	j.awaitWorkers(maxJobTime)
	if j.anyWorkerUp() {
		text := contract.Say("the coordinator has been gone for %v, and a worker still runs",
			maxJobTime)
		scope := j.inCourseSince(goTestYear)
		j.reportFailure(jobcheck.WorkersExitWhenJobIsOver, scope, text, j.describeWorkers()...)
	}
}
