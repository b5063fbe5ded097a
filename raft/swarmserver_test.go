package raft_test

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
	"log/slog"
	"strings"
	"sync/atomic"
	"time"

	"github.com/stretchr/testify/assert"

	"6.824/labgob"
	"6.824/labrpc"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft"
	"6.824/raft/internal/invariant"
	"6.824/raft/internal/limits"
	"6.824/raft/rafttest"
)

// The events of a server at which a swarm aims faults, besides the calls.
const (
	eventBoot    = "boot"
	eventMembers = "members" // it uses other members
	eventInstall = "install" // its service has got a snapshot
)

var errService = errors.New("the service fails")

// A swarmServer is one process of a swarm: a Raft, and a service whose state is a fingerprint of
// all commands.
type swarmServer struct {
	*swarm
	id          int
	process     *sim.Process
	config      raft.Config
	rf          *raft.Raft
	roleReports atomic.Int64
	used        []usedMembers
	calls       []begunCall // all that were made at this process
	forwarded   int         // how many reads it has passed to a leader

	applied int
	states  map[int]uint64 // by index
	padding int            // of its snapshots
}

func (v *swarmServer) lastUsed() usedMembers {
	if len(v.used) == 0 {
		return usedMembers{}
	}
	return v.used[len(v.used)-1]
}

// boot starts a process. Each draws its own settings.
func (s *swarm) boot(id int, p *sim.Process) (stop func()) {
	r := p.Rand("settings")
	v := &swarmServer{swarm: s, id: id, process: p, states: map[int]uint64{},
		padding: oneOf(r, 0, 0, 100, 2000)}
	v.configure()
	dial := func(id int) *labrpc.ClientEnd {
		if id >= len(s.names) {
			return nil
		}
		return p.Dial(s.names[id])
	}
	v.config.Dial = dial
	var peers []*labrpc.ClientEnd
	if !v.config.Join {
		for id := range s.founders {
			peers = append(peers, dial(id))
		}
	}
	storage := rafttest.NewStorage(p.Open())
	if before := s.servers[id]; before != nil && before.rf.Status().Term > 0 && r.IntN(4) == 0 {
		v.startMistaken(peers, storage)
	}
	if r.IntN(3) == 0 {
		storage = swarmSpooler{storage, sim.LogUniform(r, ms, 200*ms)}
	}
	applyCh := oneOf(r, nil, make(chan raft.ApplyMsg))
	s.Signal(eventBoot, p.Name())
	v.rf = raft.Make(peers, id, raft.NewCoursePersister(storage), applyCh,
		func(c *raft.Config) { *c = v.config })
	p.Serve(v.rf)
	if p.Alive() {
		s.servers[id] = v
	}
	interval := oneOf(r, 3, 20, 1000, 1000, 1000)
	go v.serve(applyCh, interval, oneOf(r, 0, 0, sim.LogUniform(r, ms, 60*ms)))
	return v.rf.Kill
}

func (v *swarmServer) configure() {
	p, c := v.process, &v.config
	r := p.Rand("settings")
	*c = v.shared
	c.Join = v.id >= v.founders
	c.Heartbeat = oneOf(r, 0, 0, 60*ms)
	c.SnapshotRate = oneOf(r, 0, 10_000)
	c.MaxOfferedBytes = oneOf(r, 0, 1, 500)
	c.MaxBacklogBytes = oneOf(r, 0, 0, 0, 1, 500)
	c.DiskTimeout = oneOf(r, 0, 80*ms, 400*ms)
	c.ForwardReads = r.IntN(5) > 0
	c.Rand = p.Rand("raft")
	c.Host = p
	c.Logger = slog.New(slog.DiscardHandler)
	c.Recover = v.recover
	c.ObserveRole = func(int, bool) { v.roleReports.Add(1) }
	c.Observe = func(t raft.Transition) {
		p.Report(t.Event, t)
		if t.MembersAt > t.CommitIndex {
			v.Signal(eventMembers, p.Name())
		}
	}
	limits.Draw(v.World, nil).Apply(c, v.World, p)
}

// startMistaken checks that Raft refuses a disk if it is started as another server, or in a cluster
// of another name.
func (v *swarmServer) startMistaken(peers []*labrpc.ClientEnd, storage raft.Storage) {
	id, cluster := v.id, v.shared.Cluster
	if cluster != "" && v.process.Incarnation()%2 == 0 {
		cluster = "another"
	} else {
		id = (id + 1) % swarmServers
	}
	rf := raft.Make(peers, id, raft.NewCoursePersister(storage), nil, func(c *raft.Config) {
		c.Cluster, c.Join, c.Logger = cluster, id >= len(peers), v.config.Logger
	})
	defer rf.Kill()
	assert.ErrorIs(v, rf.OpenErr(), raft.ErrIdentity)
}

// recover checks what is on the disk. Then it refuses that, or gives the snapshot another padding.
func (v *swarmServer) recover(stored raft.Stored) ([]byte, error) {
	if before := v.servers[v.id]; before != nil {
		for index, command := range stored.Commands {
			if index <= before.applied {
				assert.Equal(v, v.monitor.Command(index), label(command), "a stored command")
			}
		}
	}
	switch choice := v.process.Rand("recover").IntN(8); {
	case choice == 0 && !v.calm:
		return nil, errService
	case choice < 4 && stored.Snapshot != nil:
		return stored.Snapshot[:snapshotHeader], nil
	}
	return stored.Snapshot, nil
}

// serve is the service. It takes a snapshot after every interval commands, and needs the time delay
// for each. If Raft stops, it restarts the machine.
func (v *swarmServer) serve(applyCh chan raft.ApplyMsg, interval int, delay time.Duration) {
	for m, ok := v.next(applyCh); ok; m, ok = v.next(applyCh) {
		v.apply(m)
		if v.applied%interval == 0 {
			v.snapshot(v.applied)
		}
		time.Sleep(delay)
	}
	if !v.process.Alive() {
		return
	}
	err := v.rf.Err()
	assert.True(v, isAny(err, nil, errService) || strings.Contains(err.Error(), "the disk failed"),
		"%s has stopped: %v", v.process.Name(), err)
	v.process.AfterFunc(30*ms, func() { v.Machine(v.process.Name()).Repair(nil) })
}

// next waits for a message, on applyCh or else from Next. ok is false if Raft has stopped.
func (v *swarmServer) next(applyCh chan raft.ApplyMsg) (m raft.ApplyMsg, ok bool) {
	var ready <-chan struct{}
	if applyCh == nil {
		ready = v.rf.Ready()
	}
	for !ok && !v.hasStopped() {
		if applyCh == nil {
			v.process.GateOf("service")
			if m, ok = v.rf.Next(); ok {
				break
			}
		}
		select {
		case m, ok = <-applyCh:
			v.process.GateOf("service")
		case <-ready:
		case <-v.rf.Done():
		}
	}
	return m, !v.hasStopped()
}

func (v *swarmServer) hasStopped() bool {
	select {
	case <-v.rf.Done():
		return true
	default:
		return !v.process.Alive()
	}
}

// A snapshot has its index, the state, and then any number of times the index's low byte.
const snapshotHeader = 16

func (v *swarmServer) apply(m raft.ApplyMsg) {
	a := invariant.Applied{Server: v.process.Name(), Snapshot: m.SnapshotValid}
	if m.SnapshotValid {
		a.Index, a.Sum = m.SnapshotIndex, binary.BigEndian.Uint64(m.Snapshot[8:])
		want := encodeSnapshot(a.Index, a.Sum, len(m.Snapshot)-snapshotHeader)
		assert.True(v, bytes.Equal(want, m.Snapshot) && v.fits(want), "a wrong snapshot")
		v.states[a.Index] = a.Sum
		v.Signal(eventInstall, a.Server)
	} else {
		a.Index, a.Command, a.Sum = m.CommandIndex, label(m.Command), labgob.Fingerprint(m.Command)
		v.states[a.Index] = invariant.Chain(v.states[v.applied], a.Sum)
	}
	v.applied = a.Index
	v.Record(sim.Event{Kind: trace.KindReport, Node: a.Server + " service", Text: "applied",
		State: a})
}

func encodeSnapshot(index int, state uint64, padding int) []byte {
	b := binary.BigEndian.AppendUint64(nil, uint64(index))
	b = binary.BigEndian.AppendUint64(b, state)
	return append(b, bytes.Repeat([]byte{byte(index)}, padding)...)
}

func (v *swarmServer) fits(snapshot []byte) bool {
	limit := cmp.Or(v.shared.MaxSnapshotBytes, v.shared.MaxTransferBytes)
	return limit == 0 || len(snapshot) <= limit
}

// snapshot passes the state at index to Raft, and reports whether Raft has no reason to refuse it.
// The service may not have reached that index, or may have a later snapshot.
func (v *swarmServer) snapshot(index int) (valid bool) {
	state, known := v.states[index]
	if !known { // Raft may just be sending the next index, but none beyond the committed ones.
		v.rf.Snapshot(v.committed+1000, nil)
		return false
	}
	snapshot := encodeSnapshot(index, state, v.padding)
	if state%2 == 0 {
		v.rf.Snapshot(index, snapshot)
		return v.fits(snapshot)
	}
	var writeErr error
	err := v.rf.WriteSnapshot(index, snapshotHeader, func(w io.Writer) error {
		_, writeErr = w.Write(snapshot[:8])
		if state%7 == 0 {
			writeErr = errService
		} else if writeErr == nil {
			_, writeErr = w.Write(snapshot[8:])
		}
		return writeErr
	})
	assert.True(v, err == writeErr || v.hasStopped(), "WriteSnapshot returns: %v", err)
	return err == nil && v.fits(snapshot)
}

// A swarmSpooler keeps its spools in memory, and needs some time to sync one.
type swarmSpooler struct {
	raft.Storage
	syncTime time.Duration
}

func (s swarmSpooler) Spool() (raft.Spool, error) { return &swarmSpool{on: s}, nil }

type swarmSpool struct {
	bytes.Buffer
	on swarmSpooler
}

// Sync takes a time that depends on the contents. Otherwise two spools could be done at the same
// instant, and the scheduler would decide which comes first.
func (s *swarmSpool) Sync() error {
	time.Sleep(s.on.syncTime + time.Duration(crc32.ChecksumIEEE(s.Bytes())%10_000))
	return nil
}

func (s *swarmSpool) Promote(state []byte) error { return s.on.Replace(state, s.Bytes()) }

func (s *swarmSpool) Discard() { s.Reset() }
