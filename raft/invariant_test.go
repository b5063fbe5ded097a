package raft_test

import (
	"fmt"
	"path"
	"slices"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/raft"
	"6.824/raft/internal/property"
)

// withMembersChecked adds the checks of a membersWatcher to all scenarios of a suite. Only the
// reference has to pass them.
func withMembersChecked(s *labtest.Suite) *labtest.Suite {
	for i, sc := range s.Scenarios {
		s.Scenarios[i].Run = func(w *sim.World) {
			watchMembers(w)
			sc.Run(w)
		}
		if sc.Play == nil {
			continue
		}
		s.Scenarios[i].Play = func(w *sim.World, nodes int) func(*sim.Actor, sim.Operation) {
			watchMembers(w)
			return sc.Play(w, nodes)
		}
	}
	return s
}

// A membersWatcher checks which members the servers use, and when a leader changes them.
type membersWatcher struct {
	*sim.World
	inUse     map[string]usedMembers // by server
	byLog     map[logEnd]witness     // the first server that has had each log
	termStart map[serverTerm]int     // the index of a leader's first entry of its term
	stored    map[serverTerm]int     // the highest index of a term that a server has had
}

// usedMembers are members, and the index of their entry or snapshot.
type usedMembers struct {
	raft.Configuration
	index int
}

// isSame ignores the indices, and what the first members are: a server that joins does not know.
func (m usedMembers) isSame(o usedMembers) bool {
	if m.index == 0 || o.index == 0 {
		return m.index == o.index
	}
	return m.Equal(o.Members) && slices.Equal(m.Old, o.Old)
}

func (m usedMembers) String() string {
	if m.index == 0 {
		return "the first members"
	}
	return fmt.Sprintf("%+v", m.Configuration)
}

// A logEnd is the last entry of a log. By Log Matching, it determines the whole log.
type logEnd struct {
	cluster     string
	index, term int
}

// A witness is a server, and the members that it has used.
type witness struct {
	server  string
	members usedMembers
}

type serverTerm struct {
	server string
	term   int
}

func watchMembers(w *sim.World) {
	m := &membersWatcher{World: w, inUse: map[string]usedMembers{}, byLog: map[logEnd]witness{},
		termStart: map[serverTerm]int{}, stored: map[serverTerm]int{}}
	w.OnEvent(func(e sim.Event) {
		t, ok := e.State.(raft.Transition)
		// An operator's mistake may have given the server the log of another cluster.
		if !ok || w.Machine(e.Node).Mistake() == fault.KindWrongDisk {
			return
		}
		last := serverTerm{e.Node, t.LastTerm}
		m.stored[last] = max(m.stored[last], t.LastIndex)
		if t.Role == raft.Leader && t.LastTerm == t.Term {
			m.checkChange(e.Node, t)
		}
		if t.Members != nil {
			m.inUse[e.Node] = usedMembers{*t.Members, t.MembersAt}
		}
		if t.Members != nil || t.Log != nil {
			m.checkLastMembers(e.Node, t)
		}
	})
}

// checkLastMembers checks that a server uses the last members in its log, even if a snapshot
// covers their entry. It must then agree with the leader that has appended the log's last entry.
func (m *membersWatcher) checkLastMembers(server string, t raft.Transition) {
	members := m.inUse[server]
	compare := func(index, term int) {
		end := logEnd{path.Dir(server), index, term}
		first, known := m.byLog[end]
		if !known {
			m.byLog[end] = witness{server, members}
		} else if !members.isSame(first.members) {
			m.FailCheck(property.LogSaysWhoMembersAre,
				"%s uses %s, but %s has used %s with the same log, up to index %d of term %d.",
				server, members, first.server, first.members, index, term)
		}
	}
	for i, entry := range t.Log {
		if t.From+i >= t.MembersAt {
			compare(t.From+i, entry.Term)
		}
	}
	compare(t.LastIndex, t.LastTerm)
}

// checkChange checks that a leader appends members only once an entry of its term is committed
// (Ongaro, 2015), and once a quorum of the previous members has their entry (§6).
func (m *membersWatcher) checkChange(leader string, t raft.Transition) {
	term := serverTerm{leader, t.Term}
	if m.termStart[term] == 0 {
		isOwn := func(e raft.EntryID) bool { return e.Term == t.Term }
		m.termStart[term] = t.From + slices.IndexFunc(t.Log, isOwn)
	}
	if t.MembersAt < m.termStart[term] {
		return
	}
	if t.CommitIndex < m.termStart[term] {
		m.FailCheck(property.OneChangeOfMembersAtTime,
			"%s has appended new members at index %d, but has committed no entry of its term, %d.",
			leader, t.MembersAt, t.Term)
	}
	previous := m.inUse[leader]
	hasEntry := func(id int) bool {
		server := fmt.Sprint(path.Dir(leader), "/", id)
		return m.stored[serverTerm{server, t.Term}] >= previous.index
	}
	if !isQuorum(previous.Configuration, hasEntry) {
		m.FailCheck(property.OneChangeOfMembersAtTime,
			"%s has appended new members at index %d, but no quorum of %v has their entry, %d.",
			leader, t.MembersAt, previous, previous.index)
	}
}

// isQuorum reports whether something holds for most voters, and for most of the old ones, if any.
func isQuorum(c raft.Configuration, holds func(id int) bool) bool {
	forMost := func(voters []int) bool {
		return 2*len(slices.DeleteFunc(slices.Clone(voters), holds)) < len(voters)
	}
	return forMost(c.Voters) && (c.Old == nil || forMost(c.Old))
}
