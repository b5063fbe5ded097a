package powtest

import (
	"cmp"
	"crypto/ed25519"
	"fmt"
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/pow/powtest/wire"
)

var heavierChainIsAccepted = checks.Add(sim.Check{
	Name:  "a valid chain with more work is accepted",
	Kind:  contract.Liveness,
	Paper: "Bitcoin paper, §5",
})

// A lie is something that a stranger wants a node to believe.
type lie struct {
	Check   sim.Check        // fails if a node believes the lie
	what    contract.Message // a noun phrase
	lighter bool             // the lie's chains are valid, but have less work than the node's
}

// believed describes a node that has believed the lie. proof is a sentence that shows it.
func (l *lie) believed(node string, proof contract.Message) (sim.Check, sim.Breach) {
	return l.Check, sim.Breach{Server: node,
		What: contract.Say("%s believed a lie: %s. %s", node, l.what, proof)}
}

const tellMethod = "Node.Tell"

// The accounts in the liar's blocks.
const (
	ann     = "ann" // an honest miner
	mallory = "mallory"
	shop    = "shop"
)

// A liar makes chains in the wire format, and sends them to node 0, which does not mine.
// True and false ones come from the same address.
type liar struct {
	*network
	end  *labrpc.ClientEnd
	name string        // the name under which the liar sends; "" means a new stranger each time
	held []wire.Block  // the latest chain that the node had to accept
	pace time.Duration // between the times of the blocks that it makes next
}

// newLiar starts node 0. told is nil if the scenario tells the truth.
func newLiar(n *network, told *lie) *liar {
	n.setLie(told)
	n.Mining(false, 0)
	return &liar{network: n, end: n.Self().Dial(n.names[0]),
		held: []wire.Block{wire.Genesis(n.difficulty())}, pace: time.Second}
}

// setLie says which lie the scenario tells from now on.
func (n *network) setLie(told *lie) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.audits.lie = told
}

// next returns a valid block to follow a chain, if the payments are valid.
func (l *liar) next(chain []wire.Block, miner string, txs ...wire.Tx) wire.Block {
	parent := tipOf(chain)
	b := wire.Block{Prev: parent.Hash(), Height: len(chain),
		Time: parent.Time + l.pace.Milliseconds(), Difficulty: l.audits.dueDifficulty(chain),
		Miner: miner, Reward: dueReward(len(chain)), Txs: txs, Nonce: uint64(l.rand.Uint32())}
	return solved(b, b.Difficulty)
}

// solved returns a block with a nonce that is a proof of work for a difficulty.
func solved(b wire.Block, difficulty uint64) wire.Block {
	for hashValue(b) > target(difficulty) {
		b.Nonce++
	}
	return b
}

// signed returns a payment with the signature of an account.
func signed(t wire.Tx, by string) wire.Tx {
	copy(t.Sig[:], ed25519.Sign(wire.PrivateKey(by), t.Signed()))
	return t
}

// payOf returns a genuine payment.
func payOf(from, to string, amount int64, seq int) wire.Tx {
	return signed(wire.Tx{From: from, To: to, Amount: amount, Seq: seq}, from)
}

func tipOf(chain []wire.Block) wire.Block { return chain[len(chain)-1] }

// plus returns a new chain: an old one and further blocks.
func plus(chain []wire.Block, blocks ...wire.Block) []wire.Block {
	return slices.Concat(chain, blocks)
}

// extended returns a chain with k more blocks of a miner.
func (l *liar) extended(chain []wire.Block, miner string, k int) []wire.Block {
	chain = slices.Clip(chain)
	for range k {
		chain = append(chain, l.next(chain, miner))
	}
	return chain
}

// overtaking returns a chain with as many more blocks as it needs to have more work than a rival.
func (l *liar) overtaking(chain, rival []wire.Block) []wire.Block {
	for workOf(chain) <= workOf(rival) {
		chain = l.extended(chain, mallory, 1)
	}
	return chain
}

// send tells the node a chain and payments. It first waits for the time in the chain's last block,
// unless that is meant to lie in the future.
func (l *liar) send(chain []wire.Block, txs ...wire.Tx) {
	if early := time.Until(time.UnixMilli(tipOf(chain).Time)); early > 0 && early < farAhead/2 {
		l.Sleep(early)
	}
	l.mu.Lock()
	for _, b := range chain {
		l.audits.sent[b.Hash()] = true
	}
	l.mu.Unlock()
	l.end.Send(tellMethod, &wire.News{From: cmp.Or(l.name, l.newName()), Blocks: chain, Txs: txs})
}

// farAhead is a time that no run reaches.
const farAhead = 365 * 24 * time.Hour

func (l *liar) newName() string { return fmt.Sprintf("stranger %012x", l.rand.Uint64()>>16) }

// show adds to the run's story what the node is sent.
func (l *liar) show(what contract.Message) { l.remark(l.names[0], what) }

// look checks the node's chain, and returns its tip.
func (l *liar) look() Hash {
	tip, _ := l.Tip(0)
	return tip.Hash
}

// accepts sends a valid chain with more work than the node's, and waits until the node has it.
// what describes the chain.
func (l *liar) accepts(chain []wire.Block, what contract.Message) {
	if flaws, _ := l.audit(chain); flaws != nil || workOf(chain) <= workOf(l.held) {
		panic(fmt.Sprint("powtest: the scenario's honest chain is invalid or too light: ", flaws))
	}
	l.send(chain)
	l.show(contract.Say("is sent %s", what))
	want := tipOf(chain).Hash()
	l.Sleep(transit)
	if !l.await(l.spacing(), func() bool { return l.look() == want }) {
		sender := contract.Say("a stranger")
		if l.name != "" {
			sender = contract.Say("its peer %s", l.name)
		}
		l.FailWith(heavierChainIsAccepted, sim.Breach{Server: l.names[0],
			What: contract.Say(
				"%s did not change to %s within %v. The test sent that chain in the name of %s; "+
					"it is valid, and has height %d and work %d. The last chain that the node "+
					"accepted had height %d and work %d", l.names[0], what, l.spacing(), sender,
				len(chain)-1, workOf(chain), len(l.held)-1, workOf(l.held))})
		l.FailNow()
	}
	l.held = chain
	l.Count(countHonestChainsAccepted)
}

// transit is more than a message takes in these scenarios.
const transit = 50 * time.Millisecond

// grows lets the node accept k more blocks of a miner.
func (l *liar) grows(miner string, k int) {
	l.accepts(l.extended(l.held, miner, k), contract.Say("an honest chain that extends its own"))
}

// acceptsTwin is accepts for the chain that a lie would be without its one fault. A node that
// ignores strangers believes no lie, but fails here.
func (l *liar) acceptsTwin(chain []wire.Block) {
	l.accepts(chain, contract.Say("the valid version of a chain that was a lie (%s)",
		l.audits.lie.what))
}

// mark notes which blocks give a node away that believes a chain. The chain must break the given
// rule once, and no other; for noRule, it must be valid and have less work than the node's.
func (l *liar) mark(chain []wire.Block, broken rule) {
	flaws, _ := l.audit(chain)
	from := 0
	switch {
	case len(flaws) == 1 && flaws[0].rule == broken:
		from = flaws[0].height
	case flaws == nil && broken == noRule && workOf(chain) < workOf(l.held):
		for from < min(len(chain), len(l.held)) && sameBlock(chain[from], l.held[from]) {
			from++
		}
	default:
		panic(fmt.Sprint("powtest: the scenario's lie is not wrong in just one way: ", flaws))
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, b := range chain[from:] {
		l.audits.lies[b.Hash()] = true
	}
}

// refuses sends a lie, and gives the node time to believe it. The audit of the node's chain tells.
func (l *liar) refuses(chain []wire.Block, broken rule) {
	l.mark(chain, broken)
	l.send(chain)
	l.settle()
	if broken >= signatureRule { // otherwise the node may have no balances yet
		l.checkAccounts()
	}
}

func (l *liar) settle() {
	l.show(contract.Say("is told a lie: %s", l.audits.lie.what))
	l.Sleep(transit)
	l.look()
	l.Sleep(l.spacing())
	l.look()
	l.Count(countLies)
}

// A pair makes two blocks to follow a chain: one that is valid, and one that differs from it in
// what the lie is about.
type pair func(parent []wire.Block) (good, bad wire.Block)

// tryAfter tells a lie and then its twin, each as a block after parent and below some more blocks.
// Both chains have more work than the node's.
func (l *liar) tryAfter(parent []wire.Block, more int, broken rule, blocks pair) {
	good, bad := blocks(parent)
	complete := func(b wire.Block) []wire.Block {
		return l.overtaking(l.extended(plus(parent, b), mallory, more), l.held)
	}
	l.refuses(complete(bad), broken)
	l.acceptsTwin(complete(good))
}

// tryEverywhere tries a lie at the tip, below the tip, and at a height that the node has already.
func (l *liar) tryEverywhere(broken rule, blocks pair) {
	l.tryAfter(l.held, 0, broken, blocks)
	l.tryAfter(l.held, 2, broken, blocks)
	l.tryAfter(l.held[:len(l.held)-2], 0, broken, blocks)
}

// goesOn starts a miner, and checks that the two nodes still build one valid chain.
func (l *liar) goesOn() {
	l.Mining(true, 1)
	l.Agree()
	l.Grow(0, 3)
}
