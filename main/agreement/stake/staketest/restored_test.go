package staketest

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/agreetest"
	"6.824/main/agreement/internal/chaintest"
	"6.824/main/agreement/stake"
)

// chainUntilVotes returns the records of a chain of four validators, up to its first block with
// votes, which keeps only so many of them.
func chainUntilVotes(votes int) (records []stake.Record) {
	history := Reference.offline(4)
	var last *stake.Block
	history.Seen = func(event any) {
		added, ok := event.(stake.Added)
		if ok && (last == nil || len(last.Votes) == 0 && added.Block.Slot > last.Slot) {
			block := *added.Block
			last = &block
			records = append(records, stake.Record{Block: last})
		}
	}
	history.Run(2*stake.SlotsPerEpoch*slot, slot/2)
	last.Votes = last.Votes[:votes]
	last.Signature = chaintest.KeysOf(last.Proposer).Sign(last.Digest())
	return records
}

func TestARestoredBlockJustifiesOnlyWithTwoThirds(t *testing.T) {
	finalizeAfterRestart := func(votes int) *sim.Outcome {
		records := chainUntilVotes(votes)
		link := records[len(records)-1].Block.Votes[0].Link
		return sim.Run(t, sim.Config{Seed: 1}, func(w *sim.World) {
			watch(&agreetest.Cluster{World: w})
			w.Record(sim.Event{Node: "stake/0", State: restored{configure(0, equal(4)), records}})
			w.Record(sim.Event{Node: "stake/0", State: stake.Finalized{Checkpoint: link.Source}})
			w.Sleep(slot)
		})
	}
	assert.Nil(t, finalizeAfterRestart(3).Violation)
	violation := finalizeAfterRestart(2).Violation
	require.NotNil(t, violation)
	assert.Equal(t, finalHasJustifiedChild.Name, violation.Check)
}
