// Package synod, for study, is Paxos for one value: §2 of Lamport's "Paxos Made Simple" (2001).
// Section numbers refer to that paper. Package paxos decides many values by the same rules. This
// package is not a stable API.
//
// [Agent] plays all three roles of the algorithm: agent.go has the proposer's two phases beside
// the acceptor's answers to them. Testdata/duel.txt shows why the algorithm need not end (§2.4):
// two proposers whose messages arrive, all of them, but always at the wrong time.
package synod

import (
	"time"

	"6.824/labrpc/loop"
	"6.824/main/agreement/quorum"
	"6.824/main/agreement/step"
)

// Agent is proposer, acceptor and learner in one, as a pure step function.
type Agent struct {
	id step.ID
	n  int // how many agents there are

	acceptor Record

	// The proposer.
	value    string        // what it wants to have chosen
	patience time.Duration // how long it waits before it tries again
	deadline time.Duration
	ballot   Ballot     // its latest
	promises quorum.Set // who has answered its prepare request
	highest  Proposal   // the highest-numbered one among those answers

	// The learner.
	accepted map[Proposal]quorum.Set // by whom
	chosen   bool
}

// New returns agent id of n, which has written the given records. If its value has not been chosen
// once its patience is over, it tries again; its patience doubles each time.
func New(id step.ID, n int, patience time.Duration, written []Record) *Agent {
	a := &Agent{id: id, n: n, patience: patience, accepted: map[Proposal]quorum.Set{}}
	if len(written) > 0 {
		a.acceptor = written[len(written)-1]
	}
	return a
}

// Deadline implements [step.Core].
func (a *Agent) Deadline() time.Duration {
	if a.value == "" || a.chosen {
		return loop.Never
	}
	return a.deadline
}

// Step implements [step.Core].
func (a *Agent) Step(now time.Duration, e step.Event, out *step.Output[Record]) {
	switch m := e.Message.(type) {
	case nil:
		if now >= a.Deadline() {
			a.begin(now, out)
		}
	case *Propose:
		if a.value == "" && m.Value != "" {
			a.value = m.Value
			a.begin(now, out)
		}
	case *Prepare:
		a.prepare(m, out)
	case *Promise:
		a.promised(m, out)
	case *Accept:
		a.accept(m, out)
	case *Accepted:
		a.learn(m, out)
	case *Refused:
		// Its next ballot must be higher than this one.
		a.promise(m.Promised, out)
	}
}

// begin begins phase 1 with a new ballot (§2.2). The agent promises it to itself, in stable
// storage, and therefore never uses it again, even after a crash (§2.5).
func (a *Agent) begin(now time.Duration, out *step.Output[Record]) {
	a.ballot = a.acceptor.Promised.Next(a.id)
	a.promise(a.ballot, out)
	a.promises, a.highest = quorum.Set{}, Proposal{}
	a.deadline = now + a.patience
	a.patience *= 2
	out.Report(Began{a.ballot})
	out.Broadcast(a.n, &Prepare{a.ballot})
}

// promise makes the acceptor ignore ballots below b from now on.
func (a *Agent) promise(b Ballot, out *step.Output[Record]) {
	if a.acceptor.Promised.Less(b) {
		a.acceptor.Promised = b
		out.Write(a.acceptor)
	}
}

// prepare is phase 1 (b).
func (a *Agent) prepare(m *Prepare, out *step.Output[Record]) {
	if m.Ballot.Less(a.acceptor.Promised) {
		out.Send(m.Ballot.Proposer, &Refused{m.Ballot, a.acceptor.Promised})
		return
	}
	a.promise(m.Ballot, out)
	out.Send(m.Ballot.Proposer, &Promise{a.id, m.Ballot, a.acceptor.Accepted})
}

// promised counts promises. When a majority has promised, phase 2 (a) follows: the value must be
// that of the highest-numbered proposal that they have accepted. Only if there is none, it may be
// the proposer's own. So once a value is chosen, all higher ballots propose that value (P2c).
func (a *Agent) promised(m *Promise, out *step.Output[Record]) {
	if m.Ballot != a.ballot || !a.promises.Add(m.From) {
		return
	}
	if a.highest.Ballot.Less(m.Accepted.Ballot) {
		a.highest = m.Accepted
	}
	if a.promises.Len() != quorum.Majority(a.n) {
		return
	}
	value := a.value
	if a.highest != (Proposal{}) {
		value = a.highest.Value
	}
	out.Broadcast(a.n, &Accept{Proposal{a.ballot, value}})
}

// accept is phase 2 (b): the acceptor accepts a proposal unless it has promised not to (P1a).
func (a *Agent) accept(m *Accept, out *step.Output[Record]) {
	b := m.Proposal.Ballot
	if b.Less(a.acceptor.Promised) {
		out.Send(b.Proposer, &Refused{b, a.acceptor.Promised})
		return
	}
	a.acceptor = Record{Promised: b, Accepted: m.Proposal}
	out.Write(a.acceptor)
	out.Broadcast(a.n, &Accepted{a.id, m.Proposal})
}

// learn counts who has accepted a proposal. One that a majority has accepted is chosen (§2.3).
func (a *Agent) learn(m *Accepted, out *step.Output[Record]) {
	acceptors := a.accepted[m.Proposal]
	acceptors.Add(m.From)
	a.accepted[m.Proposal] = acceptors
	if !a.chosen && acceptors.Len() >= quorum.Majority(a.n) {
		a.chosen = true
		out.Report(Chosen{m.Proposal.Value})
	}
}
