package shardkv

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"6.824/kvraft/store"
	"6.824/raft/rsm"
	"6.824/raft/rsm/rsmtest"
)

// leaderless is a group's machine that numbers its entries as leaders and clients would, so that
// random ones take effect.
type leaderless struct{ *guardedMachine }

func (m leaderless) Apply(o op) result {
	o.Num, o.Config.Num = m.config.Num, m.config.Num+1
	if s := m.shards[o.Shard]; s != nil && o.Kind == write {
		step := o.Request.Seq // 0 repeats the last request of the latest session
		for session := range s.sessions.Since(0) {
			o.Request = rsm.Request{Session: session.ID, Seq: max(session.Seq+step, 1)}
		}
	}
	return m.guardedMachine.Apply(o)
}

func (m leaderless) Read(o op) result { return m.read(o.Op) }

func TestReplicasAgree(t *testing.T) {
	rsmtest.TestMachine(t, newGroup, drawOp)
}

// CaptureScenario is for the suite, whose package can't name the machine.
var CaptureScenario = rsmtest.CaptureScenario(newGroup, drawOp)

func newGroup() leaderless { return leaderless{machineOf(1)} }

func drawOp(r *rand.Rand) (o op, read bool) {
	const shards = 2
	kinds := []kind{open, write, write, write, write, configure, install, forget}
	o = op{Kind: kinds[r.IntN(len(kinds))], Shard: r.IntN(shards), Ctrler: 1}
	key, value := fmt.Sprint(keyOf(o.Shard), r.IntN(2)), fmt.Sprint(r.IntN(100))
	switch o.Kind {
	case write:
		o.Request.Seq = r.Int64N(3)
		o.Op = store.Op{Kind: store.Append, Key: key, Value: value}
		if r.IntN(2) == 0 {
			return op{Op: store.Op{Kind: store.Get, Key: key}}, true
		}
	case configure:
		for i := range shards {
			o.Config.Shards[i] = []int{1, 1, 2, 0}[r.IntN(4)]
		}
	case install:
		o.Origin = origin{2, 1}
		o.Piece = piece{To: cursor{End: true},
			Pairs: []store.Pair{{Key: key, Value: value, Version: 1}}}
	}
	return o, false
}
