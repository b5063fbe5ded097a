package sim

import (
	"cmp"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/anishathalye/porcupine"

	"6.824/labrpc/labtest/internal/stalls"
	"6.824/labrpc/labtest/linear"
	"6.824/labrpc/labtest/trace"
)

// CountOperations names the counter of the clients' operations that were answered.
const CountOperations = "operations"

// A History records the calls and answers of concurrent clients, in virtual time. After the run,
// package linear checks that the history is linearizable. That means that each operation
// appears to take effect at a single instant between its call and its return. The run also fails
// if this check times out.
type History struct {
	w       *World
	model   porcupine.Model
	timeout time.Duration // the real time that the check may take

	mu     sync.Mutex
	ops    []*linear.Operation
	calls  map[int]uint64 // the number of operations that each client has invoked
	closed bool

	undecided bool // whether the check timed out

	// answerMarks holds the position of each answer in the log of executed source lines, so that a
	// report can quote the code behind a wrong answer. It is filled only in a traced run.
	answerMarks map[*linear.Operation]stalls.Mark
}

// A moment is a point in a run: a virtual time, and an event number that breaks ties.
type moment = linear.Moment

// moment returns the current moment.
func (w *World) moment() moment {
	w.rec.mu.Lock()
	defer w.rec.mu.Unlock()
	if w.sched.freeRun { // A [FreeRun] records no events, so advance the number here.
		w.rec.seq++
	}
	return moment{At: w.Now(), Seq: w.rec.seq}
}

// defaultCheckTime is the real time that the check of a history may take by default.
const defaultCheckTime = time.Minute

// NewHistory returns an empty history, which is checked against model after the run. The check
// takes time exponential in the number of concurrent operations in each partition of the model. To
// keep it fast, use [linear.Registers] for independent keys, and let the inputs of reads implement
// [linear.ReadOnly].
//
// A history without any answered operation proves nothing, so at least one of the seeds that the
// scenario runs by default must produce an answer.
func NewHistory(w *World, model porcupine.Model) *History {
	h := &History{w: w, model: model, timeout: cmp.Or(w.config.CheckTime, defaultCheckTime),
		calls: map[int]uint64{}, answerMarks: map[*linear.Operation]stalls.Mark{}}
	w.addFinalCheck(h.checkLinearizable)
	w.checker.histories = append(w.checker.histories, h)
	w.AtLeastOverall(CountOperations, 1)
	return h
}

// Invoke records that a client begins an operation. Clients are numbered from 0, and each may have
// only one operation in progress. Call done with the answer, or with linear.Unknown{} if the
// client gives up. In that case, or if done is never called, the operation stays open: it may or
// may not take effect. If the run has ended, done exits the calling goroutine.
//
// The call and the answer are recorded as the events "invoke" and "return", and [CountOperations]
// counts the answers. Neither input nor output may be modified afterwards.
//
// Reports format input and output with %+v. To show them differently, give the input a method
// DescribeCall() string, as in `Get("x")`, and optionally DescribeResult(output any) string, which
// returns "" if the operation has no result.
func (h *History) Invoke(client int, input any) (done func(output any)) {
	op := &linear.Operation{Client: client, Input: input, Call: h.w.moment()}
	h.mu.Lock()
	// Number operations per client: a global sequence would depend on the Go scheduler.
	n := h.calls[client]
	op.N = n
	h.calls[client]++
	if !h.closed {
		h.ops = append(h.ops, op)
	}
	h.mu.Unlock()
	name := linear.ClientName(client)
	h.w.Record(Event{Kind: trace.KindInvoke, Node: name, N: n, State: input})
	h.w.setPendingOperation(op)
	return func(output any) {
		h.w.setPendingOperation(nil)
		if h.w.rec.isClosed() {
			runtime.Goexit()
		}
		if h.w.scriptIsStopped() { // Record the answer before stopping the client.
			defer h.w.ExitIfOver()
		}
		h.w.Record(Event{Kind: trace.KindReturn, Node: name, N: n, State: output})
		if _, open := output.(linear.Unknown); open {
			return
		}
		h.mu.Lock()
		defer h.mu.Unlock()
		if next := h.calls[client]; next != n+1 {
			h.w.FailCheck(checkSequentialClient,
				"%s has called its operation %d before operation %d (%+v) returned. Give each "+
					"goroutine a client number of its own.", name, next-1, n, input)
		}
		if !op.Answered && !h.closed {
			op.Answered = true
			op.Output = output
			op.Return = h.w.moment()
			h.w.Count(CountOperations)
			if h.w.Traced() {
				h.answerMarks[op] = h.w.journalMark()
			}
		}
	}
}

// Close ends the history early: open operations stay open, and later ones are ignored. Close has
// no effect if the user added faults and the suite's standard clients ([World.OnLoad]) will run
// after the scenario, since their operations must be checked too.
func (h *History) Close() {
	h.mu.Lock()
	moreClientsFollow := h.w.added != nil && h.w.added.startLoad != nil
	h.closed = !moreClientsFollow
	h.mu.Unlock()
}

// checkLinearizable returns a violation if the history is not linearizable or the check times out,
// and otherwise nil. It needs real time, so it must be called outside of the synctest bubble.
func (h *History) checkLinearizable() *Violation {
	h.mu.Lock()
	defer h.mu.Unlock()
	verdict := linear.Judge(h.model, h.ops, h.timeout)
	if verdict.What.IsZero() { // What describes the failure, if there is one.
		return nil
	}
	v := h.w.newViolation(CheckLinearizable, verdict.What)
	v.Failure.Undecided = verdict.Undecided
	h.undecided = verdict.Undecided
	if verdict.Wrong != nil { // Wrong is the operation with the impossible answer.
		v.Blamed = []*linear.Operation{verdict.Wrong}
	}
	if returned, traced := h.answerMarks[verdict.Wrong]; traced {
		v.At = verdict.Wrong.Return.At
		h.w.addQuotes(v, CheckLinearizable, returned, Breach{})
	}
	return v
}

// Blame links the next reported violation to the latest operation whose input contains value. The
// value should be unique in the run. The timeline in the report then always includes that
// operation's call and answer.
func (w *World) Blame(value string) {
	for _, h := range w.checker.histories {
		if op := h.lastContaining(value); op != nil {
			w.mu.Lock()
			w.checker.blamed = append(w.checker.blamed, op)
			w.mu.Unlock()
		}
	}
}

// takeBlamed returns and clears the operations selected by [World.Blame].
func (w *World) takeBlamed() (ops []*linear.Operation) {
	w.mu.Lock()
	defer w.mu.Unlock()
	ops, w.checker.blamed = w.checker.blamed, nil
	return ops
}

// lastContaining returns the latest operation whose input, formatted with %+v, contains text. It
// returns nil if there is none, or if text is empty.
func (h *History) lastContaining(text string) *linear.Operation {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, op := range slices.Backward(h.ops) {
		if text != "" && strings.Contains(fmt.Sprintf("%+v", op.Input), text) {
			return op
		}
	}
	return nil
}
