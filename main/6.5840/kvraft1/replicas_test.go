package kvraft

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"6.5840/kvsrv1/rpc"
	"6.824/raft/rsm/rsmtest"
)

// asMachine gives the course's methods the names that rsmtest expects.
type asMachine struct{ kv *KVServer }

func (m asMachine) Apply(request any) string { return fmt.Sprint(m.kv.DoOp(request)) }
func (m asMachine) Read(request any) string  { return m.Apply(request) }
func (m asMachine) Restore(b []byte) error   { m.kv.Restore(b); return nil }

func (m asMachine) Capture() func() ([]byte, error) {
	state := m.kv.Snapshot()
	return func() ([]byte, error) { return state, nil }
}

func TestReplicasAgree(t *testing.T) {
	newServer := func() asMachine { return asMachine{&KVServer{}} }
	rsmtest.TestMachine(t, newServer, func(r *rand.Rand) (request any, read bool) {
		key := fmt.Sprint(r.IntN(20))
		if r.IntN(3) == 0 {
			return rpc.GetArgs{Key: key}, true
		}
		version := rpc.Tversion(r.IntN(3))
		return rpc.PutArgs{Key: key, Value: fmt.Sprint(r.IntN(100)), Version: version}, false
	})
}
