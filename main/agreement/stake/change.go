package stake

import (
	"errors"
	"fmt"
	"slices"

	"6.824/main/agreement/auth"
	"6.824/main/agreement/quorum"
	"6.824/main/agreement/step"
)

// Change is a validator's wish to join with a deposit, or to leave if that is 0.
type Change struct {
	Validator step.ID
	Deposit   int
	Signature []byte
}

// NewChange returns a change that the validator has signed.
func NewChange(id step.ID, deposit int, keys *auth.Keys) Change {
	c := Change{Validator: id, Deposit: deposit}
	c.Signature = keys.Sign(auth.DigestOf(c))
	return c
}

func (c Change) genuine(keys *auth.Keys) bool {
	signature := c.Signature
	c.Signature = nil
	return keys.Verify(c.Validator, auth.DigestOf(c), signature)
}

// check returns why a change is impossible, or nil.
func (c Change) check(all []Validator) error {
	if err := c.checkForm(all); err != nil {
		return err
	}
	v, others := all[c.Validator], slices.Concat(all[:c.Validator], all[c.Validator+1:])
	switch {
	case c.Deposit > v.Funds:
		return fmt.Errorf("deposit %d exceeds its funds of %d", c.Deposit, v.Funds)
	case c.Deposit == 0 && !slices.ContainsFunc(others, stays):
		return errors.New("it is the last validator")
	}
	return nil
}

// checkForm is the part of check that holds before [Config.UpgradeSlot] too. Each validator joins
// at most once and leaves at most once, for good.
func (c Change) checkForm(all []Validator) error {
	switch {
	case c.Validator < 0 || int(c.Validator) >= len(all):
		return fmt.Errorf("participant %d is not in the genesis", c.Validator)
	case c.Deposit < 0 || c.Deposit > never:
		return fmt.Errorf("deposit %d is not between 0 and %d", c.Deposit, never)
	case c.Deposit > 0 && all[c.Validator].Start != never:
		return errors.New("it has joined before")
	case c.Deposit == 0 && !stays(all[c.Validator]):
		return errors.New("it is no validator, or is leaving already")
	}
	return nil
}

// stays reports whether v is a validator once all changes in the chain have taken effect.
func stays(v Validator) bool { return !v.Slashed && v.Start != never && v.End == never }

// apply makes a change take effect some dynasties after d, in which it is in a block.
func (c Change) apply(v *Validator, d int) {
	if c.Deposit > 0 {
		v.Stake, v.Start = c.Deposit, d+EntryDelay
	} else {
		v.End = d + EntryDelay
	}
}

// change takes a validator's wish to join or leave, and passes it on. Of two deposits the larger
// one stands: if the later one did, they would replace each other for ever.
func (c *core) change(m Change, out *step.Output[Record]) {
	all := c.head.state.validators
	old, known := c.changes[m.Validator]
	if known && old.Deposit == m.Deposit || !m.genuine(c.Keys) {
		return
	}
	err := m.check(all)
	if err == nil && known && old.check(all) == nil && old.Deposit > m.Deposit {
		err = fmt.Errorf("its deposit of %d is pending", old.Deposit)
	}
	if err != nil {
		out.Report(Declined{m, err.Error()})
		return
	}
	c.changes[m.Validator] = m
	out.SendOthers(len(c.Genesis), c.ID, &m)
}

// admit returns the pending changes for a block with some evidence. A change waits until two
// thirds of the resulting stake are voting, since finality would otherwise stop for good.
func (c *core) admit(all []Validator, evidence []Evidence) (changes []Change) {
	all = slices.Clone(all)
	for _, e := range evidence {
		all[e.A.Validator].Slashed = true
	}
	for id := range step.ID(len(all)) {
		change, ok := c.changes[id]
		if !ok || change.check(all) != nil {
			continue
		}
		after := slices.Clone(all)
		change.apply(&after[id], 0)
		if twoThirds(after, c.voting(), func(v *Validator) bool { return stays(*v) }) {
			all, changes = after, append(changes, change)
		}
	}
	return changes
}

// voting returns who has voted in this epoch or the one before.
func (c *core) voting() (voters quorum.Set) {
	for id, votes := range c.votes {
		if votes[len(votes)-1].Link.Target.Epoch >= Epoch(c.slot)-1 {
			voters.Add(id)
		}
	}
	return voters
}
