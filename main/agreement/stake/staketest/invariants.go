package staketest

import (
	"crypto/sha256"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/agreetest"
	"6.824/main/agreement/auth"
	"6.824/main/agreement/internal/progress"
	"6.824/main/agreement/quorum"
	"6.824/main/agreement/stake"
	"6.824/main/agreement/step"
)

var (
	noSlashableVotes = checks.Add(sim.Check{
		Name:  "a correct validator signs no slashable votes",
		Kind:  contract.Safety,
		Paper: "Casper FFG, §2, Fig. 2",
	})
	sourceIsJustified = checks.Add(sim.Check{
		Name:  "links lead from justified checkpoints",
		Kind:  contract.Safety,
		Paper: "Casper FFG, §2",
	})
	targetIsAncestor = checks.Add(sim.Check{
		Name:  "a target is an ancestor of the votes for it",
		Kind:  contract.Safety,
		Paper: "Casper FFG, §2",
	})
	justifiedByTwoThirds = checks.Add(sim.Check{
		Name:  "two thirds of the stake justify a checkpoint",
		Kind:  contract.Safety,
		Paper: "Casper FFG, §2, §3",
	})
	forkChoiceRule = checks.Add(sim.Check{
		Name:  "follow the chain with the highest justified checkpoint",
		Kind:  contract.Safety,
		Paper: "Casper FFG, §2.2",
	})
	finalHasJustifiedChild = checks.Add(sim.Check{
		Name:  "a final checkpoint has a justified direct child",
		Kind:  contract.Safety,
		Paper: "Casper FFG, §2",
	})
	accountableSafety = checks.Add(sim.Check{
		Name:  "accountable safety",
		Kind:  contract.Safety,
		Paper: "Casper FFG, Theorem 1",
	})
	noConflictingFinality = checks.Add(sim.Check{
		Name:  "no conflicting checkpoints are final",
		Kind:  contract.Safety,
		Paper: "Casper FFG, Theorem 1",
	})
	evidenceIsValid = checks.Add(sim.Check{
		Name:  "evidence names the guilty",
		Kind:  contract.Safety,
		Paper: "Casper FFG, §2, Fig. 2",
	})
)

// A monitor checks the promises of the paper on what correct validators report. It has its own
// idea of who is guilty, from all votes that are in blocks.
type monitor struct {
	c *agreetest.Cluster

	blocks    map[auth.Digest]*stake.Block
	checked   map[auth.Digest]bool     // the blocks that a validator has reported as added
	votes     map[step.ID][]stake.Link // the links that each validator has signed
	guilty    quorum.Set               // the validators that have signed slashable votes
	justified map[stake.Checkpoint]bool
	links     map[stake.Link]bool         // the links that have justified their targets
	final     map[int]auth.Digest         // by height
	latest    map[string]stake.Checkpoint // by validator: the latest justified one that it knows
	heads     map[string]auth.Digest      // by validator: the end of the chain that it follows
	broken    bool                        // conflicting checkpoints are final
	// validators are those of the latest chain with a new justified checkpoint.
	validators []stake.Validator
}

// watch begins to check a world.
func watch(c *agreetest.Cluster) {
	m := &monitor{
		c: c, blocks: map[auth.Digest]*stake.Block{}, votes: map[step.ID][]stake.Link{},
		justified: map[stake.Checkpoint]bool{}, links: map[stake.Link]bool{},
		final: map[int]auth.Digest{}, latest: map[string]stake.Checkpoint{},
		heads: map[string]auth.Digest{}, checked: map[auth.Digest]bool{},
	}
	c.OnEvent(m.see)
}

// see handles an event of the world.
func (m *monitor) see(e sim.Event) {
	switch r := e.State.(type) {
	case stake.Added:
		m.added(r)
	case restored:
		m.restores(r, e.Node)
	case stake.Refused:
		m.c.Count(countRefused)
	case stake.Declined:
		m.c.Count(countDeclined)
	case stake.Voted:
		m.voted(r.Vote, e.Node)
	case stake.Justified:
		m.justifies(r, e.Node)
	case stake.Head:
		m.follows(r, e.Node)
	case stake.Finalized:
		m.finalizes(r, e.Node)
	case stake.Guilty:
		m.accuses(r.Evidence, e.Node)
	}
}

// added takes the votes of a new block.
func (m *monitor) added(r stake.Added) {
	if m.checked[r.ID] {
		return
	}
	m.checked[r.ID] = true
	m.c.Count(countBlocks)
	m.blocks[r.ID] = r.Block
	for _, v := range r.Block.Votes {
		m.signed(v)
	}
	m.reveals(r.Block)
	for _, change := range r.Block.Changes {
		if change.Deposit > 0 {
			m.c.Count(countValidatorsJoined)
		} else {
			m.c.Count(countValidatorsLeft)
		}
	}
}

// reveals checks that a leader can't choose its number in the lottery: its hash is the one before.
func (m *monitor) reveals(b *stake.Block) {
	for before := m.blocks[b.Parent]; before != nil; before = m.blocks[before.Parent] {
		if before.Proposer == b.Proposer {
			if sha256.Sum256(b.Reveal[:]) != before.Reveal && !m.renewed(b) {
				m.c.FailCheck(leaderLotteryIsUnbiased, "%d has made up a number in %v", b.Proposer,
					b)
			}
			return
		}
	}
}

// renewed reports whether a block reveals the first number of its proposer's latest commitment.
func (m *monitor) renewed(b *stake.Block) bool {
	for before := m.blocks[b.Parent]; before != nil; before = m.blocks[before.Parent] {
		if before.Proposer == b.Proposer && before.Renewal != nil {
			m.c.Count(countRenewals)
			return sha256.Sum256(b.Reveal[:]) == *before.Renewal
		}
	}
	return false
}

// signed notes a vote, and reports whether an earlier one makes it slashable (§2, Fig. 2).
func (m *monitor) signed(v stake.Vote) (slashable bool) {
	b := v.Link
	if slices.Contains(m.votes[v.Validator], b) {
		return false
	}
	for _, a := range m.votes[v.Validator] {
		within := func(a, b stake.Link) bool {
			return a.Source.Epoch < b.Source.Epoch && b.Target.Epoch < a.Target.Epoch
		}
		if a.Target.Epoch == b.Target.Epoch || within(a, b) || within(b, a) {
			m.guilty.Add(v.Validator)
			slashable = true
		}
	}
	m.votes[v.Validator] = append(m.votes[v.Validator], b)
	return slashable
}

// voted checks that a correct validator never gives anybody a reason to slash it, whatever crashes
// it has been through.
func (m *monitor) voted(v stake.Vote, who string) {
	m.c.Count(countVotes)
	if m.signed(v) {
		m.c.FailCheck(noSlashableVotes, "%s votes for %v, after %v", who, v.Link,
			m.votes[v.Validator])
	}
}

// justifies checks that a supermajority link from a justified checkpoint has justified the new
// one: two thirds of the stake of both sets of validators, each of which counts once (§2, §3).
func (m *monitor) justifies(r stake.Justified, who string) {
	if l := m.latest[who]; r.Link.Target.Epoch > l.Epoch {
		m.latest[who] = r.Link.Target
		m.c.Add(countJustifiedPrefix+who, int64(r.Link.Target.Epoch-l.Epoch)) // sums to the epoch
	}
	if m.links[r.Link] {
		return
	}
	m.c.Count(countJustified)
	m.links[r.Link], m.justified[r.Link.Target] = true, true
	if s := r.Link.Source; s.Epoch > 0 && !m.justified[s] {
		m.c.FailCheck(sourceIsJustified, "%s: %v", who, r.Link)
	}
	var voters quorum.Set
	for id := r.Block; id != r.Link.Target.Block; {
		b := m.blocks[id]
		if b == nil {
			m.c.FailCheck(targetIsAncestor, "%s: %v", who, r.Link)
			return
		}
		for _, v := range b.Votes {
			if v.Link == r.Link {
				voters.Add(v.Validator)
			}
		}
		id = b.Parent
	}
	d := r.Dynasty
	m.majority(r, voters, "forward",
		func(v stake.Validator) bool { return v.Start <= d && d < v.End })
	m.majority(r, voters, "rear",
		func(v stake.Validator) bool { return v.Start < d && d <= v.End })
	for id, v := range r.Validators {
		if v.Slashed {
			m.c.Count(countSlashed(int(id)))
		}
	}
	m.validators = r.Validators
}

// majority checks that voters have two thirds of the stake in one of the sets.
func (m *monitor) majority(r stake.Justified, voters quorum.Set, set string,
	in func(stake.Validator) bool) {
	voted, total := 0, 0
	for id, v := range r.Validators {
		if in(v) && !v.Slashed {
			total += v.Stake
			if voters.Has(step.ID(id)) {
				voted += v.Stake
			}
		}
	}
	if 3*voted < 2*total {
		m.c.FailCheck(justifiedByTwoThirds, "%v is justified with %d of %d in the %s set",
			r.Link.Target, voted, total, contract.Term(set))
	}
}

// follows checks the fork choice rule (§2.2).
func (m *monitor) follows(r stake.Head, who string) {
	if latest := m.latest[who]; !m.broken &&
		(r.Justified.Epoch < latest.Epoch || m.bypasses(r.Block, r.Justified.Block)) {
		m.c.FailCheck(forkChoiceRule,
			"%s follows %v with %v, though it knows %v", who, r.Block, r.Justified, latest)
	}
	if lost := m.lost(m.heads[who], r.Block); lost > 0 {
		m.c.Count(countForks)
		if already := m.c.Counter(countLostBlocksPrefix + who); lost > already {
			m.c.Add(countLostBlocksPrefix+who, lost-already)
		}
	}
	m.heads[who] = r.Block
}

// bypasses reports whether a chain is known not to contain a block.
func (m *monitor) bypasses(head, block auth.Digest) bool {
	for want := m.blocks[block]; want != nil && head != block; head = m.blocks[head].Parent {
		if b := m.blocks[head]; b == nil || b.Slot <= want.Slot {
			return b != nil
		}
	}
	return false
}

// lost returns how many blocks a validator gives up when it leaves one chain for another.
func (m *monitor) lost(from, to auth.Digest) (n int64) {
	for from != to {
		a, b := m.blocks[from], m.blocks[to]
		switch {
		case a == nil && b == nil:
			return n
		case b == nil || (a != nil && a.Slot > b.Slot):
			from = a.Parent
			n++
		default:
			to = b.Parent
		}
	}
	return n
}

// stakeOf returns the stake of some validators, and that of all.
func (m *monitor) stakeOf(some quorum.Set) (stake, total int) {
	for id, v := range m.validators {
		total += v.Stake
		if some.Has(step.ID(id)) {
			stake += v.Stake
		}
	}
	return stake, total
}

// finalizes checks that a final checkpoint has a justified direct child (§2), and accountable
// safety (Theorem 1): two conflicting checkpoints are final only if a third of the stake is
// guilty.
func (m *monitor) finalizes(r stake.Finalized, who string) {
	m.c.Count(progress.CountFinalized)
	m.c.Count(progress.CountFinalizedBy(who))
	direct := false
	for l := range m.links {
		direct = direct || l.Source == r.Checkpoint && l.Target.Epoch == r.Checkpoint.Epoch+1
	}
	if !direct {
		m.c.FailCheck(finalHasJustifiedChild, "%s: %v", who, r.Checkpoint)
	}
	for i, id := range r.Blocks {
		height := r.Height - len(r.Blocks) + 1 + i
		other, known := m.final[height]
		m.final[height] = id
		if !known || other == id || m.broken {
			continue
		}
		m.broken = true
		if guilty, total := m.stakeOf(m.guilty); 3*guilty < total {
			m.c.World.FailCheck(accountableSafety,
				"%s finalizes block %v at height %d, others %v. Guilty are only %v.",
				who, id, height, other, slices.Collect(m.guilty.All()))
		}
		m.c.FailCheck(noConflictingFinality,
			"%s finalizes block %v at height %d, others %v.", who, id, height, other)
	}
}

// accuses counts whom the evidence pool of a validator names, and checks that it is right.
func (m *monitor) accuses(e stake.Evidence, who string) {
	m.signed(e.A)
	m.signed(e.B)
	if !m.guilty.Has(e.A.Validator) || e.A.Validator != e.B.Validator {
		m.c.FailCheck(evidenceIsValid, "%s has %v", who, e)
	}
	m.c.Count(countEvidencePrefix + who)
}
