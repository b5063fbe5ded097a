// Package identity protects a Raft peer from an operator's mistakes. The paper assumes that every
// message is from the own cluster and reaches the server that it was meant for, and that no server
// loses what it has stored. A wrong address, a swapped disk or a restored backup breaks these
// assumptions, and with them Raft's safety. You can skip this package when you study the
// algorithm.
//
// Three pieces of data let a server detect such mistakes:
//
//	identity.go   a [Record] on each disk says which server of which cluster owns the disk
//	header.go     a header in each message says the same of the sender, and names the addressee
//	watermark.go  both also say how far the disk of each server is known to have got
//
// The driver in package raft calls [Resolve] at the start, and then uses one [Checker], which
// keeps these data up to date (checker.go) and decides whether consensus may see a message
// (admit.go, founding.go). main/docs/reference/operating.md lists the mistakes and their effects.
package identity

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/fnv"
	"log/slog"
	"time"

	"6.824/raft/internal/codec"
)

// The kinds of mistakes. Package raft exports and explains them.
var (
	ErrIdentity  = errors.New("raft: mistaken identity")
	ErrLostState = errors.New("raft: the disk has lost state")
	ErrSettings  = errors.New("raft: settings differ")
)

// Config has the arguments with which a peer was started.
type Config struct {
	Server int // the peer's own ID
	Peers  int // the length of its list of peers

	MajorityFounds bool                    // as in the course; otherwise see founding.go
	NameOf         func(server int) string // for the log

	// The fields of the same names in raft.Config, with their defaults filled in.
	Cluster                            string
	Join                               bool
	ElectionTimeout, Heartbeat         time.Duration
	LeaseDrift                         float64
	MaxTransferBytes, MaxSnapshotBytes int
	Logger                             *slog.Logger
}

// A Record is the identity of a disk. It is stored together with Raft's state.
type Record struct {
	name        string // of the cluster
	cluster     clusterID
	server      int
	initialSize int // how many servers the cluster started with; 0 if this server joined later

	// leasePromise is the longest lease that a leader may hold because this server has answered
	// it. It is stored because the server may restart with a shorter lease in its settings.
	leasePromise time.Duration

	lost       bool // the disk was found to be outdated, and must not be used again
	watermarks watermarks
}

// Resolve returns the record that a peer runs with. That is the stored record, or an error if the
// stored record contradicts the peer's arguments. stored is nil if the disk is empty or from a
// release without identities; the record is then made from the arguments.
func Resolve(stored *Record, config Config) (Record, error) {
	me := config.Server
	switch {
	case stored == nil && config.Join:
		return Record{name: config.Cluster, server: me}, nil
	case stored == nil && (me < 0 || me >= config.Peers):
		return Record{}, fmt.Errorf("raft: no peer %d in a cluster of %d", me, config.Peers)
	case stored == nil:
		return Record{name: config.Cluster, server: me, initialSize: config.Peers}, nil
	case stored.name != config.Cluster && stored.name != "" && config.Cluster != "":
		return Record{}, fmt.Errorf("%w: the disk belongs to cluster %q, not %q", ErrIdentity,
			stored.name, config.Cluster)
	case stored.server != me:
		return Record{}, fmt.Errorf("%w: the disk belongs to server %d, not %d", ErrIdentity,
			stored.server, me)
	case stored.lost:
		return Record{}, fmt.Errorf("%w, as an earlier run found; %s", ErrLostState, lostAdvice)
	}
	r := *stored
	if r.name == "" {
		r.name = config.Cluster
	}
	return r, nil
}

const lostAdvice = "start the server on its latest disk; without that, it can only be replaced " +
	"by a new server"

// InitialSize returns how many servers the cluster started with, or 0 if this server joined later.
func (r *Record) InitialSize() int { return r.initialSize }

// An ID is the part of a Record that users see, as a raft.Identity.
type ID struct {
	Name    string
	Cluster uint64 // 0 until the cluster's ID is final
	Server  int
}

// ID returns which server of which cluster owns the disk.
func (r *Record) ID() ID {
	id := ID{Name: r.name, Server: r.server}
	if r.cluster.final {
		id.Cluster = r.cluster.number
	}
	return id
}

func (r *Record) encode() []byte {
	b := codec.AppendBytes(nil, []byte(r.name))
	b = codec.AppendInts(r.cluster.append(b), r.server, r.initialSize)
	b = binary.AppendUvarint(b, uint64(r.leasePromise))
	return r.watermarks.append(codec.AppendBool(b, r.lost))
}

// Decode decodes a record that [Checker.TakeRecord] or [Checker.MarkLost] has returned.
func Decode(b []byte) (*Record, error) {
	in := codec.NewReader(b)
	r := &Record{
		name: string(in.Bytes()), cluster: readClusterID(in),
		server: in.Int(), initialSize: in.Int(), leasePromise: time.Duration(in.Uvarint()),
		lost: in.Bool(), watermarks: readWatermarks(in),
	}
	if in.Failed() {
		return nil, errors.New("malformed identity")
	}
	return r, nil
}

// A clusterID tells clusters apart, even if they have the same name. The servers agree on it
// without a log entry, since the course's tests expect the service's first command at index 1.
//
// A leader that has no ID draws one, and followers adopt their leader's ID before they accept its
// entries. The ID is final once that leader commits an entry of its term: every later leader has
// that entry (§5.4), and therefore has adopted the ID.
type clusterID struct {
	number uint64 // 0 if there is none yet
	final  bool
}

// newClusterNumber returns the number of a new cluster, which is never 0. It hashes the name and
// the time as well as a random salt, since two clusters may have been given the same random seeds.
func newClusterNumber(name string, salt int64) uint64 {
	h := fnv.New64a()
	fmt.Fprint(h, name)
	fmt.Fprintln(h, salt, time.Now().UnixNano())
	return max(h.Sum64(), 1)
}

func (c clusterID) append(b []byte) []byte {
	return codec.AppendBool(binary.LittleEndian.AppendUint64(b, c.number), c.final)
}

func readClusterID(in *codec.Reader) clusterID {
	low, high := uint64(in.Uint32()), uint64(in.Uint32())
	return clusterID{number: low | high<<32, final: in.Bool()}
}
