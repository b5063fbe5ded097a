package protocol

import (
	"math"
	"time"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

// A race is the attack on a longest chain (Nakamoto 2008, §11). The attackers build a secret chain
// while the honest nodes confirm a request, and publish it when either chain is far ahead. The
// honest nodes then decide by their own rules whether the request stays.
type race struct {
	w        *sim.World
	n, liars int
	interval time.Duration // between two blocks
}

// racers are the nodes of a race, the attackers first.
type racers interface {
	Replicas() []string
	Converged() bool
	height(node int) int
}

const (
	// poolsPerSide is the most nodes that a side has; more participants pool their power. A close
	// race takes about 6n² blocks, and among n nodes each block would take up to n² messages.
	poolsPerSide = 3
	// longestRace is the most blocks that a race may take. The validators of both sides have
	// enough tickets for that many.
	longestRace = 36_000
	// upset bounds the probability that the weaker side is the first to get far ahead.
	upset = 1e-5
)

// shares returns how many participants each node stands for.
func (r race) shares() (shares []int) {
	for _, side := range []int{r.liars, r.n - r.liars} {
		pools := min(side, poolsPerSide)
		for i := range pools {
			shares = append(shares, (side+i)/pools)
		}
	}
	return shares
}

// lead returns the lead, in blocks, that ends the race. The largest minority, with a share q
// against p, ever gets k blocks ahead with probability (q/p)ᵏ.
func (r race) lead() int {
	minority := (r.n - 1) / 2
	return int(math.Ceil(math.Log(upset) / math.Log(float64(minority)/float64(r.n-minority))))
}

// hide cuts the attackers off from the honest nodes and their clients.
func (r race) hide(nodes racers, clients ...string) {
	all, attackers := nodes.Replicas(), min(r.liars, poolsPerSide)
	r.w.Inject(fault.Schedule{{Kind: fault.KindPartition,
		Groups: [][]string{all[:attackers], append(clients, all[attackers:]...)}}})
}

// await waits for something that takes a correct protocol a few blocks of any one participant.
func (r race) await(what string, done func() bool) {
	Await(r.w, time.Duration(100*r.n)*r.interval, what, done)
}

// finish runs the race. confirmations returns how many confirmations the request has at the last
// node.
func (r race) finish(nodes racers, confirmations func() int) {
	r.await("confirmation", func() bool { return confirmations() >= Confirmations })
	ahead := 0
	for range longestRace {
		ahead = nodes.height(0) - nodes.height(len(nodes.Replicas())-1)
		if max(ahead, -ahead) >= r.lead() {
			break
		}
		r.w.Sleep(r.interval)
	}
	k := confirmations()
	r.w.Logf("the request has %d confirmations, and the secret chain leads by %d blocks", k, ahead)
	r.w.Heal()
	r.await("common chain", nodes.Converged)
	if confirmations() == 0 {
		r.w.FailCheck(confirmedStays, "A request had %d confirmations, and "+
			"is undone: %d of %d participants had a secret chain that led by %d blocks.",
			k, r.liars, r.n, ahead)
	}
}
