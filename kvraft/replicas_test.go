package kvraft

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"6.824/kvraft/store"
	"6.824/raft/rsm/rsmtest"
)

func TestReplicasAgree(t *testing.T) {
	newMap := func() streamed { return streamed{&store.Map{}} }
	rsmtest.TestMachine(t, newMap, func(r *rand.Rand) (op store.Op, read bool) {
		kinds := []store.Kind{store.Put, store.PutIf, store.Append, store.Delete, store.Get}
		if r.IntN(6) == 0 {
			return store.Op{Kind: store.Scan, From: fmt.Sprint(r.IntN(20)), Limit: 4}, true
		}
		op = store.Op{Kind: kinds[r.IntN(len(kinds))], Key: fmt.Sprint(r.IntN(20)),
			Value: fmt.Sprint(r.IntN(100)), Version: r.Int64N(3) - 1}
		return op, op.Kind == store.Get
	})
}
