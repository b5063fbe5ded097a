package quote

import (
	"path"
	"slices"
	"strings"

	"6.824/labrpc"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/stalls"
)

// A call is one RPC, reconstructed from the journal's network events. If the network duplicates a
// request, each copy is a call.
type call struct {
	*labrpc.Event               // the request
	reply         *labrpc.Event // nil if the handler has not replied

	// These are the journal indices of the call's events. An index of 0 means that the event has
	// not happened.
	sentIndex, deliveredIndex, repliedIndex, returnedIndex int

	failed bool // whether the caller got an error instead of a reply

	handler step // the handler's first step
	caller  step // the caller's first step after the reply or the failure
}

// shortMethod returns "Get" for "KVServer.Get".
func shortMethod(method string) string { return method[strings.LastIndexByte(method, '.')+1:] }

// noGroup is the group of a node whose name has no slash.
const noGroup = "."

// groupOf returns a node's replica group: "g100" for "g100/2".
func groupOf(node string) string { return path.Dir(node) }

func sameGroup(a, b string) bool { return groupOf(a) == groupOf(b) }

// isBetweenPeers reports whether the call is between two servers of one group, as Raft's are.
func (c *call) isBetweenPeers() bool { return !fault.IsClient(c.From) && sameGroup(c.From, c.To) }

// A callID identifies the call to which a network event belongs.
type callID struct {
	from, to  string
	number    uint64 // the call's sequence number
	copyIndex int    // index of a duplicate; 0 for the original
}

// findCalls groups the journal's network events into calls. It stores every delivered call in
// j.calls. It stores in j.requests the calls that expect a reply and come from a client or another
// group, whether or not they were delivered.
func (j *journal) findCalls() {
	byID := map[callID]*call{}
	for i, s := range j.steps {
		e := s.Message
		if e == nil {
			continue
		}
		id := callID{from: e.From, to: e.To, number: e.N, copyIndex: e.Copy}
		if e.Kind == labrpc.Returned && byID[id] == nil {
			id.copyIndex = 0 // the network duplicated the reply, and not the request
		}
		isDuplicate := e.Kind == labrpc.Delivered && byID[id] == nil
		if e.Kind == labrpc.Sent || isDuplicate {
			c := &call{Event: e, sentIndex: i}
			byID[id] = c
			if !c.isBetweenPeers() && !e.OneWay {
				j.requests = append(j.requests, c)
			}
		}
		if c := byID[id]; c != nil {
			j.addEvent(c, i)
		}
	}
}

// addEvent records in c the network event at journal index i. If the event is the request's
// delivery, addEvent also appends c to j.calls.
//
// The simulator processes one event at a time. So the step right after a request's delivery
// belongs to the handler, and the step right after a reply's delivery belongs to the caller.
func (j *journal) addEvent(c *call, i int) {
	next := j.at(i + 1)
	if next.At != j.steps[i].At || next.Seq != j.steps[i].Seq+1 {
		next = step{} // time passed or steps were dropped, so next is unrelated to the event
	}
	switch e := j.steps[i].Message; e.Kind {
	case labrpc.Delivered:
		c.Event = e
		c.deliveredIndex = i
		j.calls = append(j.calls, c)
		if next.node() == e.To && next.isEntry() {
			c.handler = next
		}
	case labrpc.Replied, labrpc.ReplyDropped:
		if c.reply == nil { // a reply may be dropped long after it was sent
			c.reply = e
			c.repliedIndex = i
		}
	case labrpc.Returned, labrpc.Failed:
		c.failed = e.Kind == labrpc.Failed
		if !c.failed {
			c.returnedIndex = i
		}
		if j.mayBeCaller(next, c) {
			c.caller = next
		}
	}
}

// mayBeCaller reports whether s may be a step of the goroutine that made the call c. Normally s
// must have run on the sending node. The node is not compared for a test client (an owner without
// a process), because a client's name on the network may differ from its name in the test.
func (j *journal) mayBeCaller(s step, c *call) bool {
	if !s.exists() {
		return false
	}
	isOnSender := s.node() == c.From || s.Owner.Process == nil
	inLaterOperation := s.Op != nil && !j.sentAfterStartOf(c, s.Op)
	return isOnSender && !inLaterOperation
}

// lastCall returns the last of the calls that matches, or nil.
func lastCall(calls []*call, match func(*call) bool) *call {
	for _, c := range slices.Backward(calls) {
		if match(c) {
			return c
		}
	}
	return nil
}

// sendStep returns the step that sent a call's request. If an uninstrumented clerk (client
// library) sent the request, it returns the step that called the clerk.
func (j *journal) sendStep(c *call) step {
	if c.caller.exists() {
		// Find the caller's last step before the request left, and then an RPC statement at the
		// same virtual time.
		last := first(j.before(c.caller), func(s step) bool { return s.index < c.sentIndex })
		send := first(j.backFrom(last), func(s step) bool { return s.isRPC() || s.At < last.At })
		if send.isRPC() && send.At == last.At {
			return send
		}
		return last
	}

	// The call has not returned, so look for a goroutine that is still blocked in it.
	from, _ := j.indexRangeAt(j.steps[c.sentIndex].At)
	var testClientSend step
	for s := range j.between(from, c.sentIndex) {
		if !s.maySend(c.Method) || j.finalStepOf[s.Task].index >= c.sentIndex {
			continue
		}
		if s.node() == c.From {
			return s
		}
		if !testClientSend.exists() && s.Owner.Process == nil && fault.IsClient(c.From) {
			testClientSend = s
		}
	}
	return testClientSend
}

// maySend reports whether s may send an RPC to the given method. If the source line computes the
// method's name at run time, the recorded name is "", and any method matches.
func (s step) maySend(method string) bool {
	return s.isRPC() && (s.opName() == method || s.opName() == "")
}

// handlerWaited reports whether virtual time passed between a call's arrival and its reply.
func (j *journal) handlerWaited(c *call) bool {
	return c.repliedIndex > 0 && j.steps[c.repliedIndex].At > j.steps[c.deliveredIndex].At
}

// sentAfterStartOf reports whether a call was sent after an operation began. op may be nil.
func (j *journal) sentAfterStartOf(c *call, op *stalls.Operation) bool {
	return op != nil && j.steps[c.sentIndex].Seq > op.BeginSeq
}

// hasReturned reports whether an operation had returned when the check failed.
func (j *journal) hasReturned(op *stalls.Operation) bool {
	return op.EndSeq > 0 && op.EndSeq <= j.steps[j.end()-1].Seq
}

// isHanging reports whether a call's handler has been running for at least stuckThreshold on a
// live server.
func (q *quoter) isHanging(c *call) bool {
	isRunning := c.reply == nil && c.handler.exists() && c.handler.Owner.Alive()
	return isRunning && q.At-c.handler.At >= stuckThreshold
}

// isRoutine reports whether a healthy system would repeat the call forever, like a heartbeat.
func (q *quoter) isRoutine(c *call) bool {
	return c.reply != nil && slices.ContainsFunc(q.Routine,
		func(isRoutine func(_, _ *labrpc.Event) bool) bool { return isRoutine(c.Event, c.reply) })
}
