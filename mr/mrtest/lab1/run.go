package lab1

import (
	"math/rand/v2"
	"time"

	"6.824/labrpc/labtest/sim"
)

// workerExitGrace is how long workers get to exit after the coordinator has ended.
const workerExitGrace = 15 * time.Second

// run starts the coordinator and the workers, waits for them to end, and makes the final checks.
func (j *job) run() {
	j.coordinator.Start()
	random := j.Rand("starts")
	for _, worker := range j.workers {
		delay := j.drawStartDelay(random)
		j.Go("the shell of "+worker.Name(), func(a *sim.Actor) { j.supervise(a, worker, delay) })
	}

	j.awaitCoordinator()
	if j.checksPhaseOrder {
		j.checkPhaseOrder()
	}
	j.reportPendingTimeout()

	j.awaitWorkers(workerExitGrace)
	if j.isCourseTest() {
		j.courseCheck(j)
		j.checkAssignmentTiming()
	}
}

// resumeAfterFaults restarts the workers after injected faults have ended, and requires the job to
// finish. The time for finishing starts anew.
func (j *job) resumeAfterFaults() {
	j.lastFaultAt.Store(j.Now())
	j.timeLimit = 0
	j.pendingTimeout = nil
	for _, worker := range j.workers {
		j.Go("a new shell of "+worker.Name(), func(a *sim.Actor) { j.supervise(a, worker, 0) })
	}
	j.awaitCoordinator()
	j.reportPendingTimeout()
}

// drawStartDelay returns the time from the coordinator's start to a worker's start.
func (j *job) drawStartDelay(random *rand.Rand) time.Duration {
	delay := time.Second + randomDuration(random, 5*time.Millisecond)
	if !j.hasLateWorkers {
		return delay
	}
	limit := time.Second << random.IntN(6) // 1, 2, 4, ... or 32 seconds
	delay += randomDuration(random, limit)

	// In every fifth seed no worker is early: all start in about the last second before 30 s.
	if j.Seed()%5 == 0 {
		return 30*time.Second - delay/32
	}
	return delay
}

// randomDuration returns a duration in [0, limit).
func randomDuration(random *rand.Rand, limit time.Duration) time.Duration {
	return time.Duration(random.Int64N(int64(limit)))
}

// supervise starts a worker after a delay. If the job replaces workers, supervise restarts the
// worker whenever it ends, like the shell loop in the course's crash test.
func (j *job) supervise(a *sim.Actor, worker *sim.Machine, delay time.Duration) {
	a.Sleep(delay)
	for j.coordinator.Up() {
		worker.Start()
		<-worker.Process().Done()
		if !j.replacesWorkers || j.isDone() {
			return
		}
		a.Sleep(time.Second)
	}
}

// awaitCoordinator waits until the coordinator has ended or the job has run out of time.
func (j *job) awaitCoordinator() {
	for j.coordinator.Up() {
		giveUp := j.detectTimeout()
		if giveUp {
			return
		}
		j.Sleep(time.Second)
		if j.timeLimit > 0 && j.Now() >= j.timeLimit {
			j.checkCourseTimeLimit()
			j.timeLimit = 0 // check only once
		}
	}
}

// awaitWorkers waits until all workers have ended, or until none has been frozen for the duration
// of grace.
func (j *job) awaitWorkers(grace time.Duration) {
	deadline := j.Now() + grace
	for j.Now() < deadline && j.anyWorkerUp() {
		j.Sleep(time.Second)
		if j.anyWorkerFrozen() {
			deadline = j.Now() + grace
		}
	}
}
