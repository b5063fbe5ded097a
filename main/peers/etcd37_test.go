//go:build !etcd36

package peers

import (
	"iter"
	"slices"

	etcd "go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// This file has what differs between etcd's releases, for v3.7. It passes entries and messages as
// pointers, and their numbers are pointers too. etcd36_test.go is its counterpart.

const etcdRelease = "v3.7"

// etcdEntry and etcdMessage are the types in which the library passes entries and messages.
type (
	etcdEntry   = *raftpb.Entry
	etcdMessage = *raftpb.Message
)

// pointers yields a pointer to each of the library's entries or messages.
func pointers[T any](list []*T) iter.Seq[*T] { return slices.Values(list) }

// asArgument returns a message as Step takes it.
func asArgument(m *raftpb.Message) etcdMessage { return m }

func addressee(m *raftpb.Message) uint64 { return m.GetTo() }
func termOf(e *raftpb.Entry) uint64      { return e.GetTerm() }

func answersAppend(m *raftpb.Message) bool { return m.GetType() == raftpb.MsgAppResp }

// firstSnapshot returns the snapshot with which each node of a cluster of three begins.
func firstSnapshot() *raftpb.Snapshot {
	return &raftpb.Snapshot{Metadata: &raftpb.SnapshotMetadata{
		ConfState: &raftpb.ConfState{Voters: []uint64{1, 2, 3}},
		Index:     new(uint64(1)), Term: new(uint64(1)),
	}}
}

func hasHardState(ready *etcd.Ready) bool { return ready.HardState != nil }

// proposal returns a MsgProp of the first node, with an entry for each command.
func proposal(commands [][]byte) etcdMessage {
	entries := make([]*raftpb.Entry, len(commands))
	for i, command := range commands {
		entries[i] = &raftpb.Entry{Data: command}
	}
	return &raftpb.Message{Type: raftpb.MsgProp.Enum(), From: new(uint64(1)), Entries: entries}
}

// marshal encodes a message, in the memory of buffer if that suffices.
func marshal(buffer []byte, m *raftpb.Message) []byte {
	encoded, err := proto.MarshalOptions{}.MarshalAppend(buffer[:0], m)
	must(err)
	return encoded
}

// unmarshal decodes a message into m, which then shares no memory with encoded.
func unmarshal(encoded []byte, m *raftpb.Message) { must(proto.Unmarshal(encoded, m)) }
