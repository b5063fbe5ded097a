package ctrltest

import (
	"math/rand/v2"

	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
)

// stalled has clients make requests about groups of their own while goroutines stall.
func stalled(c *Controller) {
	const clients = 4
	c.AtLeastInTen(sim.CountOperations, 200)
	client := func(n int) *script {
		return &script{c: c, ck: c.Clerk(n), stream: clientName(n), from: 1 + n<<20}
	}
	change := func(s *script) {
		s.step()
		c.Count(countChanges)
	}
	verifier := client(clients)
	rsmtest.Stalls{
		Groups: []*rsmtest.Replicas{c.Replicas}, Clients: clients,
		Client: func(number int, r *rand.Rand) func(*sim.Actor) {
			s := client(number)
			return func(*sim.Actor) {
				if r.IntN(2) == 0 {
					s.ck.Query(-1)
				} else {
					change(s)
				}
			}
		},
		Verify: func(*sim.Actor) {
			verifier.ck.Query(-1) // a query that the previous leader has answered, too
			change(verifier)
			last := verifier.ck.Query(-1)
			c.madeAll(int(c.Counter(countChanges)), last)
		},
	}.Run(c.World)
}
