package powtest

import (
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/pow"
	"6.824/pow/ledger"
)

var (
	historyAddsUpToBalance = checks.Add(sim.Check{
		Name:     "the history adds up to the balance",
		Kind:     contract.Safety,
		Paper:    "Bitcoin paper, §2",
		Scripted: true,
	})
	conflictsLeavePool = checks.Add(sim.Check{
		Name:     "what conflicts with the chain leaves the pool",
		Kind:     contract.Safety,
		Paper:    "Bitcoin paper, §5",
		Scripted: true,
	})
	minerHasCoins = checks.Add(sim.Check{
		Name:     "a miner has coins",
		Kind:     contract.Safety,
		Paper:    "Bitcoin paper, §6",
		Scripted: true,
	})
	gossipReachesAll = checks.Add(sim.Check{
		Name:  "all nodes hear of payments and blocks",
		Kind:  contract.Liveness,
		Paper: "Bitcoin paper, §5, steps 1 and 4",
	})
	poolWithRoomAccepts = checks.Add(sim.Check{
		Name:     "a payment is accepted when there is room",
		Kind:     contract.Safety,
		Paper:    "Bitcoin paper, §5",
		Scripted: true,
	})
)

// pools lists how payments reach the pools of full nodes, and leave them.
func pools() []scenario {
	return []scenario{
		{Name: "TestOrphanPayments", Setup: setup{Nodes: 3, Also: []string{"peer"}},
			Doc: "payments that spend one another arrive in reverse order", Run: orphanPayments},
		{Name: "TestRush", Paper: "§5, steps 1 and 4", Seeds: 2, Run: rush,
			Setup: setup{Nodes: 2, Miners: 1, Limits: pow.Limits{Poll: time.Hour}},
			Doc:   "forty payments a second: all nodes hear of each of them, and of the blocks"},
		{Name: "TestNoRoom", Paper: "§5", Run: noRoom,
			Setup: setup{Nodes: 2, Also: []string{"peer"}, Pool: ledger.PoolConfig{MaxBytes: 8000},
				Limits: pow.Limits{Poll: time.Hour}},
			Doc: "a payment arrives while the pools are full, and again when they are not"},
	}
}

// checkHistory checks that the payments to an account add up in the history of full nodes.
func (n *network) checkHistory(account string, total int64) {
	if !n.can(Protocol) {
		return
	}
	for i := range n.N {
		n.View(i, func(c *ledger.Chain, _ *ledger.Pool) {
			var received ledger.Amount
			for _, m := range c.History(n.account(account).Key()) {
				received += m.Received - m.Spent
			}
			if int64(received) != total {
				n.FailCheck(historyAddsUpToBalance,
					"at %s, the history of %s adds up to %d; it was paid %d", n.names[i], account,
					received, total)
			}
		})
	}
}

// checkPools checks that none of the payments waits in the pool of a full node.
func (n *network) checkPools(decided ...Payment) {
	if !n.can(Protocol) {
		return
	}
	for i := range n.N {
		n.View(i, func(_ *ledger.Chain, p *ledger.Pool) {
			for _, t := range decided {
				if p.Get(t.(*ledger.Tx).ID()) != nil {
					n.FailCheck(conflictsLeavePool,
						"%s has kept a payment in its pool that conflicts with its chain.",
						n.names[i])
				}
			}
		})
	}
}

// richest returns a node whose wallet has a mature coin, as soon as there is one.
func (n *network) richest() (rich int) {
	n.await(n.settleBound(), func() (found bool) {
		n.View(0, func(c *ledger.Chain, p *ledger.Pool) {
			for i := range n.N {
				if _, err := n.wallet(i).Draft(c, p, ledger.Key{}, 1000, 10); err == nil &&
					!found {
					rich, found = i, true
				}
			}
		})
		return found
	})
	return rich
}

// drafted returns a signed payment from a node's wallet without submitting it.
func (n *network) drafted(i int, to ledger.Key, amount, fee ledger.Amount) *ledger.Tx {
	var t *ledger.Tx
	err := pow.ErrDead
	n.Eventually(n.settleBound(), func() bool {
		n.View(i, func(c *ledger.Chain, p *ledger.Pool) {
			t, err = n.checkedDraft(n.names[i], c, p, to, amount, fee)
		})
		return err == nil
	})
	if err != nil {
		n.FailAndExit(minerHasCoins, "%s: %v", n.names[i], err)
	}
	return t
}

// mustSubmit hands a valid transaction to a full node, which must accept it.
func (n *network) mustSubmit(i int, t *ledger.Tx) {
	if err := n.SubmitTx(i, t); err != nil {
		n.FailAndExit(validPaymentIsAccepted, "%s: %v", n.names[i], err)
	}
}

// fan returns a payment that splits a node's mature coin into k, and a payment of each of those.
func (n *network) fan(k int) (rich int, first *ledger.Tx, rest []*ledger.Tx) {
	rich = n.richest()
	w := n.wallet(rich)
	first = n.drafted(rich, w.Key(), 1000, 10)
	first.Outputs = first.Outputs[:1]
	for range k {
		first.Outputs = append(first.Outputs, ledger.Output{Value: 100_000, Owner: w.Key()})
	}
	w.Sign(first)
	for i := range k {
		t := &ledger.Tx{
			Inputs: []ledger.Input{{Prev: ledger.OutPoint{Tx: first.ID(),
				Index: uint32(i + 1)}}},
			Outputs: []ledger.Output{{Value: 90_000, Owner: n.account("shop").Key()}},
		}
		w.Sign(t)
		rest = append(rest, t)
	}
	return rich, first, rest
}

// orphanPayments has an honest puppet announce a chain of four payments, the last one first.
func orphanPayments(n *network) {
	peer := n.newPuppet("peer")
	n.Start()
	n.Grow(0, 8)
	rich := n.richest()
	first := n.drafted(rich, n.wallet(rich).Key(), 1000, 10)
	chain := []*ledger.Tx{first}
	for range 3 {
		last := chain[len(chain)-1]
		t := &ledger.Tx{
			Inputs: []ledger.Input{{Prev: ledger.OutPoint{Tx: last.ID()}}},
			Outputs: []ledger.Output{{Value: last.Outputs[0].Value - 10,
				Owner: n.wallet(rich).Key()}},
		}
		n.wallet(rich).Sign(t)
		chain = append(chain, t)
	}
	for _, t := range slices.Backward(chain) {
		peer.offer([]*ledger.Tx{t})
		n.Sleep(500 * time.Millisecond)
	}
	for _, t := range chain {
		n.Confirmed(t, 1)
	}
	n.AtLeast(requestTxs.counter(), 4)
	n.AtLeast(countConfirmed, 4)
}

func rush(n *network) {
	n.Start()
	n.Grow(0, 8)
	_, first, rest := n.fan(400)
	n.mustSubmit(0, first)
	n.Confirmed(first, 1)
	for _, t := range rest {
		n.mustSubmit(0, t)
		n.Sleep(25 * time.Millisecond)
	}
	missing := 0
	told := func() bool {
		missing = 0
		n.View(1, func(c *ledger.Chain, p *ledger.Pool) {
			for _, t := range rest {
				if id := t.ID(); p.Get(id) == nil && c.Confirmations(id) == 0 {
					missing++
				}
			}
		})
		return missing == 0 && n.Height(1) >= n.Height(0)
	}
	if !n.Eventually(5*time.Second, told) {
		n.FailCheck(gossipReachesAll,
			"%s has not heard of %d payments of %d, and is at height %d of %d", n.names[1],
			missing, len(rest), n.Height(1), n.Height(0))
	}
	n.AtLeast(countMoved, 16)
}

func noRoom(n *network) {
	peer := n.newPuppet("peer") // an honest one
	n.Start()
	n.Grow(0, 8)
	rich, first, rest := n.fan(60)
	n.mustSubmit(0, first)
	n.Confirmed(first, 1)
	n.StopMining()
	flood, last := rest[:59], rest[59]
	last.Outputs[0].Value = 100_000 // so it pays no fee
	n.wallet(rich).Sign(last)
	waiting := func() (k int) {
		for i := range n.N {
			n.View(i, func(_ *ledger.Chain, p *ledger.Pool) {
				if p.Get(last.ID()) != nil {
					k++
				}
			})
		}
		return k
	}
	peer.offer(flood)
	n.Sleep(5 * time.Second)
	peer.offer([]*ledger.Tx{last})
	n.Sleep(5 * time.Second)
	n.Add(countRefusedForLackOfRoom, int64(n.N-waiting()))
	f := n.newForge(0)
	if f.chain.Confirmations(first.ID()) == 0 { // an added fault has paused or reorganized the node
		n.FailAndExit(honestPaymentConfirms,
			"a payment has not reached %d confirmations at %s within %v", 1, n.names[0], n.Now())
	}
	f.add(f.block(f.chain.Tip(), nil, flood...))
	peer.serve(f.upTo(f.chain.Tip(), 0)...)
	peer.announce(f.chain.Block(f.chain.Tip().Hash))
	n.Sleep(5 * time.Second)
	peer.offer([]*ledger.Tx{last})
	if !n.Eventually(5*time.Second, func() bool { return waiting() == n.N }) {
		n.FailCheck(poolWithRoomAccepts,
			"The pools have room for a payment, but only %d of %d nodes have it.", waiting(),
			n.N)
	}
	n.AtLeast(countRefusedForLackOfRoom, int64(n.N))
}
