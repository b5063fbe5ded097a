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

// History records what concurrent clients called and were answered, in virtual time. When the run
// is over, porcupine decides whether it is linearizable: whether each operation can be given an
// instant between its call and its return at which it takes effect. Not to decide in time is a
// failure.
type History struct {
	w        *World
	model    porcupine.Model
	patience time.Duration // real time for the check

	mu     sync.Mutex
	ops    []*linear.Operation
	calls  map[int]uint64 // per client, how many it has made
	closed bool

	undecided bool // the check has run out of time

	returns map[*linear.Operation]stalls.Mark // where each answer lies in a traced run's journal
}

// A moment is a point of the run.
type moment = linear.Moment

// moment returns the present point of the run.
func (w *World) moment() moment {
	w.rec.mu.Lock()
	defer w.rec.mu.Unlock()
	if w.sched.free { // no event tells the moments of one instant apart
		w.rec.seq++
	}
	return moment{At: w.Now(), Seq: w.rec.seq}
}

// historyPatience is the real time that the check of a history may take by default.
const historyPatience = time.Minute

// NewHistory begins a history, to be checked against model after the run. The check takes time
// exponential in the number of concurrent operations per partition. So use [linear.Registers] for
// independent keys, and let the inputs of reads implement [linear.ReadOnly].
//
// A history without an answer proves nothing. That is fine in one run of many; in all of them it
// makes the scenario vacuous.
func NewHistory(w *World, model porcupine.Model) *History {
	h := &History{w: w, model: model, patience: cmp.Or(w.config.CheckTime, historyPatience),
		calls: map[int]uint64{}, returns: map[*linear.Operation]stalls.Mark{}}
	w.addFinalCheck(h.failure)
	w.checker.histories = append(w.checker.histories, h)
	w.AtLeastOverall(CountOperations, 1)
	return h
}

// Invoke notes that a client (a number from 0; one operation at a time) calls an operation. Call
// done with the answer when it comes. A client that gives up calls done(linear.Unknown{}), as in
// the example: then, or if done is never called, the operation stays open. After the run done does
// not return: see [World.ExitIfOver]. Call and answer are in the record as events "invoke" and
// "return", and [CountOperations] counts answers. Input and output must not be modified
// afterwards.
func (h *History) Invoke(client int, input any) (done func(output any)) {
	op := &linear.Operation{Client: client, Input: input, Call: h.w.moment()}
	h.mu.Lock()
	n := h.calls[client] // per client: in one step clients call in any order
	op.N = n
	h.calls[client]++
	if !h.closed {
		h.ops = append(h.ops, op)
	}
	h.mu.Unlock()
	name := linear.ClientName(client)
	h.w.Record(Event{Kind: trace.KindInvoke, Node: name, N: n, State: input})
	h.w.noteWait(op)
	return func(output any) {
		h.w.noteWait(nil)
		if h.w.rec.isClosed() {
			runtime.Goexit()
		}
		if h.w.scriptIsStopped() { // the answer counts, but a client of the script ends here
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
				h.returns[op] = h.w.mark()
			}
		}
	}
}

// Close ends the history here: open operations stay open, and later ones don't count. Otherwise
// the history ends with the run, as it always does if the load of [World.OnLoad] is to follow.
func (h *History) Close() {
	h.mu.Lock()
	h.closed = h.w.added == nil || h.w.added.startLoad == nil
	h.mu.Unlock()
}

// failure returns why the history is not linearizable, nil if it is. It must be called
// outside of the bubble.
func (h *History) failure() *Violation {
	h.mu.Lock()
	defer h.mu.Unlock()
	verdict := linear.Judge(h.model, h.ops, h.patience)
	if verdict.What.IsZero() {
		return nil
	}
	v := h.w.newViolation(CheckLinearizable, verdict.What)
	v.Failure.Undecided, h.undecided = verdict.Undecided, verdict.Undecided
	if verdict.Wrong != nil {
		v.Blamed = []*linear.Operation{verdict.Wrong}
	}
	if returned, traced := h.returns[verdict.Wrong]; traced {
		v.At = verdict.Wrong.Return.At
		h.w.addQuotes(v, CheckLinearizable, returned, Breach{})
	}
	return v
}

// Blame says that the violation which the caller is about to report concerns the write of a value
// that is unique in the run. The report's story then keeps the call and the answer of the latest
// operation whose input has that value.
func (w *World) Blame(value string) {
	for _, h := range w.checker.histories {
		if op := h.lastWith(value); op != nil {
			w.mu.Lock()
			w.checker.blamed = append(w.checker.blamed, op)
			w.mu.Unlock()
		}
	}
}

// takeBlamed returns the operations that were blamed since the last violation.
func (w *World) takeBlamed() (ops []*linear.Operation) {
	w.mu.Lock()
	defer w.mu.Unlock()
	ops, w.checker.blamed = w.checker.blamed, nil
	return ops
}

// lastWith returns the latest operation whose input prints with a text in it, or nil.
func (h *History) lastWith(text string) *linear.Operation {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, op := range slices.Backward(h.ops) {
		if text != "" && strings.Contains(fmt.Sprintf("%+v", op.Input), text) {
			return op
		}
	}
	return nil
}
