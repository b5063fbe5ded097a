package raft

import (
	"fmt"
	"reflect"
	"strings"

	"6.824/raft/consensus"
	"6.824/raft/internal/identity"
)

// Role is a server state of Figure 4, or that of a candidate that is asking for pre-votes.
type Role = consensus.Role

// The roles.
const (
	Follower     = consensus.Follower
	PreCandidate = consensus.PreCandidate
	Candidate    = consensus.Candidate
	Leader       = consensus.Leader
)

// Status is a snapshot of a peer's state.
type Status = consensus.Status

// Status returns the peer's state after the last event. It never waits. The whole status is
// durable, except for the last Unwritten entries of a leader.
func (rf *Raft) Status() Status {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return rf.status
}

// A Transition is a peer's state after a batch of events that changed it, with the change of its
// log. No message that depends on the change has left the peer yet. The whole state is durable,
// except for the last Unwritten entries of a leader. A later Transition reports when those are.
type Transition struct {
	Event string // the events of the batch, as in "Start*3, AppendEntries"
	Status

	// The log was truncated before index From, and then Log was appended; Log is nil if the log
	// did not change. Entries up to SnapshotIndex are in the snapshot, and no longer in the log.
	// The first transition of a peer has its whole log.
	From int
	Log  []EntryID

	// Members is the configuration that the peer uses from now on, or nil if it did not change.
	// MembersAt is the index of its entry or snapshot. The first transition of a peer has both.
	Members   *Configuration
	MembersAt int
}

// Configuration says who decides: see [consensus.Configuration]. It must not be modified.
type Configuration = consensus.Configuration

// An EntryID identifies a log entry: entries with the same index and EntryID are equal.
type EntryID struct {
	Term int
	Sum  uint64 // FNV-1a of the encoded command
}

// idOf identifies an entry.
func idOf(e consensus.Entry) EntryID {
	const offset, prime = 14695981039346656037, 1099511628211
	sum := uint64(offset)
	if e.NoOp {
		sum = ^sum // distinguishes it from an empty command
	}
	for _, b := range e.Data {
		sum = (sum ^ uint64(b)) * prime
	}
	return EntryID{e.Term, sum}
}

// An observer reports changes of the state to the functions in Config.
type observer struct {
	rf    *Raft
	node  *consensus.Node
	cause trigger // of the next output

	// What was reported last.
	begun   bool // there has been a report
	status  Status
	members *Configuration
	leads   bool
}

// report reports the changes that have led to the status s and the output out, if there are any.
func (o *observer) report(s Status, out *consensus.Output) {
	cause := o.cause
	o.cause = ownWrite
	if o.begun && s == o.status && out.Changed == 0 {
		return
	}
	before, first := o.status, !o.begun
	o.status, o.begun = s, true
	isCutOff := s.Leader < 0 && before.Leader >= 0 || s.Removed != before.Removed
	if s.Term != before.Term || (s.Role == Leader) != o.leads || isCutOff {
		o.reportRole(s.Role == Leader)
	}
	if s.Role != before.Role || s.Term != before.Term || out.Snapshot != nil {
		o.rf.logger.Debug("raft", "role", s.Role, "term", s.Term, "leader", s.Leader,
			"last", s.LastIndex, "commit", s.CommitIndex, "snapshot", s.SnapshotIndex)
	}
	if o.rf.config.Observe == nil {
		return
	}
	t := Transition{Event: cause.String(), Status: s}
	if members, index := o.node.Members(); members != o.members {
		o.members, t.Members, t.MembersAt = members, members, index
	}
	switch {
	case first:
		t.Event, t.From = "Make", s.SnapshotIndex+1
	case out.Changed > 0:
		t.From = max(out.Changed, s.SnapshotIndex+1)
	case s.LastIndex < before.LastIndex: // an installed snapshot has truncated the log
		t.From = s.LastIndex + 1
	}
	if t.From > 0 {
		t.Log = make([]EntryID, 0, s.LastIndex-t.From+1)
		for i := t.From; i <= s.LastIndex; i++ {
			e, _ := o.node.Entry(i)
			t.Log = append(t.Log, idOf(e))
		}
	}
	o.rf.config.Observe(t)
}

// wasSuspended notes that [Raft.suspend] has reported the end of a leadership, if there was one.
func (o *observer) wasSuspended() {
	if o.leads {
		o.leads, o.status.Leader = false, -1
	}
}

// stopped reports the end of a failed leader's leadership, since its clients still wait. A killed
// peer reports nothing.
func (o *observer) stopped() {
	if o.leads && o.rf.Err() != nil {
		o.reportRole(false)
	}
}

func (o *observer) reportRole(leads bool) {
	o.leads = leads
	if o.rf.config.ObserveRole != nil {
		o.rf.config.ObserveRole(o.status.Term, leads)
	}
}

// A trigger is what the node was stepped with before an output. Only observers need it.
type trigger struct {
	commands int // from the intake
	batch    []event
	ticked   bool // a tick followed the batch
}

// ownWrite is the trigger of an output that follows from the end of the previous output's write.
var ownWrite = trigger{batch: []event{{input: consensus.Written{}}}}

// String returns the text of [Transition].Event, as in "Start*3, Tick".
func (t trigger) String() string {
	names := make([]string, 0, t.commands+len(t.batch)+1)
	for range t.commands {
		names = append(names, eventName(consensus.Propose{}))
	}
	for _, e := range t.batch {
		switch e.input.(type) {
		case roomMade, commandsGathered: // their places depend on the scheduler
		default:
			names = append(names, eventName(e.input))
		}
	}
	if t.ticked {
		names = append(names, "Tick")
	}
	runs := names[:0]
	for i := 0; i < len(names); {
		n, name := 1, names[i]
		for i+n < len(names) && names[i+n] == name {
			n++
		}
		i += n
		if n > 1 {
			name = fmt.Sprintf("%s*%d", name, n)
		}
		runs = append(runs, name)
	}
	return strings.Join(runs, ", ")
}

// eventName returns the name of an event. The digest of a simulated run covers these names, so
// renaming the type of an event changes digests.
func eventName(input any) string {
	switch ev := input.(type) {
	case consensus.Receive:
		return strings.TrimSuffix(reflect.TypeOf(ev.Msg).Elem().Name(), "Args")
	case response:
		if ev.reply == nil {
			return "RequestFailed"
		}
		if identity.IsRefusal(ev.reply) {
			return "refusal"
		}
		return reflect.TypeOf(ev.reply).Elem().Name()
	case consensus.Propose:
		return "Start"
	case consensus.Compact, consensus.CompactSaved:
		return "Snapshot"
	case spoolOffer:
		return eventName(ev.event)
	case *backgroundWrite:
		return "Written"
	default:
		return reflect.TypeOf(ev).Name()
	}
}
