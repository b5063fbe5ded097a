//go:build etcd36

package peers

import (
	"iter"
	"slices"

	etcd "go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// This file has what differs between etcd's releases, for v3.6, which etcd36.mod selects. It
// passes entries and messages as values. Its counterpart etcd37_test.go has the comments.

const etcdRelease = "v3.6"

type (
	etcdEntry   = raftpb.Entry
	etcdMessage = raftpb.Message
)

func pointers[T any](list []T) iter.Seq[*T] {
	return func(yield func(*T) bool) {
		for i := range list {
			if !yield(&list[i]) {
				return
			}
		}
	}
}

func asArgument(m *raftpb.Message) etcdMessage { return *m }

func addressee(m *raftpb.Message) uint64 { return m.To }
func termOf(e *raftpb.Entry) uint64      { return e.Term }

func answersAppend(m *raftpb.Message) bool { return m.Type == raftpb.MsgAppResp }

func firstSnapshot() raftpb.Snapshot {
	return raftpb.Snapshot{Metadata: raftpb.SnapshotMetadata{
		ConfState: raftpb.ConfState{Voters: []uint64{1, 2, 3}}, Index: 1, Term: 1,
	}}
}

func hasHardState(ready *etcd.Ready) bool { return !etcd.IsEmptyHardState(ready.HardState) }

func proposal(commands [][]byte) etcdMessage {
	entries := make([]raftpb.Entry, len(commands))
	for i, command := range commands {
		entries[i].Data = command
	}
	return raftpb.Message{Type: raftpb.MsgProp, From: 1, Entries: entries}
}

func marshal(buffer []byte, m *raftpb.Message) []byte {
	size := m.Size()
	encoded := slices.Grow(buffer[:0], size)[:size]
	_, err := m.MarshalToSizedBuffer(encoded)
	must(err)
	return encoded
}

func unmarshal(encoded []byte, m *raftpb.Message) { must(m.Unmarshal(encoded)) }
