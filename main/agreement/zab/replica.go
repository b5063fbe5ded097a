package zab

import (
	"math/rand/v2"

	"6.824/main/agreement/service"
	"6.824/main/agreement/step"
)

// Replica is a replica on the network. Its methods, but for Close and Err, are RPC handlers: one
// for each type of message.
type Replica struct{ node *step.Node[record] }

// Start starts one of a number of replicas from what its disk holds. The random numbers must be
// its own, and different in each incarnation.
func Start(machine step.Config, replicas int, r *rand.Rand) (*Replica, error) {
	node, err := step.Start(machine, func(written []record) step.Core[record] {
		return newPeer(machine.ID, replicas, r, written)
	})
	return &Replica{node}, err
}

// Close stops the replica as a crash would.
func (r *Replica) Close() { r.node.Close() }

// Err returns why the replica has stopped by itself: see [step.Node.Err].
func (r *Replica) Err() error { return r.node.Err() }

func (r *Replica) receive(m message) { r.node.Receive(m.packet().From, m) }

// The messages of discovery.

func (r *Replica) Notification(m *Notification) { r.node.Receive(m.From, m) }
func (r *Replica) CEpoch(m *CEpoch)             { r.receive(m) }
func (r *Replica) NewEpoch(m *NewEpoch)         { r.receive(m) }
func (r *Replica) AckEpoch(m *AckEpoch)         { r.receive(m) }

// The messages of synchronization.

func (r *Replica) NewLeader(m *NewLeader)       { r.receive(m) }
func (r *Replica) AckLeader(m *AckLeader)       { r.receive(m) }
func (r *Replica) CommitLeader(m *CommitLeader) { r.receive(m) }

// The messages of broadcast.

func (r *Replica) Request(m *service.Request) { r.node.Receive(m.Client, m) }
func (r *Replica) Propose(m *Propose)         { r.receive(m) }
func (r *Replica) Ack(m *Ack)                 { r.receive(m) }
func (r *Replica) Commit(m *Commit)           { r.receive(m) }
func (r *Replica) Heartbeat(m *Heartbeat)     { r.receive(m) }

// Envelope takes any message of a named cluster.
func (r *Replica) Envelope(e *step.Envelope) { r.node.Open(e, r) }

// Membership implements [step.Member].
func (p *peer) Membership() step.Membership {
	return step.Membership{Replicas: p.replicas, Protocol: "zab"}
}
