package lab1

import (
	"fmt"
	"hash/fnv"
	"math"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/mr/mrtest/internal/jobcheck"
	"6.824/mr/mrtest/internal/system"
)

// This file checks the rules that the assignment of "lab new" adds to the course's lab.

// assignment is the ability of code that follows those additional rules. The lab command declares
// it for modules that "lab new" has created.
const assignment labtest.Ability = "assignment"

// maxCrashFreeJobTime is how long the assignment allows for a job in which no worker crashes.
const maxCrashFreeJobTime = 45 * time.Second

// checkAssignmentTiming checks the assignment's time limits after a job without freezes or stalls.
func (j *job) checkAssignmentTiming() {
	if !j.suite.Has(assignment) {
		return
	}
	if !j.replacesWorkers && j.doneAt > maxCrashFreeJobTime {
		text := contract.Say("no worker has crashed, but the job took %.0f s, more than 45 s",
			j.doneAt.Seconds())
		j.reportFailure(jobcheck.JobEnds, beyondCourse, text)
	}
	j.checkNoEarlyRetry()
}

// checkNoEarlyRetry checks that no task was started again before its timeout had expired.
func (j *job) checkNoEarlyRetry() {
	const tolerance = time.Second // the coordinator's clock may count whole seconds
	invocations := j.logSnapshot().invocations
	rpcs := j.rpcSnapshot()
	for i, retry := range invocations {
		for _, first := range invocations[:i] {
			// Within one task, a worker may call Reduce twice for a key.
			mayBeSameAttempt := first.By == retry.By && retry.function == system.OpReduce
			if first.workItem != retry.workItem || mayBeSameAttempt {
				continue
			}
			request := rpcs.taskRequestOf(first)
			if request == nil {
				continue
			}
			if elapsed := retry.At - request.Answered; elapsed < taskTimeout-tolerance {
				text := contract.Say("a worker has 10 s for a task, but it "+
					"was begun again after %.1f s", elapsed.Seconds())
				j.reportFailure(jobcheck.NoTaskIsRepeatedWithoutNeed, beyondCourse, text,
					first.clue(), retry.clue())
				return
			}
		}
	}
}

// checkReturnedPromptly checks that a function of the coordinator, which was called at start and
// has just returned, took at most a second.
func (j *job) checkReturnedPromptly(function string, start time.Duration) {
	if !j.suite.Has(assignment) || !j.isCourseTest() {
		return
	}
	if took := j.Now() - start; took > time.Second {
		text := contract.Say("%s must return at once, but took %.1f s", function, took.Seconds())
		j.reportFailure(jobcheck.JobEnds, beyondCourse, text)
	}
}

// partitionOf returns the reduce task that the assignment's ihash function selects for a key.
func partitionOf(key string) int {
	hash := fnv.New32a()
	hash.Write([]byte(key))
	return int(hash.Sum32()&math.MaxInt32) % numReduceTasks
}

// checkPartitioning checks that each key is in the output file of the task [partitionOf](key).
func (j *job) checkPartitioning(out output) {
	if !j.suite.Has(assignment) {
		return
	}
	for _, line := range out.lines {
		key := keyOf(line)
		got := out.fileOfLine[line]
		want := fmt.Sprint("mr-out-", partitionOf(key))
		if got == want {
			continue
		}

		clues := findMisfiledKey(j.intermediateFiles(), key, got)
		if clues == nil {
			clues = j.findCreator(out, got)
		}
		text := contract.Say("by ihash, the key %q belongs in %s, but it is in %s", key, want, got)
		j.reportFailure(jobcheck.OutputIsSequential, beyondCourse, text, clues...)
		return
	}
}
