package lab1

import (
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/mr/mrtest/internal/system"
)

// A quoter turns clues into leads, from which the kit finds the lines of a failure report.
type quoter struct {
	job   *job
	rpcs  rpcLog
	leads []sim.Lead
}

// leadsOf returns the leads of some clues, in their order. A last one is the line at which one of
// the clues' processes was last killed or frozen.
func (j *job) leadsOf(rpcs rpcLog, clues []clue) []sim.Lead {
	q := &quoter{job: j, rpcs: rpcs}
	for _, c := range clues {
		if c.quote != nil {
			c.quote(q)
		} else {
			q.quoteStep(c)
		}
	}
	fault := findLast(j.logSnapshot().faults, func(fault clue) bool {
		return slices.ContainsFunc(clues, func(c clue) bool { return c.By == fault.By })
	})
	if before := len(q.leads); fault != nil {
		q.quoteStep(*fault)
		if before > 0 && len(q.leads) > before {
			q.leads[before].IsMinor = true
		}
	}
	return q.leads
}

func (q *quoter) add(lead sim.Lead) {
	lead.Heading = q.job.shortenPaths(lead.Heading)
	q.leads = append(q.leads, lead)
}

// quoteStep quotes the line at which a clue's action happened.
func (q *quoter) quoteStep(c clue) {
	if line := readSourceLine(c.Step.Line()); c.By != nil && line.Code != "" {
		q.add(sim.Lead{Heading: contract.Join(" ", contract.Verbatim(c.By.Name), c.text),
			Span: sim.Span{Node: c.By.Name, To: c.At}, Line: line})
	}
}

// readSourceLine reads a line of the user's code. It has no text if the file is unreadable.
func readSourceLine(place system.Place) contract.SourceLine {
	line := contract.SourceLine{File: path.Base(place.File), Line: place.Line, Func: place.Func}
	text, _ := os.ReadFile(place.File)
	if lines := strings.Split(string(text), "\n"); place.Line >= 1 && place.Line <= len(lines) {
		line.Code = strings.TrimSpace(lines[place.Line-1])
	}
	return line
}

// handlingOf returns the span in which the coordinator has handled a call.
func (j *job) handlingOf(call system.Call) sim.Span {
	span := sim.Span{Node: j.coordinator.Name(), Goroutine: call.Goroutine, From: call.Began,
		To: call.Answered}
	if call.Answered == 0 {
		span.To = j.Now()
	}
	return span
}

// quoteHandler quotes how the coordinator handled a call. twin is a call that went well, or nil.
func (q *quoter) quoteHandler(call system.Call, twin *system.Call) {
	lead := sim.Lead{Span: q.job.handlingOf(call),
		Heading: contract.Say("the coordinator answered %s of %s", call.Name(), call.By.Name)}
	if call.Answered == 0 {
		lead.AtEnd = true
		lead.Heading = contract.Say("the coordinator has come this far with %s of %s",
			call.Name(), call.By.Name)
	} else if twin != nil && twin.Step.Method == call.Step.Method {
		lead.Twin = q.job.handlingOf(*twin)
	}
	if call.Began > 0 {
		q.add(lead)
	}
}

// quoteRequest quotes the answer to a request for a task, beside the last request before it that
// has led to a call of Map or Reduce. request may be nil.
func (q *quoter) quoteRequest(request *system.Call) {
	if request == nil {
		return
	}
	var twin *system.Call
	isEarlier := func(inv invocation) bool { return inv.At <= request.Sent }
	if inv := findLast(q.job.logSnapshot().invocations, isEarlier); inv != nil {
		twin = q.rpcs.taskRequestOf(*inv)
	}
	q.quoteHandler(*request, twin)
}

// quoteWithTask quotes how the clue's worker was given its task, and then the clue's own line.
func (q *quoter) quoteWithTask(c clue) {
	q.quoteRequest(q.rpcs.taskRequest(c.By, c.At, ""))
	q.quoteStep(c)
}

// quoteWhyRepeated quotes the second assignment of a task beside the first. If the task was not
// assigned twice, it quotes the worker instead.
func (q *quoter) quoteWhyRepeated(repeat, first invocation) {
	firstRequest, secondRequest := q.rpcs.taskRequestOf(first), q.rpcs.taskRequestOf(repeat)
	if firstRequest == nil || secondRequest == nil || firstRequest == secondRequest {
		q.quoteStep(repeat.clue())
		return
	}
	q.quoteHandler(*secondRequest, firstRequest)
}

// quoteWhyDone quotes why the coordinator declared the job done, if it did.
func (q *quoter) quoteWhyDone() {
	if j := q.job; j.isDone() {
		q.add(sim.Lead{Heading: contract.Say("Done returned true"), AtEnd: true,
			Span: sim.Span{Node: j.coordinator.Name(), From: j.doneAt, To: j.doneAt}})
	}
}

// quoteWhyWorkerExited quotes where a worker ended without an error, and the last reply to it.
func (q *quoter) quoteWhyWorkerExited(worker *system.Process, at time.Duration) {
	q.add(sim.Lead{Heading: contract.Say("%s ended here", worker.Name), AtEnd: true,
		Span: sim.Span{Node: worker.Name, To: at}})
	q.quoteRequest(q.rpcs.lastAnswered(worker, at))
}

// hasIgnored reports whether the coordinator is known to have answered a call without any effect.
func (j *job) hasIgnored(call system.Call) bool {
	isDuringCall := func(at time.Duration) bool { return call.Began <= at && at <= call.Answered }
	if call.Answered == 0 || slices.ContainsFunc(j.logSnapshot().coordinatorFileIO, isDuringCall) {
		return false
	}
	hasEffect, known := j.EffectOf(j.handlingOf(call))
	return known && !hasEffect
}
