package lab1

import (
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/mr/mrtest/internal/system"
)

// The rules in this file explain why the output line of one key is wrong or missing. See [clue]
// for what rules return.

// explainKey finds the first stage at which a key went wrong: an input was not mapped, the key was
// not reduced, Reduce received the wrong number of values, or its result was not written.
//
// Example: Done returns true too early. The clue is `no call of Reduce for "king" has returned`.
func (j *job) explainKey(out output, key string) []clue {
	log := j.logSnapshot()
	if clues := log.findUnmappedInput(); clues != nil {
		return clues
	}

	item := workItem{function: system.OpReduce, name: key}
	reduceCalls := filter(log.invocations, func(inv invocation) bool {
		return inv.workItem == item && inv.returnedAt != 0
	})
	if len(reduceCalls) == 0 {
		if j.valueCounts[key] == 0 {
			return nil // the key does not come from Map
		}
		if clues := j.findValuesLostByMap(key); clues != nil {
			return clues
		}
		return log.describeUnfinished(item, contract.FactKeyNeverReduced)
	}

	for _, reduce := range slices.Backward(reduceCalls) {
		_, isInOutput := out.fileOfLine[reduce.outputLine]
		if isInOutput && reduce.numValues != j.valueCounts[key] {
			return j.explainValueCount(out, reduce)
		}
	}
	if indexOfKey(out.lines, key) < 0 {
		return j.explainUnwrittenResult(reduceCalls[len(reduceCalls)-1])
	}
	return nil
}

// explainValueCount explains a call of Reduce that received too many or too few values. If a map
// task is at fault, the clues point to the map task instead of the call.
//
// Example: the reduce phase starts early. The clue is `worker/1 calls Reduce for "king" with 5
// instead of 7 values, before Map has returned for pg-grimm.txt`.
func (j *job) explainValueCount(out output, reduce invocation) []clue {
	key := reduce.name
	cause := clue{Action: reduce.Action}
	cause.text = contract.Say("calls Reduce for %.60q with %d instead of %d values",
		key, reduce.numValues, j.valueCounts[key])

	if file := j.logSnapshot().fileMappedAfter(reduce.At); file != "" {
		cause.fact = contract.FactReduceBeforeMapsEnd
		cause.text = contract.Say("%s, before Map has returned for %s", cause.text, file)
		cause.quote = func(q *quoter) { q.quoteWithTask(reduce.clue()) }
		return []clue{cause}
	}
	if reduce.numValues > j.valueCounts[key] {
		cause.fact = contract.FactValuesRepeated
		return []clue{cause}
	}

	var mapClues, context []clue
	if files := out.filesWithKey(key); len(files) > 1 {
		text := contract.Say("the key %.60q is in both %s and %s", key, files[0], files[1])
		context = []clue{{text: text}}
		mapClues = findMixedPartitions(j.intermediateFiles(), key)
	} else {
		mapClues = j.findValuesLostByMap(key)
	}
	if len(mapClues) > 0 {
		cause = mapClues[0] // the reduce task has only passed on its input
	}
	cause.fact = contract.FactValuesLost
	return append([]clue{cause}, context...)
}

// explainUnwrittenResult explains a call of Reduce whose result is in no output file. If the worker
// has sent no RPC since the call, it can't have reported the finished task. The report then also
// quotes an RPC that it sent before it began, and why the coordinator considered the job done.
//
// Example: a worker forgets to rename its temporary file. The clues are `worker/1 calls Reduce for
// "king", but no line of the output has that key` and `worker/1 next calls Report({"Task":7})`.
func (j *job) explainUnwrittenResult(reduce invocation) []clue {
	nextRPC := findFirst(j.system.Calls(), func(call system.Call) bool {
		return call.By == reduce.By && call.Sent >= reduce.returnedAt
	})
	lostResult := clue{
		Action: reduce.Action,
		text: contract.Say("calls Reduce for %.60q, but no line of the output has that key",
			reduce.name),
		fact: contract.FactResultInNoFile,
		quote: func(q *quoter) {
			if nextRPC == nil {
				q.quoteWhyDone()
			}
			q.quoteStep(reduce.clue())
		},
	}
	if nextRPC == nil {
		return append(j.findCallBeforeWork(reduce), lostResult)
	}
	report := clue{
		Action: system.Action{By: reduce.By, Step: nextRPC.Step, At: nextRPC.Sent},
		text: contract.Say("next calls %s(%s)", nextRPC.Name(),
			describeFields(nextRPC.Args)),
		textHasRPC: true,
	}
	return []clue{lostResult, report}
}

// findCallBeforeWork finds an RPC that a worker sent after it got its task and before a call of
// Map or Reduce, and for which the coordinator changed its state.
//
// Example: a worker reports its task first. The clue is
// `worker/1 calls Report({"Task":7}) before it has done its task`.
func (j *job) findCallBeforeWork(work invocation) []clue {
	rpcs := j.rpcSnapshot()
	request := rpcs.taskRequestOf(work)
	call := rpcs.lastAnswered(work.By, work.At)
	if request == nil || call.Step.Method == request.Step.Method {
		return nil
	}
	if hasEffect, _ := j.EffectOf(j.handlingOf(*call)); !hasEffect {
		return nil
	}
	return []clue{{
		Action: system.Action{By: work.By, Step: call.Step, At: call.Sent},
		text: contract.Say("calls %s(%s) before it has done its task", call.Name(),
			describeFields(call.Args)),
		textHasRPC: true,
	}}
}
