package rsmtest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

// A soleLeader leads in the term that has the number of its incarnation.
type soleLeader struct{ incarnation int }

func (s *soleLeader) GetState() (int, bool) { return s.incarnation, true }
func (s *soleLeader) Kill()                 {}

// A learner's server waits some microseconds before it boots. So two incarnations may boot at one
// instant, in any order.
func TestLiveIncarnationIsAsked(t *testing.T) {
	o := sim.Run(t, sim.Config{Seed: 1, Limit: time.Minute, Patience: time.Minute, Learners: true},
		func(w *sim.World) {
			rs := NewReplicas(w, "kv", 1, func(p Peer) Server {
				s := &soleLeader{p.Process.Incarnation()}
				p.Serve(s)
				return s
			})
			rs.Start()
			const us = time.Microsecond
			for range 30 {
				w.Inject(fault.Schedule{{At: us, For: us, Kind: "crash", Nodes: rs.Servers},
					{At: 3 * us, For: us, Kind: "crash", Nodes: rs.Servers}})
				w.Sleep(time.Millisecond)
				_, term, _ := rs.LeaderNow()
				assert.Equal(t, w.Machine(rs.Servers[0]).Incarnation(), term)
			}
		})
	require.Nil(t, o.Violation)
}
