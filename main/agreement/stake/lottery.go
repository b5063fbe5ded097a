package stake

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"

	"6.824/main/agreement/auth"
	"6.824/main/agreement/step"
)

// A Lottery is a validator's part in the draw of the leaders. Nobody may be able to steer the draw
// by trying many blocks ("stake grinding"). So each validator commits itself to numbers before it
// joins: each number is the hash of the next one. A block must reveal the next number of its
// proposer, which others can check but not foresee, and the leaders of an epoch depend on nothing
// but the numbers revealed before.
//
// Halfway through its numbers, a validator commits itself to as many new ones. That is too long
// before their use to tell which ones would suit it. If it commits itself late, as on a chain from
// before renewals, its first new numbers are left out of the draw.
type Lottery []auth.Digest

// tickets is how many blocks a validator can make with the numbers of [NewLottery].
const tickets = 1 << 13

// NewLottery returns a validator's numbers, which only it can compute.
func NewLottery(keys *auth.Keys) Lottery {
	return newLottery(keys, "lottery", tickets)
}

func newLottery(keys *auth.Keys, name string, size int) Lottery {
	l := make(Lottery, size+1)
	l[size] = sha256.Sum256(keys.Sign(auth.DigestOf(name)))
	for i := size; i > 0; i-- {
		l[i-1] = sha256.Sum256(l[i][:])
	}
	return l
}

// draw returns the validator's next number, and its next commitment if that is due. V is the
// validator as the chain knows it.
func (c *core) draw(v *Validator) (reveal auth.Digest, renewal *auth.Digest) {
	lottery := func(round int) Lottery {
		if c.lotteries[round] == nil {
			c.lotteries[round] = newLottery(c.Keys, fmt.Sprint("lottery ", round), v.Tickets)
		}
		return c.lotteries[round]
	}
	round := v.Drawn / v.Tickets
	if v.spent() {
		renewal = &lottery(round)[0]
	} else if v.renews() {
		renewal = &lottery(round + 1)[0]
	}
	return lottery(round)[v.Drawn%v.Tickets+1], renewal
}

// left returns how many numbers of the present lottery are not revealed.
func (v *Validator) left() int { return v.Tickets - v.Drawn%v.Tickets }

// spent reports whether the validator has used up a lottery without committing itself to the next.
func (v *Validator) spent() bool { return v.Drawn > 0 && v.Number == auth.Digest{} }

// renews reports whether the validator's next block may have a new commitment. It has one per
// lottery, from halfway on.
func (v *Validator) renews() bool {
	return v.spent() || v.Renewal == auth.Digest{} && v.left() <= (v.Tickets+1)/2
}

// notice returns how many of its blocks must lie between a commitment and a number that counts.
func (v *Validator) notice() int { return v.Tickets / 64 }

// renew takes a new commitment.
func (v *Validator) renew(commitment auth.Digest) {
	if v.spent() {
		v.Number, v.Late = commitment, true
	} else {
		v.Renewal, v.Late = commitment, v.left() <= v.notice()
	}
}

// impartial reports whether the validator's next number counts for the draw.
func (v *Validator) impartial() bool { return !v.Late || v.Drawn%v.Tickets > v.notice() }

// use uses up a number.
func (v *Validator) use(reveal auth.Digest) {
	v.Number = reveal
	if v.Drawn++; v.Drawn%v.Tickets == 0 {
		v.Number, v.Renewal = v.Renewal, auth.Digest{}
	}
}

// mix adds a number to the randomness of a chain.
func mix(randomness, reveal auth.Digest) auth.Digest {
	return sha256.Sum256(slices.Concat(randomness[:], reveal[:]))
}

// leader draws the leader of a slot: each validator's chance is its share of the stake. It returns
// -1 if there are no validators.
func leader(seed auth.Digest, slot int, all []Validator, dynasty int) step.ID {
	total := 0
	for id := range all {
		if all[id].forward(dynasty) {
			total += all[id].Stake
		}
	}
	if total == 0 {
		return -1
	}
	hash := sha256.Sum256(binary.LittleEndian.AppendUint64(slices.Clone(seed[:]), uint64(slot)))
	ticket := int(binary.LittleEndian.Uint64(hash[:]) % uint64(total))
	for id := range all {
		if all[id].forward(dynasty) {
			if ticket -= all[id].Stake; ticket < 0 {
				return step.ID(id)
			}
		}
	}
	return -1
}
