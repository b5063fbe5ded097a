package powtest

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/pow/powtest/wire"
)

// experiment lists the scenario that measures §11 on a wired node. Its verdict is on each single
// race, whose right outcome is certain. The shares decide nothing, so chance can't fail it.
func experiment() []scenario {
	return []scenario{{Name: "TestAttacker", Paper: "§11", Seeds: 1, Run: attacker,
		Setup: setup{Nodes: 1},
		Doc: "how often an attacker with a share q undoes z confirmations at the node; " +
			"go test -v prints the table"}}
}

const racesPerRow = 300

// A racetrack has the two branches of all races. Each begins with a payment of the same coin.
type racetrack struct {
	*liar
	fork           int // the number of blocks that both have in common
	honest, secret []wire.Block
	paid           wire.Tx // to the shop, on the honest branch
}

func attacker(n *network) {
	l := newLiar(n, nil)
	l.pace = time.Millisecond
	common := l.extended(l.held, mallory, 1)
	paid := l.payment(common, mallory, shop, 10)
	rival := l.payment(common, mallory, mallory, 10)
	track := racetrack{liar: l, fork: len(common), paid: paid,
		honest: plus(common, l.next(common, ann, paid)),
		secret: plus(common, l.next(common, mallory, rival))}

	var table strings.Builder
	table.WriteString(experimentHead)
	r := n.Rand("race")
	for _, q := range []float64{.1, .3} {
		for _, z := range []int{1, 2, 5} {
			undone := 0
			for range racesPerRow {
				if track.undoes(bestMoment(r, q, z)) {
					undone++
				}
			}
			n.Add(countRacesWon, int64(undone))
			p := strict(q, z)
			fmt.Fprintf(&table, "%5.1f %3d %6d/%d %9.2f%% %9.2f%% ± %.2f %9.2f%% %9.2f%%\n", q, z,
				undone, racesPerRow, 100*float64(undone)/racesPerRow, 100*p,
				100*math.Sqrt(p*(1-p)/racesPerRow), 100*Rosenfeld(q, z), 100*Nakamoto(q, z))
		}
	}
	if testing.Testing() && testing.Verbose() && !n.Failed() {
		fmt.Print(table.String(), experimentFoot)
	}
	n.AtLeast(countRacesWon, racesPerRow/10)
	n.Mining(true, 0)
	n.Grow(0, 3)
}

const experimentHead = `
How often does an attacker with a share q of the hash rate undo a payment with z confirmations?
The suite draws who finds each block. Your node is the shop's, and says whether the payment stands.

    q   z     undone  your node   expected ± 1σ    ties won  paper §11
`

const experimentFoot = `
expected   the exact chance to get ahead; in a tie, a node keeps the chain that it has
ties won   the exact chance to catch up, which is what the paper asks for
paper §11  the paper's approximation of that

`

// undoes gives a new node the honest branch, then the attacker's, each with a number of blocks.
// It reports whether the node has taken the payment back.
func (t *racetrack) undoes(honest, secret int) bool {
	t.nodes[0].Crash(disk.Keep)
	t.nodes[0].Disk().Restore(disk.Image{})
	t.nodes[0].Start()
	t.held = t.held[:1]

	t.accepts(t.first(&t.honest, honest), contract.Say("an honest chain with a payment"))
	t.depth(0, t.paid) // which checks it
	if shown := t.first(&t.secret, secret); secret > honest {
		t.accepts(shown, contract.Say("an attacker's fork with more work"))
	} else {
		t.send(shown)
		t.Sleep(transit)
		t.look() // which checks that the tip moves only to more work
	}
	t.Count(countRaces)
	return t.depth(0, t.paid) == 0
}

// first returns the chain with the first k blocks of a branch, which it extends if necessary.
func (t *racetrack) first(branch *[]wire.Block, k int) []wire.Block {
	*branch = t.extended(*branch, tipOf(*branch).Miner, t.fork+k-len(*branch))
	return (*branch)[:t.fork+k]
}
