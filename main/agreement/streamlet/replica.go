package streamlet

import (
	"fmt"
	"time"

	"6.824/main/agreement/auth"
	"6.824/main/agreement/chain"
	"6.824/main/agreement/step"
)

// Config is what a player is made from.
type Config struct {
	ID      step.ID
	Players int
	Keys    *auth.Keys
	// EpochTime should be twice the time that a message takes at most, 2Δ.
	EpochTime time.Duration
}

// Replica is a player on the network.
type Replica struct{ chain.Replica[Record] }

// Start starts a player on a machine, as [chain.Start] does. Boot is [New] for a given
// configuration.
func Start(machine step.Config, epoch time.Duration, clock func() time.Duration,
	boot func(written []Record) step.Core[Record]) (*Replica, error) {
	r, err := chain.Start(machine, epoch, clock, boot)
	return &Replica{r}, err
}

// The RPC handlers, one for each type of message that only this protocol has.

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
	return step.Membership{Replicas: c.Players, Byzantine: true, Protocol: fmt.Sprintf(
		"streamlet, EpochTime %v, keys %v", c.EpochTime, c.Keys.Fingerprint())}
}
