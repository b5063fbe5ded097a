package lab1

import (
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/mr/mrtest/internal/system"
)

// The rules in this file explain why a process has exited. See [clue] for what rules return.

// newExitClue returns the clue for a process that has just exited. For an error, the report quotes
// the line that exited, and how a worker was given its task. For a normal exit, it quotes the
// decisions that led there.
//
// Example: "worker/1 exits: main has returned".
func (j *job) newExitClue(p *system.Process) clue {
	_, status, reason := p.Exited()
	exit := clue{Action: system.Action{By: p, At: j.Now()}, text: contract.Say("exits: %s", reason)}
	if step := p.Last(); step.Op == system.Exiting {
		exit.Step = step
	}
	if status != 0 {
		exit.isInTimeline = j.isWorker(p) // added by [job.recordWorkerExit]
		exit.quote = func(q *quoter) {
			q.quoteStep(exit)
			q.quoteRequest(q.rpcs.taskRequest(p, exit.At, ""))
		}
		return exit
	}

	if j.isWorker(p) {
		exit.quote = func(q *quoter) { q.quoteWhyWorkerExited(p, exit.At) }
	} else {
		exit.quote = (*quoter).quoteWhyDone
		exit.isInTimeline = true // added by [job.declareDone]
	}
	return exit
}

// findExitOnMissingInput finds a worker that tried to open a file before another worker had created
// it, and exited right afterwards.
//
// Example: the reduce phase starts early. The clues are "worker/1 looks for mr-3-7 before worker/0
// has made it", and the exit of worker/1.
func (l jobLog) findExitOnMissingInput() []clue {
	const maxExitDelay = 100 * time.Millisecond
	for _, exit := range l.earlyExits {
		for _, incident := range l.incidents {
			precedesExit := incident.By == exit.By && exit.At-incident.At < maxExitDelay
			if incident.Fact == contract.FactFileReadBeforeExists && precedesExit {
				open := newIncidentClue(incident)
				open.quote = func(q *quoter) { q.quoteWithTask(open) }
				return []clue{open, exit}
			}
		}
	}
	return nil
}

// explainCoordinatorCrash returns the RPC that the coordinator was handling when it crashed, and
// the last [lateReport].
//
// Example: a handler panics. The clue is
// `worker/1 calls Report({"Task":9}), which has not returned`.
func (j *job) explainCoordinatorCrash() []clue {
	late := j.findLateReport()
	call := findLast(j.system.Calls(), func(call system.Call) bool {
		return call.Began > 0 && call.Answered == 0
	})
	if call == nil {
		return late
	}
	isTheLateReport := len(late) > 0 && late[0].By == call.By && late[0].At >= call.Sent
	if isTheLateReport {
		return late
	}

	pending := newPendingRPCClue(*call)
	pending.textHasRPC = false // make the report show the worker's task request too
	return append([]clue{pending}, late...)
}
