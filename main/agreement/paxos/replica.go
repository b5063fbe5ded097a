package paxos

import (
	"fmt"

	"6.824/main/agreement/service"
	"6.824/main/agreement/step"
)

// Replica is a [Server] on a machine. Its RPCs are the messages that servers and clients send it.
type Replica struct{ *step.Node[Record] }

// Start starts a replica. Its ID is the machine's.
func Start(machine step.Config, cfg Config) (Replica, error) {
	cfg.ID = machine.ID
	node, err := step.Start(machine, func(written []Record) step.Core[Record] {
		return New(cfg, written)
	})
	return Replica{node}, err
}

func (r Replica) Request(q *service.Request) { r.Receive(q.Client, q) }

func (r Replica) Prepare(m *Prepare)     { r.Receive(m.Ballot.Proposer, m) }
func (r Replica) Accept(m *Accept)       { r.Receive(m.Ballot.Proposer, m) }
func (r Replica) Heartbeat(m *Heartbeat) { r.Receive(m.Ballot.Proposer, m) }
func (r Replica) Install(m *Install)     { r.Receive(m.Ballot.Proposer, m) }

func (r Replica) Promise(m *Promise)               { r.Receive(m.From, m) }
func (r Replica) Accepted(m *Accepted)             { r.Receive(m.From, m) }
func (r Replica) HeartbeatReply(m *HeartbeatReply) { r.Receive(m.From, m) }
func (r Replica) Refused(m *Refused)               { r.Receive(m.Promised.Proposer, m) }

// Envelope takes any message of a named cluster.
func (r Replica) Envelope(e *step.Envelope) { r.Open(e, r) }

// Membership implements [step.Member].
func (s *Server) Membership() step.Membership {
	return step.Membership{Replicas: s.Servers, Protocol: fmt.Sprint("paxos, Alpha ", s.Alpha)}
}
