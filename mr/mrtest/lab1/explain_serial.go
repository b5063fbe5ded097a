package lab1

import (
	"6.824/labrpc/labtest/contract"
	"6.824/mr/mrtest/internal/system"
)

// explainSerialCalls explains why the output does not show parallel calls of function, which is
// Map or Reduce. It looks for a worker that was left idle while another one was in that function.
//
// Example: the coordinator hands out one task at a time. The first [clue] is "worker/1 gets a reply
// after which it calls neither Map nor Reduce, while worker/0 is in Map".
func (j *job) explainSerialCalls(function string) []clue {
	log := j.logSnapshot()
	invocations := log.invocationsOf(function)
	if len(invocations) == 0 {
		return nil
	}
	if overlaps := findOverlaps(invocations); len(overlaps) > 1 {
		// The calls did run in parallel, so the output must be wrong.
		return append(j.explainUnpredictableOutput(j.readOutput()), overlaps[0])
	}

	rpcs := j.rpcSnapshot()
	ledToWork := map[int]bool{} // indexed by call number
	for _, inv := range log.invocations {
		if request := rpcs.taskRequestOf(inv); request != nil {
			ledToWork[request.Number] = true
		}
	}
	for _, busy := range invocations {
		for _, request := range rpcs.calls {
			isOtherWorkersRequest := request.By != busy.By && rpcs.assignsTasks[request.Step.Method]
			wasRefused := busy.spans(request.Answered) && !ledToWork[request.Number]
			gotNoTask := wasRefused || isPendingAtReturn(request, busy)
			if isOtherWorkersRequest && gotNoTask {
				return describeIdleWorker(request, busy, rpcs)
			}
		}
	}
	return append(lastN(log.earlyExits, 1), invocations[0].clue())
}

// findOverlaps returns a clue for each invocation that began during one of another worker.
//
// Example: "worker/1 calls Map for pg-grimm.txt while worker/0 is in Map".
func findOverlaps(invocations []invocation) []clue {
	var clues []clue
	for i, inv := range invocations {
		other := findFirst(invocations[:i], func(earlier invocation) bool {
			return earlier.By != inv.By && earlier.spans(inv.At)
		})
		if other == nil {
			continue
		}
		c := inv.clue()
		c.text = contract.Say("%s while %s is in %s", c.text, other.By.Name, inv.function)
		clues = append(clues, c)
	}
	return clues
}

// isPendingAtReturn reports whether an RPC was waiting for its reply when inv returned.
func isPendingAtReturn(call system.Call, inv invocation) bool {
	hadNoReply := call.Answered == 0 || call.Answered >= inv.returnedAt
	return call.Sent < inv.returnedAt && hadNoReply
}

// describeIdleWorker returns the clues about a task request that brought no work during another
// worker's invocation, busy. The report contrasts the handling of the two workers' requests.
//
// Example: "worker/1 calls Ask, and has no reply as long as worker/0 is in Map" and
// "worker/0 calls Map for pg-grimm.txt".
func describeIdleWorker(request system.Call, busy invocation, rpcs rpcLog) []clue {
	idle := clue{Action: system.Action{By: request.By, Step: request.Step}}
	if isPendingAtReturn(request, busy) {
		idle.At = request.Sent
		idle.textHasRPC = true
		idle.text = contract.Say("calls %s, and has no reply as long as %s is in %s",
			request.Name(), busy.By.Name, busy.function)
	} else {
		idle.At = request.Answered
		idle.text = contract.Say("gets a reply after which it calls neither Map nor Reduce, "+
			"while %s is in %s", busy.By.Name, busy.function)
	}
	idle.quote = func(q *quoter) {
		q.quoteHandler(request, rpcs.taskRequestOf(busy))
		q.quoteStep(idle)
	}

	context := busy.clue()
	context.quote = quoteNothing
	return []clue{idle, context}
}
