package raft_test

import (
	"errors"
	"slices"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/sim"
	"6.824/raft"
)

// errStartRefuses stands for Start's refusal of a valid command, which comes without a reason.
var errStartRefuses = errors.New("the command is refused")

// A begunCall is a call, and the state of its server when it was made.
type begunCall struct {
	call
	status  raft.Status
	tenure  tenure
	applied int
	used    int // the position of the members in swarmServer.used
}

func (v *swarmServer) begin(c call) begunCall {
	b := begunCall{c, v.rf.Status(), v.tenure(), v.applied, max(len(v.used)-1, 0)}
	v.calls = append(v.calls, b)
	return b
}

// checkRefusal checks that the server may have had the reason that it gives for a refusal.
func (v *swarmServer) checkRefusal(c begunCall, err error) {
	hasOther := func(op operation) bool {
		return slices.ContainsFunc(v.calls, func(o begunCall) bool {
			lastTerm := o.status.Term // in which the call may have been handled
			if o.status.Role != raft.Leader {
				lastTerm++
			}
			return o.operation == op && o.ID != c.ID && lastTerm >= c.status.Term
		})
	}
	led := c.status.Role == raft.Leader && c.tenure == v.tenure() && !v.hasStopped()
	mayNotLead := !led || hasOther(opTransfer)
	// Commands wait outside of the log during a transfer.
	mayHaveBacklog := c.applied < v.rf.Status().LastIndex || hasOther(opTransfer)
	mayBeFull := v.config.MaxBacklogBytes > 0 && mayHaveBacklog
	isJoint := func(m usedMembers) bool { return m.Old != nil }
	lacksTarget := func(m usedMembers) bool { return !slices.Contains(m.Voters, c.To) }
	hasReason := true
	switch {
	case errors.Is(err, errStartRefuses):
		hasReason = mayNotLead || mayBeFull
	case errors.Is(err, raft.ErrNotLeader):
		hasReason = mayNotLead
	case errors.Is(err, raft.ErrBusy) && c.operation == opOffer:
		hasReason = hasOther(opOffer)
	case errors.Is(err, raft.ErrBusy):
		hasReason = mayBeFull
	case errors.Is(err, raft.ErrTransferring):
		hasReason = hasOther(opTransfer)
	case errors.Is(err, raft.ErrNoPeer):
		hasReason = slices.ContainsFunc(v.used[c.used:], lacksTarget)
	case errors.Is(err, raft.ErrChanging):
		hasReason = hasOther(opChange) || slices.ContainsFunc(v.used[c.used:], isJoint)
	}
	require.True(v, hasReason, "%+v is refused without a reason: %v", c.call, err)
}

// checkOnlyLeaderAccepts makes a valid call at each member of an idle cluster, the leader last.
func (s *swarm) checkOnlyLeaderAccepts(a *sim.Actor, op operation) {
	leader := s.leader
	try := func(id int) error {
		args := arguments{ID: s.requests + 1, Size: 10, To: s.members.Voters[0], Members: s.members}
		return s.perform(a, call{op, id, args})
	}
	for _, id := range s.memberIDs() {
		if id != leader {
			require.True(s, isAny(try(id), raft.ErrNotLeader, errStartRefuses), "%s at %d", op, id)
		}
	}
	require.NoError(s, try(leader), "%s at the leader of an idle cluster", op)
}
