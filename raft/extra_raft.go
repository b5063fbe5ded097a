package raft

import (
	"context"
	"sync"
	"sync/atomic"

	"6.824/raft/consensus"
)

// extraRaft is the state of a [Raft] that goes beyond the lab.
type extraRaft struct {
	config     Config
	spooler    Spooler // the storage, if it is a Spooler; otherwise nil
	openFailed bool    // Make could not open the disk; immutable afterwards

	period       atomic.Pointer[period] // the latest
	intake       intake
	backlog      backlog
	dialed       sync.Map      // the ends of servers beyond peers, by ID
	lastChangeID atomic.Uint64 // of the latest call of Change

	// Guarded by Raft.mu, and published with the status.
	members   *consensus.Configuration // never modified in place
	membersAt int                      // the index of the entry or snapshot that has the members
	identity  Identity
}

// extend sets up the extraRaft of a new peer.
func (rf *Raft) extend(config Config, persister *Persister) {
	rf.config, rf.members = config, &consensus.Configuration{}
	rf.spooler, _ = persister.disk.(Spooler)
	rf.applier.ownsSnapshots = rf.spooler != nil
	rf.mailbox.WatchArrivals(rf.intake.count)
	rf.beginPeriod()
	context.AfterFunc(rf.running, func() { // releases the callers of a peer that has stopped
		rf.intake.stop()
		rf.period.Load().end()
	})
}

// notify adds an event for whose result nobody waits. Unlike post, it never runs the driver.
func (rf *Raft) notify(input any) { rf.mailbox.Post(event{input: input}) }

// KillWithError is like Kill, for a service that can't go on. [Raft.Err] then returns the reason,
// unless the peer had stopped before.
func (rf *Raft) KillWithError(reason error) { rf.stop(reason) }

// Err returns the reason that the peer has failed: corrupt state (a [*CorruptError]), the state of
// a later release ([6.824/labgob/format.ErrNewer]), a disk error, a committed command that can't
// be decoded, an operator's mistake ([ErrIdentity], [ErrLostState], [ErrSettings]), or the failure
// of its service, such as a panic of a machine on package rsm ([Raft.KillWithError]).
// It returns nil while the peer runs, and after Kill.
func (rf *Raft) Err() error {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return rf.err
}

// Done returns a channel that is closed when the peer is killed or fails. See Err.
func (rf *Raft) Done() <-chan struct{} { return rf.running.Done() }
