package lab1

import (
	"cmp"
	"regexp"
	"slices"
	"time"

	"6.824/mr/mrtest/internal/system"
)

// A coordinatorTrace is the sequence of source lines that the coordinator has executed. It has
// lines only in a traced run of code that the lab command has instrumented.
type coordinatorTrace struct {
	lines         []executedLine
	mainGoroutine int             // the goroutine that calls MakeCoordinator and Done
	fileIO        []time.Duration // when the coordinator began to read or change files
}

// traceCoordinator returns the coordinator's trace, with each line linked to the RPC whose handler
// executed it.
func (j *job) traceCoordinator(rpcs rpcLog) coordinatorTrace {
	// Goroutine numbers are reused, so each number has a queue of calls, ordered by start time.
	queues := map[int][]*system.Call{}
	for i, call := range rpcs.calls {
		if call.Began > 0 {
			queues[call.Goroutine] = append(queues[call.Goroutine], &rpcs.calls[i])
		}
	}
	for _, queue := range queues {
		slices.SortFunc(queue,
			func(a, b *system.Call) int { return cmp.Compare(a.Began, b.Began) })
	}

	var lines []executedLine
	for _, executed := range j.ExecutedLines(j.coordinator.Name()) {
		line := executedLine{ExecutedLine: executed}
		queue := queues[line.Goroutine]
		for len(queue) > 0 && queue[0].Answered > 0 && queue[0].Answered < line.At {
			queue = queue[1:]
		}
		queues[line.Goroutine] = queue
		if len(queue) > 0 && queue[0].Began <= line.At {
			line.call = queue[0]
		}
		lines = append(lines, line)
	}
	return coordinatorTrace{
		lines:         lines,
		mainGoroutine: int(j.mainGoroutine.Load()),
		fileIO:        j.logSnapshot().coordinatorFileIO,
	}
}

// isBackground reports whether a line was executed by neither an RPC handler nor the main
// goroutine, but for example by a timer.
func (t coordinatorTrace) isBackground(line executedLine) bool {
	return line.call == nil && line.Goroutine != t.mainGoroutine
}

// handlerLines returns the lines that handled a call. A handler that has no conditions or writes
// of its own presumably passed the request to a background goroutine, whose lines are then added.
func (t coordinatorTrace) handlerLines(call system.Call) []executedLine {
	lines := filter(t.lines, func(line executedLine) bool { return line.isInHandlerOf(call) })
	if slices.ContainsFunc(lines, isCondition) || slices.ContainsFunc(lines, isWrite) {
		return lines
	}
	return t.handlerAndBackgroundLines(call)
}

// handlerAndBackgroundLines returns the lines of a call's handler, and the lines that background
// goroutines executed in the instant of the reply.
func (t coordinatorTrace) handlerAndBackgroundLines(call system.Call) []executedLine {
	return filter(t.lines, func(line executedLine) bool {
		mayBeDelegated := t.isBackground(line) && line.At == call.Answered
		return line.isInHandlerOf(call) || mayBeDelegated
	})
}

// signalStatement matches statements that have an effect without writing a field:
// "c.finished <- id", "close(task.done)" and "c.pending.Done()".
var signalStatement = regexp.MustCompile(`<-|\bclose\(|\.Done\(\)`)

// hasIgnored reports whether the coordinator is known to have answered a call without any effect.
// That is the case if it evaluated conditions, but wrote no field, used no file, and signaled no
// other goroutine after a condition.
func (t coordinatorTrace) hasIgnored(call system.Call) bool {
	isDuringCall := func(at time.Duration) bool { return call.Began <= at && at <= call.Answered }
	if call.Answered == 0 || slices.ContainsFunc(t.fileIO, isDuringCall) {
		return false
	}
	lines := t.handlerAndBackgroundLines(call)
	firstCondition := slices.IndexFunc(lines, isCondition)
	if firstCondition < 0 || slices.ContainsFunc(lines, isWrite) {
		return false
	}
	return !slices.ContainsFunc(lines[firstCondition:], func(line executedLine) bool {
		return line.isInHandlerOf(call) && signalStatement.MatchString(line.Code)
	})
}
