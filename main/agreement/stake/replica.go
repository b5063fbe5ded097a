package stake

import (
	"fmt"
	"time"

	"6.824/main/agreement/auth"
	"6.824/main/agreement/chain"
	"6.824/main/agreement/step"
)

// Config is what a validator is made from.
type Config struct {
	ID      step.ID
	Genesis []Validator
	Keys    *auth.Keys
	Lottery Lottery
	// SlotTime must leave room for a message and half a slot more, clocks that differ included.
	SlotTime time.Duration
	Trusted  Checkpoint // for one that joins late: a recent checkpoint from a friend
	// UpgradeSlot is for a chain that began with release 2, which let deposits exceed funds
	// and the last validator leave. Blocks before this slot may do so; stored blocks always may.
	UpgradeSlot int
}

// Replica is a validator on the network.
type Replica struct{ chain.Replica[Record] }

// Start starts a validator on a machine, as [chain.Start] does. Boot is [New] for a given
// configuration.
func Start(machine step.Config, slot time.Duration, clock func() time.Duration,
	boot func(written []Record) step.Core[Record]) (*Replica, error) {
	r, err := chain.Start(machine, slot, clock, boot)
	return &Replica{r}, err
}

// The RPC handlers, one for each type of message that only this protocol has.

func (r *Replica) Change(m *Change)     { r.Receive(m.Validator, m) }
func (r *Replica) Proposal(m *Proposal) { r.Receive(m.From, m) }
func (r *Replica) Ballot(m *Ballot)     { r.Receive(m.From, m) }
func (r *Replica) Fetch(m *Fetch)       { r.Receive(m.From, m) }
func (r *Replica) Blocks(m *Blocks)     { r.Receive(m.From, m) }

// Envelope takes any message of a named cluster.
func (r *Replica) Envelope(e *step.Envelope) { r.Open(e, r) }

// ReplayErr implements [step.Replayer].
func (c *core) ReplayErr() error { return c.replayErr }

// Membership implements [step.Member].
func (c *core) Membership() step.Membership {
	return step.Membership{Replicas: len(c.Genesis), Byzantine: true,
		Protocol: fmt.Sprintf("stake, SlotTime %v, genesis %v, keys %v", c.SlotTime,
			auth.DigestOf(c.Genesis), c.Keys.Fingerprint())}
}
