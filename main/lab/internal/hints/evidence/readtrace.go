package evidence

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/rafttest/names"
)

// readRaftHistories sorts the events of a trace of the Raft suite into a history for each server.
// It returns only the servers that seem to be written for the course. A Raft with leases,
// pipelining or membership changes, such as this library's own, follows other rules.
func (a *analysis) readRaftHistories() []*serverHistory {
	if a.Header.Suite != "raft" || !a.hasMessageContents() {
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
		// Duplicates of a request were added when they arrived.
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
// very long run lacks those of the early messages.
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
	from, to string
	number   uint64 // the number of the call on its link
	copy     int    // 0 for the original, and higher for the network's duplicates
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
			a.firstSampledEvent = i
		}
	}
}

// readNetworkEvent records one stage of an RPC. calls holds the RPCs that have been sent so far.
func (a *analysis) readNetworkEvent(event int, calls map[callID]*rpc) {
	e := &a.Events[event]
	id := callID{from: e.Node, to: e.To, number: e.N, copy: e.Copy}
	if e.Kind == trace.KindSent {
		calls[id] = a.addRequest(event)
		return
	}
	original := calls[callID{from: e.Node, to: e.To, number: e.N}]
	if original == nil {
		return
	}

	call := calls[id]
	switch e.Kind {
	case trace.KindDuplicated:
		original.isDuplicated = true

	case trace.KindDelivered:
		if call == nil { // the network has duplicated the request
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
		if call == nil || call.replyEvent == noEvent { // the network has duplicated the reply
			call = original
		}
		call.returnEvent = event
		call.from.arrivals = append(call.from.arrivals, arrival{event: event, rpc: call})
	}
}

// addRequest adds the request that an event sends to its sender's history, and returns it. It
// returns nil for a pre-vote, which changes no server's state.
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
	case trace.KindPause: // to be safe, a pause counts as lasting until the run ends
		s.delays = append(s.delays, interval{start: e.At, end: a.timeOf(a.lastEvent())})
	case trace.Shown:
		if e.Text == trace.Stalled {
			length := time.Duration(e.N)
			s.delays = append(s.delays, interval{start: e.At, end: e.At + length})
		}
		if e.Text == trace.Fields && event < a.firstSampledEvent {
			maps.Copy(s.latestFields, decodeObject(e.State)) // State has only the changed fields
			s.states = append(s.states, readState(event, s.latestFields))
		}
	}
}

// historyOf returns the history of the named node, which it creates if necessary.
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
