package stake

import (
	"cmp"
	"math"
	"slices"

	"6.824/main/agreement/auth"
	"6.824/main/agreement/quorum"
	"6.824/main/agreement/step"
)

// The set of validators changes only with finality: a dynasty is the number of finalized
// checkpoints in a chain before a block (§3).
const (
	// EntryDelay is how many dynasties after its request a validator joins or leaves.
	EntryDelay = 2
	// WithdrawalDelay is how many dynasties after leaving a validator gets its deposit back. Until
	// then evidence can still cost it.
	WithdrawalDelay = 100

	never = math.MaxInt32
)

// Validator is the deposit of a participant, and when it counts.
type Validator struct {
	Stake      int
	Start, End int // dynasties, DS(ν) and DE(ν)
	Slashed    bool
	Number     auth.Digest // that it has revealed last: see Lottery
	Drawn      int         // how many it has revealed
	Tickets    int         // how many numbers each of its lotteries has
	Renewal    auth.Digest // its commitment to the next lottery
	Late       bool        // it made its latest commitment shortly before its use
	// Funds are what a participant without a stake owns, and so the most that it can deposit. In
	// the genesis, a negative number means nothing, and 0 an equal share of a grant that is too
	// small to stop finality: less than half of the initial stake.
	Funds int
}

// NewValidator returns one of a new chain. Without a stake it can join later, with its Funds.
func NewValidator(stake int, l Lottery) Validator {
	v := Validator{Stake: stake, Start: -1, End: never, Number: l[0], Tickets: len(l) - 1}
	if stake == 0 {
		v.Start = never
	}
	return v
}

// withDefaults returns the validators of a genesis with their Tickets and Funds filled in.
func withDefaults(genesis []Validator) []Validator {
	all, total := slices.Clone(genesis), 0
	var granted []*Validator
	for id := range all {
		v := &all[id]
		if v.Stake == 0 && v.Funds == 0 {
			granted = append(granted, v)
		}
		v.Tickets, v.Funds = cmp.Or(v.Tickets, tickets), max(v.Funds, 0)
		total += v.Stake
	}
	for _, v := range granted {
		v.Funds = (total - 1) / 2 / len(granted)
	}
	return all
}

// forward and rear report whether the validator is in these sets of a dynasty: those who vote in
// it, and those who voted in the one before.
func (v *Validator) forward(d int) bool { return !v.Slashed && v.Start <= d && d < v.End }
func (v *Validator) rear(d int) bool    { return !v.Slashed && v.Start < d && d <= v.End }

// punishable reports whether the validator still has a deposit to lose.
func (v *Validator) punishable(d int) bool {
	return !v.Slashed && v.Stake > 0 && d < v.End+WithdrawalDelay
}

// supermajority reports whether voters have two thirds of the stake of both sets of a dynasty. So
// two supermajorities have a third in common even if the set has changed in between (§3, Fig. 4).
func supermajority(all []Validator, dynasty int, voters quorum.Set) bool {
	return twoThirds(all, voters, func(v *Validator) bool { return v.forward(dynasty) }) &&
		twoThirds(all, voters, func(v *Validator) bool { return v.rear(dynasty) })
}

func twoThirds(all []Validator, voters quorum.Set, in func(*Validator) bool) bool {
	voted, total := 0, 0
	for id := range all {
		if v := &all[id]; in(v) {
			total += v.Stake
			if voters.Has(step.ID(id)) {
				voted += v.Stake
			}
		}
	}
	return total > 0 && 3*voted >= 2*total
}
