package powtest

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/pow/powtest/wire"
)

// moneyLies lists the lies about payments.
func moneyLies() []scenario {
	return []scenario{
		lying(lie{Check: "a forged signature is refused", Paper: "§2",
			what: contract.Say("a payment with a forged signature")},
			forgedSignature, scenario{Name: "TestForgedSignature",
				Doc: "a stranger pays with another's money, in a block and outside of one"}),
		lying(lie{Check: "a payment of a wrong amount is refused", Paper: "§2",
			what: contract.Say("a payment of too much, or of less than 1")},
			overdraft, scenario{Name: "TestOverdraft",
				Doc: "a stranger pays more than he owns, or less than 1"}),
		lying(lie{Check: "a coin that is spent twice is refused", Paper: "§2, §5",
			what: contract.Say("one coin spent twice across a fork")},
			spentTwice, scenario{Name: "TestSpentTwice",
				Doc: "a fork has a payment beside its rival, or again, or spends what only the " +
					"other branch has paid"}),
	}
}

// payment returns the next payment of an account after a chain, with its signature.
func (l *liar) payment(chain []wire.Block, from, to string, amount int64) wire.Tx {
	_, after := l.audit(chain)
	return signed(wire.Tx{From: from, To: to, Amount: amount, Seq: after.seq[from]}, from)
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

// checkDepth checks what the node says about a payment, which has k confirmations on its chain.
func (l *liar) checkDepth(t wire.Tx, k int) {
	if got := l.depth(0, t); got != k {
		l.Breach(sim.Breach{Check: "confirmations follow from the chain", Paper: "§11",
			Server: l.names[0], What: contract.Say(
				"%s says that the payment of %d from %q to %q has %d confirmations; its own "+
					"chain gives %d", l.names[0], t.Amount, t.From, t.To, got, k)})
	}
}

func forgedSignature(l *liar) {
	l.grows(ann, 4)
	wrongKey := func(parent []wire.Block) (good, bad wire.Tx) {
		good = l.payment(parent, ann, mallory, 1+l.rand.Int64N(9))
		return good, signed(good, mallory)
	}
	l.tryEverywhere(signatureRule, l.paying(wrongKey))
	// The node knows Ann's payment already when its signature comes again, under another amount.
	l.tryEverywhere(signatureRule, l.paying(func(parent []wire.Block) (good, bad wire.Tx) {
		good = l.payment(parent, ann, mallory, 1+l.rand.Int64N(9))
		l.send(l.held, good)
		bad = good
		bad.Amount++
		return good, bad
	}))
	l.checkAccounts()

	// A forgery that waits for a block must neither be mined, nor keep the genuine payment out.
	good, bad := wrongKey(l.held)
	l.mu.Lock()
	l.audits.falseTxs[bad] = true
	l.mu.Unlock()
	l.goesOn()
	miner := l.Self().Dial(l.names[1])
	tell := func(t wire.Tx) {
		miner.Send(tellMethod, &wire.News{From: l.newName(), Blocks: l.held, Txs: []wire.Tx{t}})
	}
	tell(bad)
	height := l.Height(1)
	l.await(l.settleBound(), func() bool { return l.Height(1) >= height+2 }) // or it has choked
	tell(good)
	if !l.confirmedAt(1, good, 1) {
		l.Breach(sim.Breach{Check: "an honest payment confirms", Paper: "§5", Server: l.names[1],
			Method: tellMethod, What: contract.Say("the miner %s has not confirmed a valid "+
				"payment within %v. A stranger sent it in News.Txs, after a forged one with the "+
				"same From and Seq", l.names[1], l.settleBound())})
		l.FailNow()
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
}

// spentTwice has Mallory pay the shop, and then overtake that block with a fork.
func spentTwice(l *liar) {
	l.grows(mallory, 3)
	paysShop := func() (fork []wire.Block, paid wire.Tx) {
		fork, paid = l.held, l.payment(l.held, mallory, shop, 10+l.rand.Int64N(10))
		l.accepts(l.extended(plus(fork, l.next(fork, ann, paid)), ann, 1),
			contract.Say("an honest chain with a payment"))
		l.checkDepth(paid, 2)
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
	l.checkDepth(paid, 0)
	l.checkAccounts()
}
