package powtest

import (
	"fmt"
	"time"

	"6.824/labrpc/labtest/sim"
)

// stalls returns the scenarios in which goroutines stall between their critical sections.
func stalls() []scenario {
	return []scenario{{
		Name: "TestStalls", Paper: "§5", Seeds: 10, Stalls: sim.LongStalls, Run: stalled,
		Setup: setup{Retargets: true},
		Doc:   "goroutines stall while blocks and payments arrive in quick succession",
	}, {
		Name: "TestDataRaces", Seeds: 4, Stalls: sim.FreeRun, Run: stalled,
		Setup: setup{Retargets: true},
		Doc:   "goroutines run freely while blocks and payments arrive and nodes restart",
	}}
}

func stalled(n *network) {
	const rounds, span = 6, 5 * time.Second
	n.AtLeastInTen(countMoved, 500)
	// At the usual spacing, hardly any block would arrive during a stall.
	n.setup.Rate = 20 * float64(n.difficulty()) / n.spacing().Seconds()
	n.Start()
	for range rounds {
		n.Stall(span)
		if n.DetectsRaces() {
			n.Mining(true, n.rand.IntN(n.N)) // which restarts the node
		}
		for end := n.Now() + span; n.Now() < end; n.Sleep(span / 10) {
			i := n.rand.IntN(n.N)
			if p := n.draft(i, fmt.Sprint("shop ", len(n.receipts)), 3); p != nil {
				n.submit(i, p)
				n.submit(n.rand.IntN(n.N), p)
			}
			n.chains(n.Self(), n.All()...) // which checks them
		}
	}
	n.Grow(0, 3)
	n.Agree()
	if n.can(Payments) {
		n.checkMoney()
	}
}
