package shardtest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.5840/kvsrv1/rpc"
	"6.824/labrpc/labtest/sim"
)

// Echo answers a get with its key as the error.
type Echo struct{}

func (Echo) Get(args *rpc.GetArgs, reply *rpc.GetReply) { reply.Err = rpc.Err(args.Key) }

func TestOnlyEndlessRefusalsAndLoadsAreSlow(t *testing.T) {
	config := sim.Config{Seed: 1, Limit: time.Hour, Patience: time.Minute}
	out := sim.Run(t, config, func(w *sim.World) {
		brakeRetries(w)
		w.AddMachine("g1/0", func(p *sim.Process) func() {
			p.Serve(&Echo{})
			return func() {}
		}).Start()
		w.Sleep(time.Millisecond)
		// slow returns how many of n calls with this answer were delayed.
		slow := func(client, answer string, n int) (delayed int) {
			for range n {
				began, args := w.Now(), &rpc.GetArgs{Key: answer}
				assert.True(t, w.Dial(client, "g1/0").Call("Echo.Get", args, &rpc.GetReply{}))
				if w.Now()-began >= refusalDelay {
					delayed++
				}
			}
			return delayed
		}
		assert.Equal(t, 3, slow("client/0", rpc.ErrWrongGroup, mostRefusals+3))
		assert.Zero(t, slow("client/1", rpc.ErrWrongGroup, 1), "another client")
		assert.Zero(t, slow("client/0", rpc.ErrWrongLeader, 1))
		assert.Equal(t, 1, slow("client/0", "ErrFrozen", 1))
		assert.Zero(t, slow("client/0", rpc.OK, 1))
		assert.Zero(t, slow("client/0", rpc.ErrWrongGroup, mostRefusals))

		end := brakeLoad(w).watch()
		assert.Equal(t, 3, slow("client/0", rpc.OK, mostInWait+3))
		end()
		assert.Zero(t, slow("client/0", rpc.OK, 1), "the change has ended")
	})
	require.Nil(t, out.Violation)
}
