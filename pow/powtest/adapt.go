package powtest

import (
	"log/slog"
	"sync"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/pow"
	"6.824/pow/consensus"
	"6.824/pow/headers"
	"6.824/pow/ledger"
)

var paymentMovesItsAmount = checks.Add(sim.Check{
	Name:  "a payment moves exactly its amount and its fee",
	Kind:  contract.Safety,
	Paper: "Bitcoin paper, §9",
})

// FullNode is a node with the protocol and the ledger of package pow, such as *pow.Node. It calls
// its Config's Observe as that does.
type FullNode interface {
	Submit(*ledger.Tx) error
	Status() (pow.Status, error)
	View(func(*ledger.Chain, *ledger.Pool)) error
	Kill()
}

// Adapt describes an implementation of pow's protocol to the suite. It has all abilities but
// [Mishaps] and [Operation], which must be declared.
func Adapt[N FullNode](make func(pow.Config) (N, error)) Implementation[*Adapted] {
	schedule := consensus.Lab()
	return Implementation[*Adapted]{
		Make: func(p Peer) (*Adapted, error) {
			cfg := p.config()
			node, err := make(cfg)
			if err != nil {
				return nil, err
			}
			p.Serve(node)
			return &Adapted{FullNode: node, peer: p, limits: cfg.Limits}, nil
		},
		Supply: func(height int) int64 { // genesis pays nobody
			return schedule.Supply(height) - schedule.Subsidy(0)
		},
	}
}

// config returns the Config of a node of package pow.
func (p Peer) config() pow.Config {
	n := p.net
	cfg := pow.Config{
		Logger: slog.New(slog.DiscardHandler),
		Params: n.Params, Name: p.Name, Disk: p.Disk, Rand: p.Rand, Host: p.Process, Sigs: n.sigs,
		HashRate: p.HashRate, Payout: n.account(p.Name).Key(), Pool: n.setup.Pool,
		Limits: n.setup.Limits, Observe: n.oracle.observer(p.Process),
	}
	cfg.CacheBytes = n.setup.CacheBytes
	if cfg.CacheBytes != 0 {
		cfg.Disk = seeker{p.Disk, n}
	}
	for _, neighbor := range p.Peers {
		cfg.Peers = append(cfg.Peers, pow.Peer(neighbor))
	}
	for i, name := range n.names {
		if name == p.Name && n.setup.Ahead != nil {
			cfg.Ahead = n.setup.Ahead(i)
		}
	}
	if cfg.Ahead != 0 {
		n.Count(countWrongDates)
	}
	if p.outside != nil {
		cfg.Params = p.outside
		cfg.Sigs = nil
		cfg.Observe = func(pow.Event) {}
	}
	return cfg
}

// Adapted is a FullNode as the suite sees it: a [Payer].
type Adapted struct {
	FullNode
	peer   Peer
	limits pow.Limits
	last   []Block // what Chain returned last; only used in View
}

// Chain implements [Node].
func (a *Adapted) Chain() (chain []Block) {
	_ = a.View(func(c *ledger.Chain, _ *ledger.Pool) {
		if len(a.last) == 0 || a.last[len(a.last)-1].Hash != c.Tip().Hash {
			a.last = make([]Block, 0, c.Height()+1)
			for h := range c.Height() + 1 {
				e := c.At(h)
				a.last = append(a.last, Block{e.Hash, e.Header.Prev, e.Work[0]})
			}
		}
		chain = a.last
		if best := heaviest(c, c.At(0)); c.Err() == nil && best.Work.Cmp(c.Tip().Work) > 0 {
			a.peer.net.FailCheck(chainWithMostWorkIsBest,
				"%s has all blocks of a chain with height %d and work %v, but its tip has height "+
					"%d and work %v",
				a.peer.Name, best.Height, best.Work[0], c.Height(), c.Tip().Work[0])
		}
	})
	return chain
}

// heaviest returns the tip with the most work among the chains through e whose blocks a ledger has
// and has not found invalid.
func heaviest(c *ledger.Chain, e *headers.Entry) *headers.Entry {
	best := e
	for _, child := range e.Children() {
		if c.Has(child) && !child.Failed() {
			if tip := heaviest(c, child); tip.Work.Cmp(best.Work) > 0 {
				best = tip
			}
		}
	}
	return best
}

// Draft implements [Payer]. The fee varies with the amount.
func (a *Adapted) Draft(to string, amount int64) (Payment, error) {
	var t *ledger.Tx
	var err error
	if dead := a.View(func(c *ledger.Chain, p *ledger.Pool) {
		net := a.peer.net
		t, err = net.checkedDraft(a.peer.Name, c, p, net.account(to).Key(), ledger.Amount(amount),
			ledger.Amount(amount*37%100))
	}); dead != nil {
		return nil, dead
	}
	return t, err
}

// checkedDraft is [pow.Wallet.Draft] for an account. It checks what the payment does to the payer
// and the payee.
func (n *network) checkedDraft(from string, c *ledger.Chain, p *ledger.Pool, to ledger.Key, amount,
	fee ledger.Amount) (*ledger.Tx, error) {
	payer := n.account(from)
	t, err := payer.Draft(c, p, to, amount, fee)
	if err != nil {
		return nil, err
	}
	excess := map[ledger.Key]ledger.Amount{payer.Key(): amount + fee} // over what each should gain
	excess[to] -= amount
	for _, in := range t.Inputs {
		spent, _ := c.UTXO().Coin(in.Prev)
		excess[spent.Owner] -= spent.Value
	}
	for _, out := range t.Outputs {
		excess[out.Owner] += out.Value
	}
	if excess[payer.Key()] != 0 || excess[to] != 0 {
		n.FailCheck(paymentMovesItsAmount,
			"%s pays %v with a fee of %v: it loses %v more than that, and the payee gets %v less",
			from, amount, fee, -excess[payer.Key()], -excess[to])
	}
	return t, nil
}

// Submit implements [Payer].
func (a *Adapted) Submit(p Payment) error { return a.FullNode.Submit(p.(*ledger.Tx)) }

// Confirmations implements [Payer].
func (a *Adapted) Confirmations(p Payment) (k int) {
	_ = a.View(func(c *ledger.Chain, _ *ledger.Pool) { k = c.Confirmations(p.(*ledger.Tx).ID()) })
	return k
}

// Balance implements [Payer].
func (a *Adapted) Balance(account string) (total int64) {
	_ = a.View(func(c *ledger.Chain, _ *ledger.Pool) {
		spendable, immature := c.Balance(a.peer.net.account(account).Key())
		total = int64(spendable + immature)
	})
	return total
}

// can reports whether the implementation has an ability.
func (n *network) can(a labtest.Ability) bool { return n.im.suite.Has(a) }

// account returns the wallet of an account.
func (n *network) account(name string) *pow.Wallet {
	n.mu.Lock()
	defer n.mu.Unlock()
	w := n.accounts[name]
	if w == nil {
		w = pow.NewWallet(n.Params, []byte(name))
		n.accounts[name] = w
	}
	return w
}

// wallet returns the wallet that receives a node's rewards.
func (n *network) wallet(i int) *pow.Wallet { return n.account(n.names[i]) }

// full returns the full node on a machine, nil if that is down.
func (n *network) full(i int) FullNode {
	if a, ok := n.Node(i).(*Adapted); ok {
		return a.FullNode
	}
	return nil
}

// Status returns a full node's status; ok is false if it does not answer.
func (n *network) Status(i int) (s pow.Status, ok bool) {
	node := n.full(i)
	if node == nil {
		return s, false
	}
	var got pow.Status
	var err error
	if !n.Self().Ask(func() { got, err = node.Status() })[0] || err != nil {
		return s, false
	}
	return got, true
}

// SubmitTx hands a transaction to a full node.
func (n *network) SubmitTx(i int, t *ledger.Tx) error {
	node := n.full(i)
	if node == nil {
		return pow.ErrDead
	}
	err := pow.ErrDead
	var got error
	if n.Self().Ask(func() { got = node.Submit(t) })[0] {
		n.logSubmitted(i, t, got)
		err = got
	}
	return err
}

// View calls f with a full node's ledger, and reports whether it did. Once View has returned, f
// does not run any more.
func (n *network) View(i int, f func(*ledger.Chain, *ledger.Pool)) bool {
	node := n.full(i)
	if node == nil {
		return false
	}
	var mu sync.Mutex
	var looked, over bool
	n.Self().Ask(func() {
		_ = node.View(func(c *ledger.Chain, p *ledger.Pool) {
			mu.Lock()
			defer mu.Unlock()
			if !over {
				f(c, p)
				looked = true
			}
		})
	})
	mu.Lock()
	defer mu.Unlock()
	over = true
	return looked
}

// Confirmations returns the depth of a transaction at a full node.
func (n *network) Confirmations(i int, id consensus.Hash) (k int) {
	n.View(i, func(c *ledger.Chain, _ *ledger.Pool) { k = c.Confirmations(id) })
	return k
}

// tipIs reports whether a node's tip is e.
func (n *network) tipIs(i int, e *headers.Entry) bool {
	tip, ok := n.Tip(i)
	return ok && tip.Hash == e.Hash
}
