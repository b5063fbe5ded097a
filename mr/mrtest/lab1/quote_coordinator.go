package lab1

import (
	"reflect"
	"runtime"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
	"6.824/mr/mrtest/internal/system"
)

// The rules in this file choose the lines of the coordinator's code that a [quoter] shows.

// quoteHandler quotes how the coordinator handled a call, and returns the chosen lines. If baseline
// is a call of the same method, it prefers the conditions whose outcomes differ between the two.
//
// Example: "if n < 0 {" was true for this task request, but false for the baseline.
func (q *quoter) quoteHandler(call system.Call, baseline *system.Call) []executedLine {
	lines := q.coordinator.handlerLines(call)
	var heading contract.Message
	if call.Answered == 0 {
		heading = contract.Say("the coordinator has come this far with %s of %s",
			call.Name(), call.By.Name)
		lines = lastN(lastExecutions(lines), 2)
	} else {
		var baselineLines []executedLine
		if baseline != nil && baseline.Step.Method == call.Step.Method {
			baselineLines = q.coordinator.handlerLines(*baseline)
		}
		heading = replyHeading(call)
		lines = summarize(lines, baselineLines)
	}

	if len(lines) == 0 {
		q.add(q.job.coordinator.Name(), heading, readSourceLine(q.job.locateMethod(call.Name())))
		return nil
	}
	q.addCoordinatorLines(heading, lines)
	return lines
}

func replyHeading(call system.Call) contract.Message {
	return contract.Say("the coordinator answered %s of %s, at %s",
		call.Name(), call.By.Name, trace.ShortStamp(call.Answered))
}

// locateMethod returns the first line of the coordinator's named method, or the zero Place.
func (j *job) locateMethod(name string) system.Place {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.finisher == nil {
		return system.Place{}
	}
	method, ok := reflect.TypeOf(j.finisher).MethodByName(name)
	if !ok {
		return system.Place{}
	}
	function := runtime.FuncForPC(method.Func.Pointer())
	if function == nil {
		return system.Place{}
	}
	file, line := function.FileLine(function.Entry())
	return system.Place{File: file, Line: line, Func: name}
}

// quoteLastWrite quotes the coordinator's last matching write, with the condition that preceded
// it. It reports whether there was such a write.
//
// Example: "if c.left == 0 {" and "c.phase = Reduce".
func (q *quoter) quoteLastWrite(matches func(executedLine) bool) bool {
	for i, line := range slices.Backward(q.coordinator.lines) {
		if isWrite(line) && matches(line) {
			q.quoteWrite(line, q.coordinator.lines[:i])
			return true
		}
	}
	return false
}

// quoteWrite quotes a write, and the last of the earlier lines that is a condition in the same
// handler call. Outside of handlers, the condition must be from the same goroutine and instant.
func (q *quoter) quoteWrite(write executedLine, earlier []executedLine) {
	if q.hasQuoted(write.SourceLine) {
		return
	}
	conditions := filter(earlier, func(line executedLine) bool {
		isSameContext := line.Goroutine == write.Goroutine && line.call == write.call
		isRecent := line.call != nil || line.At == write.At
		return isCondition(line) && isSameContext && isRecent
	})

	heading := contract.Say("the coordinator changed %s outside of its handlers, at %s",
		write.Writes, trace.ShortStamp(write.At))
	if write.call != nil {
		heading = contract.Say("the coordinator changed %s for %s of %s, at %s",
			write.Writes, write.call.Name(), write.call.By.Name, trace.ShortStamp(write.At))
	}
	q.addCoordinatorLines(heading, append(lastN(conditions, 1), write))
}

// lastGrantedRequest returns the task request behind the last call of Map or Reduce up to the given
// time, or nil. It serves as a baseline for [quoter.quoteHandler].
func (q *quoter) lastGrantedRequest(at time.Duration) *system.Call {
	for _, inv := range slices.Backward(q.job.logSnapshot().invocations) {
		if inv.At <= at {
			return q.rpcs.taskRequestOf(inv)
		}
	}
	return nil
}

// quoteWhyRepeated quotes why a task ran twice. It shows what a background goroutine changed
// between the two assignments, and then the second assignment. If the task was not assigned twice,
// it quotes the worker instead.
//
// Example: "c.tasks[n] = idle" in a timer, and "c.tasks[n] = running" in the handler.
func (q *quoter) quoteWhyRepeated(repeat, first invocation) {
	firstRequest := q.rpcs.taskRequestOf(first)
	secondRequest := q.rpcs.taskRequestOf(repeat)
	if firstRequest == nil || secondRequest == nil || firstRequest == secondRequest {
		q.quoteLastCondition(repeat.By, repeat.At)
		q.quoteStep(repeat.clue())
		return
	}
	q.quoteLastWrite(func(write executedLine) bool {
		isBetween := firstRequest.Answered < write.At && write.At <= secondRequest.Answered
		return isBetween && q.coordinator.isBackground(write)
	})
	q.quoteHandler(*secondRequest, firstRequest)
}

// quoteWhyReduceBegan quotes why the clue's worker was given a reduce task. It shows the last write
// to a field that the handler tested, then the handler, and then the clue's own line.
//
// Example: "c.phase = Reduce" in an earlier call, and "if c.phase == Map {" in this one.
func (q *quoter) quoteWhyReduceBegan(c clue) {
	if request := q.rpcs.taskRequest(c.By, c.At, ""); request != nil {
		tested := namesIn(filter(q.coordinator.handlerLines(*request), isCondition))
		q.quoteLastWrite(func(write executedLine) bool {
			isEarlier := write.At <= request.Answered && write.call != request
			return isEarlier && slices.Contains(tested, write.Writes)
		})
		q.quoteHandler(*request, q.lastGrantedRequest(request.Sent))
	}
	q.quoteStep(c)
}

// quoteWhyNoTask quotes why a request brought a worker no task. It shows the handler, and the last
// write to a field that the handler tested. Writes of the main goroutine, which initializes the
// fields, do not count.
//
// Example: "if c.running > 0 {" in this call, and "c.running++" in an earlier one.
func (q *quoter) quoteWhyNoTask(request system.Call) {
	handlerLines := q.quoteHandler(request, q.lastGrantedRequest(request.Sent))
	tested := namesIn(filter(handlerLines, isCondition))
	q.quoteLastWrite(func(write executedLine) bool {
		isOutsideMain := write.call != nil || q.coordinator.isBackground(write)
		return isOutsideMain && write.At < request.Began && slices.Contains(tested, write.Writes)
	})
}

// quoteWhyNotReassigned quotes why the task that a request obtained was never handed out again. It
// shows what a background goroutine did when the task timed out (or else the last that any did),
// and the write that assigned the task. request may be nil.
//
// Example: "if c.tasks[n] == idle {" was false in a timer, after "c.tasks[n] = running".
func (q *quoter) quoteWhyNotReassigned(request *system.Call) {
	if request == nil {
		return
	}
	background := filter(q.coordinator.lines, func(line executedLine) bool {
		isRelevant := isCondition(line) || isWrite(line)
		return isRelevant && q.coordinator.isBackground(line) && line.At > request.Answered
	})
	if len(background) > 0 {
		deadline := request.Answered + taskTimeout
		timer := findFirst(background, func(line executedLine) bool { return line.At >= deadline })
		if timer == nil {
			timer = &background[len(background)-1]
		}
		timerLines := filter(background, func(line executedLine) bool {
			return line.Goroutine == timer.Goroutine && line.At == timer.At
		})
		elapsed := timer.At - request.Answered
		heading := contract.Say("the coordinator, outside of its handlers, "+
			"%.1f s after that reply to %s", elapsed.Seconds(), request.By.Name)
		q.addCoordinatorLines(heading, summarize(timerLines, nil))
	}

	writes := filter(q.coordinator.handlerLines(*request), isWrite)
	q.addCoordinatorLines(replyHeading(*request), lastN(writes, 1))
}

// quoteWhyDone quotes why the coordinator declared the job done, if it did. It shows the deciding
// line of Done, and the last write to a field that Done mentions. Without such a write, it shows
// the last write that was not part of a task request.
//
// Example: "return c.phase == Exit" in Done, and "c.phase = Exit" in a handler.
func (q *quoter) quoteWhyDone() {
	if !q.job.isDone() {
		return
	}
	doneAt := q.job.doneAt
	doneLines := filter(q.coordinator.lines, func(line executedLine) bool {
		return line.At == doneAt && line.Goroutine == q.coordinator.mainGoroutine
	})
	deciding := filter(doneLines, isCondition)
	if len(deciding) == 0 { // quote the return statement of Done, and not a helper's line
		deciding = filter(doneLines, func(line executedLine) bool { return line.Func == "Done" })
	}
	heading := contract.Say("Done returned true, at %s", trace.ShortStamp(doneAt))
	q.addCoordinatorLines(heading, lastN(deciding, 1))

	mentioned := namesIn(doneLines)
	found := q.quoteLastWrite(func(write executedLine) bool {
		return write.At <= doneAt && slices.Contains(mentioned, write.Writes)
	})
	if found {
		return
	}
	q.quoteLastWrite(func(write executedLine) bool {
		isInTaskRequest := write.call != nil && q.rpcs.assignsTasks[write.call.Step.Method]
		return write.At <= doneAt && !isInTaskRequest
	})
}
