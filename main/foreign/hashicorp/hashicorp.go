// Package hashicorp has github.com/hashicorp/raft with the course's Raft API. This package is not
// a stable API.
package hashicorp

import (
	"context"
	"encoding/binary"
	"strconv"
	"sync/atomic"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"6.824/raft/rafttest"
	"6.824/raft/rafttest/adapt"
)

// Raft is a node. Node i of a cluster has the ID and the address i.
type Raft struct {
	raft     *raft.Raft
	peer     rafttest.Peer
	trans    *transport
	log      *logStore
	fsm      *machine
	proposed atomic.Int64
	barrier  atomic.Uint64 // the last term that has committed an entry, as far as ReadIndex knows
}

// Config configures a node. The defaults are the library's, but it takes snapshots only when the
// service does.
type Config struct {
	*raft.Config
	// Monotonic says that the log has no gaps, as raft-wal demands. So the library deletes all of
	// it when it installs a snapshot. With raft-boltdb, it keeps entries that are newer.
	Monotonic bool
}

// Make starts a node. change edits its configuration.
func Make(p rafttest.Peer, change ...func(*Config)) (*Raft, error) {
	config := Config{Config: raft.DefaultConfig()}
	config.LocalID = raft.ServerID(strconv.Itoa(p.Me))
	config.Logger = hclog.NewNullLogger()
	config.SnapshotThreshold = 1 << 62
	for _, f := range change {
		f(&config)
	}
	r := &Raft{peer: p}
	down, fail := context.WithCancelCause(context.Background())
	go func() {
		<-p.Process.Done()
		fail(nil)
	}()
	r.trans = &transport{peer: p, requests: make(chan raft.RPC), down: down}
	store, err := adapt.OpenStore(p.Storage)
	if err != nil {
		return nil, err
	}
	if r.log, err = openLog(store, config.Monotonic, fail); err != nil {
		return nil, err
	}
	snapshots, err := openSnapshots(store, p.Storage)
	if err != nil {
		return nil, err
	}
	// the service has restored its own snapshot
	r.fsm = &machine{deliver: adapt.Deliver(p.Process, p.ApplyCh), delivered: snapshots.Commands}
	if old, err := raft.HasExistingState(r.log, r.log, snapshots); err != nil {
		return nil, err
	} else if !old {
		var all raft.Configuration
		for i := range p.Ends {
			name := strconv.Itoa(i)
			all.Servers = append(all.Servers,
				raft.Server{ID: raft.ServerID(name), Address: raft.ServerAddress(name)})
		}
		err := raft.BootstrapCluster(config.Config, r.log, r.log, snapshots, r.trans, all)
		if err != nil {
			return nil, err
		}
	}
	r.raft, err = raft.NewRaft(config.Config, r.fsm, r.log, r.log, snapshots, r.trans)
	return r, err
}

// Start proposes a command. It returns as soon as the leader has the command in its log, before
// the library's future does.
func (r *Raft) Start(command any) (index, term int, isLeader bool) {
	data, err := adapt.Encode(command)
	if err != nil {
		return -1, 0, false
	}
	// the tag tells the entry from all others
	tag := binary.AppendUvarint([]byte{byte(r.peer.Me)}, uint64(r.peer.Process.Incarnation()))
	tag = binary.AppendUvarint(tag, uint64(r.proposed.Add(1)))
	stored, forget := r.log.await(string(tag))
	defer forget()
	future := r.raft.ApplyLog(raft.Log{Data: data, Extensions: tag}, 0)
	over := make(chan struct{})
	go func() {
		_ = future.Error()
		close(over)
	}()
	select {
	case l := <-stored:
		return r.number(l.Index), int(l.Term), true
	case <-over: // it may have been committed already
		select {
		case l := <-stored:
			return r.number(l.Index), int(l.Term), true
		default:
			term, _ = r.GetState()
			return -1, term, false
		}
	}
}

// number returns the number of commands in the log up to index, or that of all that were applied,
// if they are more.
func (r *Raft) number(index uint64) int {
	last, n := r.fsm.applied()
	for i := last + 1; i <= index; i++ {
		var l raft.Log
		if r.log.GetLog(i, &l) == nil && l.Type == raft.LogCommand {
			n++
		}
	}
	return n
}

// GetState returns the current term, and whether this node leads.
func (r *Raft) GetState() (term int, isLeader bool) {
	term = int(r.raft.CurrentTerm()) // first, since a node steps down before it enters a new term
	return term, r.raft.State() == raft.Leader
}

// Snapshot compacts the log up to a command.
func (r *Raft) Snapshot(command int, state []byte) {
	if r.fsm.compact(command, state) {
		_ = r.raft.Snapshot().Error() // if it fails, the next one will do
	}
}

// ReadIndex returns the number of the command up to which a service must have applied the log to
// answer a read. It does what Consul does: a barrier after each election, and then only
// VerifyLeader.
func (r *Raft) ReadIndex(ctx context.Context) (int, error) {
	if term := r.raft.CurrentTerm(); r.barrier.Load() != term {
		if err := wait(ctx, r.raft.Barrier(0)); err != nil {
			return 0, err
		}
		r.barrier.Store(term)
	}
	index := r.raft.CommitIndex()
	if err := wait(ctx, r.raft.VerifyLeader()); err != nil {
		return 0, err
	}
	return r.number(index), nil
}

// TransferLeadership hands the leadership to another node.
func (r *Raft) TransferLeadership(ctx context.Context, to int) error {
	name := strconv.Itoa(to)
	return wait(ctx,
		r.raft.LeadershipTransferToServer(raft.ServerID(name), raft.ServerAddress(name)))
}

// wait waits until a future or the context is done.
func wait(ctx context.Context, f raft.Future) error {
	done := make(chan error, 1)
	go func() { done <- f.Error() }()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Err returns the error of the disk, if it has failed.
func (r *Raft) Err() error {
	if err := context.Cause(r.trans.down); err != context.Canceled {
		return err
	}
	return nil
}

// Kill stops the node.
func (r *Raft) Kill() { r.raft.Shutdown() }
