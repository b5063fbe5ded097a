package rafttest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

// An idle Raft accepts every command at an index that says which incarnation it is.
type idle struct{ incarnation int }

func (r *idle) Start(any) (int, int, bool) { return r.incarnation, 1, true }
func (r *idle) GetState() (int, bool)      { return 1, false }
func (r *idle) Kill()                      {}

func TestIncarnationThatDiesInMakeGetsNoCommands(t *testing.T) {
	o := sim.Run(t, sim.Config{Seed: 1, Limit: time.Minute, Patience: time.Minute, MayLeak: true},
		func(w *sim.World) {
			c := newCluster(w, &labtest.Suite{}, func(p Peer) Raft {
				if p.Process.Incarnation() == 2 {
					time.Sleep(time.Second)
				}
				return &idle{p.Process.Incarnation()}
			}, 1, setup{})
			const ms = time.Millisecond
			w.Inject(fault.Schedule{{At: ms, For: ms, Kind: "crash", Nodes: c.Servers},
				{At: 3 * ms, For: ms, Kind: "crash", Nodes: c.Servers}})
			c.Sleep(2 * time.Second)
			incarnation, _, _ := c.Start(0, "command")
			assert.Equal(t, 3, incarnation)
		})
	require.Nil(t, o.Violation)
}
