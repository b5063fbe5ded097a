package rules

import (
	"strings"

	"6.824/labrpc"
	"6.824/raft/rafttest/names"
)

// This file follows each RPC through the network, and passes each of its stages to the rules.

// A call is one delivery of a request.
type call struct {
	*request
	id        callID
	from, to  *server
	onArrival receiverState
}

// A receiverState is a copy of some fields of a [server], taken when a request arrives. A reply is
// judged by this copy, since the handler may have decided before later requests changed the
// server.
type receiverState struct {
	promisedTerm int
	repliedTerm  int
	mustKeep     entry
	writes       int
}

// A callID identifies one copy of a request.
type callID struct {
	from, to string
	number   uint64 // the number of the call on its link
	copy     int    // 0 for the original, and higher for the network's duplicates
}

func callIDOf(e *labrpc.Event) callID {
	return callID{from: e.From, to: e.To, number: e.N, copy: e.Copy}
}

// original returns the ID of the request of which id may be a duplicate.
func (id callID) original() callID {
	id.copy = 0
	return id
}

// largeRequestBytes is the size above which a request is decoded only if it arrives. Many leaders
// keep sending their whole log to servers that are cut off.
const largeRequestBytes = 256

// onMessage handles an event of the network, at the moment when it happens.
func (m *Monitor) onMessage(e *labrpc.Event) {
	if m.stopped.Load() || !isRelevant(e) {
		return
	}
	to := m.servers[e.To]
	if to == nil {
		return
	}
	if !names.IsRaftMethod(e.Method) {
		m.onOtherService(e)
		return
	}
	probablyLost := e.Kind == labrpc.Sent && e.Due.IsZero()
	if probablyLost && e.Bytes > largeRequestBytes {
		return
	}

	m.mu.Lock()
	defer m.mu.Unlock()
	switch e.Kind {
	case labrpc.Tampered: // the rules assume that messages arrive unchanged
		m.Stop()
	case labrpc.Sent, labrpc.Delivered:
		m.onRequest(e, to)
	case labrpc.Replied:
		m.onReply(e)
	case labrpc.Returned:
		m.recordVoteArrival(callIDOf(e))
	}
}

// isRelevant reports whether any rule needs an event.
func isRelevant(e *labrpc.Event) bool {
	switch e.Kind {
	case labrpc.Sent, labrpc.Delivered, labrpc.Replied, labrpc.Tampered:
		return true
	case labrpc.Returned:
		return GuessByMethod(e.Method) == names.VoteRPC
	}
	return false
}

// onOtherService handles a call to a service that is not named like a Raft. If the call seems to
// be Raft's nonetheless, the user must learn that the rules did not check it.
func (m *Monitor) onOtherService(e *labrpc.Event) {
	if m.servers[e.From] == nil {
		return
	}
	if m.options.OnlyRaft || GuessByMethod(e.Method) == names.VoteRPC {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.markUnreadable(inputOtherServices)
	}
}

// onRequest handles the sending or the delivery of a request.
func (m *Monitor) onRequest(e *labrpc.Event, to *server) {
	r := m.messages.request(e)
	from, byScenario := m.findSender(e.From)
	if from == nil && r.kind == names.UnknownRPC && !m.options.OnlyRaft {
		return // a clerk's call to a service with a name such as RaftKV
	}
	if r.fromReference || from == nil {
		// The reference Raft reports its state to package invariant instead. And the rules assume
		// that all requests come from members.
		m.Stop()
		return
	}
	if from == to {
		return // a server's reply to itself promises nothing
	}
	if e.Kind == labrpc.Sent {
		if !byScenario {
			m.checkSender(from, r, e)
		}
		return
	}

	// A large request may not have been checked when it was sent. But a server is not to blame for
	// a request that the scenario has made up.
	isLeadersAppend := r.kind == names.AppendRPC && m.leaderOf(r.term) == from
	isGenuine := !byScenario || isLeadersAppend
	if isGenuine && !r.senderChecked {
		m.checkSender(from, r, e)
	}

	c := &call{request: r, id: callIDOf(e), from: from, to: to}
	m.recordDelivery(c)
	if e.OneWay {
		m.checkReply(c, reply{})
	} else {
		m.openCalls[c.id] = c
	}
}

// findSender returns the server in whose name a request is sent, or nil. byScenario reports that
// the scenario sent the request, from a client with a name such as "client as raft/1".
func (m *Monitor) findSender(name string) (s *server, byScenario bool) {
	if s := m.servers[name]; s != nil {
		return s, false
	}
	for word := range strings.FieldsSeq(name) {
		if s := m.servers[word]; s != nil {
			return s, true
		}
	}
	return nil, false
}

// checkSender applies the rules for the sender of r, the request in the event e.
func (m *Monitor) checkSender(from *server, r *request, e *labrpc.Event) {
	r.senderChecked = true
	for _, in := range r.unreadable {
		m.markUnreadable(in)
	}
	if r.kind == names.UnknownRPC {
		m.unknownMethod = r.method
	}
	// Unless term 0 has a leader, an entry of that term is the placeholder at the start of a log.
	if r.hasTermZeroEntry && r.term != 0 && !m.termZeroHasEntries {
		m.markUnreadable(inputEntries)
	}

	switch r.kind {
	case names.VoteRPC:
		m.recordCandidacy(from, r)
	case names.AppendRPC, names.SnapshotRPC:
		earlier := m.pending
		m.checkLeaderRequest(from, r)
		if m.pending != earlier && m.pending.blamesRequest() {
			m.pending.request = new(*e) // the simulator reuses e
		}
	}
}

// recordDelivery records that a request has arrived, before its handler runs.
func (m *Monitor) recordDelivery(c *call) {
	s := c.to
	c.onArrival = receiverState{
		promisedTerm: s.promisedTerm,
		repliedTerm:  s.repliedTerm,
		mustKeep:     s.mustKeep,
		writes:       s.writes,
	}
	s.lastMethod = c.method
	s.lastMethodAt = m.world.Now()

	switch c.kind {
	case names.VoteRPC:
		s.recordVoteRequest(c)
	case names.AppendRPC, names.SnapshotRPC:
		m.recordLeaderRequest(c)
	}
}

// onReply handles the return of an RPC handler.
func (m *Monitor) onReply(e *labrpc.Event) {
	c := m.openCalls[callIDOf(e)]
	if c == nil {
		return
	}
	delete(m.openCalls, c.id)
	c.to.lastMethod = e.Method
	c.to.lastMethodAt = m.world.Now()
	m.checkReply(c, m.messages.reply(e, c.kind))
}

// checkReply applies the rules for the receiver of a request.
func (m *Monitor) checkReply(c *call, r reply) {
	if r.unreadable != "" {
		m.markUnreadable(r.unreadable)
	}
	c.to.repliedTerm = max(c.to.repliedTerm, r.term)
	if r.answer == answerNo {
		return
	}

	switch c.kind {
	case names.VoteRPC:
		m.checkVoteReply(c, r)
	case names.AppendRPC:
		m.raiseMatchIndex(c, r)
		m.checkAppendReply(c, r)
	}
}
