package rsmtest

import (
	"context"

	"6.824/labrpc/labtest/sim"
	"6.824/raft"
	"6.824/raft/internal/operator"
)

// An Operator makes mistakes, moves leaders, changes members and repairs servers, in services that
// have the ability [6.824/raft/rafttest.Operators].
type Operator struct{ operator *operator.Operator }

// Operated is a service that an Operator looks after.
type Operated struct {
	*Replicas
	Strangers []string // servers of another such service, to be confused with these
	// Change, if not nil, changes the members in place of the leader's Raft.
	Change func(ctx context.Context, leader Server, to raft.Members) error
}

// NewOperator starts an operator. probe returns when a new client, named like its actor, has been
// served.
func NewOperator(w *sim.World, probe func(*sim.Actor), services ...Operated) *Operator {
	var clusters []operator.Cluster
	for _, s := range services {
		c := operator.Cluster{Servers: s.Servers, Founders: s.Founders, Strangers: s.Strangers,
			Raft: func(id int) any { return s.Raft(id) }}
		if s.Change != nil {
			c.Change = func(ctx context.Context, leader int, to raft.Members) error {
				if server := s.host(leader).server; server != nil {
					return s.Change(ctx, server, to)
				}
				return raft.ErrKilled
			}
		}
		clusters = append(clusters, c)
	}
	return &Operator{operator.New(w, probe, clusters...)}
}

// Swarm injects random faults, those of generators among them, then heals only a quorum, and then
// everything. load starts clients, and returns a function that tells them to stop, which must not
// wait and may be called twice.
func (o *Operator) Swarm(generators []string, load func() (stop func())) {
	o.operator.Swarm(generators, load)
}

// Player adds the operator's requests to the function of a [sim.Player]. o may be nil.
func (o *Operator) Player(play func(*sim.Actor, sim.Operation)) func(*sim.Actor, sim.Operation) {
	return func(a *sim.Actor, op sim.Operation) {
		if o == nil || !o.operator.Play(a, op) {
			play(a, op)
		}
	}
}
