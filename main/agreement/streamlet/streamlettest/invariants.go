package streamlettest

import (
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/agreetest"
	"6.824/main/agreement/auth"
	"6.824/main/agreement/internal/progress"
	"6.824/main/agreement/quorum"
	"6.824/main/agreement/streamlet"
)

var (
	votesExtendLongestChain = checks.Add(sim.Check{
		Name:  "votes extend a longest notarized chain",
		Kind:  contract.Safety,
		Paper: "Streamlet, §3",
	})
	oneNotarizedBlockPerEpoch = checks.Add(sim.Check{
		Name:  "one notarized block per epoch",
		Kind:  contract.Safety,
		Paper: "Streamlet, §3",
	})
	threeEpochsFinalize = checks.Add(sim.Check{
		Name:  "three consecutive epochs finalize a block",
		Kind:  contract.Safety,
		Paper: "Streamlet, §3",
	})
	consistency = checks.Add(sim.Check{
		Name:  "consistency",
		Kind:  contract.Safety,
		Paper: "Streamlet, §3",
	})
)

// A monitor checks the rules of the protocol and its consistency theorem (§3) on what honest
// players report.
type monitor struct {
	c         *agreetest.Cluster
	voted     map[string]int                      // by player: the epoch of its latest vote
	longest   map[string]int                      // by player: its longest notarized chain
	notarized map[auth.Digest]streamlet.Notarized // by block
	epochs    map[int]auth.Digest                 // the notarized block of an epoch
	final     map[int]auth.Digest                 // by length of the chain
}

// watch begins to check a world.
func watch(c *agreetest.Cluster) {
	m := &monitor{c, map[string]int{}, map[string]int{}, map[auth.Digest]streamlet.Notarized{},
		map[int]auth.Digest{}, map[int]auth.Digest{}}
	c.OnEvent(func(e sim.Event) {
		switch r := e.State.(type) {
		case streamlet.Voted:
			m.votes(r, e.Node)
		case streamlet.Notarized:
			m.notarizes(r, e.Node)
		case restored:
			m.restores(r)
		case streamlet.Finalized:
			m.finalizes(r, e.Node)
		}
	})
}

// votes checks that a player votes once in an epoch, for a block that extends one of the longest
// notarized chains that it has seen, whatever crashes it has been through.
func (m *monitor) votes(r streamlet.Voted, who string) {
	if r.Epoch <= m.voted[who] {
		m.c.FailCheck(oneVotePerEpoch, "%s votes in epoch %d after %d", who, r.Epoch, m.voted[who])
	}
	if r.Length <= m.longest[who] {
		m.c.FailCheck(votesExtendLongestChain,
			"%s votes for a chain of %d blocks, and knows a notarized one of %d",
			who, r.Length, m.longest[who])
	}
	m.voted[who] = r.Epoch
}

// notarizes checks that two thirds have voted for a block.
func (m *monitor) notarizes(r streamlet.Notarized, who string) {
	m.longest[who] = max(m.longest[who], r.Length)
	if !m.areTwoThirds(r.Voters) {
		m.c.FailCheck(notarizationNeedsQuorum, "%s counts %d votes of %d",
			who, r.Voters.Len(), len(m.c.Replicas))
	}
	m.add(r)
}

// areTwoThirds reports whether these players are enough to notarize a block.
func (m *monitor) areTwoThirds(voters quorum.Set) bool {
	return 3*voters.Len() >= 2*len(m.c.Replicas)
}

// add notes a notarized block, and checks that its epoch has no other.
func (m *monitor) add(r streamlet.Notarized) {
	if _, known := m.notarized[r.Block]; known {
		return
	}
	m.c.Count(countNotarizedBlocks)
	m.notarized[r.Block] = r
	if other, taken := m.epochs[r.Epoch]; taken && other != r.Block {
		m.c.FailCheck(oneNotarizedBlockPerEpoch, "epoch %d has %v and %v", r.Epoch, other, r.Block)
	}
	m.epochs[r.Epoch] = r.Block
}

// finalizes checks the rule of the three consecutive epochs, and consistency: what two players
// have finalized is the same, as far as both have got.
func (m *monitor) finalizes(r streamlet.Finalized, who string) {
	m.c.Count(progress.CountFinalized)
	m.c.Count(progress.CountFinalizedBy(who))
	last := r.Blocks[len(r.Blocks)-1]
	parent := m.notarized[m.notarized[last].Parent].Epoch // 0 for the first block
	next, ok := m.notarized[m.epochs[r.Epoch+1]]
	if parent != r.Epoch-1 || !ok || next.Parent != last {
		m.c.FailCheck(threeEpochsFinalize, "%s finalizes %v of epoch %d", who, last, r.Epoch)
	}
	for i, id := range r.Blocks {
		length := r.Length - len(r.Blocks) + 1 + i
		if other, known := m.final[length]; known && other != id {
			m.c.FailCheck(consistency, "%s finalizes %v as block %d, others %v", who, id, length,
				other)
		}
		m.final[length] = id
	}
}
