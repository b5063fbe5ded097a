// Package rules checks the rules of Raft's Figures 2 and 3 on code that reports nothing about
// itself, at every step of every scenario. A broken rule rarely causes a visible failure: a vote
// that was not saved matters only after a crash and a second candidate in the same term. But
// faulty code breaks the rule in almost every run, and the report can then quote the lines that
// broke it.
//
// The rules use only what can be observed of any Raft: its messages, its writes to disk, and the
// entries in its memory. Package property declares the checks, and these files enforce them:
//
//	votes.go      a server that grants a vote
//	elections.go  a server that begins to lead
//	leaderlog.go  the entries that a leader sends
//	commit.go     a leader's commit index
//	promises.go   a server that acknowledges entries
//	savedlog.go   the log that a server saves
//	memory.go     the log in a server's memory, if the saved log can't be read
//
// No rule may fail a correct Raft. So each rule asks only for what safety needs, not for the
// paper's way of achieving it, and every doubt counts in favor of the code. Pre-votes, no-ops,
// indices from 0, and a leader that saves its entries after sending them are all legal. So is
// forgetting, in a crash, a term in which the server has not voted, led or acknowledged entries.
//
// A rule whose input can't be read is not checked, and a counter records that: see unreadable.go
// and coverage.go. A report states what was observed, and does not guess at the cause.
package rules

import (
	"sync"
	"sync/atomic"
	"time"

	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/internal/invariant"
)

// Options describes the service that runs on the Raft.
type Options struct {
	NoSnapshots bool // the service takes no snapshots
	OnlyRaft    bool // all messages between the servers are Raft's
	// SnapshotIndex returns the last index that a snapshot covers, or false if the service did not
	// create these bytes. If SnapshotIndex is nil, the rules assume that any entry may be in a
	// snapshot.
	SnapshotIndex func(snapshot []byte) (int, bool)
}

// A Monitor checks the rules on one cluster with fixed members.
type Monitor struct {
	world   *sim.World
	options Options
	servers map[string]*server // keyed by machine name
	stopped atomic.Bool        // no rule applies to this run, or a violation has been reported

	mu         sync.Mutex // guards the fields below, and the state of all servers
	messages   messageCache
	unreadable map[input]bool   // the inputs that this implementation has in an unknown form
	coverage   map[string]bool  // the outcomes that countCoverage has already counted
	openCalls  map[callID]*call // the requests that have arrived and are not yet answered
	pending    *violation       // the run's first violation, which is reported when its step ends

	unknownMethod string // a method whose requests the monitor could not classify, or ""

	electionHistory
	logHistory
	commitHistory
	storageKnowledge
}

// A server holds what the monitor knows about one server, across restarts.
type server struct {
	name        string
	incarnation int // how often the server has started

	voterState
	logPromises
	diskState
	memoryState

	lastMethod   string        // the method of the last request that it received or answered
	lastMethodAt time.Duration // when it received or answered that request
}

func (s *server) String() string { return s.name }

// Watch returns a monitor of the machines with these names, which must not have started yet.
func Watch(w *sim.World, names []string, options Options) *Monitor {
	m := &Monitor{
		world:           w,
		options:         options,
		servers:         map[string]*server{},
		messages:        newMessageCache(),
		unreadable:      map[input]bool{},
		coverage:        map[string]bool{},
		openCalls:       map[callID]*call{},
		electionHistory: newElectionHistory(),
		logHistory:      newLogHistory(),
	}
	for _, name := range names {
		m.servers[name] = &server{name: name, voterState: newVoterState()}
	}

	w.DeclareBacklog(m.describeBacklog)
	w.OnMessage(m.onMessage)
	w.OnEvent(m.onEvent)
	return m
}

// Stop turns all rules off for the rest of the run.
func (m *Monitor) Stop() { m.stopped.Store(true) }

// onEvent handles an event at the end of its step, when all goroutines of the servers are blocked.
func (m *Monitor) onEvent(e sim.Event) {
	if m.stopped.Load() {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()

	switch e.Kind {
	case trace.KindDisk: // no rule holds after an operator has wiped or swapped a disk
		m.Stop()
		return
	case trace.KindDelivered, trace.KindReplied:
		if s := m.servers[e.To]; s != nil {
			m.checkMemory(s)
		}
	}

	if applied, ok := e.State.(invariant.Applied); ok && !applied.Snapshot {
		if s := m.servers[applied.Server]; s != nil {
			m.checkAppliedIndex(s, applied.Index)
		}
	}
	m.reportPending(e.Kind)
}

// majority returns the size of the smallest majority of the servers.
func (m *Monitor) majority() int { return len(m.servers)/2 + 1 }
