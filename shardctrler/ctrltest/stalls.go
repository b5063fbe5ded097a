package ctrltest

import (
	"maps"
	"math/rand/v2"
	"slices"

	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
)

// stalledClients is the number of clients that [stalled] keeps busy. One more verifies.
const stalledClients = 4

// stalled has clients make requests about groups of their own while goroutines stall.
func stalled(c *Controller) {
	c.AtLeastInTen(sim.CountOperations, 200)
	client := func(n int) *script {
		return &script{c: c, ck: c.Clerk(n), stream: clientName(n), from: 1 + n<<20}
	}
	change := func(s *script) {
		s.step()
		c.Count(countChanges)
	}
	verifier := client(stalledClients)
	rsmtest.Stalls{
		Groups: []*rsmtest.Replicas{c.Replicas}, Clients: stalledClients,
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

// stalledThenEmptied is [stalled], and then has all groups leave. So the search for data races
// reaches the code for a configuration without groups, as the course's tests do.
func stalledThenEmptied(c *Controller) {
	stalled(c)
	ck := c.Clerk(stalledClients + 1)
	gids := slices.Sorted(maps.Keys(ck.Query(-1).Groups))
	if len(gids) > 0 {
		ck.Leave(gids)
	}
}
