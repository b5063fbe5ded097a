package raft_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labgob"
	"6.824/labrpc"
	"6.824/labrpc/labtest/sim"
	"6.824/raft"
	"6.824/raft/consensus"
)

// An operation is what a client or the operator of a swarm does. Saved cases store its name.
type operation string

const (
	opStart         operation = "start"
	opPropose       operation = "propose"
	opOffer         operation = "offer"
	opRead          operation = "read"
	opTransfer      operation = "transfer"
	opChange        operation = "change"
	opSnapshot      operation = "snapshot"
	opKill          operation = "kill"
	opKillWithError operation = "kill-with-error"
	opWithhold      operation = "withhold"
	opListen        operation = "listen"
	opSettle        operation = "settle"
)

// The counters of the calls that have succeeded.
const (
	countReads     = "reads"
	countTransfers = "transfers"
	countChanges   = "changes"
)

type call struct {
	operation operation
	server    int
	arguments
}

type arguments struct {
	ID       int           `json:",omitzero"`
	Form     form          `json:",omitzero"` // of a command
	Size     int           `json:",omitzero"` // of a command
	Deadline time.Duration `json:",omitzero"` // 0 means none
	To       int           `json:",omitzero"` // of a transfer
	Index    int           `json:",omitzero"` // of a snapshot
	Members  raft.Members  `json:",omitzero"`
}

// A form is the type of a command.
type form int

const (
	formRaw form = iota
	formBytes
	formString
	formStruct
	formUnregistered
	forms
)

type registered struct{ Text string }
type unregistered struct{ Text string }

func init() { labgob.Register(registered{}) }

// command returns a command that no other call has, unless it is empty.
func (c call) command() any {
	text := fmt.Sprint(c.ID, strings.Repeat(".", c.Size))[:c.Size]
	if c.operation == opOffer {
		return raft.Raw(text)
	}
	return [forms]any{raft.Raw(text), []byte(text), text, registered{text},
		unregistered{text}}[c.Form]
}

// label identifies a command in a few bytes.
func label(command any) string { return fmt.Sprintf("%T %x", command, labgob.Fingerprint(command)) }

// ask makes a call in the background, and saves it for a replay. Each call gets an instant of
// its own, since a replay would not keep the order within one.
func (s *swarm) ask(a *sim.Actor, op operation, server int, args arguments) {
	a.Sleep(time.Microsecond)
	s.requests++
	args.ID = s.requests
	s.Asks(string(op), s.names[server], args)()
	s.Go(fmt.Sprintf("client %04d", args.ID), func(a *sim.Actor) {
		s.perform(a, call{op, server, args})
	})
}

// perform makes a call, and checks and returns its result.
func (s *swarm) perform(a *sim.Actor, c call) (err error) {
	s.requests = max(s.requests, c.ID)
	v := s.servers[c.server]
	if v == nil || !v.process.Alive() {
		return raft.ErrKilled
	}
	s.waiting[c.ID] = c
	defer delete(s.waiting, c.ID)
	ctx := context.Background()
	if c.Deadline > 0 {
		timed, cancel := context.WithTimeout(ctx, c.Deadline)
		defer cancel()
		ctx = timed
	}
	s.Signal(string(c.operation), v.process.Name())
	begun := v.begin(c)
	switch c.operation {
	case opStart, opPropose, opOffer:
		err = v.propose(a, c)
	case opRead:
		err = v.read(ctx, a)
	case opTransfer:
		err = v.transfer(ctx, a, c.To)
	case opChange:
		err = v.change(ctx, a, c.Members)
	case opSnapshot:
		v.snapshot(c.Index)
		a.Yield()
	case opKill:
		v.rf.Kill()
	case opKillWithError:
		v.rf.KillWithError(errService)
	case opWithhold:
		v.withhold(a, c.Deadline)
	default:
		s.FailCheck(sim.CheckValidCase, "unknown operation %q", c.operation)
	}
	v.checkRefusal(begun, err)
	return err
}

// returned waits until the model is up to date. It checks that a call has kept its deadline, and
// that its error is nil, has a reason, or is among the given refusals.
func (v *swarmServer) returned(ctx context.Context, a *sim.Actor, err error, refusals ...error) {
	a.Yield()
	if deadline, ok := ctx.Deadline(); ok {
		require.False(v, time.Now().After(deadline), "a call returns after its deadline")
	}
	refusals = append(refusals, nil, raft.ErrNotLeader, ctx.Err())
	if v.hasStopped() {
		refusals = append(refusals, cmp.Or(v.rf.Err(), raft.ErrKilled))
	}
	require.True(v, isAny(err, refusals...), "%s returns: %v", v.process.Name(), err)
}

func isAny(err error, targets ...error) bool {
	return slices.ContainsFunc(targets, func(target error) bool { return errors.Is(err, target) })
}

// A proposal is a command, and what a server has said about it.
type proposal struct {
	call
	refused     bool
	index, term int // 0 if unknown
	tenure      tenure
}

// A tenure is the time between two of a process's calls of Config.ObserveRole.
type tenure struct {
	server *swarmServer
	number int64
}

func (v *swarmServer) tenure() tenure { return tenure{v, v.roleReports.Load()} }

func (v *swarmServer) propose(a *sim.Actor, c call) error {
	p := proposal{call: c, tenure: v.tenure()}
	var err error
	accepted := false
	switch c.operation {
	case opStart:
		p.index, p.term, accepted = v.rf.Start(c.command())
	case opPropose:
		p.index, p.term, err = v.rf.Propose(c.command())
		accepted = err == nil
	default:
		err = v.rf.Offer(c.command().(raft.Raw))
		accepted = err == nil
	}
	a.Yield()
	_, isUnregistered := c.command().(unregistered)
	isTooLarge := v.config.MaxTransferBytes > 0 && c.Size > v.config.MaxTransferBytes
	switch {
	case c.operation == opStart:
		require.False(v, accepted && (isUnregistered || isTooLarge), "%+v is accepted", c)
		if !accepted && !isUnregistered && !isTooLarge {
			err = errStartRefuses
		}
	case isUnregistered:
		require.ErrorContains(v, err, "not registered")
	case isTooLarge:
		require.ErrorIs(v, err, raft.ErrTooLarge)
	case c.operation == opOffer && v.config.MaxOfferedBytes > 0,
		c.operation == opPropose && v.config.MaxBacklogBytes > 0:
		v.returned(context.Background(), a, err, raft.ErrBusy)
	default:
		v.returned(context.Background(), a, err)
	}
	p.refused = !accepted
	v.proposals = append(v.proposals, p)
	return err
}

// checkProposals compares the committed commands with what the servers have said about them.
func (s *swarm) checkProposals() {
	indices := map[any][]int{}
	for index := 1; index <= s.committed; index++ {
		command := s.monitor.Command(index)
		indices[command] = append(indices[command], index)
	}
	lastCommitted := map[tenure]int{} // the ID of the latest call whose command is committed
	for _, p := range s.proposals {
		if p.Size > 0 && indices[label(p.command())] != nil {
			lastCommitted[p.tenure] = max(lastCommitted[p.tenure], p.ID)
		}
	}
	due := map[string]int{} // how often each command must be committed: empty ones repeat
	for _, p := range s.proposals {
		command := label(p.command())
		at := indices[command]
		switch {
		case p.refused:
			require.True(s, p.Size == 0 || at == nil, "%+v is refused, but committed", p.call)
		case p.operation == opOffer:
			stillLeads := p.tenure == p.tenure.server.tenure() && !p.tenure.server.hasStopped()
			if stillLeads || p.ID < lastCommitted[p.tenure] {
				due[command]++
			}
		case p.index <= s.committedBy[p.term] || (p.Size > 0 && at != nil):
			require.Contains(s, at, p.index, "the index of %+v", p.call)
			due[command]++
		}
		require.LessOrEqual(s, due[command], len(at), "%+v or an equal one is lost", p.call)
		require.True(s, p.Size == 0 || len(at) <= 1, "%+v is committed at %v", p.call, at)
	}
}

// read checks that ReadIndex covers all that any server had committed before the call. Without a
// lease, a leader must also have reached a quorum in the call: if not, the index is right by luck.
func (v *swarmServer) read(ctx context.Context, a *sim.Actor) error {
	before, began, first := v.committed, v.Now(), max(len(v.quorums)-1, 0)
	forwarded, handedOver := v.forwarded, maps.Clone(v.handedOver)
	index, err := v.rf.ReadIndex(ctx)
	v.returned(ctx, a, err)
	if err != nil {
		return err
	}
	v.Ensure(before <= index && index <= v.committed, sim.CheckLinearizable,
		"ReadIndex of %s returns %d, but the commit index has gone from %d to %d in the call.",
		v.process.Name(), index, before, v.committed)
	confirmed := slices.ContainsFunc(v.quorums[first:], func(q quorum) bool {
		hasAnswered := func(id int) bool {
			return id == q.leader || v.answered[link{q.leader, id}] >= began
		}
		wasAsked := q.leader == v.id || v.forwarded > forwarded
		return wasAsked && isQuorum(q.Configuration, hasAnswered)
	})
	// It is not known which leader has answered a forwarded read.
	leased := v.config.LeaseDrift > 0 && (v.forwarded > forwarded || !handedOver[v.ledTerm[v.id]])
	require.True(v, confirmed || leased,
		"ReadIndex of %s returns before a quorum has answered the leader", v.process.Name())
	v.Count(countReads)
	return nil
}

// A quorum says whose answers a leader needs.
type quorum struct {
	leader int
	raft.Configuration
}

func (v *swarmServer) transfer(ctx context.Context, a *sim.Actor, to int) error {
	term, _ := v.rf.GetState()
	err := v.rf.TransferLeadership(ctx, to)
	v.returned(ctx, a, err, raft.ErrTransferring, raft.ErrTransferTimeout, raft.ErrNoPeer)
	if err == nil {
		require.GreaterOrEqual(v, v.ledTerm[to], term, "the last term of a transfer's target")
		v.Count(countTransfers)
	}
	return err
}

func (v *swarmServer) change(ctx context.Context, a *sim.Actor, to raft.Members) error {
	to = to.Sorted()
	v.askedFor[fmt.Sprint(to.Voters)]++
	first := max(len(v.used)-1, 0)
	err := v.rf.Change(ctx, to)
	refusals := []error{raft.ErrChanging, raft.ErrTransferring, raft.ErrBehind, raft.ErrNoQuorum}
	if invalid := to.Check(); invalid != nil {
		require.Error(v, err, "the members %v are accepted", to)
		refusals = append(refusals, err)
	}
	v.returned(ctx, a, err, refusals...)
	if isAny(err, refusals...) {
		v.askedFor[fmt.Sprint(to.Voters)]--
	}
	if err == nil {
		require.True(v, slices.ContainsFunc(v.used[first:], func(m usedMembers) bool {
			return m.Equal(to) && m.Old == nil && m.index <= v.committed
		}), "Change returns before %v is committed", to)
		v.Count(countChanges)
	}
	return err
}

// checkVoters checks that no server has used voters of a change that was refused or undone.
func (s *swarm) checkVoters() {
	for _, voters := range s.usedVoters {
		require.Positive(s, s.askedFor[fmt.Sprint(voters)], "changes to the voters %v", voters)
	}
}

// withhold makes a follower seem to be behind for a while. Its acknowledgements are lost, and it
// is told of no further commits.
func (v *swarmServer) withhold(a *sim.Actor, lasts time.Duration) {
	known := v.committed
	stop := v.Net().Hook(func(m *labrpc.Message) labrpc.Verdict {
		if m.To != v.process.Name() {
			return labrpc.Verdict{}
		}
		switch body := m.Body.(type) {
		case *consensus.AppendEntriesArgs:
			body.LeaderCommit = min(body.LeaderCommit, known)
		case *consensus.AppendEntriesReply:
			return labrpc.Verdict{Drop: body.Match > known}
		}
		return labrpc.Verdict{}
	})
	defer stop()
	a.Sleep(lasts)
}

// checkIdle checks a member of a cluster that has nothing left to do.
func (v *swarmServer) checkIdle(a *sim.Actor) {
	members, _ := v.rf.Members()
	require.True(v, members.Equal(v.members), "%s has the members %v", v.process.Name(), members)
	require.False(v, v.rf.Status().Removed, "a member says that it is removed")
	require.Zero(v, v.rf.Backlog(), "the backlog of %s", v.process.Name())
	err := v.read(context.Background(), a)
	require.Equal(v, v.config.ForwardReads || v.id == v.leader, err == nil, "ReadIndex: %v", err)
	if index := v.applied; v.snapshot(index) {
		require.GreaterOrEqual(v, v.rf.Status().SnapshotIndex, index, "the index after Snapshot")
	}
	a.Yield()
}
