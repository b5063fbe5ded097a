package pbft

import (
	"fmt"
	"time"

	"6.824/main/agreement/auth"
	"6.824/main/agreement/quorum"
	"6.824/main/agreement/service"
	"6.824/main/agreement/step"
)

// Config is what a replica is made from.
type Config struct {
	ID       step.ID
	Replicas int
	Keys     *auth.Keys // of the replicas and all clients
	// Interval is K, the number of requests between two checkpoints (§4.3). The log holds at most
	// 2K. 0 means 32.
	Interval uint64
	// Timeout is how long a backup waits for the execution of a request before it suspects the
	// primary. It doubles with each view change (§4.5.2), at most ten times. 0 means 200 ms.
	Timeout time.Duration
}

// quorum returns 2f+1: any two sets of this size have a correct replica in common.
func (c Config) quorum() int { return quorum.Byzantine(c.Replicas) }

// weak returns f+1: any set of this size has a correct replica.
func (c Config) weak() int { return quorum.ByzantineFaults(c.Replicas) + 1 }

func (c Config) primaryOf(view uint64) step.ID { return step.ID(view % uint64(c.Replicas)) }

// Replica is a replica on the network. Its methods are RPC handlers, one per type of message.
type Replica struct{ node *step.Node[Record] }

// Start starts a replica from what earlier incarnations have written to the machine's disk.
func Start(machine step.Config, cfg Config) (*Replica, error) {
	cfg.ID = machine.ID
	members := step.Membership{Replicas: cfg.Replicas, Protocol: "pbft"}
	if err := members.Check(cfg.ID); err != nil {
		return nil, err // before records are replayed with it
	}
	if cfg.Keys == nil || cfg.Keys.ID() != cfg.ID {
		return nil, fmt.Errorf("%w: replica %d lacks its own keys", step.ErrIdentity, cfg.ID)
	}
	node, err := step.Start(machine,
		func(written []Record) step.Core[Record] { return newReplica(cfg, written) })
	if err != nil {
		return nil, err
	}
	return &Replica{node}, nil
}

// Close stops the replica as a crash would.
func (r *Replica) Close() { r.node.Close() }

// Err returns why the replica has stopped by itself: see [step.Node.Err].
func (r *Replica) Err() error { return r.node.Err() }

// Request takes a client's request.
func (r *Replica) Request(m *service.Request) { r.node.Receive(m.Client, m) }

func (r *Replica) PrePrepare(m *PrePrepare) { r.node.Receive(m.From, m) }
func (r *Replica) Prepare(m *Prepare)       { r.node.Receive(m.From, m) }
func (r *Replica) Commit(m *Commit)         { r.node.Receive(m.From, m) }
func (r *Replica) Checkpoint(m *Checkpoint) { r.node.Receive(m.From, m) }
func (r *Replica) ViewChange(m *ViewChange) { r.node.Receive(m.From, m) }
func (r *Replica) NewView(m *NewView)       { r.node.Receive(m.From, m) }
func (r *Replica) Status(m *Status)         { r.node.Receive(m.From, m) }
func (r *Replica) State(m *State)           { r.node.Receive(0, m) }

// Envelope takes any message of a named cluster.
func (r *Replica) Envelope(e *step.Envelope) { r.node.Open(e, r) }

// Membership implements [step.Member].
func (r *replica) Membership() step.Membership {
	return step.Membership{Replicas: r.Replicas, Byzantine: true,
		Protocol: fmt.Sprintf("pbft, Interval %d, keys %v", r.Interval, r.Keys.Fingerprint())}
}
