package powtest

import (
	"maps"
	"runtime"
	"slices"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/pow/powtest/wire"
)

var (
	honestPaymentIsAccepted = checks.Add(sim.Check{
		Name:     "an honest payment is accepted",
		Kind:     contract.Safety,
		Paper:    "Bitcoin paper, §5",
		Scripted: true,
	})
	minerHasMoney = checks.Add(sim.Check{
		Name:     "a miner has money",
		Kind:     contract.Safety,
		Paper:    "Bitcoin paper, §6",
		Scripted: true,
	})
	oneDoubleSpendConfirms = checks.Add(sim.Check{
		Name:     "of two payments of the same money exactly one confirms",
		Kind:     contract.Safety,
		Paper:    "Bitcoin paper, §2",
		Scripted: true,
	})
	nodesAgreeOnDoubleSpend = checks.Add(sim.Check{
		Name:     "all nodes confirm the same one of two conflicting payments",
		Kind:     contract.Safety,
		Paper:    "Bitcoin paper, §2",
		Scripted: true,
	})
)

// payments lists what must hold for money, in any ledger that has some.
func payments() []scenario {
	all := []scenario{
		{Name: "TestPayments", Paper: "§2, §5", Run: payEachOther,
			Doc: "payments are made at all nodes, and each of them confirms once. Nodes with " +
				"the lab's wire format then lose their disks, and one is given a known chain to " +
				"check Draft, Submit, Confirmations and Balance"},
		{Name: "TestDoubleSpend", Paper: "§2", Run: doubleSpend,
			Doc: "two payments of the same money are submitted to different nodes at once: " +
				"exactly one confirms, everywhere"},
		{Name: "TestReturn", Paper: "§5", Run: returnAfterReorg,
			Doc: "a payment that only the losing side of a partition has confirmed is not lost; " +
				"of two that conflict, one confirms"},
		{Name: "TestLostReward", Paper: "§5", Run: lostReward,
			Doc: "a payment spends a reward that a reorganization takes back: mining goes on " +
				"without it"},
		{Name: "TestReplay", Paper: "§2", Run: replay,
			Doc: "a confirmed payment is submitted again and again, and happens once"},
	}
	for i := range all {
		all[i].Needs = []labtest.Ability{Payments}
	}
	return all
}

// payer calls f with a node that handles money. f must not block. payer reports whether the node
// answered.
func (n *network) payer(i int, f func(Payer)) bool {
	node, ok := n.Node(i).(Payer)
	process := n.nodes[i].Process()
	return ok && n.Self().Ask(func() {
		process.Enter()
		f(node)
	})[0]
}

// receipt is a payment that was drafted.
type receipt struct {
	payment Payment
	to      string
	amount  int64
}

// draft returns a payment from a node's own account, nil if the node has not enough money or does
// not answer.
func (n *network) draft(i int, to string, amount int64) Payment {
	var drafted Payment
	var err error
	if !n.payer(i, func(p Payer) { drafted, err = p.Draft(to, amount) }) || err != nil {
		return nil
	}
	n.receipts = append(n.receipts, receipt{drafted, to, amount})
	return drafted
}

// submit hands a payment to a node and reports whether the node accepts it.
func (n *network) submit(i int, p Payment) bool {
	var err error
	answered := n.payer(i, func(node Payer) { err = node.Submit(p) })
	if answered {
		n.logSubmitted(i, p, err)
	}
	return answered && err == nil
}

// Pay pays from a node's own account, as soon as there is enough money.
func (n *network) Pay(i int, to string, amount int64) (p Payment) {
	if !n.await(n.settleBound(), func() bool {
		p = n.draft(i, to, amount)
		return p != nil && n.submit(i, p)
	}) {
		n.FailAndExit(honestPaymentIsAccepted,
			"%s has made no payment of %d within %v, though it mines", n.names[i], amount,
			n.settleBound())
	}
	n.Count(countPayments)
	return p
}

// depth returns the number of confirmations of a payment at a node, 0 if the node does not answer.
func (n *network) depth(i int, p Payment) int {
	if t, ok := p.(wire.Tx); ok && n.can(wireFormat) {
		return n.checkedDepth(i, t)
	}
	var k int
	if !n.payer(i, func(node Payer) { k = node.Confirmations(p) }) {
		return 0
	}
	return k
}

// confirmedAt waits until a payment has a number of confirmations at a node.
func (n *network) confirmedAt(i int, p Payment, depth int) bool {
	return n.await(n.settleBound(), func() bool { return n.depth(i, p) >= depth })
}

// Confirmed waits until a payment has a number of confirmations at all nodes.
func (n *network) Confirmed(p Payment, depth int) {
	for i := range n.N {
		if !n.confirmedAt(i, p, depth) {
			n.FailWith(honestPaymentConfirms, n.unconfirmed(i, p, depth))
			runtime.Goexit()
		}
	}
	n.Count(countConfirmed)
}

// checkMoney waits until all nodes agree on a tip, and checks their accounts: each owns what
// confirmed payments have paid to it, and all together own what blocks have paid.
func (n *network) checkMoney() {
	n.Agree()
	for i := range n.N {
		var paid, owned map[string]int64
		var before, after []Block
		if !n.payer(i, func(p Payer) {
			before = p.Chain()
			paid = map[string]int64{}
			owned = map[string]int64{}
			for _, r := range n.receipts {
				paid[r.to] += 0
				if p.Confirmations(r.payment) > 0 {
					paid[r.to] += r.amount
				}
			}
			for _, account := range slices.Concat(n.names, slices.Sorted(maps.Keys(paid))) {
				owned[account] = p.Balance(account)
			}
			after = p.Chain()
		}) || len(before) == 0 || len(before) != len(after) {
			continue // another node will answer
		}
		n.Count(countBalances)
		total := int64(0)
		for _, account := range slices.Sorted(maps.Keys(owned)) {
			got := owned[account]
			total += got
			if want := paid[account]; got != want && !slices.Contains(n.names, account) {
				check := eachPaymentHappensOnce
				if !n.isLoad { // under added faults, a script may draft one payment twice
					check = scripted(check)
				}
				n.FailCheck(check,
					"at %s, the account %q owns %d; payments of %d have confirmed", n.names[i],
					account, got, want)
				return
			}
		}
		if height := len(after) - 1; n.im.supply != nil &&
			(total > n.im.supply(height) || (total < n.im.supply(height) && !n.strangers)) {
			n.FailCheck(noMoneyIsMadeOrLost,
				"at %s and height %d, all accounts together own %d; blocks have paid %d",
				n.names[i], height, total, n.im.supply(height))
			return
		}
		n.checkBooks(i)
	}
	n.AtLeast(countBalances, 1)
}

func payEachOther(n *network) {
	n.Start()
	n.Grow(0, 8)
	var sent []Payment
	var total int64
	for k := range 20 {
		amount := 1 + n.rand.Int64N(20)
		to := "shop"
		if k%2 == 0 { // a node, perhaps the payer itself
			to = n.names[n.rand.IntN(n.N)]
		} else {
			total += amount
		}
		sent = append(sent, n.Pay(n.rand.IntN(n.N), to, amount))
		n.Sleep(time.Duration(n.rand.Int64N(int64(8 * time.Second))))
	}
	for _, p := range sent {
		n.Confirmed(p, 3)
	}
	n.checkMoney()
	n.checkHistory("shop", total)
	n.AtLeast(countConfirmed, 20)
	if n.can(wireFormat) && n.N > 2 {
		n.checkWallet()
	}
}

// rivals returns two payments of the same money of a node, to two shops.
func (n *network) rivals(i int) (a, b Payment) {
	drafted := n.drafts(i, 7, "shop", "other shop")
	return drafted[0], drafted[1]
}

// drafts returns a payment to each payee, all of the same money of a node, as soon as it has any.
func (n *network) drafts(i int, amount int64, payees ...string) []Payment {
	drafted := make([]Payment, len(payees))
	if !n.await(n.settleBound(), func() bool {
		var err error
		return n.payer(i, func(p Payer) {
			for k, to := range payees {
				if drafted[k], err = p.Draft(to, amount); err != nil {
					return
				}
			}
		}) && err == nil
	}) {
		n.FailAndExit(minerHasMoney, "%s can't pay %d within %v", n.names[i], amount,
			n.settleBound())
	}
	for k, to := range payees {
		n.receipts = append(n.receipts, receipt{drafted[k], to, amount})
	}
	return drafted
}

// exactlyOne waits for six more blocks and checks that of two conflicting payments all nodes have
// confirmed the same one, and only that.
func (n *network) exactlyOne(a, b Payment) {
	n.Grow(0, 6)
	n.Agree()
	first := n.depth(0, a) > 0
	for i := range n.N {
		hasA := n.depth(i, a) > 0
		hasB := n.depth(i, b) > 0
		if hasA == hasB {
			n.FailCheck(oneDoubleSpendConfirms,
				"Exactly one of two conflicting payments must be confirmed at %s (the first "+
					"is: %t, the second is: %t).", n.names[i], hasA, hasB)
		}
		if hasA != first {
			n.FailCheck(nodesAgreeOnDoubleSpend,
				"%s and %s disagree on which of two conflicting payments is confirmed.",
				n.names[0], n.names[i])
		}
	}
	n.checkPools(a, b)
	n.Count(countDecided)
}

func doubleSpend(n *network) {
	n.Start()
	n.Grow(0, 8)
	for k := range 4 {
		a, b := n.rivals(k % n.N)
		if inBoth := n.submit(1, a); n.submit(2, b) && inBoth {
			n.Count(countBothAccepted)
		}
		n.exactlyOne(a, b)
	}
	n.checkMoney()
	n.AtLeast(countDecided, 4)
	n.AtLeastInTen(countBothAccepted, 2)
}

func returnAfterReorg(n *network) {
	n.Start()
	n.Grow(0, 8)
	n.Agree()
	a, b := n.rivals(0)
	alone := n.drafts(2, 3, "inn")[0] // a reward from after the split may be lost
	n.halves()
	n.Mining(false, 3) // so that its half falls behind
	n.submit(0, a)
	n.submit(2, b)
	if !n.submit(2, alone) || !n.confirmedAt(2, alone, 1) {
		n.FailCheck(honestPaymentConfirms,
			"A payment is not confirmed on the side of the partition that has fewer miners.")
	}
	// Wait until the other half is clearly ahead.
	n.await(10*n.settleBound(), func() bool {
		return n.Height(0) > n.Height(2)+2 && n.depth(0, a) > 0
	})
	n.Net().Heal()
	n.Agree()
	n.Confirmed(alone, 2)
	n.exactlyOne(a, b)
	n.checkMoney()
	n.AtLeast(countReorgs, 1)
}

// lostReward has node 3 find its only blocks on the losing side of a partition, and spend them.
func lostReward(n *network) {
	n.Mining(false, 3)
	n.Start()
	n.Grow(0, 5)
	n.halves()
	n.Mining(false, 2) // so that its half falls behind
	n.Mining(true, 3)
	p := n.Pay(3, "shop", 20)
	if !n.confirmedAt(3, p, 1) {
		n.FailCheck(honestPaymentConfirms,
			"A payment is not confirmed on the side of the partition that has fewer miners.")
	}
	n.Mining(false, 3) // so that it never earns the money again
	n.await(10*n.settleBound(), func() bool { return n.Height(0) > n.Height(2)+2 })
	n.Net().Heal()
	n.Agree()
	n.Grow(0, 10)
	n.checkMoney()
	n.AtLeast(countReorgs, 1)
}

func replay(n *network) {
	n.Start()
	n.Grow(0, 8)
	p := n.Pay(0, "shop", 5)
	n.Confirmed(p, 2)
	for i := range n.N {
		if n.submit(i, p) {
			n.Count(countReplaysAccepted)
		} else {
			n.Count(countReplaysRefused)
		}
		n.Grow(0, 2)
	}
	n.checkMoney()
	if n.can(Protocol) { // other nodes may accept it, as long as it has no effect
		n.AtLeast(countReplaysRefused, int64(n.N))
	}
}
