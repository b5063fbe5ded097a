package raft_test

import (
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/raft"
)

// operate makes an operator's changes until the time end. In some runs none is meant to succeed.
func (s *swarm) operate(a *sim.Actor, end time.Duration) {
	r := s.Rand("operator")
	actions := []func(*sim.Actor, *rand.Rand){s.kill, s.strand, s.snapshotInARow}
	if r.IntN(10) > 0 {
		actions = append(actions, s.handOver, s.handOver, s.handOverInVain,
			s.changeVoters, s.changeVoters, s.changeVoters,
			s.changeLearners, s.changeLearners, s.changeLearners, s.changeLearners)
	}
	for s.Now() < end {
		a.Sleep(sim.LogUniform(r, 20*ms, 300*ms))
		a.Eventually(time.Second, s.hasLeader)
		oneOf(r, actions...)(a, r)
	}
}

func (s *swarm) hasLeader() bool { return s.servers[s.leader].rf.Status().Role == raft.Leader }

// kill stops a server, which then restarts with other settings.
func (s *swarm) kill(a *sim.Actor, r *rand.Rand) {
	server := oneOf(r, s.leader, r.IntN(len(s.names)))
	s.ask(a, oneOf(r, opKill, opKillWithError), server, arguments{})
}

// handOver asks for a transfer, with commands behind it. Then it asks for other voters.
func (s *swarm) handOver(a *sim.Actor, r *rand.Rand) {
	voter := oneOf(r, s.members.Voters...)
	to := oneOf(r, voter, voter, r.IntN(len(s.names)))
	s.ask(a, opTransfer, s.leader, arguments{To: to, Deadline: drawDeadline(r)})
	for range 3 {
		s.ask(a, opOffer, s.leader, arguments{Size: 10})
	}
	a.Eventually(100*ms, func() bool { return s.leader == to })
	s.changeVoters(a, r)
}

// handOverInVain asks for a transfer to a voter that is up to date, but does not hear of it.
func (s *swarm) handOverInVain(a *sim.Actor, r *rand.Rand) {
	to := s.members.Voters[0]
	if to == s.leader {
		to = oneOf(r, s.members.Voters...)
	}
	a.Inject(fault.Schedule{{Kind: fault.KindCut, For: isolation, From: s.names.Names(s.leader),
		To: s.names.Names(to)}})
	a.Sleep(time.Microsecond)
	s.ask(a, opTransfer, s.leader, arguments{To: to})
	for range 4 { // while the transfer is under way, and after it has failed
		a.Sleep(isolation / 6)
		s.ask(a, opRead, s.leader, arguments{})
	}
}

// snapshotInARow asks a server for snapshots faster than its disk writes them, and restarts it.
func (s *swarm) snapshotInARow(a *sim.Actor, r *rand.Rand) {
	server := oneOf(r, s.memberIDs()...)
	a.Inject(fault.Schedule{{Kind: fault.KindSlowDisk, For: 50 * ms, Nodes: s.names.Names(server),
		Latency: labrpc.Constant(10 * ms)}})
	last := s.servers[server].applied
	for index := last - 3; index <= last; index++ {
		a.Sleep(ms)
		s.ask(a, opSnapshot, server, arguments{Index: index})
	}
	a.Sleep(100 * ms)
	s.ask(a, opKill, server, arguments{})
}

// drawLearners returns members with the given voters, and some of the other servers as learners.
func (s *swarm) drawLearners(r *rand.Rand, voters []int) raft.Members {
	others := s.names.Others(voters...)
	learners := slices.DeleteFunc(others, func(int) bool { return r.IntN(2) == 0 })
	return raft.Members{Voters: voters, Learners: learners}
}

// changeVoters asks for any voters, or for invalid members. Messages to the voters that leave, or
// to those that join, are late, so that a majority of the others is not one of all.
func (s *swarm) changeVoters(a *sim.Actor, r *rand.Rand) {
	to := s.drawLearners(r, r.Perm(len(s.names))[:oneOf(r, 1, 2, 3, 3, 3, 4, 5)])
	if late := s.names.Others(oneOf(r, to.Voters, to.Voters, s.members.Voters)...); late != nil {
		a.Inject(fault.Schedule{{Kind: fault.KindLink, For: 600 * ms, From: s.names,
			To: s.names.Names(late...), Link: &labrpc.Conditions{Delay: labrpc.Constant(40 * ms)}}})
	}
	if r.IntN(20) == 0 {
		to = oneOf(r, raft.Members{}, raft.Members{Voters: to.Voters, Learners: to.Voters})
	}
	s.ask(a, opChange, s.leader, arguments{Members: to, Deadline: oneOf(r, 0, drawDeadline(r))})
	s.snapshotNearMembers(a, r, sim.LogUniform(r, 50*ms, 500*ms))
}

// changeLearners asks for other learners, right behind a command. One follower gets both entries
// but seems to lack them, so it may be sent a snapshot that its log has overtaken.
func (s *swarm) changeLearners(a *sim.Actor, r *rand.Rand) {
	a.Eventually(300*ms, func() bool { return !s.isChanging() })
	to := s.drawLearners(r, s.members.Voters)
	for _, id := range r.Perm(len(s.names)) {
		stays := slices.Contains(to.Voters, id) || slices.Contains(to.Learners, id)
		if stays && id != s.leader && s.servers[id].rf.Status().LastIndex >= s.committed {
			s.ask(a, opWithhold, id, arguments{Deadline: 600 * ms})
			break
		}
	}
	s.ask(a, opPropose, s.leader, arguments{Size: 100})
	s.ask(a, opChange, s.leader, arguments{Members: to})
	s.snapshotNearMembers(a, r, 350*ms)
}

func (s *swarm) isChanging() bool {
	isChange := func(c call) bool { return c.operation == opChange }
	return slices.ContainsFunc(slices.Collect(maps.Values(s.waiting)), isChange)
}

// snapshotNearMembers waits, and then asks for snapshots that end at the last entry with members,
// or next to it.
func (s *swarm) snapshotNearMembers(a *sim.Actor, r *rand.Rand, wait time.Duration) {
	a.Sleep(wait)
	index := s.servers[s.leader].lastUsed().index
	for _, server := range []int{s.leader, r.IntN(len(s.names))} {
		offset := oneOf(r, -1, -1, -1, -1, -1, -1, 0, 1)
		s.ask(a, opSnapshot, server, arguments{Index: index + offset})
	}
}

// isolation is how long isolateLeader's faults last.
const isolation = 900 * ms

// isolateLeader separates the leader from the other voters, but not from the other servers.
// Without leases, the leader's clock is too slow to notice that in time.
func (s *swarm) isolateLeader(a *sim.Actor) (ok bool) {
	var with, without []string
	for id, name := range s.names {
		if id == s.leader || !slices.Contains(s.members.Voters, id) {
			with = append(with, name)
		} else {
			without = append(without, name)
		}
	}
	if len(without) == 0 {
		return false
	}
	a.Inject(fault.Schedule{
		{Kind: fault.KindPartition, For: isolation, Groups: [][]string{with, without}}})
	if s.shared.LeaseDrift == 0 {
		a.Inject(fault.Schedule{
			{Kind: fault.KindSkew, For: isolation, Nodes: s.names.Names(s.leader), Pace: 0.25}})
	}
	a.Sleep(ms)
	return true
}

// loseFirstChange lets only new learners get the first change. The next leader gets no command.
func (s *swarm) loseFirstChange(a *sim.Actor, r *rand.Rand) {
	a.Eventually(time.Second, s.hasLeader)
	s.ask(a, opPropose, s.leader, arguments{Size: 10})
	a.Sleep(200 * ms)
	s.isolateLeader(a)
	learners := s.names.Others(s.members.Voters...)
	to := raft.Members{Voters: s.members.Voters, Learners: learners[:1+r.IntN(len(learners))]}
	s.ask(a, opChange, s.leader, arguments{Members: to})
	a.Sleep(isolation)
	s.Asks(string(opListen), "", arguments{})()
	s.Heal()
	s.listen(a)
}

// strand uses an isolated leader while the other voters go on.
func (s *swarm) strand(a *sim.Actor, r *rand.Rand) {
	old := s.leader
	if !s.isolateLeader(a) {
		return
	}
	s.ask(a, opChange, old, arguments{Members: s.drawLearners(r, s.members.Voters)})
	a.Eventually(isolation-100*ms, func() bool { return s.leader != old })
	s.ask(a, opPropose, s.leader, arguments{Size: 10})
	for range 3 {
		a.Sleep(sim.LogUniform(r, 10*ms, 60*ms))
		s.ask(a, oneOf(r, opRead, opRead, opPropose), old, arguments{Size: 10})
	}
}
