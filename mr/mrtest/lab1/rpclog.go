package lab1

import (
	"math"
	"slices"
	"strings"
	"time"

	"6.824/mr/mrtest/internal/system"
)

// An rpcLog is a snapshot of a job's RPCs. Each user designs their own protocol, so the log has to
// infer which RPCs are task requests, that is, ask the coordinator for a task.
type rpcLog struct {
	calls []system.Call
	// assignsTasks is true for the methods that appear to hand out tasks. A method qualifies if
	// a reply names an input file, or if it has more distinct replies than yes and no.
	assignsTasks map[string]bool
}

// rpcSnapshot returns the RPCs that have been sent so far.
func (j *job) rpcSnapshot() rpcLog {
	log := rpcLog{calls: j.system.Calls(), assignsTasks: map[string]bool{}}
	distinctReplies := map[string][]string{}
	for _, call := range log.calls {
		method := call.Step.Method
		isKnownReply := slices.Contains(distinctReplies[method], call.Reply)
		if log.assignsTasks[method] || call.Answered == 0 || isKnownReply {
			continue
		}
		distinctReplies[method] = append(distinctReplies[method], call.Reply)
		namesInput := inputNamedIn(call.Reply) != ""
		log.assignsTasks[method] = namesInput || len(distinctReplies[method]) > 2
	}
	return log
}

// inputNamedIn returns an input file that a reply names, or "". For example, it returns
// "pg-grimm.txt" for `{"File":"../pg-grimm.txt"}`.
func inputNamedIn(reply string) string {
	for _, file := range inputNames {
		if strings.Contains(reply, file) {
			return file
		}
	}
	return ""
}

// byNumber returns the call with the given [system.Call.Number].
func (l rpcLog) byNumber(number int) *system.Call { return &l.calls[number-1] }

// lastAnswered returns the last call of p that had been answered by the given time, or nil.
func (l rpcLog) lastAnswered(p *system.Process, at time.Duration) *system.Call {
	return findLast(l.calls, func(call system.Call) bool { return wasAnswered(call, p, at) })
}

// wasAnswered reports whether call was sent by p, and had been answered by the given time.
func wasAnswered(call system.Call, p *system.Process, at time.Duration) bool {
	return call.By == p && call.Answered > 0 && call.Answered <= at
}

// taskRequest returns the call that most likely gave p the task that it had at the given time. It
// returns nil if p had received no reply yet. inputFile is the file that p was mapping, or "".
func (l rpcLog) taskRequest(p *system.Process, at time.Duration, inputFile string) *system.Call {
	if inputFile != "" {
		request := findLast(l.calls, func(call system.Call) bool {
			return wasAnswered(call, p, at) && inputNamedIn(call.Reply) == inputFile
		})
		if request != nil {
			return request
		}
	}

	request := findLast(l.calls, func(call system.Call) bool {
		return wasAnswered(call, p, at) && l.assignsTasks[call.Step.Method]
	})
	if request != nil {
		return request
	}
	return l.lastAnswered(p, at)
}

// taskRequestOf returns the task request that led to a call of Map or Reduce, or nil.
func (l rpcLog) taskRequestOf(inv invocation) *system.Call {
	return l.taskRequest(inv.By, inv.At, inv.inputFile())
}

// taskRequestForClue returns the task request that a report shows with a clue, or nil.
func (l rpcLog) taskRequestForClue(c clue) *system.Call {
	if c.textHasRPC {
		return nil
	}
	if c.isKill {
		// Include later replies: the coordinator may assign a task to a worker that just died.
		return l.taskRequest(c.By, math.MaxInt64, "")
	}
	return l.taskRequest(c.By, c.At, c.inputFile)
}
