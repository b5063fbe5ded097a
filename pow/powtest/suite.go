// Package powtest is a conformance suite for proof-of-work ledgers. To test yours, call [Run] from
// a Go test.
//
// It has three parts. The first runs against any longest-chain ledger, whatever its blocks,
// messages and accounts look like: nodes mine, split, crash, rejoin and pay each other, and the
// suite checks that they converge on the chain with the most work and that no money appears or
// vanishes. All it asks for is a [Node]; a node with money is also a [Payer].
//
//	func TestLedger(t *testing.T) {
//		powtest.Run(t, powtest.Implementation[*node]{
//			Make: func(p powtest.Peer) (*node, error) {
//				n := myledger.Start(...)
//				p.Serve(n)
//				return &node{n}, nil
//			},
//		})
//	}
//
// A [Peer] has all that a node may want: connections to its peers, a disk, random numbers, a
// clock, and the hash rate to mine with. Declare the abilities that methods don't show, such as
// [Persistence], with [labtest.Can]; the scenarios that need them are skipped otherwise. The tests
// of internal/tinyledger are a whole example.
//
// The second part is for the lab's skeleton. It needs a Payer that speaks the format of package
// wire, and so has two more methods:
//
//	Blocks() []wire.Block // the active chain, as Chain has it
//	Tell(*wire.News)      // the RPC handler "Node.Tell"
//
// The suite then checks every block of every chain itself, in the scenarios of the first part too,
// and sends the node lies, each followed by an honest twin that it must accept.
//
// The third part needs nodes that speak the protocol of package pow: Byzantine peers, every
// attack of the literature that the network can carry, blocks that break each rule once, and an
// oracle that validates each block of each node a second time. [Adapt] runs the first and the
// third part against such a node, and tells it the lies of the second part in its own protocol:
//
//	var suite = powtest.Suite(powtest.Adapt(pow.Make))
//
//	func TestConverge(t *testing.T) { suite.Test(t) }
//
// In the code and in the counters of a run, a puppet is a peer that is not a real node: the
// scenario decides what it announces, serves and withholds.
package powtest

import (
	"slices"
	"testing"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

// Implementation is what the suite is run against.
type Implementation[N Node] struct {
	// Make starts a node. An error that wraps one of package disk's means that the disk failed;
	// the suite then starts the node again when the disk works. Any other error is a violation.
	Make func(Peer) (N, error)
	// Supply returns how much money exists at a height. If it is nil, the suite does not check
	// that no money is made or lost.
	Supply func(height int) int64
}

// Suite returns the suite for an implementation. The suite sees from N's methods whether nodes
// handle payments; opts declare the other abilities.
func Suite[N Node](im Implementation[N], opts ...labtest.Option) *labtest.Suite {
	s := labtest.NewSuite("pow", abilitiesOf[N](), opts...)
	s.Span = loadSpan
	s.Targets = targets()
	s.Excludes = map[string]string{fault.KindSkew: "a long skew leaves a clock minutes off, and " +
		"nodes then refuse each other's blocks. The generator clock-skew makes brief ones"}
	// The scenarios of beyond mix all parts. The others run from the part that has their points.
	s.Stages = []labtest.Stage{
		{Name: "theft", Can: []labtest.Ability{Persistence, Retargeting, Payments, wireFormat}}}
	s.Narrate(storyteller)
	erased := implementation{
		make:   func(p Peer) (Node, error) { return im.Make(p) },
		supply: im.Supply,
		suite:  s,
	}
	fixture := labtest.Fixture[setup, *network]{
		Seeds: 5, Limit: 24 * time.Hour,
		Start:   func(w *sim.World, nodes setup) *network { return newNetwork(w, erased, nodes) },
		Finish:  (*network).expectNoHonestBans,
		Load:    (*network).goOn,
		Recover: (*network).expectNoHonestBans,
	}
	for _, sc := range scenarios() {
		if slices.Contains(sc.Needs, Protocol) && !s.Has(Protocol) {
			sc.Skip = "it needs the RPCs of the library's own ledger, " +
				"which the lab does not ask for"
		}
		if slices.Contains(sc.Needs, wireFormat) && !s.Has(wireFormat) {
			if s.Has(Protocol) {
				sc = counterpart(sc)
			} else {
				sc.Skip = notWired
			}
		}
		fixture.Add(s, sc)
	}
	if s.Has(modeled) {
		fixture.Add(s, fullSwarmScenario())
	}
	return s
}

// Run runs the whole suite, each scenario as a subtest.
func Run[N Node](t *testing.T, im Implementation[N], opts ...labtest.Option) {
	t.Helper()
	Suite(im, opts...).Run(t)
}

// implementation is an Implementation without its type parameter.
type implementation struct {
	make   func(Peer) (Node, error)
	supply func(height int) int64
	suite  *labtest.Suite // knows the abilities
}

// scenario runs on one network of nodes. A bare section number in its Paper is one of "Bitcoin: A
// Peer-to-Peer Electronic Cash System".
type scenario = labtest.Spec[setup, *network]

// withoutNodes completes a scenario about arithmetic or theory, which needs a world but no nodes.
func withoutNodes(sc scenario) scenario {
	sc.Setup.NoNodes, sc.NoAddedFaults = true, "it has no nodes"
	return sc
}

// scenarios lists all scenarios: those for any ledger, for package wire, and for pow's protocol.
func scenarios() []scenario {
	anyLedger := slices.Concat(convergence(), payments(), crashes(), swarms(), stalls())
	return slices.Concat(anyLedger, wireScenarios(), protocolScenarios())
}

// protocolScenarios lists the scenarios for nodes that speak pow's protocol.
func protocolScenarios() []scenario {
	powOnly := slices.Concat(arithmetic(), forks(), pools(), badBlocks(), dates(), badPeers(),
		floods(), syncing(), strangers(), attacks(), theory(), operatorFaults(), operation())
	for i := range powOnly {
		powOnly[i].Needs = append(powOnly[i].Needs, Protocol)
	}
	return powOnly
}
