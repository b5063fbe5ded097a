package protocol

import (
	"fmt"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/quorum"
	"6.824/pow"
	"6.824/pow/consensus"
	"6.824/pow/ledger"
)

// Confirmations is how many blocks a payment waits for. After six, an attacker with a tenth of the
// hash power can take it back with a probability below 0.1 % (Nakamoto 2008, §11).
const Confirmations = 6

// PoW is the ledger of the labs: every node mines with the same power. A decision is a payment
// from the wallet of the client's node that has been confirmed.
var PoW = Protocol{Name: "pow", Least: 3,
	Boot: func(w *sim.World, n int) Cluster {
		return bootMiners(w, consensus.Lab(), n, slices.Repeat([]int{1}, n))
	},
	Slowest: 4 * time.Hour, // a client's node has to mine its first coins
	Crashes: allButOne, Lies: quorum.CrashFaults, Forks: true, Attacks: []Attack{doubleSpend}}

// bootMiners starts a node for each of the shares of the hash power, which add up to n.
func bootMiners(w *sim.World, params *consensus.Params, n int, shares []int) *miners {
	l := &miners{w: w, params: params, nodes: make([]*pow.Node, len(shares))}
	l.params = l.params.WithGenesis(consensus.LabEpoch-10, 0x2007ffff)
	target, _, _ := consensus.DecodeCompact(l.params.Genesis.Bits)
	rate := float64(consensus.Work(target)[0]) / float64(l.params.Spacing())
	for i := range shares {
		l.names = append(l.names, fmt.Sprintf("pow/%d", i))
	}
	sigs := ledger.NewSigCache(1000)
	for i, name := range l.names {
		w.AddMachine(name, func(p *sim.Process) (stop func()) {
			cfg := pow.Config{Params: l.params, Name: name, Rand: p.Rand("pow"), Host: p,
				Sigs:     sigs,
				HashRate: rate * float64(shares[i]) / float64(n),
				Payout:   l.wallet(i).Key(), Observe: l.observe}
			for _, peer := range l.names {
				if peer != name {
					cfg.Peers = append(cfg.Peers, pow.Peer{Name: peer, End: p.Dial(peer)})
				}
			}
			node, err := pow.Make(cfg)
			if err != nil {
				panic(err) // the config is wrong; the world reports it
			}
			p.Serve(node)
			l.nodes[i] = node
			return node.Kill
		}).Start()
	}
	w.Yield() // does not return if a node has failed to start
	return l
}

// miners is a network of nodes that all know each other.
type miners struct {
	w      *sim.World
	params *consensus.Params
	names  []string
	nodes  []*pow.Node
	undone atomic.Int64 // the depth of the deepest reorganization, in blocks

	mu     sync.Mutex
	waited [Confirmations]time.Duration // all payments together
	paid   int
}

// Waits returns how long payments have waited for 1, 2 … confirmations, on average.
func (l *miners) Waits() (waits []time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, all := range l.waited {
		waits = append(waits, all/time.Duration(max(l.paid, 1)))
	}
	return waits
}

func (l *miners) observe(e pow.Event) {
	if depth := int64(len(e.Change.Disconnected)); e.Kind == pow.Moved {
		for old := l.undone.Load(); depth > old && !l.undone.CompareAndSwap(old, depth); {
			old = l.undone.Load()
		}
	}
}

// Undone returns the depth of the deepest reorganization, if that undid confirmed payments.
func (l *miners) Undone() int {
	if depth := int(l.undone.Load()); depth >= Confirmations {
		return depth
	}
	return 0
}

// Work implements [Cluster]. Miners sign only payments. They share one cache of valid signatures,
// so the number of verifications is unknown.
func (l *miners) Work() Work {
	work := Work{Verified: math.NaN()}
	for _, node := range l.nodes {
		tried, err := node.Hashes()
		l.alive(err)
		work.Hashes += float64(tried)
	}
	return work
}

// alive ends the run if a node has stopped by itself.
func (l *miners) alive(err error) {
	if err != nil {
		l.w.FailCheck(sim.CheckLiveness, "%v", err)
	}
}

func (l *miners) status(node int) pow.Status {
	s, err := l.nodes[node].Status()
	l.alive(err)
	return s
}

func (l *miners) height(node int) int { return l.status(node).Height }

// Converged implements [LongestChain].
func (l *miners) Converged() bool {
	tip := l.status(0).Tip
	for node := range l.nodes {
		if l.status(node).Tip != tip {
			return false
		}
	}
	return true
}

func (l *miners) wallet(i int) *pow.Wallet { return pow.NewWallet(l.params, []byte(l.names[i])) }

func (l *miners) Replicas() []string { return l.names }

// Blocks implements [Chain].
func (l *miners) Blocks() int { return l.height(0) }

// Dial returns a client that pays from its node's wallet. If that node is down, it uses the next.
func (l *miners) Dial(number int) (decide func(*sim.Actor) bool) {
	return func(a *sim.Actor) bool {
		for {
			if tx := l.pay(number); tx == nil { // no coins yet
				a.Sleep(time.Duration(l.params.Spacing()) * time.Second)
			} else if l.confirmed(a, number, tx.ID()) {
				return true
			}
		}
	}
}

func (l *miners) pay(number int) *ledger.Tx {
	tx, err := l.wallet(number).Pay(l.nodes[l.up(number)], ledger.Key{}, 1, 1)
	if err != nil {
		return nil
	}
	return tx
}

// confirmed waits until a payment is confirmed. It reports false if that can't happen any more:
// the coins that it spends were lost with their chain.
func (l *miners) confirmed(a *sim.Actor, number int, tx consensus.Hash) bool {
	began := a.Now()
	var waited [Confirmations]time.Duration
	for {
		k, waits := 0, true
		_ = l.nodes[l.up(number)].View(func(c *ledger.Chain, p *ledger.Pool) {
			k, waits = c.Confirmations(tx), p.Get(tx) != nil
		})
		for i := range waited {
			if i >= k { // not yet, or not any more
				waited[i] = a.Now() - began
			}
		}
		if k == 0 && !waits {
			return false
		}
		if k >= Confirmations {
			l.mu.Lock()
			defer l.mu.Unlock()
			for i, wait := range waited {
				l.waited[i] += wait
			}
			l.paid++
			return true
		}
		a.Sleep(100 * time.Millisecond)
	}
}

// up returns the first node that is up, beginning with a client's own.
func (l *miners) up(number int) int {
	for i := range l.nodes {
		if i = (number + i) % len(l.nodes); l.w.Machine(l.names[i]).Up() {
			return i
		}
	}
	return 0
}
