package powtest

import (
	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/pow/powtest/wire"
)

var draftMatchesChainAndPool = checks.Add(sim.Check{
	Name:  "a draft follows from the chain and the pool",
	Kind:  contract.Safety,
	Paper: "Bitcoin paper, §2",
	Act:   &sim.Act{Func: "Draft"},
})

// checkWallet starts a network of wired nodes again with node 0 alone, which does not mine. Then
// the suite knows the node's chain and its pool, and so what each method for payments must return.
func (n *network) checkWallet() {
	n.wipe(n.All()...)
	l := newLiar(n, nil)
	me := n.names[0]
	l.name = n.names[1] // listening to strangers is another part of the lab
	l.checkDraft(0, 0)
	l.grows(me, 1)
	paid := payOf(me, mallory, 10, 1)
	l.accepts(plus(l.held, l.next(l.held, ann, payOf(ann, shop, wire.Reward, 0),
		payOf(shop, me, 20, 0), payOf(me, me, wire.Reward+20, 0), paid,
		payOf(mallory, shop, 10, 0))),
		contract.Say("a chain whose last block spends its own reward, and passes the money on"))
	for _, t := range append(forgeriesOf(paid), paid) {
		l.depth(0, t)
	}
	const owned = wire.Reward + 20 - 10
	l.checkDraft(owned, 2)

	l.grows(ann, 30) // more than the others can mine before they hear of it
	out := payOf(me, shop, 40, 2)
	in := payOf(ann, me, 5, 1)
	early := payOf(shop, ann, 7, 2)
	l.mustTake(0, out)
	l.mustTake(0, in)
	earlyWaits := l.submit(0, early)
	l.depth(0, out)
	l.checkAccounts()
	l.checkDraft(owned-40, 3)
	l.accepts(plus(l.held, l.next(l.held, ann, out)),
		contract.Say("an honest chain with a payment"))
	l.checkDraft(owned-40, 3)

	for _, miner := range n.names[2:] {
		n.Net().SetLink(me, miner, labrpc.Conditions{Cut: true})
		n.Net().SetLink(miner, me, labrpc.Conditions{Cut: true})
	}
	n.Mining(false, 1)
	n.Start()
	for _, amount := range []int64{-5, 0, 5} { // none of which the miner may put into a block
		l.submit(2, payOf(l.newName(), ann, amount, 0))
	}
	l.confirms(0, in, contract.Say("The node took it while its peers were down. It does not "+
		"mine, and reaches the miners only through %s", n.names[1]))
	if earlyWaits {
		n.Grow(0, 2)
		l.mustTake(2, payOf(shop, ann, 7, 1))
		l.confirms(0, early, contract.Say("The node took it some blocks before the payment with "+
			"the Seq below it was submitted"))
	}
}

// checkDraft checks that node 0 drafts a payment of all its free money, and of no more. The free
// money is the node's balance less its payments that wait.
func (l *liar) checkDraft(free int64, seq int) {
	wrong := func(amount int64, how contract.Message) {
		l.FailWith(draftMatchesChainAndPool, sim.Breach{Server: l.names[0], What: contract.Say(
			"%s has %d left after its payments that wait, and its next Seq is %d. "+
				"Draft(%q, %d) %s",
			l.names[0], free, seq, shop, amount, how)})
		l.FailNow()
	}
	if l.draft(0, shop, free+1) != nil {
		wrong(free+1, contract.Say("returns no error"))
	}
	for i := 0; i < 2 && free > 0; i++ { // twice, since a draft changes nothing
		got, ok := l.draft(0, shop, free).(wire.Tx)
		if !ok {
			wrong(free, contract.Say("does not return a wire.Tx at once"))
		} else if got != payOf(l.names[0], shop, free, seq) {
			wrong(free, contract.Say("returns a payment of %d from %q to %q with Seq %d; signed "+
				"by the payer: %t", got.Amount, got.From, got.To, got.Seq,
				got == signed(got, got.From)))
		}
	}
}

// mustTake submits a payment that is new, and valid in the next block.
func (l *liar) mustTake(i int, t wire.Tx) {
	l.Ensure(l.submit(i, t), validPaymentIsAccepted,
		"%s does not take a valid payment of %d from %q to %q at once", l.names[i], t.Amount,
		t.From, t.To)
}

// confirms waits until a node's chain has a valid payment. how is a sentence that says how the
// payment has reached the node.
func (l *liar) confirms(i int, t wire.Tx, how contract.Message) {
	if !l.confirmedAt(i, t, 1) {
		l.FailWith(honestPaymentConfirms, sim.Breach{Server: l.names[i],
			What: contract.Say("%s has not confirmed a valid payment within "+
				"%v. %s", l.names[i], l.settleBound(), how)})
		l.FailNow()
	}
}
