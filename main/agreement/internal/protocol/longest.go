package protocol

import (
	"fmt"
	"math"
	"slices"
	"sync"

	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/agreetest"
	"6.824/main/agreement/auth"
	"6.824/main/agreement/chain"
	"6.824/main/agreement/internal/chaintest"
	"6.824/main/agreement/quorum"
	"6.824/main/agreement/service"
	"6.824/main/agreement/stake"
	"6.824/main/agreement/stake/staketest"
	"6.824/main/agreement/step"
)

// StakeChain is the first half of proof of stake: a chain whose leaders are drawn by stake. Nobody
// votes to make it final, so clients wait for [Confirmations], as with proof of work.
var StakeChain = Protocol{Name: "stake-chain", Least: 3,
	Boot:    func(w *sim.World, n int) Cluster { return bootValidators(w, n, nil) },
	Tell:    teller(staketest.Suite, staketest.Reference),
	Crashes: allButOne, Lies: quorum.CrashFaults, Forks: true, Attacks: []Attack{rewrite},
	Formula: "n-1", Messages: func(n int) float64 { return float64(n - 1) },
}

// nonvoters never vote: they remember a vote for the end of time, which any other vote would
// contradict.
var nonvoters = staketest.Implementation{
	New: func(cfg stake.Config, written []stake.Record) step.Core[stake.Record] {
		end := stake.Checkpoint{Epoch: math.MaxInt}
		return stake.New(cfg, append(written,
			stake.Record{Vote: &stake.Vote{Link: stake.Link{Source: end, Target: end}}}))
	}}

// seeded returns validators with shares of the stake, equal ones if shares is nil. Their keys are
// the same in every run, so the seed scales the stakes: that draws other leaders at the same odds.
func seeded(im staketest.Implementation, shares []int) func(int64) agreetest.Implementation {
	return func(seed int64) agreetest.Implementation {
		boot := func(cfg stake.Config, written []stake.Record) step.Core[stake.Record] {
			for id := range cfg.Genesis {
				cfg.Genesis[id].Stake = int(seed)
				if shares != nil {
					cfg.Genesis[id].Stake *= shares[id]
				}
			}
			return im.New(cfg, written)
		}
		return staketest.Implementation{New: boot}.Replicated(slot)
	}
}

func bootValidators(w *sim.World, n int, shares []int) *validators {
	v := &validators{blocks: map[auth.Digest]block{}, heads: map[string]auth.Digest{}}
	w.OnEvent(v.see)
	v.Cluster = agreetest.Start(w, "stake", seeded(nonvoters, shares)(w.Seed()), n)
	return v
}

// validators follow the longest chain.
type validators struct {
	*agreetest.Cluster

	mu     sync.Mutex
	blocks map[auth.Digest]block
	heads  map[string]auth.Digest // by validator: the last block of the chain that it follows
	undone int                    // the depth of the deepest reorganization, in blocks
}

type block struct {
	*stake.Block
	height int
}

// see processes the events of a world.
func (v *validators) see(e sim.Event) {
	v.mu.Lock()
	defer v.mu.Unlock()
	switch r := e.State.(type) {
	case stake.Added:
		v.blocks[r.ID] = block{r.Block, v.blocks[r.Block.Parent].height + 1}
	case stake.Head:
		depth := 0
		for left, joined := v.blocks[v.heads[e.Node]], v.blocks[r.Block]; left.height > 0 &&
			left != joined; {
			if joined.height >= left.height {
				joined = v.blocks[joined.Parent]
			} else {
				left = v.blocks[left.Parent]
				depth++
			}
		}
		v.heads[e.Node] = r.Block
		v.undone = max(v.undone, depth)
	}
}

func (v *validators) Replicas() []string { return v.Cluster.Replicas }

// height returns the length of the chain that a validator follows.
func (v *validators) height(id int) int {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.blocks[v.heads[v.Cluster.Replicas[id]]].height
}

// confirmations returns how many blocks a validator's chain has from a request on, 0 if it has no
// such request in the slots from since to until.
func (v *validators) confirmations(id int, q service.Request, since, until int) (k int) {
	v.mu.Lock()
	defer v.mu.Unlock()
	b := v.blocks[v.heads[v.Cluster.Replicas[id]]]
	for ; b.height > 0 && b.Slot >= since; b = v.blocks[b.Parent] {
		k++
		if b.Slot <= until && slices.ContainsFunc(b.Requests, func(other service.Request) bool {
			return other.Client == q.Client && other.N == q.N
		}) {
			return k
		}
	}
	return 0
}

// Dial returns a client that watches the chain of one validator. If that validator is down, the
// client turns to the next.
func (v *validators) Dial(number int) (decide func(*sim.Actor) bool) {
	name, n := fmt.Sprintf("client/%d", number), len(v.Cluster.Replicas)
	q := service.Request{Client: step.ID(n + number)}
	sign := chain.Client(chaintest.KeysOf(q.Client), service.ClientConfig{}).Seal
	return func(a *sim.Actor) bool {
		q.N++
		q.Auth = nil
		sign(&q)
		asked, since := -1, int(a.Now()/slot)
		for {
			id := number % n
			for !v.Machine(v.Cluster.Replicas[id]).Up() {
				id = (id + 1) % n
			}
			if id != asked {
				request := q // a message must not change
				v.World.Dial(name, v.Cluster.Replicas[id]).Send("Replica.Request", &request)
				asked = id
			}
			if v.confirmations(id, q, since, math.MaxInt) >= Confirmations {
				return true
			}
			a.Sleep(Delta / 2)
		}
	}
}

// Blocks implements [Chain].
func (v *validators) Blocks() int { return v.height(0) }

// Undone returns the depth of the deepest reorganization, if that undid confirmed requests.
func (v *validators) Undone() int {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.undone < Confirmations {
		return 0
	}
	return v.undone
}

// Work implements [Cluster].
func (v *validators) Work() Work { return signatures(&v.Tally) }

// Converged implements [LongestChain].
func (v *validators) Converged() bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	all := v.Cluster.Replicas
	return !slices.ContainsFunc(all, func(name string) bool {
		return v.heads[name] != v.heads[all[0]]
	})
}

// rewrite is a [race] in which the secret chain leaves out a request.
func rewrite(w *sim.World, n, liars int) {
	r := race{w, n, liars, slot}
	shares := r.shares()
	v, honest := bootValidators(w, len(shares), shares), len(shares)-1
	client := fmt.Sprintf("client/%d", honest)
	r.hide(v, client)
	r.await("confirmation", w.Go(client, func(a *sim.Actor) { v.Dial(honest)(a) }))
	// An undone request gets into a later block. Only the block in which the request was confirmed
	// counts.
	q, until := service.Request{Client: step.ID(len(shares) + honest), N: 1}, int(w.Now()/slot)
	r.finish(v, func() int { return v.confirmations(honest, q, 0, until) })
}
