package streamlet

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/main/agreement/auth"
	"6.824/main/agreement/step"
)

// A peer that sends the same blocks again and again is asked for more only once. Otherwise a liar
// could keep a player busy for ever, and duplicated messages would multiply.
func TestSameBlocksAgain(t *testing.T) {
	const players = 4
	keys := auth.NewKeys(players, 1)
	c := New(Config{Players: players, Keys: keys[0], EpochTime: time.Second}, nil)
	m, parent := &Blocks{From: 1}, (&Block{}).Digest()
	for epoch := 1; epoch <= maxBlocks; epoch++ {
		b := &Block{Parent: parent, Epoch: epoch}
		parent = b.Digest()
		b.Signature = keys[Leader(epoch, players)].Sign(parent)
		m.Blocks = append(m.Blocks, Record{Block: b})
	}
	var out step.Output[Record]
	for range 3 {
		c.Step(0, step.Event{From: 1, Message: m}, &out)
	}
	more := step.Message{To: 1, Body: &Fetch{Have: []auth.Digest{parent}}}
	require.Equal(t, []step.Message{more}, out.Messages)
}

func TestStoredChainRefusesOtherKeys(t *testing.T) {
	ours, theirs := auth.NewKeys(1, 1)[0], auth.NewKeys(1, 2)[0]
	b := &Block{Parent: (&Block{}).Digest(), Epoch: 1}
	b.Signature = ours.Sign(b.Digest())
	for keys, want := range map[*auth.Keys]error{ours: nil, theirs: step.ErrIdentity} {
		c := New(Config{Players: 1, Keys: keys}, []Record{{Block: b}})
		require.ErrorIs(t, c.(step.Replayer).ReplayErr(), want)
	}
}

// A leader's signature of a block would pass for its vote. So it signs no other block after a
// restart, even if a longer chain has arrived just as its epoch began.
func TestLeaderRemembersItsProposal(t *testing.T) {
	const players, epoch = 4, 2
	keys := auth.NewKeys(players, 1)
	leader := Leader(epoch, players)
	cfg := Config{ID: leader, Players: players, Keys: keys[leader], EpochTime: time.Second}
	late := Record{Block: &Block{Parent: (&Block{}).Digest(), Epoch: 1}}
	id := late.Block.Digest()
	late.Block.Signature = keys[Leader(1, players)].Sign(id)
	for voter := range step.ID(players) {
		late.Votes = append(late.Votes, Vote{voter, id, keys[voter].Sign(id)})
	}

	var written []Record
	proposed := map[auth.Digest]bool{}
	for range 2 { // before and after a restart
		c := New(cfg, written)
		other := (leader + 1) % players
		events := []step.Event{{From: other, Message: &Blocks{other, []Record{late}}}}
		for i := 0; i < len(events); i++ {
			var out step.Output[Record]
			c.Step(epoch*time.Second, events[i], &out)
			written = append(written, out.Records...)
			for _, m := range out.Messages {
				if m.To == leader {
					events = append(events, step.Event{From: leader, Message: m.Body})
				} else if p, ok := m.Body.(*Proposal); ok {
					proposed[p.Block.Digest()] = true
				}
			}
		}
	}
	require.Len(t, proposed, 1)
}
