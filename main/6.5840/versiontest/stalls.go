package versiontest

import (
	"math/rand/v2"

	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
)

// Stalls returns the scenario in which clients compete for keys while goroutines stall.
func (c *Clients) Stalls(keys []string, groups ...*rsmtest.Replicas) rsmtest.Stalls {
	const clients = 5
	c.AtLeastInTen(sim.CountOperations, 300)
	verifier := c.numbered(clients)
	return rsmtest.Stalls{
		Groups: groups, Clients: clients,
		Client: func(number int, r *rand.Rand) func(*sim.Actor) {
			k := c.numbered(number)
			return func(*sim.Actor) {
				key := keys[r.IntN(len(keys))]
				if c.DetectsRaces() && r.IntN(8) == 0 {
					k.Put("no such key", k.Value(), 1)
				}
				if r.IntN(3) > 0 {
					k.Get(key)
				}
				if r.IntN(4) > 0 {
					k.Put(key, k.Value(), k.Known(key))
				}
			}
		},
		Verify: func(*sim.Actor) {
			for _, key := range keys {
				verifier.Get(key)
				verifier.Put(key, verifier.Value(), verifier.Known(key))
			}
		},
	}
}
