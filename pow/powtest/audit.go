package powtest

import (
	"crypto/ed25519"
	"encoding/binary"
	"math"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/pow/powtest/wire"
)

// An auditor judges chains in the format of package wire, with no help from the code under test.
type auditor struct {
	genesis wire.Block
	period  int
	spacing time.Duration
	genuine map[wire.Tx]bool // for each payment that it has seen, whether its payer has signed it
}

// A rule is one of the conditions for a valid chain.
type rule int

const (
	noRule rule = iota
	genesisRule
	parentRule
	heightRule
	difficultyRule
	workRule
	rewardRule
	signatureRule
	seqRule
	amountRule
)

// A violation is a rule that a block of a chain breaks.
type violation struct {
	rule   rule
	height int
	tx     wire.Tx          // for the rules about payments
	what   contract.Message // a clause about the block
}

// balanceSheet are the accounts after a chain's last block.
type balanceSheet struct {
	balance map[string]int64
	seq     map[string]int
}

// audit returns the flaws of a chain, the lowest first, and its books without invalid payments.
func (a *auditor) audit(chain []wire.Block) (flaws []violation, after balanceSheet) {
	after = balanceSheet{map[string]int64{}, map[string]int{}}
	if chain[0].Hash() != a.genesis.Hash() {
		flaws = append(flaws, violation{rule: genesisRule, what: contract.Say(
			"it is not wire.Genesis(%d)", a.genesis.Difficulty)})
	}
	for h := 1; h < len(chain); h++ {
		found := a.auditHeader(chain[:h], chain[h])
		after.balance[chain[h].Miner] += chain[h].Reward
		for _, t := range chain[h].Txs {
			found = append(found, a.auditPayment(after, t)...)
		}
		for _, f := range found {
			f.height = h
			flaws = append(flaws, f)
		}
	}
	return flaws, after
}

// auditHeader returns the flaws of a block that follows a chain, apart from those of its payments.
func (a *auditor) auditHeader(before []wire.Block, b wire.Block) (flaws []violation) {
	add := func(r rule,
		what contract.Message) {
		flaws = append(flaws, violation{rule: r, what: what})
	}
	height := len(before)
	if parent := before[height-1].Hash(); b.Prev != parent {
		add(parentRule, contract.Say("its Prev is %x…, but the block before it has the hash %x…",
			b.Prev[:8], parent[:8]))
	}
	if b.Height != height {
		add(heightRule, contract.Say("its Height is %d", b.Height))
	}
	if due := a.dueDifficulty(before); b.Difficulty != due {
		add(difficultyRule, contract.Say("its Difficulty is %d, where the rule gives %d",
			b.Difficulty, due))
	}
	if got := hashValue(b); got > target(b.Difficulty) {
		add(workRule, contract.Say("its hash begins with %016x, and difficulty %d allows at most "+
			"%016x", got, b.Difficulty, target(b.Difficulty)))
	}
	if due := dueReward(height); b.Reward != due {
		add(rewardRule, contract.Say("its Reward is %d, where the schedule gives %d", b.Reward,
			due))
	}
	return flaws
}

// auditPayment returns the flaws of a payment. If there is none, it makes the payment.
func (a *auditor) auditPayment(in balanceSheet, t wire.Tx) (flaws []violation) {
	add := func(r rule, what contract.Message) {
		flaws = append(flaws, violation{rule: r, tx: t, what: what})
	}
	if _, seen := a.genuine[t]; !seen {
		a.genuine[t] = ed25519.Verify(wire.PublicKey(t.From), t.Signed(), t.Sig[:])
	}
	if !a.genuine[t] {
		add(signatureRule, contract.Say("it has a payment of %d from %q to %q that the payer has "+
			"not signed", t.Amount, t.From, t.To))
	}
	if t.Seq != in.seq[t.From] {
		add(seqRule, contract.Say("it has a payment from %q with Seq %d, where the chain needs %d",
			t.From, t.Seq, in.seq[t.From]))
	}
	if t.Amount < 1 || t.Amount > in.balance[t.From] {
		add(amountRule, contract.Say("it has a payment of %d from %q, who owns %d on that chain",
			t.Amount, t.From, in.balance[t.From]))
	}
	if flaws == nil {
		in.seq[t.From]++
		in.balance[t.From] -= t.Amount
		in.balance[t.To] += t.Amount
	}
	return flaws
}

// dueDifficulty returns the difficulty of the block that follows a chain.
func (a *auditor) dueDifficulty(chain []wire.Block) uint64 {
	h := len(chain) - 1
	if h == 0 || h%a.period != 0 {
		return chain[h].Difficulty
	}
	want := int64(a.period) * a.spacing.Milliseconds()
	took := min(max(chain[h].Time-chain[h-a.period].Time, want/4), 4*want)
	return max(chain[h].Difficulty*uint64(want)/uint64(took), 1)
}

func dueReward(height int) int64 { return wire.Reward >> (height / wire.Halving) }

// hashValue returns the number that a proof of work makes small.
func hashValue(b wire.Block) uint64 {
	hash := b.Hash()
	return binary.BigEndian.Uint64(hash[:])
}

// target returns the largest hashValue that a difficulty allows.
func target(difficulty uint64) uint64 { return math.MaxUint64 / max(difficulty, 1) }

// workOf returns the work of a chain. The genesis block has cost none.
func workOf(chain []wire.Block) (work uint64) {
	for _, b := range chain[1:] {
		work += b.Difficulty
	}
	return work
}

// outline returns a chain as the scenarios for any ledger see it.
func outline(chain []wire.Block) []Block {
	blocks := make([]Block, len(chain))
	for h, b := range chain {
		blocks[h] = Block{Hash: b.Hash(), Prev: b.Prev}
		if h > 0 {
			blocks[h].Work = blocks[h-1].Work + b.Difficulty
		}
	}
	return blocks
}

// sameBlock is a cheaper way to compare the hashes of two blocks.
func sameBlock(a, b wire.Block) bool {
	return a.Prev == b.Prev && a.Height == b.Height && a.Time == b.Time &&
		a.Difficulty == b.Difficulty && a.Miner == b.Miner && a.Reward == b.Reward &&
		a.Nonce == b.Nonce && slices.Equal(a.Txs, b.Txs)
}
