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
// before their use to tell which ones would suit it.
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
	if v.renews() {
		renewal = &lottery(round + 1)[0]
	}
	return lottery(round)[v.Drawn%v.Tickets+1], renewal
}

// renews reports whether the validator's next block may have a new commitment. It has one chance
// per lottery, from halfway until a 64th of the numbers is left.
func (v *Validator) renews() bool {
	left := v.Tickets - v.Drawn%v.Tickets
	return v.Renewal == auth.Digest{} && left <= (v.Tickets+1)/2 && left > v.Tickets/64
}

// use uses up the number that a block of the validator reveals.
func (v *Validator) use(b *Block) {
	if b.Renewal != nil {
		v.Renewal = *b.Renewal
	}
	v.Number = b.Reveal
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
