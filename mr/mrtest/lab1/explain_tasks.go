package lab1

import (
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/mr/mrtest/internal/system"
)

// The rules in this file find tasks that were left unfinished, repeated, or reported late. See
// [clue] for what rules return.

// findUnmappedInput finds an input file for which Map never returned. It does not apply to code
// that splits the input in its own way.
//
// Example: the coordinator skips a task. The clue is
// "no call of Map for pg-grimm.txt has returned".
func (l jobLog) findUnmappedInput() []clue {
	for _, inv := range l.invocationsOf(system.OpMap) {
		if !slices.Contains(inputNames, inv.name) {
			return nil
		}
	}
	for _, file := range inputNames {
		if l.firstMapReturn(file) == 0 {
			item := workItem{function: system.OpMap, name: file}
			return l.describeUnfinished(item, contract.FactFileNeverMapped)
		}
	}
	return nil
}

// describeUnfinished says that an item was never completed, and who last attempted it, if anyone.
//
// Example: `no call of Reduce for "king" has returned` and `worker/1 calls Reduce for "king"`.
func (l jobLog) describeUnfinished(item workItem, fact contract.Fact) []clue {
	clues := []clue{{
		text:  contract.Say("no call of %s has returned", item.describe()),
		fact:  fact,
		quote: (*quoter).quoteWhyDone,
	}}
	attempt := findLast(l.invocations, func(inv invocation) bool { return inv.workItem == item })
	if attempt != nil {
		clues = append(clues, attempt.clue())
	}
	return clues
}

// findCallReturningAfter finds a call of Map or Reduce that was still outstanding at a given time.
//
// Example: a worker exits at 2 s. The clue is
// `worker/1 calls Reduce for "king", which returns at 4.1 s`.
func (l jobLog) findCallReturningAfter(at time.Duration) []clue {
	inv := findFirst(l.invocations, func(inv invocation) bool { return inv.returnedAt > at })
	if inv == nil {
		return nil
	}
	c := inv.clue()
	c.text = contract.Say("%s, which returns at %.1f s", c.text, inv.returnedAt.Seconds())
	c.quote = quoteNothing
	return []clue{c}
}

// findRepeatedCall finds the first call of function (Map or Reduce) that repeats the work of a
// worker that had been neither killed nor frozen.
//
// Example: the coordinator's timeout is too short. The clues are "worker/1 calls Map for
// pg-grimm.txt again" and "worker/0 is the first to call Map for pg-grimm.txt".
func (l jobLog) findRepeatedCall(function string) []clue {
	calls := l.invocationsOf(function)
	for i, repeat := range calls {
		first := findFirst(calls[:i], func(inv invocation) bool { return inv.name == repeat.name })
		if first == nil || l.hadFault(first.By, repeat.At) {
			continue
		}

		repeatClue := repeat.clue()
		repeatClue.text = contract.Say("calls %s again", repeat.describe())
		repeatClue.quote = func(q *quoter) { q.quoteWhyRepeated(repeat, *first) }

		firstClue := first.clue()
		firstClue.text = contract.Say("is the first to call %s", repeat.describe())
		firstClue.quote = quoteNothing
		return []clue{repeatClue, firstClue}
	}
	return nil
}

// hadFault reports whether p had been killed or frozen by the given time.
func (l jobLog) hadFault(p *system.Process, at time.Duration) bool {
	return slices.ContainsFunc(l.faults, func(f clue) bool { return f.By == p && f.At <= at })
}

// findLateReport finds the last [lateReport] that may have had an effect. It skips reports that
// the coordinator is known to have ignored, which only a traced run of instrumented code can show.
//
// Example: the coordinator counts a task twice. The clue is
// `worker/1 calls after its freeze: Report({"Task":3})`.
func (j *job) findLateReport() []clue {
	log := j.logSnapshot()
	if len(log.lateReports) == 0 {
		return nil
	}
	rpcs := j.rpcSnapshot()
	for _, report := range slices.Backward(log.lateReports) {
		if !j.hasIgnored(*rpcs.byNumber(report.callNumber)) {
			return []clue{report.clue}
		}
	}
	return nil
}
