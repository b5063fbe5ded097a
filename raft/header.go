package raft

import (
	"encoding/binary"
	"fmt"
	"math"
	"time"

	"6.824/raft/consensus"
)

// A header travels with every request and reply. It rarely changes, so it is sent as a string:
// the sender encodes it once, and the receiver compares it with the last one that it has admitted.
type header struct {
	from, to int
	name     uint32 // CRC-32C of the cluster's name
	cluster  clusterID
	founders int // as in the label, but 0 once the log says who the members are
	lease    leaseSettings
	marks    marks
}

// leaseSettings are what leases rely on. They are zero if leases are off.
type leaseSettings struct {
	timeout time.Duration
	drift   float64
}

func (s leaseSettings) String() string {
	if s.drift == 0 {
		return "no leases"
	}
	return fmt.Sprintf("LeaseDrift %v with ElectionTimeout %v", s.drift, s.timeout)
}

func (h header) encode() string {
	b := appendInts(make([]byte, 0, 128), h.from, h.to)
	b = binary.AppendUvarint(b, uint64(h.name))
	b = appendInts(h.cluster.append(b), h.founders)
	b = binary.AppendUvarint(b, uint64(h.lease.timeout))
	b = binary.AppendUvarint(b, math.Float64bits(h.lease.drift))
	return string(h.marks.append(b))
}

func decodeHeader(text string) (h header, ok bool) {
	in := reader{b: []byte(text)}
	h = header{
		from: in.int(), to: in.int(), name: uint32(in.uvarint()), cluster: in.clusterID(),
		founders: in.int(),
		lease:    leaseSettings{time.Duration(in.uvarint()), math.Float64frombits(in.uvarint())},
		marks:    in.marks(),
	}
	return h, !in.bad
}

// headerOf returns the field of a message that holds its header.
func headerOf(msg consensus.Message) *string {
	switch m := msg.(type) {
	case *consensus.AppendEntriesArgs:
		return &m.Header
	case *consensus.AppendEntriesReply:
		return &m.Header
	case *consensus.RequestVoteArgs:
		return &m.Header
	case *consensus.RequestVoteReply:
		return &m.Header
	case *consensus.InstallSnapshotArgs:
		return &m.Header
	case *consensus.InstallSnapshotReply:
		return &m.Header
	case *consensus.TimeoutNowArgs:
		return &m.Header
	case *consensus.TimeoutNowReply:
		return &m.Header
	}
	panic(fmt.Sprintf("raft: %T has no header", msg))
}
