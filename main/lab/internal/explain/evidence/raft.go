package evidence

import (
	"slices"
	"sort"
	"strconv"
	"strings"

	"6.824/labrpc/labtest/trace"
	"6.824/raft/rafttest/names"
)

// A raft is a server that runs Raft.
type raft struct {
	*run
	*node
	size     int    // of its cluster
	heard    []*rpc // the requests that it received, in order
	asked    []*rpc // the requests that it sent, in order
	arrivals []arrival
	views    []view
}

// The kinds of Raft's RPCs.
const (
	requestVote = iota + 1
	appendEntries
	installSnapshot
)

// An rpc is a call of Raft.
type rpc struct {
	*call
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

// rafts returns the servers whose Raft works as in the course. A Raft with leases, pipelining or
// membership changes, such as ours, follows other rules.
func (r *run) rafts() (all []*raft) {
	guessed := slices.ContainsFunc(r.Events,
		func(e trace.Event) bool { return strings.HasPrefix(e.Text, trace.Guessed) })
	for _, n := range r.nodes {
		s := &raft{run: r, node: n, heard: rpcsOf(n.in), asked: rpcsOf(n.out)}
		if len(s.heard)+len(s.asked)+len(n.states) == 0 || n.isClient() {
			continue
		}
		for _, peer := range r.nodes {
			if peer.group() == n.group() && len(peer.starts) > 0 {
				s.size++
			}
		}
		for _, c := range s.heard {
			s.arrivals = append(s.arrivals, arrival{c.delivered, c})
		}
		for _, c := range s.asked {
			if c.returned != never {
				s.arrivals = append(s.arrivals, arrival{c.returned, c})
			}
		}
		slices.SortStableFunc(s.asked, func(a, b *rpc) int { return a.sent - b.sent })
		slices.SortFunc(s.arrivals, func(a, b arrival) int { return a.event - b.event })
		for _, state := range n.states {
			s.views = append(s.views, viewOf(state))
		}
		if s.size > 0 && (guessed || len(s.views) > 0 && known(s.views[0].term)) {
			n.raft, all = s, append(all, s)
		}
	}
	calibrate(all)
	return all
}

func rpcsOf(calls []*call) (all []*rpc) {
	for _, c := range calls {
		if x := rpcOf(c); x != nil {
			all = append(all, x)
		}
	}
	return all
}

// rpcOf returns nil for a call that is not Raft's, or is a pre-vote.
func rpcOf(c *call) *rpc {
	method := strings.ToLower(c.method)
	x := &rpc{call: c, term: c.args.number(names.Term), replyTerm: c.reply.number(names.Term)}
	if !strings.HasPrefix(method, "raft.") || !known(x.term) ||
		strings.Contains(method, "prevote") || c.args.get(names.PreVote) == true {
		return nil
	}
	index, term, answer := names.PrevIndex, names.PrevTerm, names.Success
	switch x.kind = appendEntries; {
	case strings.Contains(method, "vote"):
		x.kind, index, term, answer = requestVote, names.LastIndex, names.LastTerm, names.Granted
	case strings.Contains(method, "snap"):
		x.kind, index, term = installSnapshot, names.SnapshotIndex, names.SnapshotTerm
	}
	x.index, x.indexTerm = c.args.number(index), c.args.number(term)
	x.yes, x.no = c.reply.get(answer) == true, c.reply.get(answer) == false
	if x.kind == installSnapshot {
		x.yes = c.reply != nil && !x.no && x.replyTerm <= x.term
	}
	for _, field := range c.args {
		if list, ok := field.([]any); ok && x.kind == appendEntries {
			x.entries = append(x.entries, termsOf(list)...)
		}
	}
	if x.reach = x.index + len(x.entries); !known(x.index) || !known(x.entries...) {
		x.reach = unknown
	}
	return x
}

func termsOf(entries []any) (terms []int) {
	for _, e := range entries {
		terms = append(terms, asObject(e).number(names.EntryTerm))
	}
	return terms
}

// viewOf reads a server's fields. Its last index may be off by a constant: see calibrate.
func viewOf(s state) view {
	o := object{}
	for name, value := range s.fields {
		if name, ok := strings.CutPrefix(name, "Raft."); ok {
			o[name] = value
		}
	}
	v := view{event: s.event, term: o.number(names.CurrentTerm), vote: o.number(names.VotedFor),
		commit: o.number(names.CommitIndex), applied: o.number(names.LastApplied),
		base: o.number(names.SnapshotIndex), last: unknown, role: o.text(names.Role)}
	v.match, _ = o.get(names.MatchIndex).([]any)
	entries, length := lastItems(o.get(names.Log))
	if log := asObject(o.get(names.Log)); !known(length) {
		entries, length = lastItems(log.get(names.Log))
		v.base = max(v.base, log.number(names.SnapshotIndex))
	}
	if v.tail = termsOf(entries); known(length) {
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
	offsets, samples, misread := map[int]int{}, 0, false
	for _, s := range all {
		for _, c := range s.asked {
			v := s.after(c.sent)
			if !known(v.last, c.index) || !s.undisturbed(s.node, c.sent, c.sent) {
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
	if done == never && c.from.isReplayer() { // which sends old requests one way
		done = c.delivered
	}
	if done == never || s.at(done) != s.at(c.delivered) ||
		!s.undisturbed(s.node, c.delivered, done) ||
		len(s.arrived(c.delivered, s.settled(done))) > 1 {
		return noView, noView
	}
	return s.before(c.delivered), s.after(done)
}

// changes yields the variables before and after each change that no crash, pause or stall
// disturbs.
func (s *raft) changes(yield func(before, after view) bool) {
	for i := 1; i < len(s.views); i++ {
		a, b := s.views[i-1], s.views[i]
		if s.undisturbed(s.node, a.event, b.event) && !yield(a, b) {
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
			seen[c.term], all = true, append(all, c)
		}
	}
	return all
}

// id returns a server's index among its peers.
func (n *node) id() int {
	if id, err := strconv.Atoi(n.name[len(n.group()):]); err == nil {
		return id
	}
	return unknown
}
