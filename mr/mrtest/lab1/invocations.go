package lab1

import (
	"path"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/mr/mrtest/internal/system"
)

// A workItem is an input file to map, or a key to reduce.
type workItem struct {
	function string // system.OpMap or system.OpReduce
	name     string // the file's name, or the key
}

// describe formats the item as in `Map for pg-grimm.txt` or `Reduce for "king"`.
func (w workItem) describe() contract.Message {
	if w.function == system.OpMap {
		return contract.Say("Map for %.60s", w.name)
	}
	return contract.Say("Reduce for %.60q", w.name)
}

// inputFile returns the name of the file to map, or "" if the item is a key.
func (w workItem) inputFile() string {
	if w.function == system.OpMap {
		return w.name
	}
	return ""
}

// An invocation is the record of one call of the application's Map or Reduce.
type invocation struct {
	system.Action
	workItem
	returnedAt time.Duration // 0 until the call returns
	numValues  int           // the number of values that Reduce received
	outputLine string        // the line that Reduce's result should become, such as "king 7"
}

// clue returns a clue such as "worker/1 calls Map for pg-grimm.txt".
func (inv invocation) clue() clue {
	text := contract.Say("calls %s", inv.describe())
	return clue{Action: inv.Action, inputFile: inv.inputFile(), text: text}
}

// spans reports whether the call began no later than at, and returned after it.
func (inv invocation) spans(at time.Duration) bool { return inv.At <= at && at < inv.returnedAt }

// identifyInput returns the name of the input file that was passed to Map. It goes by the contents
// if possible, because the code under test may pass any name.
func (j *job) identifyInput(file, contents string) string {
	if i := slices.Index(j.inputTexts, contents); i >= 0 {
		return inputNames[i]
	}
	return path.Base(file)
}

// recordInvocation records the start of a call of Map or Reduce for the named file or key. It
// returns the index to pass to recordReturn.
func (j *job) recordInvocation(p *system.Process, step system.Step, name string, values int) int {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.log.invocations = append(j.log.invocations, invocation{
		Action:    system.Action{By: p, Step: step, At: j.Now()},
		workItem:  workItem{function: step.Op, name: name},
		numValues: values,
	})
	return len(j.log.invocations) - 1
}

// recordReturn records that a call of Map or Reduce has returned. outputLine is "" for Map.
func (j *job) recordReturn(index int, outputLine string) {
	j.mu.Lock()
	defer j.mu.Unlock()
	inv := &j.log.invocations[index]
	inv.returnedAt = j.Now()
	inv.outputLine = outputLine
	if !j.log.completedItems[inv.workItem] {
		j.log.completedItems[inv.workItem] = true
		j.lastProgressAt.Store(j.Now())
	}
}

// invocationsOf returns the calls of one function, which is system.OpMap or system.OpReduce.
func (l jobLog) invocationsOf(function string) []invocation {
	return filter(l.invocations, func(inv invocation) bool { return inv.function == function })
}

// repeatedCalls returns how many calls of a function were for a file or key that has had one
// before.
func (l jobLog) repeatedCalls(function string) int {
	calls := l.invocationsOf(function)
	items := map[workItem]bool{}
	for _, inv := range calls {
		items[inv.workItem] = true
	}
	return len(calls) - len(items)
}

// invocationBefore returns the last call that the action's process began before the action, or nil.
func (l jobLog) invocationBefore(action system.Action) *invocation {
	return findLast(l.invocations, func(inv invocation) bool {
		return inv.By == action.By && inv.At <= action.At
	})
}

// firstMapReturn returns the time at which Map first returned for a file, or 0 if it never did.
func (l jobLog) firstMapReturn(file string) time.Duration {
	var first time.Duration
	for _, inv := range l.invocations {
		if inv.inputFile() != file || inv.returnedAt == 0 {
			continue
		}
		if first == 0 || inv.returnedAt < first {
			first = inv.returnedAt
		}
	}
	return first
}

// fileMappedAfter returns an input file for which Map first returned later than at, or "".
func (l jobLog) fileMappedAfter(at time.Duration) string {
	for _, file := range inputNames {
		if l.firstMapReturn(file) > at {
			return file
		}
	}
	return ""
}
