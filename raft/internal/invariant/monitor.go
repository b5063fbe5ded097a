// Package invariant, for suites, checks Raft's promises after every event that could break them.
//
// There are two kinds of evidence. Every implementation shows what its servers apply and what
// GetState returns. From these the [Monitor] checks State Machine Safety, Election Safety, and
// that terms never fall. An implementation that reports each [raft.Transition] also shows its log.
// Then the Monitor checks all five properties of Figure 3 of the extended Raft paper and what they
// rest on: that persistent state survives crashes, and that leaders commit by the rules.
//
// Logs are never compared entry by entry. The Monitor keeps a hash chain over every log: comparing
// two hashes decides whether two logs match up to an index, and the cost of an event is that of
// its changes.
package invariant

import (
	"hash/maphash"
	"math"
	"slices"
	"strconv"
	"sync"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft"
	"6.824/raft/internal/property"
)

// Violate reports a failed check, the section of the paper that states it, and what was observed.
type Violate func(check, paper, format string, args ...any)

// A Monitor watches one cluster. Its exported methods are safe for concurrent use. Most others run
// with mu held.
type Monitor struct {
	violate Violate

	mu      sync.Mutex
	servers []*server
	byName  map[string]*server

	leaders   map[int]tenure   // by term
	ballots   map[ballot]int   // reported votes
	prefixes  map[place]uint64 // the hash chain up to each entry ever seen
	committed []commitment     // by index; index 0 is before the first entry
	history   []applied        // by index: what the first server there has applied
	acked     int              // the last index that a client knows to be committed
}

// fail reports a failed check.
func (m *Monitor) fail(check sim.Check, format string, args ...any) {
	m.violate(check.Name, check.Paper, format, args...)
}

// failWith is fail for a description that package property has put into words.
func (m *Monitor) failWith(check sim.Check, what contract.Message) { m.fail(check, "%s", what) }

// nameOf returns the name of the server with an ID, or the bare ID if there is no such server.
func (m *Monitor) nameOf(id int) string {
	if id < 0 || id >= len(m.servers) {
		return strconv.Itoa(id)
	}
	return m.servers[id].name
}

// A server holds what is known about one server.
type server struct {
	name        string
	incarnation int
	foreign     bool // the server runs on another server's disk, so its reports are ignored

	// From its reports, if there are any.
	reports bool            // in this incarnation
	last    raft.Transition // the latest report, perhaps of an earlier incarnation
	ever    bool            // whether last is set
	// by index; index 0 is before the first entry; below the snapshot, the committed entries
	log     []entry
	writing bool // the disk was written since the latest report
	// The members that count, and those before: a batch may have used both. Nil means all servers.
	members, before *raft.Configuration
	membersAt       int    // the index of their entry
	membersChain    uint64 // the hash chain of the log up to membersAt

	// From what every implementation shows.
	applied int // in this incarnation
	term    int // the highest that GetState has returned
}

// An entry of a log: its term, and the hash chain up to it.
type entry struct {
	term  int
	chain uint64
}

// A place is an index and a term. By Log Matching it determines the entry there and all entries
// before it.
type place struct{ index, term int }

// New returns a Monitor of the servers with these names.
func New(violate Violate, names ...string) *Monitor {
	m := &Monitor{
		violate: violate, byName: map[string]*server{}, leaders: map[int]tenure{},
		ballots: map[ballot]int{}, prefixes: map[place]uint64{},
		committed: make([]commitment, 1), history: make([]applied, 1),
	}
	for _, name := range names {
		s := &server{name: name, log: make([]entry, 1), term: math.MinInt}
		m.servers = append(m.servers, s)
		m.byName[name] = s
	}
	return m
}

// Watch returns a Monitor of the machines with these names in w.
func Watch(w *sim.World, names ...string) *Monitor {
	m := New(property.ByName(w.FailCheck), names...)
	w.OnEvent(m.See)
	return m
}

// See processes an event of the world. Relevant are reports of type [raft.Transition] and
// [Applied], and the starts and disk writes of the servers.
func (m *Monitor) See(e sim.Event) {
	switch e.Kind {
	case trace.KindReport, trace.KindStart, trace.KindRestart, trace.KindAppend, trace.KindReplace,
		trace.KindSync:
	default:
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if a, ok := e.State.(Applied); ok {
		if s := m.byName[a.Server]; s != nil && !s.foreign {
			m.apply(s, a)
		}
		return
	}
	s := m.byName[e.Node]
	if s == nil {
		return
	}
	switch e.Kind {
	case trace.KindStart, trace.KindRestart:
		s.incarnation++
		s.reports, s.applied = false, 0
	case trace.KindAppend, trace.KindReplace, trace.KindSync:
		s.writing = true
	default:
		if t, ok := e.State.(raft.Transition); ok && !s.foreign {
			m.transition(s, t)
		}
	}
}

// DiskExchanged says that a server, which is down, has got another disk. A foreign one hides the
// server from the checks until its own is back, intact. Any other excuses what it has forgotten.
func (m *Monitor) DiskExchanged(name string, foreign bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := m.byName[name]
	if s == nil {
		return
	}
	if !foreign && !s.foreign {
		*s = server{name: name, incarnation: s.incarnation, log: make([]entry, 1),
			term: math.MinInt}
	}
	s.foreign = foreign
}

// transition checks a reported transition.
func (m *Monitor) transition(s *server, t raft.Transition) {
	m.checkReport(s, t)
	m.checkMembers(s, t)
	m.checkTermAndVote(s, t)
	if s.reports {
		m.checkMonotonic(s, t)
		m.checkAppendOnly(s, t)
	}
	m.ballots[ballot{s, t.Term}] = t.VotedFor
	elected := (leads(t) && !s.wasLeaderOf(t.Term)) || m.hasLedUnreported(s, t)
	if elected {
		m.checkElection(s, s.incarnation, t.Term)
		m.checkVotes(s, t)
	}
	m.follow(s, t)
	m.checkMembersInUse(s, t)
	if elected {
		m.checkCompleteness(s, t.Term)
	}
	m.checkCommit(s, t)
	s.last = t
	s.reports = true
	s.ever = true
	s.writing = false
}

func leads(t raft.Transition) bool { return t.Role == raft.Leader }

// hasLedUnreported reports whether the only voter has elected itself and appended an entry, but
// has stepped down before it could report that, as when its disk hangs in that write.
func (m *Monitor) hasLedUnreported(s *server, t raft.Transition) bool {
	isOnlyVoter := len(m.servers) == 1
	if c := s.members; c != nil {
		isOnlyVoter = c.Old == nil && slices.Equal(c.Voters, []int{t.ID})
	}
	return isOnlyVoter && s.reports && t.Term > s.last.Term && t.VotedFor == t.ID &&
		t.LastTerm == t.Term
}

// wasLeader reports whether the server led at its previous report in this incarnation.
func (s *server) wasLeader() bool { return s.reports && s.last.Role == raft.Leader }

// wasLeaderOf is like wasLeader, but also requires that report to be of the given term.
func (s *server) wasLeaderOf(term int) bool { return s.wasLeader() && s.last.Term == term }

// link continues the hash chain of a log. Chains differ between processes, so only their equality
// may matter.
func link(chain uint64, term int, sum uint64) uint64 {
	return maphash.Comparable(chainSeed, [3]uint64{chain, uint64(term), sum})
}

var chainSeed = maphash.MakeSeed()

// Acknowledge records that a client knows the entry at index to be committed.
func (m *Monitor) Acknowledge(index int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.acked = max(m.acked, index)
}

// Reports reports whether the servers report their transitions.
func (m *Monitor) Reports() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, s := range m.servers {
		if s.ever {
			return true
		}
	}
	return false
}

// Agreements returns the highest index that a server has applied.
func (m *Monitor) Agreements() int {
	m.mu.Lock()
	defer m.mu.Unlock()
	return max(0, len(m.history)-1)
}

// Terms returns the number of terms in which a leader was seen.
func (m *Monitor) Terms() int {
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.leaders)
}

// Command returns the command that was applied at index, nil if there is none.
func (m *Monitor) Command(index int) any {
	m.mu.Lock()
	defer m.mu.Unlock()
	if index <= 0 || index >= len(m.history) {
		return nil
	}
	return m.history[index].command
}
