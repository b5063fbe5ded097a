package evidence

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/syllabus"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/rafttest/names"
)

// readRaftHistories builds a history for each server in a trace of the Raft suite, and sets
// a.clusterSize. It returns only the servers that appear to implement the basic Raft of the MIT
// course. The analysis does not apply to a Raft with leases, pipelining or membership changes,
// such as this library's.
func (a *analysis) readRaftHistories() []*serverHistory {
	if syllabus.Of(a.Header.Suite).Kind != syllabus.Raft || !a.hasMessageContents() {
		return nil
	}
	a.readEvents()

	// The suite infers states from messages only for code that was written for the course.
	hasInferredStates := slices.ContainsFunc(a.Events, func(e trace.Event) bool {
		return strings.HasPrefix(e.Text, trace.Guessed)
	})
	var servers []*serverHistory
	for _, s := range a.nodes {
		if len(s.starts) == 0 || fault.IsClient(s.name) {
			continue
		}
		a.clusterSize++
		// Restore the send order, since duplicated requests were appended at their delivery.
		slices.SortStableFunc(s.outgoing, func(x, y *rpc) int {
			return cmp.Compare(x.sendEvent, y.sendEvent)
		})
		hasTermField := len(s.states) > 0 && known(s.states[0].term)
		if hasInferredStates || hasTermField {
			servers = append(servers, s)
		}
	}
	calibrateLastIndices(servers)
	return servers
}

// hasMessageContents reports whether the trace has the contents of its messages. The trace of a
// very long run drops the contents of the earliest messages, so checking the first message is
// enough.
func (a *analysis) hasMessageContents() bool {
	for _, e := range a.Events {
		if e.Kind == trace.KindSent {
			return a.Contents[e.Seq] != nil
		}
	}
	return false
}

// A callID identifies one copy of a request.
type callID struct {
	from, to  string
	number    uint64 // the call's sequence number between these two nodes
	copyIndex int    // 0 for the original, and higher for the network's duplicates
}

// readEvents adds each event to the histories of the nodes that it concerns.
func (a *analysis) readEvents() {
	a.firstSampledEvent = len(a.Events)
	calls := map[callID]*rpc{}
	for i, e := range a.Events {
		switch {
		case e.To != "":
			a.readNetworkEvent(i, calls)
		case e.Node != "":
			a.readNodeEvent(i)
		case e.Text == trace.Sampled:
			// From here on, the trace records only some changes of the servers' fields.
			a.firstSampledEvent = i
		}
	}
}

// readNetworkEvent records one stage of an RPC. calls holds the RPCs that have been sent so far.
func (a *analysis) readNetworkEvent(event int, calls map[callID]*rpc) {
	e := &a.Events[event]
	id := callID{from: e.Node, to: e.To, number: e.N, copyIndex: e.Copy}
	if e.Kind == trace.KindSent {
		calls[id] = a.addRequest(event)
		return
	}
	original := calls[callID{from: e.Node, to: e.To, number: e.N}]
	if original == nil {
		return // a pre-vote, or a request that is not in the trace
	}

	call := calls[id]
	switch e.Kind {
	case trace.KindDuplicated:
		original.isDuplicated = true

	case trace.KindDelivered:
		if call == nil { // the network duplicated the request
			call = a.addRequest(original.sendEvent)
			call.isDuplicated = true
			calls[id] = call
		}
		call.deliverEvent = event
		call.to.incoming = append(call.to.incoming, call)
		call.to.arrivals = append(call.to.arrivals, arrival{event: event, rpc: call})

	case trace.KindReplied:
		if call != nil {
			call.replyEvent = event
			call.readReply(decodeObject(a.Contents[e.Seq]))
		}

	case trace.KindReturned:
		if call == nil || call.replyEvent == noEvent { // the network duplicated the reply
			call = original
		}
		call.returnEvent = event
		call.from.arrivals = append(call.from.arrivals, arrival{event: event, rpc: call})
	}
}

// addRequest adds the request sent in an event to its sender's history, and returns it. It returns
// nil for a pre-vote, which changes no server's state.
func (a *analysis) addRequest(event int) *rpc {
	e := &a.Events[event]
	call := newRPC(e.Method, decodeObject(a.Contents[e.Seq]), event)
	call.from = a.historyOf(e.Node)
	call.to = a.historyOf(e.To)

	switch call.kind {
	case names.PreVoteRPC:
		call.from.lastPreVoteEvent = event
		return nil
	case names.UnknownRPC, names.VoteOrPreVoteRPC:
		a.hasUnknownRPCs = true
	}
	call.from.outgoing = append(call.from.outgoing, call)
	return call
}

// readNodeEvent records an event that happens within one node.
func (a *analysis) readNodeEvent(event int) {
	e := &a.Events[event]
	s := a.historyOf(machineName(e.Node))
	switch e.Kind {
	case trace.KindStart, trace.KindRestart:
		s.starts = append(s.starts, event)
	case trace.KindCrash:
		s.crashes = append(s.crashes, event)
	case trace.KindPause: // conservatively assume that a pause lasts until the run ends
		s.delays = append(s.delays, interval{start: e.At, end: a.timeOf(a.lastEvent())})
	case trace.Shown: // an annotation, whose type is given by Text
		if e.Text == trace.Stalled { // an injected delay of one goroutine
			length := time.Duration(e.N)
			s.delays = append(s.delays, interval{start: e.At, end: e.At + length})
		}
		if e.Text == trace.Fields && event < a.firstSampledEvent {
			maps.Copy(s.latestFields, decodeObject(e.State)) // State has only the changed fields
			s.states = append(s.states, readState(event, s.latestFields))
		}
	}
}

// historyOf returns the history of the named node, creating it if necessary.
func (a *analysis) historyOf(name string) *serverHistory {
	for _, s := range a.nodes {
		if s.name == name {
			return s
		}
	}
	s := &serverHistory{analysis: a, name: name, latestFields: object{}, lastPreVoteEvent: noEvent}
	a.nodes = append(a.nodes, s)
	return s
}
