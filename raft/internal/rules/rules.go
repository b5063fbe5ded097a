// Package rules checks the rules of Raft's Figures 2 and 3 on code that reports nothing about
// itself, at every step of every scenario. A broken rule rarely does harm: a vote that was not
// saved matters only after a crash and a second candidate in the same term. But the rule breaks in
// almost every run, and there the report can quote the lines that broke it.
//
// The rules use only what any Raft shows: its messages, its writes to disk, and the entries in its
// memory. votes.go has the rules for elections, leader.go those for a leader's log and commit
// index, and promises.go those for the entries that a server has acknowledged.
//
// No rule may fail a correct Raft. So each rule asks only for what safety needs, not for the
// paper's way of achieving it, and every doubt counts in favor of the code. Pre-votes, no-ops,
// indices from 0, and a leader that saves its entries after sending them are all legal. So is
// forgetting, in a crash, a term in which the server has not voted, led or acknowledged entries.
// If a rule can't read the code, it is not checked, and a counter says so: see [contract.Unread]
// and blindspots.go. A report states what was observed, and names no cause that was not.
package rules

import (
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/internal/property"
	"6.824/raft/rafttest/invariant"
)

// Options describes the service that runs on the Raft.
type Options struct {
	NoSnapshots bool // the service takes no snapshots
	OnlyRaft    bool // its servers send each other no messages but Raft's
	// SnapshotIndex returns the last index that a snapshot covers, or false if the service did not
	// create these bytes. If SnapshotIndex is nil, the rules assume that any entry may be in a
	// snapshot.
	SnapshotIndex func(snapshot []byte) (int, bool)
}

// A Monitor watches one cluster with fixed members.
type Monitor struct {
	w       *sim.World
	options Options
	servers map[string]*server
	off     atomic.Bool // no rule applies to this run, or one has been broken

	mu sync.Mutex // guards the rest, and the servers
	reader
	unread    map[part]bool
	sightings map[sighting]bool
	open      map[callID]*call // the requests that have arrived and are not yet answered
	pending   *breach          // found in the current step, and not yet reported

	elections
	logs
	storageKnowledge
}

// A server holds what the monitor knows about one server, across restarts.
type server struct {
	name        string
	incarnation int // how often it has started
	voter
	logPromises
	disk
	memory

	handling   string // the method of the last request that it received or answered
	handlingAt time.Duration
}

// A call is one delivery of a request.
type call struct {
	*request
	id       callID
	from, to *server
	// The receiver's state when the request arrived.
	promisedTerm int
	repliedTerm  int
	mustKeep     entry
	writes       int // how many writes it had made by then
}

type callID struct {
	from, to string
	n        uint64
	copy     int
}

// Watch returns a monitor of the machines with these names, which must not have started yet.
func Watch(w *sim.World, names []string, options Options) *Monitor {
	m := &Monitor{w: w, options: options, servers: map[string]*server{},
		reader: newReader(), unread: map[part]bool{}, open: map[callID]*call{},
		elections: newElections(), logs: newLogs(), sightings: map[sighting]bool{}}
	for _, name := range names {
		m.servers[name] = &server{name: name, voter: newVoter()}
	}
	w.DeclareBacklog(m.uncommitted)
	w.OnMessage(m.onMessage)
	w.OnEvent(m.onEvent)
	return m
}

// Stop turns all rules off for the rest of the run.
func (m *Monitor) Stop() { m.off.Store(true) }

// onMessage handles an event of the network.
func (m *Monitor) onMessage(e *labrpc.Event) {
	if m.off.Load() || (e.Kind != labrpc.Sent && e.Kind != labrpc.Delivered &&
		e.Kind != labrpc.Replied && e.Kind != labrpc.Tampered &&
		(e.Kind != labrpc.Returned || !voteMethod.Matches(methodName(e.Method)))) {
		return
	}
	to := m.servers[e.To]
	if to == nil || !isRaft(e.Method) {
		if to != nil && m.servers[e.From] != nil &&
			(m.options.OnlyRaft || voteMethod.Matches(methodName(e.Method))) {
			m.mu.Lock()
			defer m.mu.Unlock()
			m.cannotRead(otherServices)
		}
		return
	}
	if e.Kind == labrpc.Sent && e.Due.IsZero() && e.Bytes > largeRequest {
		return // it is probably lost; otherwise it is read when it arrives
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	id := callID{e.From, e.To, e.N, e.Copy}
	if e.Kind == labrpc.Returned {
		m.voteReturned(id)
		return
	} else if e.Kind == labrpc.Replied {
		if c := m.open[id]; c != nil {
			delete(m.open, id)
			to.handling, to.handlingAt = e.Method, m.w.Now()
			m.replied(c, m.reply(e, c.kind))
		}
		return
	}
	r := m.request(e)
	from, replayed := m.sender(e.From)
	switch {
	case r.ours, e.Kind == labrpc.Tampered, from == nil:
		// Our own Raft reports its state to package invariant instead. And the rules assume that
		// all requests come unchanged from members.
		m.Stop()
	case from == to: // a server's reply to itself promises nothing
	case e.Kind == labrpc.Delivered:
		// A large request was not checked when it was sent, so check it now. Skip requests that
		// the scenario has made up.
		l := m.leaders[r.term]
		if !r.checked && (!replayed || r.kind == appendEntries && l != nil && l.leader == from) {
			m.sent(from, r, e)
		}
		c := &call{request: r, id: id, from: from, to: to, promisedTerm: to.promisedTerm,
			repliedTerm: to.repliedTerm, mustKeep: to.mustKeep, writes: to.writes}
		to.handling, to.handlingAt = e.Method, m.w.Now()
		m.delivered(c)
		if e.OneWay {
			m.replied(c, reply{})
		} else {
			m.open[id] = c
		}
	case !replayed:
		m.sent(from, r, e)
	}
}

// sender returns the server in whose name a request is sent. replayed reports that the scenario
// sent it, from a client with a name such as "client as raft/1".
func (m *Monitor) sender(name string) (s *server, replayed bool) {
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

// largeRequest is the size in bytes above which a request is decoded only if it arrives. Many
// leaders keep sending their whole log to servers that are cut off.
const largeRequest = 256

func (m *Monitor) sent(from *server, r *request, e *labrpc.Event) {
	r.checked = true
	for _, p := range r.unread {
		m.cannotRead(p)
	}
	if r.termZero && r.term != 0 && !m.ledInTermZero { // the entry is the log's placeholder
		m.cannotRead(entries)
	}
	switch r.kind {
	case requestVote:
		m.sentVoteRequest(from, r)
	case appendEntries, installSnapshot:
		earlier := m.pending
		m.sentAsLeader(from, r)
		if b := m.pending; b != earlier && b.isInRequest() {
			b.Sent = new(*e)
		}
	}
}

func (m *Monitor) delivered(c *call) {
	switch c.kind {
	case requestVote:
		c.to.voteRequestArrived(c)
	case appendEntries, installSnapshot:
		m.leaderRequestArrived(c)
	}
}

func (m *Monitor) replied(c *call, r reply) {
	if r.unread != "" {
		m.cannotRead(r.unread)
	}
	yes := r.yes && r.term <= c.term // the sender may ignore a reply with a later term
	c.to.repliedTerm = max(c.to.repliedTerm, r.term)
	switch {
	case r.no:
	case c.kind == requestVote:
		m.election(c.from, c.term).voters[c.to] = true
		if r.yes || r.qualified {
			m.looked(grantedVotes, r.yes)
		}
		if yes {
			m.votesInFlight[callID{c.id.from, c.id.to, c.id.n, 0}] = c
			m.granted(c)
		}
		c.to.votedFor = c.from
	case c.kind == appendEntries:
		m.notRefused(c, r)
		if yes && r.term == c.term {
			c.to.followed = c
		}
		if yes && len(c.runs) > 0 {
			m.acknowledged(c, r)
		} else if r.qualified && len(c.runs) > 0 {
			m.looked(acceptedLogs, false)
		}
	}
}

// onEvent runs at the end of a step, when all goroutines of the servers are blocked.
func (m *Monitor) onEvent(e sim.Event) {
	if m.off.Load() {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	switch s := m.servers[e.To]; {
	case e.Kind == trace.KindDisk: // no rule holds after an operator has wiped or swapped a disk
		m.Stop()
		return
	case s != nil && (e.Kind == trace.KindDelivered || e.Kind == trace.KindReplied):
		m.checkMemory(s)
	}
	if a, ok := e.State.(invariant.Applied); ok && !a.Snapshot && m.servers[a.Server] != nil {
		m.applied(m.servers[a.Server], a.Index)
	}
	if b := m.pending; b != nil && (b.event == e.Kind || b.event == "") {
		m.Stop() // later breaches may only be consequences of this one
		if b.explain != nil {
			b.explain(&b.Breach)
		}
		m.w.FailWith(b.check, b.Breach)
	}
}

// A breach is a broken rule. It is reported at the end of its step.
type breach struct {
	sim.Breach
	check   sim.Check
	event   string            // the kind of event at which to report it; "" means any
	explain func(*sim.Breach) // adds details at the end of the step; may be nil
}

// isInRequest reports whether it is wrong to send the request that shows a breach. Otherwise the
// request only reveals an earlier act, such as a write to commitIndex.
func (b *breach) isInRequest() bool {
	return b.check.Name == property.LeaderSendsOwnLog.Name ||
		b.check.Name == property.OnlyLeaderAppends.Name ||
		b.check.Name == property.OnlyLeaderInstalls.Name ||
		b.Finding == contract.FactLedWithoutElection.Name
}

// broke records that a server has broken a rule. Only the run's first breach is reported. event is
// the kind of the event that shows the breach, and fact is zero or one of check.Facts.
func (m *Monitor) broke(s *server, check sim.Check, event string, fact contract.Fact,
	format string, args ...any) *breach {
	b := &breach{event: event, check: check, Breach: sim.Breach{
		What: contract.Say(format, args...), Finding: fact.Name, Server: s.name}}
	if event != trace.KindSent && event != trace.KindReport && s.handlingAt == m.w.Now() {
		b.Method = s.handling
	}
	if m.pending == nil {
		m.pending = b
	}
	return b
}

// A part is a piece of the code's messages or state that the rules read. Its value tells the
// author of the code what the rules looked for.
type part string

const (
	voteRequests  part = "requests for votes (RequestVote with Term, and no flag but PreVote)"
	voteLogs      part = "candidates' logs (LastLogIndex, LastLogTerm)"
	voteReplies   part = "replies to RequestVote (a bool VoteGranted)"
	entries       part = "entries in AppendEntries (PrevLogIndex, PrevLogTerm, Entries with Term)"
	commits       part = "commit indices in messages (LeaderCommit)"
	appendReplies part = "replies to AppendEntries (a bool Success)"
	savedLogs     part = "the saved log (a slice of entries, encoded by labgob)"
	otherServices part = "calls of a type whose name does not begin with Raft"
	mappedLogs    part = "a log in a map (they need a slice of entries)"
)

// cannotRead turns off the rules that need p, and records that in a counter and in the trace.
func (m *Monitor) cannotRead(p part) {
	if !m.unread[p] {
		m.unread[p] = true
		if m.isUnwritten(p) {
			return
		}
		m.w.Count(contract.Unread + string(p))
		if m.w.Traced() {
			m.w.Record(sim.Event{Kind: trace.Shown, Text: contract.Unread + string(p)})
		}
	}
}

func (m *Monitor) majority() int { return len(m.servers)/2 + 1 }

func (s *server) String() string { return s.name }
