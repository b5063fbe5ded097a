package staketest

import (
	"sync"
	"time"

	"6.824/main/agreement/auth"
	"6.824/main/agreement/internal/chaintest"
	"6.824/main/agreement/stake"
	"6.824/main/agreement/step"
)

// slot is how long a slot takes: five times the longest delay of a healthy network.
const slot = 10 * time.Millisecond

// lotteries are those of all validators in all worlds: it takes a while to make them.
var lotteries = func() (all [chaintest.Participants]func() stake.Lottery) {
	for id := range all {
		all[id] = sync.OnceValue(func() stake.Lottery {
			return stake.NewLottery(chaintest.KeysOf(step.ID(id)))
		})
	}
	return all
}()

// configure returns the configuration of a validator of a new chain, given the stakes of all.
// Those without one may join later.
func configure(id step.ID, stakes []int) stake.Config {
	cfg := stake.Config{ID: id, Keys: chaintest.KeysOf(id), Lottery: lotteries[id](),
		SlotTime: slot}
	for i, s := range stakes {
		cfg.Genesis = append(cfg.Genesis, stake.NewValidator(s, lotteries[i]()))
	}
	return cfg
}

// equal returns equal stakes for n validators.
func equal(n int) []int {
	stakes := make([]int, n)
	for i := range stakes {
		stakes[i] = 1
	}
	return stakes
}

// sign returns a validator's vote for a link.
func sign(id step.ID, l stake.Link, keys *auth.Keys) stake.Vote {
	return stake.Vote{Validator: id, Link: l, Signature: keys.Sign(auth.DigestOf(l))}
}
