package invariant

import (
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/raft"
	"6.824/raft/internal/property"
)

// voters returns the sets of voters that must each have a majority. Servers are named in the order
// of their IDs.
func (m *Monitor) voters(c *raft.Configuration) [][]int {
	switch {
	case c == nil:
		all := make([]int, len(m.servers))
		for id := range all {
			all[id] = id
		}
		return [][]int{all}
	case c.Old == nil:
		return [][]int{c.Voters}
	}
	return [][]int{c.Voters, c.Old}
}

// majority reports whether something holds for enough servers to decide, by the members that a
// server uses.
func (m *Monitor) majority(s *server, holds func(*server) bool) bool {
	return m.enough(s.members, holds) || (s.before != nil && m.enough(s.before, holds))
}

func (m *Monitor) enough(c *raft.Configuration, holds func(*server) bool) bool {
	for _, voters := range m.voters(c) {
		if 2*m.among(voters, holds) <= len(voters) {
			return false
		}
	}
	return true
}

func (m *Monitor) among(ids []int, holds func(*server) bool) (n int) {
	for _, id := range ids {
		if id < len(m.servers) && holds(m.servers[id]) {
			n++
		}
	}
	return n
}

// count describes for how many servers something holds.
func (m *Monitor) count(s *server, holds func(*server) bool) contract.Message {
	all := m.voters(s.members)
	if len(all) == 1 {
		return property.ServerCount(m.among(all[0], holds), len(all[0]))
	}
	return contract.Say("%d of %d new and %d of %d old servers", m.among(all[0], holds),
		len(all[0]), m.among(all[1], holds), len(all[1]))
}

// checkMembers checks a change of the members, if there is one: a leader makes one at a time, and
// two majorities of consecutive configurations always have a server in common.
func (m *Monitor) checkMembers(s *server, t raft.Transition) {
	if t.Members == nil {
		if s.before != nil && t.CommitIndex >= s.membersAt {
			s.before = nil
		}
		return
	}
	if leads(t) && s.wasLeaderOf(t.Term) {
		if s.membersAt > t.CommitIndex {
			m.fail(property.OneChangeOfMembersAtTime,
				"%s has appended new members at index %d, but those at index %d are not "+
					"committed yet.", s.name, t.MembersAt, s.membersAt)
		}
		if one, other := m.disjoint(s.members, t.Members); one != nil {
			m.fail(property.MajoritiesOverlap,
				"%s has changed the members from the servers with the IDs %v to %v. Servers %v "+
					"are a majority of the old members, and servers %v of the new ones, so "+
					"both could decide without knowing of each other.", s.name,
				m.voters(s.members), m.voters(t.Members), one, other)
		}
	}
	s.before = s.members
	s.members = t.Members
	s.membersAt = t.MembersAt
	s.membersChain = 0
}

// checkMembersInUse checks that a server uses the latest members in its log, and stands for
// election only if it may be a voter.
func (m *Monitor) checkMembersInUse(s *server, t raft.Transition) {
	if s.membersAt == 0 || s.membersAt <= t.SnapshotIndex {
		s.membersChain = 0
	} else if s.membersAt >= len(s.log) ||
		(s.membersChain != 0 && s.membersChain != s.log[s.membersAt].chain) {
		m.fail(property.LogSaysWhoMembersAre,
			"%s uses the members of index %d, but that entry is not in its log any more.",
			s.name, s.membersAt)
	} else {
		s.membersChain = s.log[s.membersAt].chain
	}
	stands := t.Role == raft.PreCandidate || t.Role == raft.Candidate
	if stands && s.members != nil && s.membersAt <= t.CommitIndex && !m.votes(s) {
		m.fail(property.OnlyVotersStandForElection,
			"%s is a %s, but only the servers with the IDs %v are voters, by the committed "+
				"entry at index %d.", s.name, contract.Term(t.Role.String()),
			m.voters(s.members), s.membersAt)
	}
}

// votes reports whether a server is a voter by the members that it uses.
func (m *Monitor) votes(s *server) bool {
	id := slices.Index(m.servers, s)
	return slices.ContainsFunc(m.voters(s.members),
		func(voters []int) bool { return slices.Contains(voters, id) })
}

// disjoint returns a majority of a and one of b that have no server in common, nil if there are
// none. It tries all.
func (m *Monitor) disjoint(a, b *raft.Configuration) (one, other []int) {
	all := slices.Concat(slices.Concat(m.voters(a)...), slices.Concat(m.voters(b)...))
	slices.Sort(all)
	all = slices.Compact(all)
	for chosen := range 1 << len(all) {
		one, other = nil, nil
		for i, id := range all {
			if chosen>>i&1 == 1 {
				one = append(one, id)
			} else {
				other = append(other, id)
			}
		}
		if m.enough(a, m.is(one)) && m.enough(b, m.is(other)) {
			return one, other
		}
	}
	return nil, nil
}

func (m *Monitor) is(ids []int) func(*server) bool {
	return func(s *server) bool { return slices.Contains(ids, slices.Index(m.servers, s)) }
}
