package shardctrler

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"6.824/labrpc/labtest/tier"
	"6.824/raft/rsm/rsmtest"
)

func TestReplicasAgree(t *testing.T) {
	tier.Long(t, "TestWholeSwarm has the same requests, and a model of their answers")
	rsmtest.TestMachine(t, withExtras, drawOp)
}

// CaptureScenario is for the suite, whose package can't name the machine.
var CaptureScenario = rsmtest.CaptureScenario(withExtras, drawOp)

func drawOp(r *rand.Rand) (o op, read bool) {
	writes := []kind{join, join, leave, move, replace, relocate, claim, report, acceptLoss}
	reads := []kind{query, query, locate, standings, dispensable}
	kinds := append(writes, reads...)
	i, gid := r.IntN(len(kinds)), 1+r.IntN(4)
	o = op{Kind: kinds[i], GID: gid, Shard: r.IntN(NShards), Num: r.IntN(4) - 1,
		Cluster: 1 + r.Uint64N(2), Steps: r.Int64N(9)}
	switch o.Kind {
	case join, replace, relocate:
		o.Groups = map[int][]string{gid: {fmt.Sprint("server ", r.IntN(100))}}
	case leave:
		o.GIDs = []int{gid}
	}
	return o, i >= len(writes)
}
