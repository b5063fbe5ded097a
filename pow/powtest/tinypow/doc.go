// Package tinypow, for study, is a proof-of-work ledger as a good student writes it in a weekend,
// and shows how the suite powtest is attached to one. This package is not a stable API.
//
// It has accounts instead of coins, keeps the balances after each block beside it, sends blocks
// whole, and handles everything on one loop. It shares no code and no message with package pow,
// and that is its purpose: the suite has to work for it. Payments are not signed, and nobody is
// expected to lie. For a solution of "lab new pow", which meets liars, read
// pow/powtest/internal/tinyledger.
//
// The steps in the comments are those of §5 of Nakamoto's paper. Read the files in this order:
//
//	block.go    blocks, payments, balances and the difficulty
//	node.go     mining, accepting blocks, and choosing the chain with the most work
//	gossip.go   broadcasting blocks and payments, and catching up
//	store.go    blocks on the disk
//	wallet.go   the methods for users: paying, and asking for balances
//
// # Attaching the suite
//
// The suite wants a powtest.Node: something with a chain that can be killed. With four more
// methods it is a powtest.Payer, and scenarios with payments run, too. A few lines turn the
// ledger's own types into those of the suite:
//
//	type node struct{ *tinypow.Node }
//
//	func (n node) Chain() (chain []powtest.Block) {
//		for _, l := range n.Node.Chain() {
//			chain = append(chain, powtest.Block{Hash: l.Hash, Prev: l.Prev, Work: l.Work})
//		}
//		return chain
//	}
//
// Then the suite needs to know how to start a node. A powtest.Peer has all that a node may want:
// connections to its peers, a disk, random numbers, a clock, and the hash rate to mine with.
//
//	func start(p powtest.Peer) (node, error) {
//		n, err := tinypow.Start(tinypow.Config{Name: p.Name, Disk: p.Disk, ...})
//		p.Serve(n) // the RPC handlers
//		return node{n}, err
//	}
//
// Finally, the test declares the abilities that methods don't show. Without them, the scenarios
// that need them are skipped, and say so.
//
//	func TestTinyPow(t *testing.T) {
//		powtest.Run(t, powtest.Implementation[node]{Make: start},
//			labtest.Can(powtest.Persistence, powtest.Retargeting, labtest.Machines))
//	}
package tinypow
