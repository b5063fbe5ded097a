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
