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
	// mu is held by the driver while it steps the node through a batch, since the node may then
	// append entries of its own, or stop leading.
	mu       sync.Mutex
	reserved consensus.Reservation
	entries  consensus.Entries
	command  []byte // scratch space
}

// commandsGathered is the event that wakes the driver for the first command in the intake.
type commandsGathered struct{}

// gather adds a command to the intake if that has room, and returns the command's index and term.
func (rf *Raft) gather(c encodedCommand) (index, term int, ok bool) {
	if rf.offered.Load() > 0 || rf.stopping() { // it must not overtake an offer in the mailbox
		return 0, 0, false
	}
	index, term, count := rf.intake.add(c)
	if count == 1 {
		rf.mailbox.postAndRun(event{input: commandsGathered{}})
	}
	return index, term, count > 0
}

// add adds a command, and also returns how many the intake then has, or 0 if it has no room.
func (in *intake) add(c encodedCommand) (index, term, count int) {
	in.mu.Lock()
	defer in.mu.Unlock()
	room := in.reserved.Room - in.entries.Size()
	if c.size() >= room {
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

// close makes the intake refuse commands until the end of the next batch.
func (in *intake) close() {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.reserved.Room = 0
}

// emptyIntake passes the gathered commands to the node, and returns their number. Callers then wait
// until reopenIntake.
func (d *driver) emptyIntake() (commands int) {
	in := &d.rf.intake
	in.mu.Lock()
	if commands = in.entries.Count; commands > 0 {
		d.node.Step(d.now, consensus.ProposeBatch{Entries: in.entries})
		in.entries = consensus.Entries{Encoded: in.entries.Encoded[:0]}
	}
	return commands
}

// reopenIntake lets callers go on. They find room only if they would overtake no command that waits
// for it, and only at a peer that has published its leadership.
func (d *driver) reopenIntake() {
	in := &d.rf.intake
	defer in.mu.Unlock()
	in.reserved = d.node.Reserve(d.maxBacklog())
	published := d.published.Role == Leader && d.published.Term == in.reserved.Term
	if !published || d.admission.holdsBack() {
		in.reserved.Room = 0
	}
}
