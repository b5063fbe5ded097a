package lab1

import (
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/mr/mrtest/internal/jobcheck"
)

const (
	// maxJobTime is how long a job may take after its last fault. Until 2025 the course's tests
	// allowed at most this long for a whole job.
	maxJobTime = 3 * time.Minute
	// maxIdleTime is how long all workers may be idle. It ends a stuck job early, because workers
	// that only poll are expensive to simulate.
	maxIdleTime = 6 * taskTimeout
	// goTestTimeout is the default timeout of go test, and the course's only limit since 2026.
	goTestTimeout = 10 * time.Minute
)

// A timeoutFailure holds the arguments of [job.reportFailure] for a job that has not ended in time.
type timeoutFailure struct {
	scope failureScope
	text  contract.Message
	clues []clue
}

// detectTimeout sets pendingTimeout if the job has run out of time, and reports whether to stop
// waiting for the job.
//
// Until 2025 the course's tests killed the coordinator and looked only at the output, so a timeout
// does not fail them. Since 2026 they require the job to end, but wait longer than this suite. For
// those tests the job keeps running until it is clear whether the course's test would fail too.
func (j *job) detectTimeout() (giveUp bool) {
	reason := j.exceededLimit()
	if reason.IsZero() {
		return false
	}
	if !j.isCourseTest() || !j.suite.Since(goTestYear) {
		j.recordTimeout(beyondCourse, reason)
		return true
	}

	withoutProgress := j.Now() - max(j.lastFaultAt.Load(), j.lastProgressAt.Load())
	if withoutProgress >= maxJobTime || j.Now() >= goTestTimeout {
		j.recordTimeout(inCourse, reason)
		return true
	}
	if j.pendingTimeout == nil {
		j.recordTimeout(beyondCourse, reason)
	}
	return false
}

// exceededLimit describes the time limit that the job has exceeded. It returns the zero Message if
// the job is still within its limits.
func (j *job) exceededLimit() contract.Message {
	if j.anyWorkerFrozen() || j.isDone() {
		return contract.Message{}
	}
	lastFault := j.lastFaultAt.Load()
	if j.Now()-lastFault >= maxJobTime {
		if lastFault == 0 {
			return contract.Say("the job has run for %v", maxJobTime)
		}
		return contract.Say("no worker has been killed or frozen for %v", maxJobTime)
	}

	idleTime := j.Now() - max(lastFault, j.lastWorkAt.Load())
	if idleTime < maxIdleTime {
		return contract.Message{}
	}
	if j.isCourseTest() && !j.hasCompleteOutput() {
		return contract.Message{} // the course's test would keep waiting for the output
	}
	return contract.Say("for %v no worker has called Map or Reduce, or read or changed a file",
		maxIdleTime)
}

// recordTimeout sets pendingTimeout, with an explanation of the job's current state.
func (j *job) recordTimeout(scope failureScope, reason contract.Message) {
	state := j.describeCoordinator()
	if !j.app.isNondeterministic && j.hasCompleteOutput() {
		state = contract.Say("%s, though the output is complete", state)
	}
	j.pendingTimeout = &timeoutFailure{
		scope: scope,
		text:  contract.Say("%s, and %s", reason, state),
		clues: j.explainStuckJob(),
	}
}

// describeCoordinator says what the coordinator's main function is waiting for.
func (j *job) describeCoordinator() contract.Message {
	j.mu.Lock()
	isCreated := j.finisher != nil
	j.mu.Unlock()
	if !isCreated {
		return contract.Say("the function that makes the coordinator has not returned")
	}
	if start := j.doneCalledAt.Load(); start != notInDone && j.Now()-start >= taskTimeout {
		return contract.Say("the call of Done at %.0f s has not returned", start.Seconds())
	}
	return contract.Say("Done is still false")
}

func (j *job) reportPendingTimeout() {
	if t := j.pendingTimeout; t != nil {
		j.reportFailure(jobcheck.JobEnds, t.scope, t.text, t.clues...)
	}
}

// checkCourseTimeLimit checks that the output is complete at the moment at which the course's test
// would kill the job.
func (j *job) checkCourseTimeLimit() {
	if j.isDone() || j.hasCompleteOutput() {
		return
	}
	isWaived := labtest.BadLuck(j.World) // even a correct solution misses the limit in rare seeds
	if isWaived {
		return
	}
	text := contract.Say("the course's test ends the job after %v, and the output "+
		"is not complete by then", j.timeLimit)
	j.reportFailure(jobcheck.JobEnds, inCourse, text, j.explainStuckJob()...)
}
