package shardkv

import (
	"6.824/kvraft/store"
	"6.824/raft/rsm"
	"6.824/shardctrler"
)

// In version 1, the limit of sessions is each replica's own setting, and a group does not know its
// controller's ID. A snapshot lacks only that, its last field, so Restore reads it.

// Formats implements rsm.Versioned.
func (m *machine) Formats() (int, map[int]rsm.Format[result]) {
	return 2, map[int]rsm.Format[result]{
		0: rsm.NewFormat[opV0, resultV0](m.applyV0, m.restoreV0),
		1: rsm.NewFormat[opV1, result](m.applyV1, m.Restore),
	}
}

type opV1 struct {
	Kind    kind
	Shard   int
	Closes  int64
	Request rsm.Request
	Op      store.Op
	Config  shardctrler.Config
	Num     int
	Piece   piece
}

func (m *machine) applyV1(o opV1) result {
	r := m.Apply(op{Kind: o.Kind, Shard: o.Shard, Request: o.Request, Op: o.Op, Config: o.Config,
		Num: o.Num, Piece: o.Piece, Opening: rsm.Opening{Closes: o.Closes, Limit: m.maxSessions}})
	if s := m.shards[o.Shard]; o.Kind == install && s != nil {
		s.sessions.Trim(m.maxSessions)
	}
	return r
}
