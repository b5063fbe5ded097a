package raft

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/fnv"
	"time"
)

// An Identity says which server of which cluster a peer is. It is stored on the peer's disk.
type Identity struct {
	Name string // see [Config].Cluster
	// Cluster tells apart clusters of the same name, such as one that was deleted and created
	// again. It is 0 until the peer learns that an entry was committed, and then never changes.
	Cluster uint64
	Server  int
}

// Identity returns the peer's identity. It never waits.
func (rf *Raft) Identity() Identity {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return rf.identity
}

// Mistakes of an operator that stop a peer. The error of [Raft.Err] wraps one and has the details.
var (
	// ErrIdentity means that a disk or an address belongs to another server or cluster.
	ErrIdentity = errors.New("raft: mistaken identity")
	// ErrLostState means that the disk lacks votes or entries that the server has acknowledged.
	ErrLostState = errors.New("raft: the disk has lost state")
	// ErrSettings means that a setting differs from that of the other servers, and must not.
	ErrSettings = errors.New("raft: settings differ")
)

// A clusterID is agreed on without a log entry, since the first index belongs to the service. A
// leader that has none draws one, and followers adopt their leader's before they accept its
// entries. It is final once that leader commits an entry of its term: every later leader has the
// entry (§5.4), and so has adopted the ID.
type clusterID struct {
	number uint64 // 0 if there is none yet
	final  bool
}

// drawNumber returns the number of a new cluster. It depends on the name and the time, since
// another cluster may have the same seeds.
func drawNumber(name string, random time.Duration) uint64 {
	h := fnv.New64a()
	fmt.Fprint(h, name)
	fmt.Fprintln(h, int64(random), time.Now().UnixNano())
	return max(h.Sum64(), 1)
}

func (c clusterID) append(b []byte) []byte {
	return appendBool(binary.LittleEndian.AppendUint64(b, c.number), c.final)
}

func (in *reader) clusterID() clusterID {
	return clusterID{uint64(in.uint32()) | uint64(in.uint32())<<32, in.byte() != 0}
}

// A label is what a disk says about its server, beside Raft's state.
type label struct {
	name     string
	cluster  clusterID
	server   int
	founders int           // how many servers the cluster started with; 0 if this one joined
	promised time.Duration // the longest lease that a leader may hold with this server's help
	lost     bool          // the disk was found to be outdated, and must not be used again
	marks    marks
}

func (l *label) encode() []byte {
	b := appendBytes(nil, []byte(l.name))
	b = appendInts(l.cluster.append(b), l.server, l.founders)
	b = binary.AppendUvarint(b, uint64(l.promised))
	return l.marks.append(appendBool(b, l.lost))
}

func decodeLabel(b []byte) (*label, error) {
	in := reader{b: b}
	l := &label{
		name: string(in.take(in.int())), cluster: in.clusterID(),
		server: in.int(), founders: in.int(), promised: time.Duration(in.uvarint()),
		lost: in.byte() != 0, marks: in.marks(),
	}
	if in.bad {
		return nil, errors.New("malformed label")
	}
	return l, nil
}

// labelFor returns the label to run with: the stored one, unless it contradicts Make's arguments.
// A disk without one, which is empty or from an earlier release, gets it from the arguments.
func labelFor(stored *label, me, peers int, config Config) (label, error) {
	switch {
	case stored == nil && config.Join:
		return label{name: config.Cluster, server: me}, nil
	case stored == nil && (me < 0 || me >= peers):
		return label{}, fmt.Errorf("raft: no peer %d in a cluster of %d", me, peers)
	case stored == nil:
		return label{name: config.Cluster, server: me, founders: peers}, nil
	case stored.name != config.Cluster && stored.name != "" && config.Cluster != "":
		return label{}, fmt.Errorf("%w: the disk belongs to cluster %q, not %q", ErrIdentity,
			stored.name, config.Cluster)
	case stored.server != me:
		return label{}, fmt.Errorf("%w: the disk belongs to server %d, not %d", ErrIdentity,
			stored.server, me)
	case stored.lost:
		return label{}, fmt.Errorf("%w, as an earlier run found; %s", ErrLostState, lostAdvice)
	}
	l := *stored
	if l.name == "" {
		l.name = config.Cluster
	}
	return l, nil
}

const lostAdvice = "start the server on its latest disk, or replace it by one with a new ID"

func (l *label) identity() Identity {
	id := Identity{Name: l.name, Server: l.server}
	if l.cluster.final {
		id.Cluster = l.cluster.number
	}
	return id
}

func appendInts(b []byte, values ...int) []byte {
	for _, v := range values {
		b = binary.AppendUvarint(b, uint64(v))
	}
	return b
}

func appendBool(b []byte, v bool) []byte {
	if v {
		return append(b, 1)
	}
	return append(b, 0)
}
