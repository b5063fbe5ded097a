package powtest

import (
	"maps"
	"slices"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/pow/powtest/wire"
)

var (
	noBlockWithoutHashRate = checks.Add(sim.Check{
		Name:  "a node without hash rate finds no block",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §4",
	})
	minedBlockNamesMiner = checks.Add(sim.Check{
		Name:  "a mined block names its miner",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §6",
	})
	minedBlockHasRightHeight = checks.Add(sim.Check{
		Name:  "a mined block has the right height",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §3",
	})
	minedDifficultyIsRight = checks.Add(sim.Check{
		Name:  "a mined block has the right difficulty",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §4",
	})
	minedBlockHasProofOfWork = checks.Add(sim.Check{
		Name:  "a mined block has its proof of work",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §4",
	})
	minedBlockHasRightReward = checks.Add(sim.Check{
		Name:  "a mined block has the right reward",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §6",
	})
	minedPaymentsAreValid = checks.Add(sim.Check{
		Name:  "a mined block has only valid payments",
		Kind:  contract.Safety,
		Paper: "Bitcoin paper, §2",
	})
	balancesFollowFromChain = checks.Add(sim.Check{
		Name:           "balances follow from the chain",
		Kind:           contract.Safety,
		Paper:          "Bitcoin paper, §2",
		UnderAnyFaults: true,
		Act:            &sim.Act{Func: "Balance"},
	})
)

// wireNode is a node that speaks the format of package wire.
type wireNode interface {
	Payer
	Blocks() []wire.Block
	Tell(*wire.News)
}

// wireFormat is the ability of wired nodes. The lab command knows it by this name.
const wireFormat labtest.Ability = "wire format"

// notWired says why a scenario is skipped for other nodes.
const notWired = "not tested for proof of work or against liars: the node lacks the RPCs " +
	"that the skeleton of lab new pow declares"

// audits is what the suite remembers of the blocks that wired nodes have shown or were sent.
type audits struct {
	auditor
	valid []audited // by node, its latest chain without a flaw

	miners map[string]bool // the nodes that have had a hash rate
	sent   map[Hash]bool   // the blocks that the suite has sent

	lie      *lie          // the lie that the scenario tells, or nil
	lies     map[Hash]bool // the blocks that a node has only if it believes the lie
	falseTxs map[wire.Tx]bool

	dropped map[wire.Tx]droppedPayment // the payments that were last seen leaving a chain
}

type audited struct {
	blocks  []wire.Block
	outline []Block
}

func (n *network) newAudits() audits {
	return audits{
		auditor: auditor{genesis: wire.Genesis(n.difficulty()), period: n.period(),
			spacing: n.spacing(), genuine: map[wire.Tx]bool{}},
		valid: make([]audited, n.N), lies: map[Hash]bool{}, falseTxs: map[wire.Tx]bool{},
		miners: map[string]bool{}, sent: map[Hash]bool{}, dropped: map[wire.Tx]droppedPayment{},
	}
}

// period returns the number of blocks after which a wired node changes the difficulty. Most
// scenarios never get there, so that a learner can pass them before that rule is written.
func (n *network) period() int {
	if n.setup.Retargets && n.can(Retargeting) {
		return 10
	}
	return 1_000_000
}

// audit returns a chain's violations of the rules, and its balances.
func (n *network) audit(chain []wire.Block) ([]violation, balanceSheet) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.audits.audit(chain)
}

// auditNode checks the chain of a wired node, and returns its outline, nil if it has a flaw.
func (n *network) auditNode(i int, chain []wire.Block) []Block {
	n.mu.Lock()
	last := n.audits.valid[i]
	n.mu.Unlock()
	if slices.EqualFunc(last.blocks, chain, sameBlock) {
		return last.outline
	}
	if flaws, _ := n.audit(chain); flaws != nil {
		check, breach := n.blame(i, chain[flaws[0].height], flaws[0])
		breach.Item = linesAboutRule[flaws[0].rule]
		n.FailWith(check, breach)
		return nil
	}
	now := audited{slices.Clone(chain), outline(chain)}
	for h, b := range now.blocks {
		now.blocks[h].Txs = slices.Clone(b.Txs) // the node may change its own
		if h > 0 && !n.auditMiner(i, b, now.outline[h].Hash) {
			return nil
		}
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.recordDroppedPayments(i, last, now)
	n.audits.valid[i] = now
	return now.outline
}

// auditMiner checks that a block of a node's chain comes from the suite, or names a node that
// mines. It reports whether that is so.
func (n *network) auditMiner(i int, b wire.Block, hash Hash) bool {
	n.mu.Lock()
	known := n.audits.sent[hash] || n.audits.miners[b.Miner]
	n.mu.Unlock()
	if known {
		return true
	}
	switch {
	case slices.Contains(n.names, b.Miner):
		n.FailWith(noBlockWithoutHashRate, sim.Breach{Server: b.Miner,
			What: contract.Say("the HashRate of %s is 0, but it is the Miner of "+
				"block %d of the chain of %s", b.Miner, b.Height, n.names[i])})
	default:
		n.FailWith(minedBlockNamesMiner, sim.Breach{Server: n.names[i],
			What: contract.Say("block %d of the chain of %s has the Miner "+
				"%q, which is no node's Name", b.Height, n.names[i], b.Miner)})
	}
	return false
}

// ownBlockCheck returns the check to report when a node has itself mined an invalid block.
func ownBlockCheck(broken rule) sim.Check {
	switch broken {
	case genesisRule:
		return oneGenesisBlock
	case parentRule:
		return eachBlockNamesOneBefore
	case heightRule:
		return minedBlockHasRightHeight
	case difficultyRule:
		return minedDifficultyIsRight
	case workRule:
		return minedBlockHasProofOfWork
	case rewardRule:
		return minedBlockHasRightReward
	}
	return minedPaymentsAreValid
}

// blame describes the flaw of a block on a node's chain: the node has believed a lie, or a node
// has made the block wrongly.
func (n *network) blame(i int, b wire.Block, f violation) (sim.Check, sim.Breach) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if a := &n.audits; a.lies[b.Hash()] || a.falseTxs[f.tx] {
		return a.lie.believed(n.names[i], contract.Say("Block %d of its chain is invalid: %s",
			f.height, f.what))
	}
	breach := sim.Breach{Server: n.names[i]}
	breach.What = contract.Say("block %d of the chain of %s is invalid: %s", f.height, n.names[i],
		f.what)
	if b.Miner != n.names[i] && slices.Contains(n.names, b.Miner) {
		breach.Server = b.Miner
		breach.What = contract.Say("%s. Its miner is %s", breach.What, b.Miner)
	}
	return ownBlockCheck(f.rule), breach
}

// adoptedLowerWorkChain reports whether a node has just left its chain for a lie with less work.
func (n *network) adoptedLowerWorkChain(i int, chain []Block) (sim.Check, sim.Breach, bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	a := &n.audits
	before := n.watched.nodes[i].chain
	tip := chain[len(chain)-1]
	if !a.lies[tip.Hash] || !a.lie.lighter || before == nil {
		return sim.Check{}, sim.Breach{}, false
	}
	old := before[len(before)-1]
	check, breach := a.lie.believed(n.names[i], contract.Say(
		"It went from height %d with work %d to height %d with work %d", len(before)-1, old.Work,
		len(chain)-1, tip.Work))
	return check, breach, tip.Work < old.Work
}

// atChain calls f with a wired node and its chain. It reports whether that chain is valid, and was
// the node's all the time.
func (n *network) atChain(i int, f func(Payer, []wire.Block)) bool {
	var before, after []wire.Block
	return n.can(wireFormat) && n.payer(i, func(p Payer) {
		before = p.(wireNode).Blocks()
		f(p, before)
		after = p.(wireNode).Blocks()
	}) && len(before) > 0 && slices.EqualFunc(before, after, sameBlock) &&
		n.auditNode(i, before) != nil
}

// checkedDepth is [network.depth] for a wired node. It compares the answer with the node's chain.
func (n *network) checkedDepth(i int, t wire.Tx) int {
	var got, want int
	if !n.atChain(i, func(p Payer, chain []wire.Block) {
		got = p.Confirmations(t)
		for h, b := range chain {
			if slices.Contains(b.Txs, t) {
				want = len(chain) - h
			}
		}
	}) {
		return 0
	}
	if got != want {
		n.FailWith(confirmationsMatchChain, sim.Breach{Server: n.names[i], What: contract.Say(
			"%s says that the payment of %d from %q to %q has %d confirmations; its own "+
				"chain gives %d", n.names[i], t.Amount, t.From, t.To, got, want)})
	}
	return got
}

// checkBooks compares the balances of a wired node with those that its chain gives: of the
// accounts on the chain, and of others.
func (n *network) checkBooks(i int, others ...string) {
	var chain []wire.Block
	owned := map[string]int64{}
	if !n.atChain(i, func(p Payer, blocks []wire.Block) {
		chain = blocks
		accounts := slices.Clone(others)
		for _, b := range chain {
			accounts = append(accounts, b.Miner)
			for _, t := range b.Txs {
				accounts = append(accounts, t.From, t.To)
			}
		}
		slices.Sort(accounts)
		for _, account := range slices.Compact(accounts) {
			owned[account] = p.Balance(account)
		}
	}) {
		return
	}
	_, want := n.audit(chain)
	for _, account := range slices.Sorted(maps.Keys(owned)) {
		if owned[account] != want.balance[account] {
			n.FailWith(balancesFollowFromChain, sim.Breach{Server: n.names[i], What: contract.Say(
				"%s says that %q owns %d; the %d blocks of its own chain give %d", n.names[i],
				account, owned[account], len(chain)-1, want.balance[account])})
			return
		}
	}
}
