package stake

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/agreement/auth"
	"6.824/main/agreement/internal/steptest"
	"6.824/main/agreement/step"
)

// In each epoch of a stall, a validator passes on its justifier, and a head that is not growing.
func TestAnnounce(t *testing.T) {
	keys := auth.NewKeys(2, 1)
	l := NewLottery(keys[0])
	genesis := []Validator{NewValidator(1, l), NewValidator(0, NewLottery(keys[1]))}
	c := New(Config{ID: 1, Keys: keys[1], Genesis: genesis, SlotTime: time.Second}, nil).(*core)
	add := func(b Block) step.Message {
		b.Signature = keys[0].Sign(b.Digest())
		c.accept(&b, b.Digest(), &step.Output[Record]{})
		return step.Message{To: 0, Body: &Proposal{1, &b}}
	}
	sentBefore := func(epoch int) []step.Message {
		var out step.Output[Record]
		for c.Deadline() < time.Duration(epoch*SlotsPerEpoch)*time.Second {
			c.Step(c.Deadline(), step.Event{From: 1}, &out)
		}
		return out.Messages
	}
	root := c.final.id
	link := Link{Checkpoint{0, root}, Checkpoint{1, root}}

	require.Empty(t, sentBefore(2))
	justifier := add(Block{Slot: 5, Parent: root, Reveal: l[1],
		Votes: []Vote{{0, link, keys[0].Sign(auth.DigestOf(link))}}})
	require.Empty(t, sentBefore(3), "epoch 2 follows a justified one")

	fork := Block{Slot: 9, Parent: root, Reveal: l[1]}
	add(fork)
	head := add(Block{Slot: 10, Parent: fork.Digest(), Reveal: l[2]})
	require.Equal(t, []step.Message{justifier}, sentBefore(4))
	require.Equal(t, []step.Message{justifier, head, justifier, head}, sentBefore(6))
}

// Validators join and leave while links fail at random. Once all links work, finality goes on.
func TestFinalityResumesAfterChanges(t *testing.T) {
	seeds := []uint64{310, 536} // these need announcements from validators that vote
	if _, long := tier.Chosen(t); long {
		for seed := range uint64(100) {
			seeds = append(seeds, seed)
		}
	}
	for _, seed := range seeds {
		if !finalityResumes(seed) {
			t.Errorf("seed %d: finality has stopped", seed)
		}
	}
}

// finalityResumes plays one seed of TestFinalityResumesAfterChanges.
func finalityResumes(seed uint64) bool {
	const slot = time.Second
	random := rand.New(rand.NewPCG(seed, 0))
	size := 2 + random.IntN(3)
	founders := 1 + random.IntN(size)
	keys := auth.NewKeys(size, 1)
	var genesis []Validator
	var lotteries []Lottery
	for id := range size {
		lotteries = append(lotteries, NewLottery(keys[id]))
		v := NewValidator(0, lotteries[id])
		if id < founders {
			v = NewValidator(1+random.IntN(4), lotteries[id])
		}
		v.Funds = 4
		genesis = append(genesis, v)
	}

	cut := map[[2]step.ID]bool{}
	finalizing := map[step.ID]bool{}
	net := steptest.Net[Record]{
		Boot: func(id step.ID, _ []Record) step.Core[Record] {
			return New(Config{ID: id, Keys: keys[id], Genesis: genesis, Lottery: lotteries[id],
				SlotTime: slot}, nil)
		},
		Delay: func(from, to step.ID, _ any) time.Duration {
			if cut[[2]step.ID{from, to}] {
				return steptest.Lost
			}
			return slot / 10
		},
		Observe: func(id step.ID, event any) {
			if _, ok := event.(Finalized); ok {
				finalizing[id] = true
			}
		},
	}
	net.Start(size)
	anybody := func() step.ID { return step.ID(random.IntN(size)) }
	for range 20 {
		id := anybody()
		change := NewChange(id, 4*random.IntN(2), keys[id])
		net.Send(id, id, &change)
		clear(cut)
		for range random.IntN(2) * random.IntN(size*size) {
			cut[[2]step.ID{anybody(), anybody()}] = true
		}
		net.Run(net.Now() + time.Duration(1+random.IntN(6))*slot)
	}

	clear(cut)
	net.Run(net.Now() + 4*SlotsPerEpoch*slot)
	clear(finalizing)
	for end := net.Now() + 50*SlotsPerEpoch*slot; len(finalizing) < size && net.Now() < end; {
		net.Run(net.Now() + slot)
	}
	return len(finalizing) == size
}
