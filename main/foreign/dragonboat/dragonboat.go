// Package dragonboat has github.com/lni/dragonboat with the API of the course's Raft, without
// snapshots. It is a module of its own, since the library brings a database. This package is not a
// stable API.
package dragonboat

import (
	"context"
	"encoding/binary"
	"strconv"
	"sync"
	"time"

	"github.com/lni/dragonboat/v4"
	"github.com/lni/dragonboat/v4/config"
	"github.com/lni/dragonboat/v4/raftio"
	"github.com/lni/dragonboat/v4/raftpb"
	"github.com/lni/dragonboat/v4/statemachine"
	"github.com/lni/vfs"

	course "6.824/raft"
	"6.824/raft/rafttest"
	"6.824/raft/rafttest/adapt"
)

// shard is the number of the only Raft group.
const shard = 1

// Raft is a NodeHost with one replica. Replica i of a cluster has the ID i+1 and the address i.
type Raft struct {
	peer  rafttest.Peer
	host  *dragonboat.NodeHost
	apply func(course.ApplyMsg)
	files *files

	mu       sync.Mutex
	term     uint64
	numbers  adapt.Numbers
	applied  int
	proposed uint64
	waiting  map[string]chan<- raftpb.Entry // by the tag at the end of a command
	handle   raftio.MessageHandler
}

// files outlives the process. What it has not synced is lost when it crashes.
type files struct {
	*vfs.MemFS
	closed chan struct{} // by the process that used them last
}

// Crash is called when the machine crashes.
func (f *files) Crash() { f.SetIgnoreSyncs(true) }

// Make starts a replica.
func Make(p rafttest.Peer) (*Raft, error) {
	volume := p.Process.Open()
	f, ok := volume.Attached().(*files)
	if ok {
		<-f.closed
		f.ResetToSyncedState()
		f.SetIgnoreSyncs(false)
	} else {
		f = &files{MemFS: vfs.NewStrictMem()}
	}
	f.closed = make(chan struct{})
	volume.Attach(f)
	r := &Raft{peer: p, files: f, apply: adapt.Deliver(p.Process, p.ApplyCh),
		waiting: map[string]chan<- raftpb.Entry{}}
	one := config.EngineConfig{ExecShards: 1, CommitShards: 1, ApplyShards: 1, SnapshotShards: 1,
		CloseShards: 1}
	small := config.GetTinyMemLogDBConfig()
	small.KVWriteBufferSize = 64 << 10 // there are 16 of them
	var err error
	r.host, err = dragonboat.NewNodeHost(config.NodeHostConfig{NodeHostDir: "/raft",
		RTTMillisecond: 20, RaftAddress: strconv.Itoa(p.Me),
		Expert: config.ExpertConfig{FS: f.MemFS, Engine: one, LogDB: small, LogDBFactory: r,
			TransportFactory: &network{r}}})
	if err != nil {
		return nil, err
	}
	members := map[uint64]dragonboat.Target{}
	for i := range p.Ends {
		members[uint64(i+1)] = strconv.Itoa(i)
	}
	return r, r.host.StartReplica(members, false,
		func(uint64, uint64) statemachine.IStateMachine { return machine{r} },
		config.Config{ReplicaID: uint64(p.Me + 1), ShardID: shard, ElectionRTT: 15,
			HeartbeatRTT: 5, CheckQuorum: true, PreVote: true})
}

// Start proposes a command.
func (r *Raft) Start(command any) (index, term int, isLeader bool) {
	data, err := adapt.Encode(command)
	if term, isLeader = r.GetState(); !isLeader || err != nil {
		return -1, term, false
	}
	r.mu.Lock()
	r.proposed++
	me := uint64(r.peer.Process.Incarnation()<<8 | r.peer.Me)
	tag := binary.BigEndian.AppendUint64(nil, r.proposed<<16|me)
	stored := make(chan raftpb.Entry, 1)
	r.waiting[string(tag)] = stored
	r.mu.Unlock()
	defer func() {
		r.mu.Lock()
		delete(r.waiting, string(tag))
		r.mu.Unlock()
	}()
	request, err := r.host.Propose(r.host.GetNoOPSession(shard), append(data, tag...), time.Second)
	if err != nil {
		return -1, term, false
	}
	select {
	case e := <-stored:
		r.mu.Lock()
		defer r.mu.Unlock()
		return r.numbers.UpTo(e.Index), int(e.Term), true
	case <-request.ResultC():
		return -1, term, false
	}
}

// GetState returns the current term, and whether this replica leads.
func (r *Raft) GetState() (term int, isLeader bool) {
	leader, of, ok, err := r.host.GetLeaderID(shard)
	r.mu.Lock()
	defer r.mu.Unlock()
	return int(r.term), err == nil && ok && leader == uint64(r.peer.Me+1) && of == r.term
}

// ReadIndex returns the number of the command up to which a service must have applied the log to
// answer a read.
func (r *Raft) ReadIndex(ctx context.Context) (int, error) {
	request, err := r.host.ReadIndex(shard, 5*time.Second)
	if err != nil {
		return 0, err
	}
	select {
	case result := <-request.ResultC():
		if !result.Completed() {
			return 0, course.ErrNotLeader
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		return r.applied, nil
	case <-ctx.Done():
		return 0, ctx.Err()
	}
}

// Kill stops the replica.
func (r *Raft) Kill() {
	go func() {
		r.host.Close()
		close(r.files.closed)
	}()
}
