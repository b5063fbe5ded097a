package protocol

import (
	"time"

	"6.824/labrpc/labtest/sim"
	"6.824/pow/consensus"
)

// doubleSpend is a [race] in which an attacker pays a shop on the public chain, and itself with
// the same coins on the secret one.
func doubleSpend(w *sim.World, n, liars int) {
	params := consensus.Lab()
	params.NoRetarget = true // so the longer chain is the one with more work
	r := race{w, n, liars, time.Duration(params.Spacing()) * time.Second}
	l := bootMiners(w, params, n, r.shares())
	honest := len(l.nodes) - 1
	public, secret := l.nodes[honest], l.nodes[0]
	thief, shop := l.wallet(0), l.wallet(honest)
	r.await("coins to spend", func() bool {
		coins, _, err := public.Balance(thief.Key())
		l.alive(err)
		return coins > 1 && l.Converged()
	})
	r.hide(l)
	w.Sleep(time.Second) // let the messages in flight arrive
	payment, err := thief.Pay(public, shop.Key(), 1, 1)
	if err == nil {
		_, err = thief.Pay(secret, thief.Key(), 1, 1)
	}
	if err != nil {
		w.FailCheck(sim.CheckLiveness, "the attacker can't pay: %v", err)
		return
	}
	w.Logf("%s pays %s, and on the secret chain itself", l.names[0], l.names[honest])
	r.finish(l, func() int {
		k, err := public.Confirmations(payment.ID())
		l.alive(err)
		return k
	})
}
