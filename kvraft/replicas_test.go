package kvraft

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"6.824/kvraft/store"
	"6.824/raft/rsm/rsmtest"
)

func TestReplicasAgree(t *testing.T) {
	rsmtest.TestMachine(t, newMap, drawOp)
}

// CaptureScenario is for the suite, whose package can't name the machine.
var CaptureScenario = rsmtest.CaptureScenario(newMap, drawOp)

func newMap() streamed { return streamed{&store.Map{}} }

func drawOp(r *rand.Rand) (op store.Op, read bool) {
	kinds := []store.Kind{store.Put, store.PutIf, store.Append, store.Delete, store.Get}
	if r.IntN(6) == 0 {
		return store.Op{Kind: store.Scan, From: fmt.Sprint(r.IntN(20)), Limit: 4}, true
	}
	op = store.Op{Kind: kinds[r.IntN(len(kinds))], Key: fmt.Sprint(r.IntN(20)),
		Value: fmt.Sprint(r.IntN(100)), Version: r.Int64N(3) - 1}
	return op, op.Kind == store.Get
}
