package rules

import (
	"bytes"
	"reflect"
	"slices"

	"6.824/labrpc"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rafttest/names"
)

// This file tells a world about the events of any Raft at which faults can be aimed. It checks no
// rule, and so also works for the reference.

// The events.
const (
	// EventCommit happens when a command has reached a majority, and so is committed (§5.3). The
	// deciding reply is still on its way, so the leader has not answered its client yet.
	EventCommit = "commit"
	// EventSnapshot happens when a server takes or installs a snapshot.
	EventSnapshot = "snapshot"
)

// A commitWatcher finds the replies that complete a majority. The network calls it for one message
// at a time.
type commitWatcher struct {
	world   *sim.World
	servers []string
	members func() int

	isOn      bool // a fault has waited for a commit
	openCalls map[callID]*request
	term      int            // the latest term in which a follower has accepted entries
	match     map[string]int // by follower, the last index that it has accepted in that term
	committed int
}

// SignalCommits signals [EventCommit] for a cluster. members returns how many of the servers vote.
func SignalCommits(w *sim.World, servers []string, members func() int) {
	watcher := &commitWatcher{world: w, servers: servers, members: members,
		openCalls: map[callID]*request{}, match: map[string]int{}}
	w.OnMessage(watcher.onMessage)
}

func (c *commitWatcher) onMessage(e *labrpc.Event) {
	c.isOn = c.isOn || c.world.Awaits(EventCommit)
	if !c.isOn || !slices.Contains(c.servers, e.From) || !slices.Contains(c.servers, e.To) {
		return
	}
	switch e.Kind {
	case labrpc.Delivered:
		body := e.Body()
		if r := readRequest(e.Method, body); r.hasEntries() && !endsWithNoOp(body) {
			c.openCalls[callIDOf(e)] = r
		}
	case labrpc.Replied:
		r := c.openCalls[callIDOf(e)]
		delete(c.openCalls, callIDOf(e))
		if r != nil && r.term >= c.term && isSuccess(e.Body()) {
			c.onAccepted(e.From, e.To, r)
		}
	}
}

// onAccepted handles a follower's yes to a request with entries.
func (c *commitWatcher) onAccepted(leader, follower string, r *request) {
	if r.term > c.term {
		c.term = r.term
		clear(c.match)
	}
	last := r.lastEntry()
	c.match[follower] = max(c.match[follower], last.index)
	copies := 1 // the leader's
	for _, index := range c.match {
		if index >= last.index {
			copies++
		}
	}

	isNew := last.index > max(c.committed, r.commit)
	if isNew && last.term == r.term && copies > c.members()/2 {
		c.committed = last.index
		c.world.Signal(EventCommit, slices.Concat([]string{leader, follower}, c.servers)...)
	}
}

// endsWithNoOp reports whether the last entry of an AppendEntries is no command of a client. The
// entries must be readable.
func endsWithNoOp(args any) bool {
	entries := viewOf(args).nonScalarValues()[0]
	last := viewOfValue(entries.Index(entries.Len() - 1))
	isMarked := func(f reflect.StructField) bool {
		return f.Name == "NoOp" && isBool(f.Type) && last.valueOf(f).Bool()
	}
	return last.hasNilInterface() || slices.ContainsFunc(last.fields, isMarked)
}

// isSuccess reports whether the main flag of a reply is set.
func isSuccess(reply any) bool {
	view := viewOf(reply)
	flag, ok := pickField(view.fields, names.Answer, isBool)
	return ok && view.valueOf(flag).Bool()
}

// signalNewSnapshot signals [EventSnapshot] if a write is about to replace the saved snapshot.
func (ms monitoredStorage) signalNewSnapshot(snapshot []byte) {
	w := ms.monitor.world
	if len(snapshot) > 0 && w.Awaits(EventSnapshot) && !bytes.Equal(snapshot, ms.Snapshot()) {
		ms.signalSnapshot()
	}
}

// signalSnapshot signals [EventSnapshot], unless the process is dead.
func (ms monitoredStorage) signalSnapshot() {
	if ms.process.Alive() {
		ms.monitor.world.Signal(EventSnapshot, ms.process.Name())
	}
}
