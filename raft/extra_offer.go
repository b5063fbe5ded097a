package raft

import (
	"cmp"
	"errors"
	"sync/atomic"

	"6.824/raft/consensus"
	"6.824/raft/internal/sizelimit"
)

// ErrBusy means that a leader has refused a command because it has too many. It may accept the
// command later.
var ErrBusy = errors.New("too many operations in flight")

// Propose is like Start, but returns the reason for a refusal. After [ErrNotLeader], or if this
// peer has stopped, another peer may accept the command. After [ErrTooLarge] or an error of the
// encoding, no peer will accept it, so followers return these errors, too. After [ErrBusy],
// which needs [Config].MaxBacklogBytes, this peer may accept it later.
func (rf *Raft) Propose(command any) (index, term int, err error) {
	term, isLeader := rf.GetState()
	data, err := rf.encode(command)
	if err != nil {
		return -1, term, err
	}
	if !isLeader {
		return -1, term, cmp.Or(rf.unavailable(), ErrNotLeader)
	}
	if index, term, ok := rf.gather(data); ok {
		return index, term, nil
	}
	return rf.propose(data.joined(), term)
}

// Offer is like [Raft.Propose] for a service that recognizes its commands when they are applied,
// and needs no index. It never waits for room in the log, and returns [ErrBusy] if
// [Config].MaxOfferedBytes are waiting for that already.
//
// If Offer returns nil, the command will be committed, unless this peer stops or
// [Config].ObserveRole reports the end of its leadership. That report may come before Offer
// returns.
func (rf *Raft) Offer(command Raw) error {
	data := encodedCommand{rawTag, command}
	if err := sizelimit.Check(rf.config.MaxTransferBytes, data.size()); err != nil {
		return err
	}
	if _, _, ok := rf.gather(data); ok {
		return nil
	}
	if _, isLeader := rf.GetState(); !isLeader {
		return cmp.Or(rf.unavailable(), ErrNotLeader)
	}
	size := int64(proposalSize + data.size())
	if rf.backlog.offered.Add(size)-size >= int64(rf.config.MaxOfferedBytes) {
		rf.backlog.offered.Add(-size)
		return ErrBusy
	}
	rf.post(event{input: consensus.Propose{Data: data.joined()}})
	return nil
}

// Backlog returns the approximate size in bytes of the entries that the service has not received
// yet, committed or not. A snapshot writes them to the disk again, so under load a service should
// postpone its snapshot until that replaces several times as many bytes.
func (rf *Raft) Backlog() int {
	return int(rf.backlog.uncommitted.Load() + rf.applier.bytes.Load())
}

// backlog is what the callers, the driver and the applier tell each other about the backlog.
type backlog struct {
	offered     atomic.Int64 // bytes that Offer has accepted, and the node has not seen
	uncommitted atomic.Int64 // bytes, as published by the driver
	usesNext    atomic.Bool  // the service has called Next
	awaited     atomic.Bool  // the driver waits for the applier's bytes to fall
}

// noteApplied is called for each entry that leaves the applier. It wakes the driver if commands
// wait for that room.
func (rf *Raft) noteApplied() {
	if rf.backlog.awaited.Load() && rf.backlog.awaited.Swap(false) {
		rf.notify(roomMade{})
	}
}

// notifyBelow posts an event once the applier has fewer bytes than these.
func (rf *Raft) notifyBelow(bytes int) {
	rf.backlog.awaited.Store(true)
	if rf.applier.bytes.Load() < int64(bytes) {
		rf.notify(roomMade{})
	}
}
