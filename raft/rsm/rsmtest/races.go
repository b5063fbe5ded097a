package rsmtest

import (
	"math/rand/v2"
	"sync/atomic"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
)

// seekRaces is the scenario of [Stalls] in a free run: see [sim.FreeRun]. The clients stay busy
// while the groups, if any, suffer each kind of fault twice: the second time on an unreliable
// network.
func (r *stallRun) seekRaces() {
	r.burst(r.Clients)
	r.rush()
	for _, unreliable := range []bool{false, true} {
		over := make(chan struct{})
		clients := r.start(r.Clients, func(a *sim.Actor, random *rand.Rand) bool {
			if period := 100 * time.Millisecond; random.IntN(2) == 0 { // all go on at once
				a.Sleep(period - r.Now()%period)
			}
			select {
			case <-over:
				return false
			default:
				return true
			}
		})
		steps := []func(*Replicas){r.leaveBehind, r.deposeLeader, r.restartServers, r.loseQuorum}
		for _, step := range steps {
			r.Sleep(300 * time.Millisecond)
			if len(r.Groups) > 0 {
				r.Unreliable(unreliable)
				step(r.Groups[r.rand.IntN(len(r.Groups))])
			}
		}
		r.Sleep(300 * time.Millisecond)
		close(over)
		r.await(clients)
	}
	r.Unreliable(false)
	r.verify("all faults have ended")
}

// loseQuorum keeps a group from committing, so that its leader logs retries beside their first
// attempts. Only one follower returns at first, so that this log wins the next election.
func (r *stallRun) loseQuorum(g *Replicas) {
	follower := r.follower(g)
	var alone [][]any
	for _, name := range g.Servers {
		alone = append(alone, []any{name})
	}
	r.Net().Partition(alone...)
	r.Sleep(1200 * time.Millisecond)
	r.Net().Heal()
	defer r.cut(g, follower)()
	r.Sleep(800 * time.Millisecond)
}

// rush has the clients make requests without a pause, on links that mostly take no time. So
// requests arrive while a server still works on others, as in the course's tests.
func (r *stallRun) rush() {
	const span, most = 20 * time.Millisecond, 200
	var made atomic.Int32
	restore := r.Net().Checkpoint()
	end := r.Now() + span
	labtest.LocalLinks(r.World)
	clients := r.start(r.Clients, func(*sim.Actor, *rand.Rand) bool {
		return r.Now() < end && made.Add(1) < most
	})
	r.Sleep(span)
	restore()
	r.await(clients)
}
