package lab1

import (
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/mr/mrtest/internal/system"
)

// The rules in this file explain a job that does not end. See [clue] for what rules return.

// explainStuckJob returns the likely reasons why the job does not end, and then the workers'
// states.
//
// Example: the coordinator has no timeout. The clues are that one worker was killed during Map,
// that nobody has mapped its file since, and that the other workers are told to wait.
func (j *job) explainStuckJob() []clue {
	log := j.logSnapshot()
	clues := j.findOpenAfterRemoval()
	if clues == nil {
		clues = log.findExitOnMissingInput()
	}
	clues = slices.Concat(clues, j.findLateReport(), lastN(log.earlyExits, 1))
	if len(clues) == 0 && len(log.faults) > 0 && !j.hasCompleteOutput() {
		clues = log.findAbandonedTask(j.rpcSnapshot())
	}
	return slices.Concat(clues, j.findUnreachableCoordinator(), j.describeWorkers())
}

// findUnreachableCoordinator says where the coordinator listens, if no RPC was ever sent.
//
// Example: workers dial the wrong socket. The clue is
// "coordinator listens on unix /tmp/mr, and no handler is ever called".
func (j *job) findUnreachableCoordinator() []clue {
	if len(j.system.Calls()) > 0 {
		return nil
	}
	listen := j.latestProcess(j.coordinator.Name()).LastListen()
	if listen.By == nil {
		return []clue{{text: contract.Say("the coordinator listens nowhere")}}
	}
	listen.Step.Caller = system.Place{} // point to net.Listen itself; see [system.Step.Line]
	text := contract.Say("listens on %s %s, and no handler is ever called",
		listen.Addr.Network(), listen.Addr.String())
	return []clue{{Action: listen.Action, text: text}}
}

// findAbandonedTask finds the first killed worker whose task was never started again. If there is
// none, it returns the last fault. The log must contain a fault.
//
// Example: "worker/1 is killed during Map at worker.go:56" and
// "since then, no worker has called Map for pg-grimm.txt".
func (l jobLog) findAbandonedTask(rpcs rpcLog) []clue {
	cause := l.faults[len(l.faults)-1]
	var context []clue
	for _, fault := range l.faults {
		item, isKnown := l.interruptedItem(fault, rpcs)
		if !isKnown || !fault.isKill {
			continue
		}
		isRetry := func(inv invocation) bool { return inv.workItem == item && inv.At > fault.At }
		if !slices.ContainsFunc(l.invocations, isRetry) {
			cause = fault
			text := contract.Say("since then, no worker has called %s", item.describe())
			context = []clue{{text: text}}
			break
		}
	}

	cause.fact = contract.FactStandstillAfterFailure
	cause.quote = func(q *quoter) {
		if request := rpcs.taskRequestForClue(cause); request != nil {
			q.quoteHandler(*request, nil)
		}
	}
	return append([]clue{cause}, context...)
}

// interruptedItem returns what a worker was working on when a fault hit it. The item is unknown if
// the worker was in an RPC, because that RPC may have reported the task as finished.
func (l jobLog) interruptedItem(fault clue, rpcs rpcLog) (item workItem, isKnown bool) {
	request := rpcs.taskRequestForClue(fault)
	if request == nil || fault.Step.Kind == system.KindMessage {
		return workItem{}, false
	}
	for _, inv := range slices.Backward(l.invocations) {
		if inv.By == fault.By && inv.At >= request.Answered {
			return inv.workItem, true
		}
	}

	// The worker had not called Map or Reduce yet, but the reply may name its input.
	file := inputNamedIn(request.Reply)
	if file == "" || l.firstMapReturn(file) != 0 {
		return workItem{}, false
	}
	return workItem{function: system.OpMap, name: file}, true
}
