package paxostest

import (
	"maps"
	"reflect"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/internal/progress"
	"6.824/main/agreement/paxos"
	"6.824/main/agreement/quorum"
	"6.824/main/agreement/service"
)

var (
	promisesSurviveCrashes = checks.Add(sim.Check{
		Name:  "promises survive crashes",
		Kind:  contract.Safety,
		Paper: "Paxos Made Simple, §2.5",
	})
	noBallotIsUsedTwice = checks.Add(sim.Check{
		Name:  "no ballot is used twice",
		Kind:  contract.Safety,
		Paper: "Paxos Made Simple, §2.5",
	})
	leaderHasPromises = checks.Add(sim.Check{
		Name:  "a majority has promised the ballot of a leader",
		Kind:  contract.Safety,
		Paper: "Paxos Made Simple, §2.2, phase 2 (a)",
	})
	promisesAreMonotonic = checks.Add(sim.Check{
		Name:  "promises never go back",
		Kind:  contract.Safety,
		Paper: "Paxos Made Simple, §2.2, P1a",
	})
	ballotHasOneProposalPerSlot = checks.Add(sim.Check{
		Name:  "a ballot has one proposal per slot",
		Kind:  contract.Safety,
		Paper: "Paxos Made Simple, §2.2",
	})
	chosenValueIsKept = checks.Add(sim.Check{
		Name:  "once a value is chosen, every higher ballot proposes it",
		Kind:  contract.Safety,
		Paper: "Paxos Made Simple, §2.2, P2c",
	})
	acceptorsKeepPromises = checks.Add(sim.Check{
		Name:  "acceptors ignore what they have promised to ignore",
		Kind:  contract.Safety,
		Paper: "Paxos Made Simple, §2.2, P1a",
	})
	acceptedValuesWereProposed = checks.Add(sim.Check{
		Name:  "only proposed values are accepted",
		Kind:  contract.Safety,
		Paper: "Paxos Made Simple, §2.1",
	})
	onlyOneValueIsChosen = checks.Add(sim.Check{
		Name:  "only one value is chosen",
		Kind:  contract.Safety,
		Paper: "Paxos Made Simple, §2.1",
	})
	onlyChosenValuesAreLearned = checks.Add(sim.Check{
		Name:  "only chosen values are learned",
		Kind:  contract.Safety,
		Paper: "Paxos Made Simple, §2.1",
	})
	replicaStatesMatch = checks.Add(sim.Check{
		Name:  "equal servers have equal states",
		Kind:  contract.Safety,
		Paper: "Paxos Made Simple, §3",
	})
)

// A monitor checks the invariants of Paxos after each event that a server reports. It knows which
// values are chosen before any server does: it counts the votes.
type monitor struct {
	violate  func(check sim.Check, format string, args ...any)
	count    func(counter string)
	majority int

	began     map[paxos.Ballot]bool
	next      map[paxos.Ballot]int    // in all slots below, its leader has proposed or need not
	promisers map[paxos.Ballot]int    // how many acceptors have promised exactly this ballot
	promised  map[string]paxos.Ballot // by acceptor, across its crashes
	slots     map[int]*slot
	replay    replay
}

// A slot is one instance of the algorithm.
type slot struct {
	proposals map[paxos.Ballot]*proposal
	chosen    *proposal // the one with the lowest ballot
}

type proposal struct {
	ballot paxos.Ballot
	value  service.Request
	voters map[string]bool
}

func newMonitor(servers int, violate func(check sim.Check, format string, args ...any),
	count func(string)) *monitor {
	return &monitor{
		violate: violate, count: count, majority: quorum.Majority(servers),
		began: map[paxos.Ballot]bool{}, promisers: map[paxos.Ballot]int{},
		promised: map[string]paxos.Ballot{}, next: map[paxos.Ballot]int{}, slots: map[int]*slot{},
		replay: replay{registers: service.NewRegisters()},
	}
}

// see handles an event of the world.
func (m *monitor) see(e sim.Event) {
	switch r := e.State.(type) {
	case paxos.Started:
		m.starts(r, e.Node)
	case paxos.Began:
		m.begins(r.Ballot, e.Node)
	case paxos.Leads:
		m.leads(r.Ballot, e.Node)
	case paxos.Proposed:
		m.proposes(r, e.Node)
	case paxos.Promised:
		m.promises(r.Ballot, e.Node)
	case paxos.Voted:
		m.votes(r, e.Node)
	case paxos.Learned:
		m.learns(r, e.Node)
	case paxos.Snapshotted:
		m.snapshots(r, e.Node)
	}
}

// starts checks that an acceptor has kept its promise and its votes through a crash (§2.5). It may
// have more of them than it could report before.
func (m *monitor) starts(s paxos.Started, who string) {
	if last := m.promised[who]; s.Promised.Less(last) {
		m.violate(promisesSurviveCrashes, "%s had promised ballot %v, and now has %v",
			who, last, s.Promised)
	} else if last.Less(s.Promised) {
		m.promises(s.Promised, who)
	}
	has := map[int]paxos.Ballot{}
	for _, v := range s.Votes {
		has[v.Slot] = v.Ballot
		m.accepts(v, who)
	}
	for _, i := range slices.Sorted(maps.Keys(m.slots)) {
		if i < s.Slot {
			continue
		}
		last := has[i]
		for b, p := range m.slots[i].proposals {
			if p.voters[who] && last.Less(b) {
				last = b
			}
		}
		if last != has[i] {
			m.violate(votesSurviveCrashes,
				"%s had accepted a value in slot %d with ballot %v, and now has %v",
				who, i, last, has[i])
		}
	}
}

// begins checks that a ballot is used once. Otherwise, two proposals could have one number (§2.5).
func (m *monitor) begins(b paxos.Ballot, who string) {
	m.count(countBallots)
	if m.began[b] {
		m.violate(noBallotIsUsedTwice, "%s begins ballot %v again", who, b)
	}
	m.began[b] = true
}

// leads checks that phase 2 begins only after a majority of the acceptors has promised (§2.2).
func (m *monitor) leads(b paxos.Ballot, who string) {
	m.count(countLeaders)
	if n := m.promisers[b]; n < m.majority {
		m.violate(leaderHasPromises,
			"%s leads ballot %v, which %d acceptors have promised", who, b, n)
	}
}

// promises checks that an acceptor keeps its promises: it never promises a lower ballot again.
func (m *monitor) promises(b paxos.Ballot, who string) {
	if last := m.promised[who]; b.Less(last) {
		m.violate(promisesAreMonotonic, "%s promises ballot %v after ballot %v", who, b, last)
		return
	}
	m.promised[who] = b
	m.promisers[b]++
}

// proposes checks P2c: once a value is chosen, every proposal with a higher ballot has that value.
// And leaders must leave out no slot, since nothing after it could ever be executed (§3).
func (m *monitor) proposes(p paxos.Proposed, who string) {
	next := m.next[p.Ballot]
	for next < p.Slot && m.slot(next).chosen != nil {
		next++
	}
	if next < p.Slot {
		m.violate(progress.LeadersLeaveNoGaps, "%s proposes in slot %d and not in slot %d",
			who, p.Slot, next)
	}
	m.next[p.Ballot] = max(next, p.Slot+1)
	s := m.slot(p.Slot)
	if old := s.proposals[p.Ballot]; old != nil {
		if !old.value.Same(p.Value) {
			m.violate(ballotHasOneProposalPerSlot,
				"%s proposes %s and then %s in slot %d with ballot %v",
				who, show(old.value), show(p.Value), p.Slot, p.Ballot)
		}
		return
	}
	if p.Value.Noop() {
		m.count(countNoOps)
	}
	for _, other := range s.proposals {
		if !other.value.Same(p.Value) {
			m.count(countRivals)
			break
		}
	}
	now := &proposal{p.Ballot, p.Value, map[string]bool{}}
	s.proposals[p.Ballot] = now
	m.follows(p.Slot, s.chosen, now)
}

// follows checks P2c for a chosen proposal and another one.
func (m *monitor) follows(slot int, chosen, p *proposal) {
	if chosen != nil && chosen.ballot.Less(p.ballot) && !chosen.value.Same(p.value) {
		m.violate(chosenValueIsKept,
			"slot %d: %s is chosen with ballot %v, and ballot %v proposes %s",
			slot, show(chosen.value), chosen.ballot, p.ballot, show(p.value))
	}
}

// votes checks that an acceptor accepts only what is proposed and what it has not promised to
// ignore, and that only one value is chosen.
func (m *monitor) votes(v paxos.Voted, who string) {
	if last := m.promised[who]; v.Ballot.Less(last) {
		m.violate(acceptorsKeepPromises, "%s has promised ballot %v and accepts %s with ballot %v",
			who, last, show(v.Value), v.Ballot)
	} else {
		m.promised[who] = v.Ballot
	}
	m.accepts(paxos.Vote(v), who)
}

// accepts counts a vote.
func (m *monitor) accepts(v paxos.Vote, who string) {
	s := m.slot(v.Slot)
	p := s.proposals[v.Ballot]
	if p == nil || !p.value.Same(v.Value) {
		m.violate(acceptedValuesWereProposed,
			"%s accepts %s in slot %d with ballot %v", who, show(v.Value), v.Slot, v.Ballot)
		return
	}
	if p.voters[who] {
		return
	}
	p.voters[who] = true
	if len(p.voters) == m.majority {
		m.chooses(v.Slot, s, p)
	}
}

// chooses handles that a majority has accepted a proposal.
func (m *monitor) chooses(slot int, s *slot, p *proposal) {
	if s.chosen == nil {
		m.count(countChosen)
	} else if !s.chosen.value.Same(p.value) {
		m.count(countTwoValuesChosen)
		m.violate(onlyOneValueIsChosen,
			"slot %d: %s is chosen with ballot %v, and %s with ballot %v",
			slot, show(s.chosen.value), s.chosen.ballot, show(p.value), p.ballot)
	}
	if s.chosen == nil || p.ballot.Less(s.chosen.ballot) {
		s.chosen = p
		for _, other := range s.proposals {
			m.follows(slot, p, other)
		}
	}
}

// learns checks that a learner takes a value for chosen only if it is.
func (m *monitor) learns(l paxos.Learned, who string) {
	chosen := m.slot(l.Slot).chosen
	if chosen == nil || !chosen.value.Same(l.Value) {
		m.violate(onlyChosenValuesAreLearned,
			"%s learns %s in slot %d", who, show(l.Value), l.Slot)
	}
}

// snapshots checks that a snapshot is the result of the chosen requests in their order (§3).
func (m *monitor) snapshots(s paxos.Snapshotted, who string) {
	m.count(countSnapshots)
	if s.Installed {
		m.count(countInstalled)
	}
	want, ok := m.replay.state(s.Snapshot.Slot, m.slots)
	if !ok || !reflect.DeepEqual(want, s.Snapshot.State) {
		m.violate(replicaStatesMatch,
			"%s has another state after slot %d than the chosen requests make",
			who, s.Snapshot.Slot-1)
	}
}

func (m *monitor) slot(i int) *slot {
	s := m.slots[i]
	if s == nil {
		s = &slot{proposals: map[paxos.Ballot]*proposal{}}
		m.slots[i] = s
	}
	return s
}

// A replay executes the chosen requests.
type replay struct {
	registers *service.Registers
	next      int // the first slot that is not executed
}

// state returns the state after all slots below end. It reports false if one of them has no chosen
// value.
func (r *replay) state(end int, slots map[int]*slot) (state service.State, ok bool) {
	if end < r.next {
		*r = replay{registers: service.NewRegisters()}
	}
	for ; r.next < end; r.next++ {
		s := slots[r.next]
		if s == nil || s.chosen == nil {
			return state, false
		}
		r.registers.Apply(s.chosen.value)
	}
	return r.registers.State(), true
}
