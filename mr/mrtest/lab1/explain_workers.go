package lab1

import (
	"cmp"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/mr/mrtest/internal/system"
)

// An activity classifies what a worker is doing. Reports list workers in this order.
type activity int

const (
	activityBusy    activity = iota // working, or blocked in an RPC
	activityPolling                 // asking for a task again and again
	activityEnded                   // exited or killed
)

// A workerState describes a worker at the time of a failure.
type workerState struct {
	clue     clue
	activity activity
	// signature is equal for workers that are in the same state, of which a report shows only one.
	signature string
}

// blockedRPCTime is how long an RPC must be pending for its sender to count as blocked.
const blockedRPCTime = time.Second

// describeWorkers returns one [clue] for each distinct state that the workers are in.
//
// Example: one worker hangs and two poll. The clues are "worker/0 was last seen after Read of
// mr-3-7 at worker.go:80" and `worker/1 last heard: Ask returned {"Wait":true}`.
func (j *job) describeWorkers() []clue {
	rpcs := j.rpcSnapshot()
	var states []workerState
	for _, machine := range j.workers {
		p := j.latestProcess(machine.Name())
		if p == nil {
			continue
		}
		state := j.stateOf(machine, p, rpcs)
		isSame := func(other workerState) bool { return other.signature == state.signature }
		if !slices.ContainsFunc(states, isSame) {
			states = append(states, state)
		}
	}
	slices.SortStableFunc(states, func(a, b workerState) int {
		return cmp.Compare(a.activity, b.activity)
	})

	var clues []clue
	for _, state := range states {
		state.clue.isWorkerState = true
		clues = append(clues, state.clue)
	}
	return clues
}

// stateOf returns the state of p, the latest process on a worker's machine.
func (j *job) stateOf(machine *sim.Machine, p *system.Process, rpcs rpcLog) workerState {
	if exited, _, _ := p.Exited(); exited {
		exit := j.lookupExit(p)
		signature := exit.Step.Message().String()
		return workerState{clue: exit, activity: activityEnded, signature: signature}
	}

	position := j.newPositionClue(p)
	state := workerState{clue: position, activity: activityBusy, signature: position.text.String()}
	if !machine.Up() {
		state.activity = activityEnded
		return state
	}

	lastRPC := findLast(rpcs.calls, func(call system.Call) bool { return call.By == p })
	if lastRPC == nil || position.Step.Kind != system.KindMessage || !j.coordinator.Up() {
		return state
	}
	if lastRPC.Answered == 0 && j.Now()-lastRPC.Sent >= blockedRPCTime {
		pending := newPendingRPCClue(*lastRPC)
		return workerState{clue: pending, activity: activityBusy, signature: lastRPC.Name()}
	}
	if call := rpcs.lastAnswered(p, j.Now()); call != nil {
		reply := newLastReplyClue(*call)
		return workerState{clue: reply, activity: activityPolling, signature: call.Reply}
	}
	return state
}

// lookupExit returns the clue for the exit of a worker.
func (j *job) lookupExit(p *system.Process) clue {
	for _, exit := range j.logSnapshot().exits {
		if exit.By == p {
			return exit
		}
	}
	return j.newExitClue(p) // p has exited in this instant, and is not in the log yet
}

// newPositionClue returns a clue such as "worker/1 was last seen during Map at worker.go:56".
func (j *job) newPositionClue(p *system.Process) clue {
	position, step := p.Position()
	return clue{
		Action:       system.Action{By: p, Step: step, At: j.Now()},
		text:         contract.Say("was last seen %s", position),
		textHasPlace: true,
	}
}

// newPendingRPCClue returns a clue such as "worker/1 calls Ask({}), which has not returned".
func newPendingRPCClue(call system.Call) clue {
	return clue{
		Action: system.Action{By: call.By, Step: call.Step, At: call.Sent},
		text: contract.Say("calls %s(%s), which has not returned", call.Name(),
			describeFields(call.Args)),
		textHasRPC: true,
		quote:      func(q *quoter) { q.quoteHandler(call, nil) },
	}
}

// newLastReplyClue returns a clue such as `worker/1 last heard: Ask returned {"Wait":true}`.
func newLastReplyClue(call system.Call) clue {
	return clue{
		Action: system.Action{By: call.By, At: call.Answered},
		text: contract.Say("last heard: %s returned %s", call.Name(),
			describeReply(call.Reply)),
		textHasRPC: true,
		quote:      func(q *quoter) { q.quoteRequest(&call) },
	}
}
