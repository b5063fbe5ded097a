package lab1

import (
	"runtime"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/mr/mrtest/internal/system"
)

// A failureScope says whether a failure would also fail the course's own test.
type failureScope int

const (
	beyondCourse failureScope = iota // only this suite detects the failure
	inCourse                         // the course's test would fail too
)

// inCourseSince returns the scope of a check that the course's tests have made since a given year.
func (j *job) inCourseSince(year int) failureScope {
	if j.suite.Since(year) {
		return inCourse
	}
	return beyondCourse
}

// reportFailure reports that a check has failed. text says what is wrong, and the clues say why,
// with the most likely cause first.
//
// For the first failure of a traced run, reportFailure also quotes the user's code and adds the
// clues to the report's timeline. Later failures are usually consequences of the first.
func (j *job) reportFailure(check sim.Check, scope failureScope, text contract.Message,
	clues ...clue) {
	clues = j.selectClues(clues)
	isFirstFailure := !j.hasFailed.Swap(true)
	if scope == inCourse {
		check = check.Citing("course lab 1")
	} else {
		check = check.Citing("MapReduce §3.3")
	}
	rpcs := j.rpcSnapshot()
	description, taskRequests := describeFailure(text, clues, rpcs)
	breach := sim.Breach{Course: scope == inCourse, What: j.shortenPaths(description)}
	if c := findFirst(clues, func(c clue) bool { return c.fact.Name != "" }); c != nil {
		breach.Finding = c.fact.Name
	}

	if isFirstFailure && j.Traced() {
		for _, call := range taskRequests {
			reply := contract.Say("answers %s of %s: %s", call.Name(), call.By.Name,
				describeReply(call.Reply))
			j.addToTimeline(j.coordinator.Name(), call.Answered, reply)
		}
		for _, c := range clues {
			j.publishClue(c)
		}
		breach.Leads = j.leadsOf(rpcs, clues)
	}
	if len(breach.Leads) > 0 {
		breach.Server = breach.Leads[0].Span.Node
	}
	j.FailWith(check, breach)
}

// failCourseTest reports a failure of the course's test. Like t.Fatal, it does not return.
func (j *job) failCourseTest(check sim.Check, text contract.Message, clues ...clue) {
	j.reportFailure(check, inCourse, text, clues...)
	runtime.Goexit()
}

// describeFailure returns text followed by one line per clue. It also returns the RPCs that gave
// the clues' workers their tasks. The description shows the reply to the first of those RPCs.
func describeFailure(text contract.Message, clues []clue, rpcs rpcLog) (
	description contract.Message, taskRequests []system.Call) {
	lines := []contract.Message{text}
	for _, c := range clues {
		line := c.sentence()
		if c.By != nil {
			line = contract.Say("at %s, %s", trace.ShortStamp(c.At), line)
		}
		lines = append(lines, line)

		request := rpcs.taskRequestForClue(c)
		if request == nil || slices.Contains(taskRequests, *request) {
			continue
		}
		if len(taskRequests) == 0 {
			lines = append(lines, contract.Say("its %s was answered at %s: %s", request.Name(),
				trace.ShortStamp(request.Answered), describeReply(request.Reply)))
		}
		taskRequests = append(taskRequests, *request)
	}
	return contract.Join("\n", lines...), taskRequests
}

// maxActionClues limits the clues in a report. Clues about the whole job and about the workers'
// final states do not count toward the limit.
const maxActionClues = 2

// selectClues drops duplicates and the clues beyond maxActionClues. If no remaining clue is about
// a worker, it adds the state of one worker.
func (j *job) selectClues(clues []clue) []clue {
	var selected []clue
	numActions := 0
	for _, c := range clues {
		if slices.ContainsFunc(selected, c.duplicates) {
			continue
		}
		if c.By != nil && !c.isWorkerState {
			if numActions == maxActionClues {
				continue
			}
			numActions++
		}
		selected = append(selected, c)
	}

	if slices.ContainsFunc(selected, func(c clue) bool { return j.isWorker(c.By) }) {
		return selected
	}
	if states := j.describeWorkers(); len(states) > 0 {
		selected = append(selected, states[0])
	}
	return selected
}

// publishClue adds a clue to the timeline, and records its fact in the trace, from which the lab
// command chooses hints.
func (j *job) publishClue(c clue) {
	if c.fact.Name != "" {
		sentence := j.shortenPaths(c.sentence())
		// The event has no Node, so that the facts stay in the order of the clues.
		j.Record(sim.Event{
			Kind:    trace.Shown,
			Text:    trace.Found + c.fact.Name,
			N:       uint64(c.At),
			State:   sentence.String(),
			Words:   &sentence,
			Finding: c.fact.Name,
		})
	}
	if c.By != nil && !c.isInTimeline {
		j.addToTimeline(c.By.Name, c.At, c.textWithPlace())
	}
}

// addToTimeline inserts a line into the report's timeline. The time may be in the past. The line
// precedes any fault that happened at the same instant.
func (j *job) addToTimeline(machine string, at time.Duration, text contract.Message) {
	text = j.shortenPaths(text)
	j.Record(sim.Event{
		Kind:  trace.Shown,
		Node:  machine,
		Text:  trace.Steered,
		N:     uint64(at),
		State: text.String(),
		Words: &text,
	})
}

// shortenPaths makes the paths in a message relative to the workers' directory. For example,
// "/home/student/6.5840/src/main/mr-tmp/mr-3-7" becomes "mr-3-7".
func (j *job) shortenPaths(m contract.Message) contract.Message {
	m.Text = strings.ReplaceAll(m.Text, j.workDirPath+"/", "")
	m.Args = slices.Clone(m.Args)
	for i, arg := range m.Args {
		m.Args[i] = j.shortenPaths(arg)
	}
	return m
}
