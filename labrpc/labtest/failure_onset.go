package labtest

import (
	"cmp"
	"reflect"
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/linear"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
)

// An onset is a time at which a run began to go wrong. A check may fail much later, for example
// after waiting ten seconds for clients that hang.
type onset struct {
	at time.Duration
	// slack is the uncertainty of the onset: the cause may have occurred as late as at+slack. For
	// example, the onset of a hang is the time of the client's request, but the cause may occur at
	// any time until the answer is due.
	slack time.Duration
}

// minHang is how long a client must go without an answer to count as hanging.
const minHang = time.Second

// An onsetTracker records the progress of a run, in order to find the onset of its failure.
type onsetTracker struct {
	operations []clientStep // steps of the operations in a [sim.History]
	calls      []clientStep // steps of the clients' RPCs; used only if there are no operations

	changeTimes []time.Duration // times at which a node wrote to disk or reported a new state
	lastReport  map[string]any  // the latest state reported by each node
}

// A clientStep is the beginning or the end of a client's request.
type clientStep struct {
	at     time.Duration
	client string
	kind   stepKind
}

// A stepKind says whether a clientStep begins a request or, if not, how the request ended.
type stepKind int

const (
	requestBegan stepKind = iota
	requestAnswered
	requestAbandoned
)

// watch starts to record the progress of w.
func (o *onsetTracker) watch(w *sim.World) {
	o.lastReport = map[string]any{}
	w.OnMessage(func(e *labrpc.Event) { o.observeNetwork(e, w.Now()) })
	w.OnEvent(o.observeHistory)
}

// observeNetwork records the steps of the clients' RPCs.
func (o *onsetTracker) observeNetwork(e *labrpc.Event, now time.Duration) {
	if !fault.IsClient(e.From) || e.OneWay {
		return
	}
	step := clientStep{at: now, client: e.From}
	switch e.Kind {
	case labrpc.Sent:
		step.kind = requestBegan
	case labrpc.Returned:
		step.kind = requestAnswered
	case labrpc.Failed:
		step.kind = requestAbandoned
	default:
		return
	}
	o.calls = append(o.calls, step)
}

// observeHistory records the steps of the clients' operations, and the changes of nodes.
func (o *onsetTracker) observeHistory(e sim.Event) {
	switch e.Kind {
	case trace.KindInvoke:
		step := clientStep{at: e.At, client: e.Node, kind: requestBegan}
		o.operations = append(o.operations, step)
	case trace.KindReturn:
		step := clientStep{at: e.At, client: e.Node, kind: requestAnswered}
		if e.State == (linear.Unknown{}) {
			step.kind = requestAbandoned
		}
		o.operations = append(o.operations, step)
	case trace.KindAppend, trace.KindReplace:
		o.changeTimes = append(o.changeTimes, e.At)
	case trace.KindReport:
		if !o.repeatsReport(e) {
			o.changeTimes = append(o.changeTimes, e.At)
		}
		o.lastReport[e.Node] = e.State
	}
}

// repeatsReport returns true if e is a state report, and the state equals the node's previously
// reported state.
func (o *onsetTracker) repeatsReport(e sim.Event) bool {
	if e.Kind != trace.KindReport || e.State == nil {
		return false
	}
	return reflect.DeepEqual(o.lastReport[e.Node], e.State)
}

// onsetsOf returns the possible onsets of the failure v, earliest first.
func (o *onsetTracker) onsetsOf(v *sim.Violation) []onset {
	if v.Failure.Kind == contract.Setup {
		return nil // The test is at fault, not the state of a node.
	}
	lastChange := o.lastChangeUntil(v.At)
	// A safety check normally fails at the instant of the change that violates it. The times must
	// be compared too, because a check with no declared kind is also labeled as a safety check.
	brokenByChange := lastChange == v.At && v.Failure.Kind == contract.Safety
	if brokenByChange || v.Check == sim.NoPanic {
		return []onset{{at: v.At}}
	}
	if hangs := o.hangsAt(v.At); len(hangs) > 0 {
		return hangs
	}
	// The check has found a bad state, which has existed at least since the last change.
	return []onset{{at: lastChange}}
}

// lastChangeUntil returns the latest time in o.changeTimes that is not after end, or 0 if there is
// none.
func (o *onsetTracker) lastChangeUntil(end time.Duration) time.Duration {
	for _, at := range slices.Backward(o.changeTimes) {
		if at <= end {
			return at
		}
	}
	return 0
}

// hangsAt returns an onset for each client that hangs at the time end, earliest first. A hang
// begins with the first request after the client's last answer, and continues across retries.
func (o *onsetTracker) hangsAt(end time.Duration) []onset {
	steps := o.operations
	if len(steps) == 0 {
		steps = o.calls
	}

	// These maps hold the start and the end of each client's wait for an answer. A client is
	// removed from tryingSince when it gets an answer.
	tryingSince := map[string]time.Duration{}
	tryingUntil := map[string]time.Duration{}
	var longestWait time.Duration // among the waits that ended with an answer
	for _, step := range steps {
		if step.at > end {
			break
		}
		since, isTrying := tryingSince[step.client]
		switch step.kind {
		case requestBegan:
			// A client that gave up and then paused makes a new request, not a retry.
			wasIdle := step.at-tryingUntil[step.client] >= minHang
			if !isTrying || wasIdle {
				tryingSince[step.client] = step.at
			}
			tryingUntil[step.client] = end
		case requestAbandoned:
			tryingUntil[step.client] = step.at
		case requestAnswered:
			if isTrying {
				longestWait = max(longestWait, step.at-since)
			}
			delete(tryingSince, step.client)
		}
	}

	var hangs []onset
	for client, since := range tryingSince {
		if tryingUntil[client]-since >= minHang {
			hangs = append(hangs, onset{at: since, slack: min(longestWait, minHang)})
		}
	}
	slices.SortFunc(hangs, func(a, b onset) int { return cmp.Compare(a.at, b.at) })
	return hangs
}
