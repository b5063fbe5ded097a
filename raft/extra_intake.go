package raft

import (
	"sync"

	"6.824/raft/consensus"
)

// An intake is the short way from Start and Offer to a leader's log. It gathers the commands that
// arrive between two batches of events, and the driver appends all of them in one step. The node
// has reserved their indices, so Start need not wait for that step.
//
// A command that finds no room goes through the mailbox instead, as an event of its own.
type intake struct {
	mu       sync.Mutex
	reserved consensus.Reservation
	entries  consensus.Entries
	command  []byte // scratch space
	stopped  bool   // the peer has stopped

	// While the driver steps a leader's node, that may append entries of its own, or stop leading.
	// So the intake is paused for that moment, and callers wait.
	paused  bool
	resumed sync.Cond
}

// commandsGathered is the event that wakes the driver for the first command in the intake.
type commandsGathered struct{}

// gather adds a command to the intake if that has room, and returns the command's index and term.
func (rf *Raft) gather(c encodedCommand) (index, term int, ok bool) {
	overtakes := rf.backlog.offered.Load() > 0 // an offer in the mailbox
	if overtakes || rf.stopping() {
		return 0, 0, false
	}
	index, term, count := rf.intake.add(c)
	if count == 1 {
		rf.post(event{input: commandsGathered{}})
	}
	return index, term, count > 0
}

// add adds a command, and also returns how many the intake then has, or 0 if it has no room.
func (in *intake) add(c encodedCommand) (index, term, count int) {
	in.mu.Lock()
	defer in.mu.Unlock()
	for in.paused && !in.stopped {
		in.resumed.L = &in.mu
		in.resumed.Wait()
	}
	room := in.reserved.Room - in.entries.Size()
	if in.stopped || c.size() >= room {
		return 0, 0, 0
	}
	in.command = c.appendTo(in.command[:0])
	entry := consensus.Entry{Term: in.reserved.Term, Data: in.command}
	if entry.Size() > room {
		return 0, 0, 0
	}
	in.entries.Add(entry)
	return in.reserved.LastIndex + in.entries.Count, in.reserved.Term, in.entries.Count
}

// count returns the number of commands in the intake.
func (in *intake) count() int {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.entries.Count
}

// close makes the intake refuse commands until the end of the next batch.
func (in *intake) close() {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.reserved.Room = 0
}

// stop makes the intake refuse all commands, and releases its callers.
func (in *intake) stop() {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.stopped = true
	in.resumed.Broadcast()
}

// pauseIntake pauses a leader's intake, passes its commands to the node, and returns their number.
func (a *admission) pauseIntake() (commands int) {
	d := a.d
	in := &d.rf.intake
	in.mu.Lock()
	gathered := in.entries
	in.entries = consensus.Entries{Encoded: gathered.Encoded[:0]}
	in.paused = d.published.Role == Leader || in.reserved.Room > 0
	in.mu.Unlock()
	if gathered.Count > 0 {
		d.node.Step(d.now, consensus.ProposeBatch{Entries: gathered})
	}
	return gathered.Count
}

// resumeIntake reserves the next indices, and lets callers go on. They find room only if they would
// overtake no command that waits for it, and only at a peer that has published its leadership.
func (a *admission) resumeIntake() {
	d := a.d
	reserved := d.node.Reserve(a.maxBacklog())
	published := d.published.Role == Leader && d.published.Term == reserved.Term
	if !published || a.holdsBack() {
		reserved.Room = 0
	}
	in := &d.rf.intake
	in.mu.Lock()
	defer in.mu.Unlock()
	in.reserved, in.paused = reserved, false
	in.resumed.Broadcast()
}
