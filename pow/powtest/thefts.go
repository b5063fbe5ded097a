package powtest

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/pow/powtest/wire"
)

var (
	forgedSignatureIsRefused = checks.Add(sim.Check{
		Name:  "a forged signature is refused",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §2",
	})
	wrongAmountIsRefused = checks.Add(sim.Check{
		Name:  "a payment of a wrong amount is refused",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §2",
	})
	doubleSpendIsRefused = checks.Add(sim.Check{
		Name:  "a coin that is spent twice is refused",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §2, §5",
	})
)

// moneyLies lists the lies about payments.
func moneyLies() []scenario {
	return []scenario{
		lying(lie{Check: forgedSignatureIsRefused,
			what: contract.Say("a payment with a forged signature")},
			forgedSignature, scenario{Name: "TestForgedSignature",
				Doc: "a stranger pays with another's money, in a block and outside of one"}),
		lying(lie{Check: wrongAmountIsRefused,
			what: contract.Say("a payment of too much, or of less than 1")},
			overdraft, scenario{Name: "TestOverdraft",
				Doc: "a stranger pays more than he owns, or less than 1, in a block and outside " +
					"of one"}),
		lying(lie{Check: doubleSpendIsRefused,
			what: contract.Say("one coin spent twice across a fork")},
			spentTwice, scenario{Name: "TestSpentTwice",
				Doc: "a fork has a payment beside its rival, or again, or spends what only the " +
					"other branch has paid"}),
	}
}

// payment returns the next payment of an account after a chain, with its signature.
func (l *liar) payment(chain []wire.Block, from, to string, amount int64) wire.Tx {
	_, after := l.audit(chain)
	return payOf(from, to, amount, after.seq[from])
}

// paying returns the pair of blocks with a good and a bad payment.
func (l *liar) paying(payments func(parent []wire.Block) (good, bad wire.Tx)) pair {
	return func(parent []wire.Block) (wire.Block, wire.Block) {
		good, bad := payments(parent)
		return l.next(parent, ann, good), l.next(parent, ann, bad)
	}
}

// checkAccounts checks that the lies have left no trace in the node's balances.
func (l *liar) checkAccounts() { l.checkBooks(0, ann, mallory, shop) }

// forgeriesOf returns payments that differ from a genuine one in one field, and so are forged.
func forgeriesOf(t wire.Tx) []wire.Tx {
	amount := t
	payee := t
	unsigned := t
	amount.Amount++
	payee.To += "'s friend"
	clear(unsigned.Sig[:])
	return []wire.Tx{amount, payee, unsigned}
}

// The ways in which a payment reaches a node without a block.
const (
	inNews   = "News.Txs"
	bySubmit = "Submit"
)

// hands gives a payment to a node in one of the two ways.
func (l *liar) hands(i int, way string, t wire.Tx) {
	if way == bySubmit {
		l.submit(i, t)
		return
	}
	l.Self().Dial(l.names[i]).Send(tellMethod,
		&wire.News{From: l.newName(), Blocks: l.held, Txs: []wire.Tx{t}})
	l.Sleep(transit)
}

// slips is hands for an invalid payment. The node may take it, but no chain may ever have it.
func (l *liar) slips(i int, way string, t wire.Tx) {
	l.mu.Lock()
	l.audits.falseTxs[t] = true
	l.mu.Unlock()
	l.remark(l.names[i], contract.Say("is told a lie in %s: %s", way, l.audits.lie.what))
	l.hands(i, way, t)
}

func forgedSignature(l *liar) {
	l.grows(ann, 4)
	l.tryEverywhere(signatureRule, l.paying(func(parent []wire.Block) (good, bad wire.Tx) {
		good = l.payment(parent, ann, mallory, 1+l.rand.Int64N(9))
		return good, signed(good, mallory)
	}))
	// The node knows both Ann's payment and the forgery already when a block has the forgery.
	var paid wire.Tx
	for k := range forgeriesOf(paid) {
		l.tryAfter(l.held, k%2, signatureRule, l.paying(func([]wire.Block) (good, bad wire.Tx) {
			paid = l.payment(l.held, ann, mallory, 1+l.rand.Int64N(9))
			l.hands(0, inNews, paid)
			l.slips(0, inNews, forgeriesOf(paid)[k])
			l.slips(0, bySubmit, forgeriesOf(paid)[k])
			return paid, forgeriesOf(paid)[k]
		}))
	}
	// Her last payment comes again, under the next number.
	paid.Seq++
	l.tryAfter(l.held, 0, signatureRule, l.paying(func([]wire.Block) (good, bad wire.Tx) {
		return signed(paid, ann), paid
	}))
	l.checkAccounts()

	// A forgery that waits for a block must neither be mined, nor keep the genuine payment out.
	l.goesOn()
	for k, way := range []string{inNews, bySubmit} {
		good := payOf(ann, mallory, 1+l.rand.Int64N(9), paid.Seq+1+k)
		l.slips(1, way, signed(good, mallory))
		height := l.Height(1)
		// Wait for two blocks, unless the miner has choked.
		l.await(l.settleBound(), func() bool { return l.Height(1) >= height+2 })
		l.hands(1, way, good)
		l.confirms(1, good, contract.Say("It came in %s, after a forged one with the same From "+
			"and Seq", way))
	}
}

func overdraft(l *liar) {
	l.grows(ann, 2)
	l.grows(mallory, 4)
	pays := func(amount int64) pair {
		return l.paying(func(parent []wire.Block) (good, bad wire.Tx) {
			return l.payment(parent, mallory, ann, 5), l.payment(parent, mallory, ann, amount)
		})
	}
	l.tryEverywhere(amountRule, pays(-5))
	l.tryAfter(l.held, 0, amountRule, pays(0))
	// Each of two payments in one block is covered, but together they are one coin too much.
	l.tryAfter(l.held, 2, amountRule, func(parent []wire.Block) (good, bad wire.Block) {
		_, has := l.audit(parent)
		first := l.payment(parent, mallory, shop, has.balance[mallory]-7)
		paid := plus(parent, l.next(parent, ann, first))
		return l.next(parent, ann, first, l.payment(paid, mallory, shop, 7)),
			l.next(parent, ann, first, l.payment(paid, mallory, shop, 8))
	})
	l.checkAccounts()

	// Wrong amounts wait for a block, each from another account. Mining must go on without them.
	l.goesOn()
	for _, amount := range []int64{-5, 0, 5} {
		l.slips(1, inNews, payOf(l.newName(), mallory, amount, 0))
	}
	l.Grow(1, 3)
}

// spentTwice has Mallory pay the shop, and then overtake that block with a fork.
func spentTwice(l *liar) {
	l.grows(mallory, 3)
	paysShop := func() (fork []wire.Block, paid wire.Tx) {
		fork, paid = l.held, l.payment(l.held, mallory, shop, 10+l.rand.Int64N(10))
		l.accepts(l.extended(plus(fork, l.next(fork, ann, paid)), ann, 1),
			contract.Say("an honest chain with a payment"))
		l.depth(0, paid) // which checks it
		return fork, paid
	}

	// The shop spends on the fork what it has got only on the other branch.
	fork, paid := paysShop()
	onward := l.payment(fork, shop, ann, paid.Amount)
	l.tryAfter(fork, 0, amountRule, func(parent []wire.Block) (good, bad wire.Block) {
		return l.next(parent, ann, paid, onward), l.next(parent, ann, onward)
	})
	l.checkAccounts()

	// The fork has a payment again that lies below it.
	earlier := paid
	fork, paid = paysShop()
	l.tryAfter(fork, 0, seqRule, l.paying(func([]wire.Block) (good, bad wire.Tx) {
		return paid, earlier
	}))
	l.checkAccounts()

	// A payment skips a number, which would let it be made a second time.
	l.tryAfter(l.held, 0, seqRule, l.paying(func(parent []wire.Block) (good, bad wire.Tx) {
		good = l.payment(parent, mallory, shop, 1)
		bad = good
		bad.Seq++
		return good, signed(bad, mallory)
	}))

	// The fork has both a rival of the payment, and the payment. With only the rival it is valid:
	// the most work may take a payment back.
	fork, paid = paysShop()
	rival := l.payment(fork, mallory, ann, paid.Amount)
	l.tryAfter(plus(fork, l.next(fork, ann, rival)), 0, seqRule,
		func(parent []wire.Block) (good, bad wire.Block) {
			return l.next(parent, ann), l.next(parent, ann, paid)
		})
	l.depth(0, paid)
	l.checkAccounts()
}
