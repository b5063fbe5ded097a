package stake

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/main/agreement/auth"
	"6.824/main/agreement/step"
)

func link(source, target int) Link {
	return Link{Checkpoint{Epoch: source}, Checkpoint{Epoch: target}}
}

func TestSlashable(t *testing.T) {
	other := link(1, 2)
	other.Target.Block[0]++
	for _, c := range []struct {
		a, b Link
		want bool
		why  string
	}{
		{link(1, 2), link(1, 2), false, "the same vote"},
		{link(1, 2), other, true, "two targets of one epoch"},
		{link(0, 2), link(1, 2), true, "two sources for one target"},
		{link(1, 2), link(2, 3), false, "one after the other"},
		{link(1, 4), link(2, 3), true, "within the other's span"},
		{link(1, 3), link(2, 4), false, "they overlap"},
		{link(1, 3), link(1, 4), false, "from one source"},
	} {
		require.Equal(t, c.want, Slashable(c.a, c.b), c.why)
		require.Equal(t, c.want, Slashable(c.b, c.a), c.why)
	}
}

// A validator never signs a slashable pair, whatever chain it follows.
func TestAllowed(t *testing.T) {
	last := link(3, 5)
	for source := range 8 {
		for target := range 8 {
			if next := link(source, target); allowed(last, next) {
				require.False(t, Slashable(last, next), "%v", next)
				require.Greater(t, target, 5)
			}
		}
	}
	require.True(t, allowed(last, link(3, 6)))
	require.True(t, allowed(last, link(5, 6)))
	require.False(t, allowed(last, link(2, 6)), "around its last vote")
}

// The forward set of a dynasty is the rear set of the next one (§3).
func TestDynasties(t *testing.T) {
	joined, left := Validator{Start: never, End: never}, Validator{Stake: 1, Start: -1, End: never}
	Change{Deposit: 5}.apply(&joined, 3)
	Change{}.apply(&left, 3)
	require.Equal(t, 5, joined.Stake)
	for d := range 9 {
		require.Equal(t, d >= 5, joined.forward(d))
		require.Equal(t, d < 5, left.forward(d))
		require.Equal(t, joined.forward(d), joined.rear(d+1))
		require.Equal(t, left.forward(d), left.rear(d+1))
	}
	require.True(t, left.punishable(5+WithdrawalDelay-1))
	require.False(t, left.punishable(5+WithdrawalDelay), "it has no deposit")
}

// What others send may hold anything. Here a validator, 1, and a client, 4, sign it all.
func TestHostileMessages(t *testing.T) {
	keys := auth.NewKeys(5, 1)
	var genesis []Validator
	for _, k := range keys[:4] {
		genesis = append(genesis, NewValidator(1, NewLottery(k)))
	}
	c := New(Config{Keys: keys[0], Genesis: genesis, Lottery: NewLottery(keys[0]),
		SlotTime: time.Second}, nil).(*core)
	var out step.Output[Record]
	c.Step(9*time.Second, step.Event{}, &out)
	blocks := len(c.nodes)

	const huge = math.MaxInt / 8
	vote := func(id step.ID, l Link) Vote {
		return Vote{id, l, keys[max(id, 0)%5].Sign(auth.DigestOf(l))}
	}
	var messages []any
	for _, id := range []step.ID{-1, 1, 4, 5, huge} {
		for _, l := range []Link{{}, link(-2, -1), link(1, 0), link(0, huge), link(0, 1),
			link(0, 2)} {
			messages = append(messages, &Ballot{Vote: vote(id, l)})
		}
		for _, slot := range []int{-huge, 0, 1, 8, 9, huge} {
			b := &Block{Slot: slot, Parent: c.final.id, Proposer: id,
				Votes:    []Vote{vote(id, link(0, 1)), vote(id, link(0, 2))},
				Evidence: []Evidence{{vote(4, link(0, 1)), vote(4, Link{})}, {}},
				Changes:  []Change{{Validator: id, Deposit: -1}, NewChange(4, 1, keys[4])}}
			b.Signature = keys[max(id, 0)%5].Sign(b.Digest())
			messages = append(messages, &Proposal{Block: b}, &Blocks{Blocks: []*Block{nil, b}})
		}
		change := NewChange(id, 0, keys[max(id, 0)%5])
		messages = append(messages, &change)
	}
	messages = append(messages, &Proposal{}, &Blocks{}, &Fetch{}, &Fetch{Want: c.final.id}, "?",
		nil)
	for _, from := range []step.ID{-1, 1, 4, huge} {
		for _, m := range messages {
			c.Step(9*time.Second, step.Event{From: from, Message: m}, &out)
		}
	}
	require.Len(t, c.nodes, blocks, "none is valid")
	require.Empty(t, c.guilty, "two votes with increasing targets are fine")
	require.Less(t, c.Deadline(), 10*time.Second+1)
}

// A block is refused unless its uncles prove what they must, and its renewal is due.
func TestUnclesAndRenewalsAreChecked(t *testing.T) {
	keys := auth.NewKeys(1, 1)[0]
	l := NewLottery(keys)
	c := New(Config{Keys: keys, Genesis: []Validator{NewValidator(1, l)}}, nil).(*core)
	c.slot = 20
	signed := func(b Block) *Block {
		b.Signature = keys.Sign(b.Digest())
		return &b
	}
	root := c.final.id
	link := Link{Checkpoint{0, root}, Checkpoint{1, root}}
	first := signed(Block{Slot: 5, Parent: root, Reveal: l[1]})
	second := signed(Block{Slot: 6, Parent: first.Digest(), Reveal: l[2],
		Votes: []Vote{{0, link, keys.Sign(auth.DigestOf(link))}}})
	offer := func(b Block) *node {
		b.Parent, b.Reveal = root, l[1]
		c.accept(signed(b), b.Digest(), &step.Output[Record]{})
		return c.nodes[b.Digest()]
	}
	n := offer(Block{Slot: 9, Uncles: []*Block{first, second}})
	require.Equal(t, link.Target, n.state.justified)
	unsigned := *second
	unsigned.Signature = nil
	for why, b := range map[string]Block{
		"a gap":          {Slot: 9, Uncles: []*Block{second}},
		"out of order":   {Slot: 9, Uncles: []*Block{first, first, second}},
		"no signature":   {Slot: 9, Uncles: []*Block{first, &unsigned}},
		"the same epoch": {Slot: 7, Uncles: []*Block{first, second}},
		"early renewal":  {Slot: 9, Renewal: &l[0]},
	} {
		require.Nil(t, offer(b), why)
	}
}
