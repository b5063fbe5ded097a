package evidence

import (
	"path"
	"slices"
	"sort"
	"strconv"
	"strings"
	"time"

	"6.824/labrpc/labtest/fault"
	"6.824/raft/rafttest/names"
)

// A raft is a server that runs Raft, or the scenario when it sends requests in a server's name.
type raft struct {
	*run
	name     string
	size     int    // of its cluster
	heard    []*rpc // the requests that it received, in order
	asked    []*rpc // the requests that it sent, in order
	arrivals []arrival
	fields   object // the latest, by names such as Raft.votedFor
	views    []view

	starts, crashes []int
	delays          [][2]time.Duration // when it was paused, or one of its goroutines stalled
}

// The kinds of Raft's RPCs.
const (
	requestVote = iota + 1
	appendEntries
	installSnapshot
)

// An rpc is one copy of a request, with its reply.
type rpc struct {
	method                             string
	from, to                           *raft
	args                               object
	sent, delivered, replied, returned int
	repeated                           bool // the network has duplicated it, or its reply

	kind            int
	term, replyTerm int
	// the candidate's last entry, the one before the new entries, or the snapshot's last
	index, indexTerm int
	entries          []int // their terms
	reach            int   // the last index that the request covers
	yes, no          bool  // the answer
}

// An arrival is the arrival of an RPC's request or reply at a server.
type arrival struct {
	event int
	*rpc
}

// A view holds a server's variables of Figure 2 after an event. Any of them may be unknown.
type view struct {
	event                       int
	term, vote, commit, applied int
	base, last                  int   // the last indices of the snapshot and the log
	tail                        []int // the terms of the last entries
	match                       []any
	role                        string // the value of its field, such as "2" or "leader"
}

var noView = view{never, unknown, unknown, unknown, unknown, unknown, unknown, nil, nil, ""}

// termAt returns the term of an entry after the snapshot, or unknown.
func (v view) termAt(index int) int {
	if !known(v.last) || index <= max(0, v.base, v.last-len(v.tail)) || index > v.last {
		return unknown
	}
	return v.tail[len(v.tail)-1-(v.last-index)]
}

// request adds the request that an event sends. It returns nil for one that is not Raft's, or is a
// pre-vote.
func (r *run) request(sent int) *rpc {
	e := &r.Events[sent]
	method := strings.ToLower(e.Method)
	args := decode(r.Contents[e.Seq])
	c := &rpc{method: e.Method, from: r.node(e.Node), to: r.node(e.To), args: args,
		sent: sent, delivered: never, replied: never, returned: never,
		kind: appendEntries, term: args.number(names.Term), replyTerm: unknown}
	if !strings.HasPrefix(method, "raft.") || !known(c.term) ||
		strings.Contains(method, "prevote") || args.get(names.PreVote) == true {
		return nil
	}
	index, term := names.PrevIndex, names.PrevTerm
	switch {
	case strings.Contains(method, "vote"):
		c.kind = requestVote
		index = names.LastIndex
		term = names.LastTerm
	case strings.Contains(method, "snap"):
		c.kind = installSnapshot
		index = names.SnapshotIndex
		term = names.SnapshotTerm
	}
	c.index, c.indexTerm = args.number(index), args.number(term)
	for _, field := range args {
		if list, ok := field.([]any); ok && c.kind == appendEntries {
			c.entries = append(c.entries, termsOf(list)...)
		}
	}
	c.reach = c.index + len(c.entries)
	if !known(c.index) || !known(c.entries...) {
		c.reach = unknown
	}
	c.from.asked = append(c.from.asked, c)
	return c
}

// answer adds the reply that an event sends.
func (c *rpc) answer(event int, reply object) {
	answer := reply.get(names.Success)
	if c.kind == requestVote {
		answer = reply.get(names.Granted)
	}
	c.replied, c.replyTerm = event, reply.number(names.Term)
	c.yes = answer == true
	c.no = answer == false
	if c.kind == installSnapshot {
		c.yes = reply != nil && !c.no && c.replyTerm <= c.term
	}
}

func termsOf(entries []any) (terms []int) {
	for _, e := range entries {
		terms = append(terms, asObject(e).number(names.EntryTerm))
	}
	return terms
}

// viewOf reads a server's fields. Its last index may be off by a constant: see calibrate.
func viewOf(event int, fields object) view {
	o := object{}
	for name, value := range fields {
		if name, ok := strings.CutPrefix(name, "Raft."); ok {
			o[name] = value
		}
	}
	v := view{event: event, term: o.number(names.CurrentTerm), vote: o.number(names.VotedFor),
		commit: o.number(names.CommitIndex), applied: o.number(names.LastApplied),
		base: o.number(names.SnapshotIndex), last: unknown, role: o.text(names.Role)}
	v.match, _ = o.get(names.MatchIndex).([]any)
	entries, length := lastItems(o.get(names.Log))
	if log := asObject(o.get(names.Log)); !known(length) {
		entries, length = lastItems(log.get(names.Log))
		v.base = max(v.base, log.number(names.SnapshotIndex))
	}
	v.tail = termsOf(entries)
	if known(length) {
		v.last = max(0, v.base) + length
	}
	if len(entries) > 1 && !known(v.base) { // the first entry may stand for the snapshot
		if last := asObject(entries[len(entries)-1]).number(names.EntryIndex); last > 0 {
			v.last, v.base = last+1, last+1-length
		}
	} else if len(entries) == 1 && !known(v.base) {
		v.base = asObject(entries[0]).number(names.EntryIndex)
		v.last += max(0, v.base)
	}
	return v
}

// calibrate finds out whether logs begin with a dummy entry, by comparing their lengths with the
// requests for votes, and corrects each view's last index. If neither assumption fits all
// requests, the last indices become unknown.
func calibrate(all []*raft) {
	offsets := map[int]int{}
	samples := 0
	misread := false
	for _, s := range all {
		for _, c := range s.asked {
			v := s.after(c.sent)
			if !known(v.last, c.index) || !s.undisturbed(c.sent, c.sent) {
				continue
			}
			if c.kind == requestVote {
				offsets[v.last-c.index]++
				samples++
			}
			misread = misread || !known(v.base) && (c.kind == installSnapshot || v.commit > v.last)
		}
	}
	dummy := 0
	if offsets[1] > offsets[0] {
		dummy = 1
	}
	for _, s := range all {
		for i := range s.views {
			if v := &s.views[i]; misread || samples == 0 || offsets[dummy] < samples {
				v.last = unknown
			} else if known(v.last) {
				v.last -= dummy
			}
		}
	}
}

// before returns the variables before an event.
func (s *raft) before(event int) view {
	i := sort.Search(len(s.views), func(i int) bool { return s.views[i].event >= event })
	if i == 0 || event > s.sampled || s.life(s.views[i-1].event) != s.life(event-1) {
		return noView
	}
	return s.views[i-1]
}

// after returns the variables at the end of an event's instant, or before a crash in it.
func (s *raft) after(event int) view {
	end := s.settled(event)
	for s.life(end) != s.life(event) {
		end--
	}
	return s.before(end + 1)
}

// arrived returns the arrivals between two events, both included.
func (s *raft) arrived(from, to int) []arrival {
	position := func(event int) int {
		return sort.Search(len(s.arrivals),
			func(i int) bool { return s.arrivals[i].event >= event })
	}
	return s.arrivals[position(from):position(max(from, to+1))]
}

// around returns the variables before and after the server handled a request. They are unknown if
// anything else may have changed them meanwhile.
func (s *raft) around(c *rpc) (before, after view) {
	done := c.replied
	if done == never && fault.IsClient(c.from.name) { // the scenario sends old requests one way
		done = c.delivered
	}
	if done == never || s.at(done) != s.at(c.delivered) ||
		!s.undisturbed(c.delivered, done) ||
		len(s.arrived(c.delivered, s.settled(done))) > 1 {
		return noView, noView
	}
	return s.before(c.delivered), s.after(done)
}

// changes yields the variables before and after each change that no crash, pause or stall
// disturbs.
func (s *raft) changes(yield func(before, after view) bool) {
	for i := 1; i < len(s.views); i++ {
		a := s.views[i-1]
		b := s.views[i]
		if s.undisturbed(a.event, b.event) && !yield(a, b) {
			return
		}
	}
}

// firsts returns the server's first request of each term: as a leader if leading is set, and
// otherwise as a candidate.
func (s *raft) firsts(leading bool) (all []*rpc) {
	seen := map[int]bool{}
	for _, c := range s.asked {
		if (c.kind != requestVote) == leading && !seen[c.term] {
			seen[c.term] = true
			all = append(all, c)
		}
	}
	return all
}

func byTerm(calls []*rpc) map[int]*rpc {
	m := map[int]*rpc{}
	for _, c := range calls {
		m[c.term] = c
	}
	return m
}

// undisturbed reports whether the server ran without a crash, pause or stall between two events.
// Only then can we assume that it had processed the messages that it had received.
func (s *raft) undisturbed(a, b int) bool {
	return s.life(a) == s.life(b) && !slices.ContainsFunc(s.delays,
		func(d [2]time.Duration) bool { return d[0] <= s.at(b) && d[1] >= s.at(a) })
}

// life returns a number that changes whenever the server starts or crashes.
func (s *raft) life(event int) int {
	return sort.SearchInts(s.starts, event+1) + sort.SearchInts(s.crashes, event+1)
}

// id returns the server's index among its peers.
func (s *raft) id() int {
	id, _ := strconv.Atoi(path.Base(s.name)) // the suite's names are like raft/0
	return id
}

func (s *raft) String() string { return s.name }
