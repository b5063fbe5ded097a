package stake

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"

	"6.824/main/agreement/auth"
	"6.824/main/agreement/quorum"
	"6.824/main/agreement/step"
)

// state is what a chain says about itself. It is a function of the chain's blocks, so all who
// have them agree on it.
type state struct {
	slot       int
	height     int
	epoch      int
	dynasty    int // of the latest block
	finalized  Checkpoint
	finals     int // how many checkpoints are finalized
	justified  Checkpoint
	validators []Validator // never modified

	link          Link       // the one to vote for in this epoch
	targetDynasty int        // of its target
	voted         quorum.Set // who has, according to the blocks

	randomness, seed auth.Digest // seed is that of this epoch
}

// enter returns the state in which an epoch begins on top of the block last.
func (s state) enter(epoch int, last auth.Digest) state {
	if epoch > s.epoch {
		s.epoch, s.seed, s.voted = epoch, s.randomness, quorum.Set{}
		s.link = Link{s.justified, Checkpoint{epoch, last}}
		s.targetDynasty = s.dynasty
	}
	return s
}

// leader returns who may make the block of a slot in the present epoch.
func (s *state) leader(slot int) step.ID {
	return leader(s.seed, slot, s.validators, s.targetDynasty)
}

var (
	errSlot     = errors.New("it is not after its parent")
	errProposer = errors.New("its proposer does not lead this slot")
	errLottery  = errors.New("it does not reveal its proposer's next number")
	errRenewal  = errors.New("it renews its proposer's numbers at the wrong time")
	errUncles   = errors.New("its uncles justify no checkpoint of its chain")
	errVote     = errors.New("it has a vote for something else, or twice")
	errEvidence = errors.New("it has evidence that proves nothing, or comes too late")
	errChange   = errors.New("it has an impossible change of the validators")
)

// apply returns the state after a block called id that follows a chain with the state s. All
// signatures in it must be genuine. For upgradeSlot, see [Config].
func (s state) apply(b *Block, id auth.Digest, upgradeSlot int) (state, error) {
	if b.Slot <= s.slot {
		return s, errSlot
	}
	s = s.enter(Epoch(b.Slot), b.Parent)
	if b.Proposer < 0 || s.leader(b.Slot) != b.Proposer {
		return s, errProposer
	}
	s.slot = b.Slot
	s.height++
	s.dynasty = s.finals
	s.validators = slices.Clone(s.validators)
	if b.Slot%SlotsPerEpoch == 0 {
		s.link.Target.Block, s.targetDynasty = id, s.dynasty
	}
	proposer := &s.validators[b.Proposer]
	if b.Renewal != nil {
		if !proposer.renews() {
			return s, errRenewal
		}
		proposer.renew(*b.Renewal)
	}
	if sha256.Sum256(b.Reveal[:]) != proposer.Number {
		return s, errLottery
	}
	if proposer.impartial() {
		s.randomness = mix(s.randomness, b.Reveal)
	}
	proposer.use(b.Reveal)

	for _, e := range b.Evidence {
		if !e.holds() || !s.validators[e.A.Validator].punishable(s.dynasty) {
			return s, errEvidence
		}
		s.validators[e.A.Validator].Slashed = true
	}
	for _, c := range b.Changes {
		check := c.check
		if b.Slot < upgradeSlot {
			check = c.checkForm
		}
		if err := check(s.validators); err != nil {
			return s, fmt.Errorf("%w: %w", errChange, err)
		}
		c.apply(&s.validators[c.Validator], s.dynasty)
	}
	for _, v := range b.Votes {
		if v.Link != s.link || !s.voted.Add(v.Validator) {
			return s, errVote
		}
	}
	s.count()
	return s, nil
}

// count justifies the epoch's target once it has a supermajority link from the latest justified
// checkpoint. That finalizes the source if the target is its direct child (§2). Only votes that
// are in the chain before the next checkpoint count (§3).
func (s *state) count() {
	if s.justified == s.link.Target ||
		!supermajority(s.validators, s.targetDynasty, s.voted) {
		return
	}
	s.justified = s.link.Target
	if s.link.Source.Epoch+1 == s.link.Target.Epoch && s.finalized != s.link.Source {
		s.finalized = s.link.Source
		s.finals++
	}
}
