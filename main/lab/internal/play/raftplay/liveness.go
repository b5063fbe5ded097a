package raftplay

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"6.824/labgob"
	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/main/lab/internal/play"
	"6.824/raft"
	"6.824/raft/rafttest"
)

// This file detects that a student's Raft is making no progress. The user may be the cause, for
// example by dropping messages, so a lack of progress is a warning rather than a failed check.

const (
	pollInterval = 100 * time.Millisecond

	// getStateTimeout is how long GetState may block before its server counts as stuck.
	getStateTimeout = 500 * time.Millisecond

	// progressTimeout is how long an election or a commit may take before a warning appears.
	progressTimeout = 3 * time.Second

	// maxCallsPerPoll limits the RPCs from one server in one poll interval. A server that reaches
	// the limit fails the run, because the web page cannot draw that many messages.
	maxCallsPerPoll = 2000
)

// liveness holds the observations on which the warnings are based.
type liveness struct {
	leaderOKAt     time.Duration // the last poll at which a leader existed or none was expected
	commitOKAt     time.Duration // the last poll at which commits advanced or none was expected
	commitIndex    int           // the leader's commit index at the previous poll
	busyLoops      []string      // "file:line" of each loop that spins without blocking
	firstCallError string        // describes the first RPC that could not reach a handler
}

// pollServers probes all servers and records their progress periodically, until the run ends.
func (m *monitor) pollServers(actor *sim.Actor) {
	for {
		var probes []func()
		for _, name := range m.names {
			server := m.servers[name]
			server.callsSincePoll = 0
			if !server.isAlive() {
				continue
			}
			if !server.hasPendingProbe() {
				probes = append(probes, server.newProbe(actor.Now()))
			} else if server.process.Paused() {
				server.probeStart = actor.Now() // a paused server is not expected to answer
			}
		}
		actor.Ask(probes...) // runs the probes concurrently, without waiting for blocked ones
		m.recordProgress(actor.Now())
		actor.Sleep(pollInterval)
	}
}

// newProbe returns a function that calls the server's GetState, which blocks if the server is
// deadlocked. The probe is pending from now until that call returns.
func (s *server) newProbe(now time.Duration) func() {
	process := s.process
	rf := s.instance.Interface().(rafttest.Raft)
	s.probedProcess = process
	s.probeStart = now
	return func() {
		process.Enter() // attributes this goroutine to the server's process
		rf.GetState()
		if process.Alive() {
			s.probedProcess = nil
		}
	}
}

func (s *server) hasPendingProbe() bool { return s.probedProcess == s.process }

// isStuck reports whether the server's GetState has been blocked for too long.
func (s *server) isStuck(now time.Duration) bool {
	return s.isAlive() && s.hasPendingProbe() && now-s.probeStart >= getStateTimeout
}

// recordProgress updates m.liveness. It checks whether the servers that can reach a majority have
// a leader, and whether that leader commits its entries.
func (m *monitor) recordProgress(now time.Duration) {
	var leader *State
	numConnected := 0
	for _, name := range m.names {
		if !m.reachesMajority(name) {
			continue
		}
		numConnected++
		state := m.currentState(m.servers[name])
		if state.Role == raft.Leader && (leader == nil || state.Term > leader.Term) {
			leader = &state
		}
	}

	// If only a minority of the servers can reach a majority, all of them may have logs that are
	// too outdated to win an election.
	expectLeader := numConnected > len(m.names)/2
	if leader != nil || !expectLeader {
		m.liveness.leaderOKAt = now
	}
	if leader == nil {
		m.liveness.commitOKAt = now
		return
	}

	// A leader need not commit entries of earlier terms until it has an entry of its own term.
	lastIndex := len(leader.Log)
	expectCommit := leader.CommitIndex < lastIndex && leader.Log[lastIndex-1] == leader.Term
	if !expectCommit || leader.CommitIndex != m.liveness.commitIndex {
		m.liveness.commitOKAt = now
		m.liveness.commitIndex = leader.CommitIndex
	}
}

// reachesMajority reports whether a server can exchange messages with a majority, counting itself.
func (m *monitor) reachesMajority(name string) bool {
	if !m.world.IsRunning(name) {
		return false
	}
	numReachable := 1
	for _, peer := range m.names {
		if peer == name || !m.world.IsRunning(peer) {
			continue
		}
		if !m.world.IsCut(name, peer) && !m.world.IsCut(peer, name) {
			numReachable++
		}
	}
	return numReachable > len(m.names)/2
}

// countCall counts a server's requests, and fails the run if the server floods the network.
func (m *monitor) countCall(message *labrpc.Event) {
	sender := m.servers[message.From]
	if sender == nil || message.Reply {
		return
	}
	sender.callsSincePoll++
	if sender.callsSincePoll != maxCallsPerPoll { // fail only once, on reaching the limit
		return
	}
	m.world.FailWith(rafttest.CheckNoNeedlessSends, sim.Breach{
		Server: message.From,
		Fields: []*regexp.Regexp{}, // non-nil, which makes the report quote the sending code
		What: contract.Verbatim(fmt.Sprintf("%s has made %d calls within %v, the last of them %s.",
			message.From, maxCallsPerPoll, pollInterval, message.Method)),
	})
}

// recordBusyLoop saves the location of the loop if the event reports a busy loop.
func (l *liveness) recordBusyLoop(event sim.Event) {
	if event.Finding != trace.BusyLoop {
		return
	}
	fileAndLine := event.Words.Args
	location := contract.Join(":", fileAndLine...).String()
	if !slices.Contains(l.busyLoops, location) {
		l.busyLoops = append(l.busyLoops, location)
	}
}

// recordCallError saves the first error among the replies. A reply event only has a text if the
// call can never succeed, for example because the method's name is misspelled.
func (l *liveness) recordCallError(reply sim.Event) {
	if reply.Text != "" && l.firstCallError == "" {
		l.firstCallError = reply.Method + ": " + reply.Text
	}
}

// listWarnings returns a warning for each current sign that the Raft is not making progress.
func (m *monitor) listWarnings() []*play.Text {
	var warnings []*play.Text
	warn := func(key string, args ...any) {
		warnings = append(warnings, play.NewText("play.raft.warning."+key, args...))
	}

	now := m.world.Now()
	for _, name := range m.names {
		if m.servers[name].isStuck(now) {
			warn("stuck", "node", name)
		}
	}
	for _, location := range m.liveness.busyLoops {
		warn("loop", "place", location)
	}
	if elapsed := now - m.liveness.leaderOKAt; elapsed >= progressTimeout {
		warn("leader", "seconds", int(elapsed.Seconds()))
	}
	if elapsed := now - m.liveness.commitOKAt; elapsed >= progressTimeout {
		warn("commit", "seconds", int(elapsed.Seconds()))
	}
	if m.liveness.firstCallError != "" {
		warn("call", "text", m.liveness.firstCallError)
	}

	// Many working Rafts trigger labgob's warnings, so show them only to explain another problem.
	if texts := labgob.Warnings(); len(warnings) > 0 && len(texts) > 0 {
		warn("labgob", "text", strings.Join(texts, "\n"))
	}
	return warnings
}
