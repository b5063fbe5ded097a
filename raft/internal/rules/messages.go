package rules

import (
	"reflect"
	"slices"
	"strings"

	"6.824/labrpc"
	"6.824/raft/rafttest/names"
)

// This file reads messages of unknown types, by the names of Figure 2 and their usual variations.

// The kinds of requests.
type kind int

const (
	otherRPC kind = iota // such as a pre-vote, which promises nothing
	requestVote
	appendEntries
	installSnapshot
)

// A request holds the fields that the monitor could read from a request.
type request struct {
	kind   kind
	method string
	term   int
	// The candidate's last entry, or the entry before the new ones.
	prev entry
	// The last entry of each run of new entries with the same term.
	runs      []entry
	commit    int
	hasCommit bool

	checked   bool // the rules for its sender have been checked
	ours      bool // it is from our own Raft
	noCommand bool // an entry has no command, so log indices may be ahead of the service's
	termZero  bool // an entry has the term 0
	entryType reflect.Type
	unread    []part
}

// last returns the last entry that an AppendEntries covers.
func (r *request) last() entry {
	if len(r.runs) == 0 {
		return r.prev
	}
	return r.runs[len(r.runs)-1]
}

// A reply holds the fields that the monitor could read from a reply. If the answer is unclear,
// both yes and no are false.
type reply struct {
	yes, no   bool
	qualified bool // it says yes, with another flag that may mean no
	term      int
	// The numbers in the reply that may mean the last index that the follower has accepted.
	numbers []int
	unread  part
}

// A reader decodes each distinct message once: most are heartbeats and their replies.
type reader struct {
	requests map[payload]*request
	replies  map[payload]reply
}

type payload struct {
	method string
	sum    uint64
	to     kind // for a reply, its request's kind: votes and pre-votes may share a method
}

// mostCached bounds the memory of a reader.
const mostCached = 1 << 12

func newReader() reader { return reader{map[payload]*request{}, map[payload]reply{}} }

func (r reader) request(e *labrpc.Event) *request {
	return cached(r.requests, payload{method: e.Method, sum: e.Sum},
		func() *request { return readRequest(e.Method, e.Body()) })
}

func (r reader) reply(e *labrpc.Event, k kind) reply {
	return cached(r.replies, payload{e.Method, e.Sum, k},
		func() reply { return readReply(k, e.Body()) })
}

func cached[T any](cache map[payload]T, key payload, read func() T) T {
	v, ok := cache[key]
	if !ok {
		if len(cache) >= mostCached {
			clear(cache)
		}
		v = read()
		cache[key] = v
	}
	return v
}

func isRaft(method string) bool { return strings.HasPrefix(method, "Raft") }

// methodName returns the name of an RPC without its service.
func methodName(method string) string { return method[strings.IndexByte(method, '.')+1:] }

// Names of methods, and of those fields of messages that only the rules read.
var (
	voteMethod      = names.Of(`(handle|on|process|accept)?req(uest)?votes?(rpc|handler?)?`)
	preVoteMethod   = names.Of(`.*prevote.*`)
	heartbeatMethod = names.Of(`(handle|on|process|accept|send)?heartbeats?(rpc|handler?)?`)
	appendMethod    = names.Of(`(handle|on|process|accept)?appendentr(y|ies)(rpc|handler?)?`)
	snapshotMethod  = names.Of(`.*snap.*`)

	// A field of RequestVote that may mark a pre-vote in another way.
	phaseName = names.Of(`.*(pre|type|kind|phase|stage|mode|state|role|round).*`)
	// A number in a reply that does not say how much was accepted.
	harmlessName = names.Of(`.*(conflict|term|first|backup|rewind).*|.*id|x.*|` +
		`from|to|me|server|peer`)
	// A number in a reply that may be one more than the last index.
	nextName = names.Of(`.*(next|len).*`)
	// A flag in a reply that reports a problem, so that false does not weaken a yes.
	objectionName = names.Of(`.*(conflict|mismatch|inconsist|stale|old|outdate|expire|reject|` +
		`deny|fail|err|wrong|need|kill|dead|snap|heartbeat).*|(is)?pre(vote)?|x.*`)
)

// ourPackages define the messages of our own Raft.
var ourPackages = []string{"6.824/raft", "6.824/raft/consensus"}

func readRequest(method string, body any) *request {
	r := &request{method: method}
	v := viewOf(body)
	method = methodName(method)
	if v.IsValid() {
		r.ours = slices.Contains(ourPackages, v.Type().PkgPath())
	}
	var hasTerm bool
	r.term, hasTerm = v.number(names.Term)
	_, hasPrevTerm := v.number(names.PrevTerm)
	// Only a leader sends entries or a snapshot. A follower's request for them has no such field.
	switch hasData := len(v.data()) > 0; {
	case preVoteMethod.Matches(method):
	case hasTerm && voteMethod.Matches(method):
		r.readVote(v)
	case hasTerm && hasData && snapshotMethod.Matches(method):
		r.kind = installSnapshot
	case hasTerm && heartbeatMethod.Matches(method):
		r.readAppend(v, true)
	case hasTerm && appendMethod.Matches(method), // until the log is written, it has no entries
		hasTerm && hasData && (hasPrevTerm || strings.Contains(method, "Append")):
		r.readAppend(v, false)
	default: // an unknown RPC may carry votes or entries
		r.unread = []part{voteRequests, entries}
	}
	return r
}

func (r *request) readVote(v view) {
	for _, f := range v.fields {
		switch value := v.field(f); {
		case f.Type.Kind() == reflect.Bool && names.PreVote.Matches(f.Name):
			if value.Bool() {
				return
			}
		case f.Type.Kind() == reflect.Bool, phaseName.Matches(f.Name):
			r.unread = []part{voteRequests}
			return
		}
	}
	r.kind = requestVote
	if !v.entry(&r.prev, names.LastIndex, names.LastTerm) {
		r.unread = []part{voteLogs}
	}
}

func (r *request) readAppend(v view, mayBeEmpty bool) {
	r.kind = appendEntries
	r.commit, r.hasCommit = v.number(names.Commit)
	if !r.hasCommit && !mayBeEmpty {
		r.unread = append(r.unread, commits)
	}
	hasPrev := v.entry(&r.prev, names.PrevIndex, names.PrevTerm)
	others := v.data()
	if len(others) == 0 && mayBeEmpty {
		return
	}
	if len(others) != 1 || others[0].Type.Kind() != reflect.Slice || !hasPrev ||
		!r.readEntries(v.field(others[0])) {
		r.runs = nil
		r.unread = append(r.unread, entries)
	}
}

// readEntries reports whether a list holds the entries that follow r.prev, in order.
func (r *request) readEntries(list reflect.Value) bool {
	r.entryType = list.Type().Elem()
	termOf, ok := termReader(r.entryType)
	if !ok {
		return false
	}
	for i := range list.Len() {
		e := entry{r.prev.index + 1 + i, termOf(list.Index(i))}
		r.termZero = r.termZero || e.term == 0
		switch n := len(r.runs); {
		case e.term < 0: // the log's placeholder, which is no entry
			return false
		case n > 0 && r.runs[n-1].term > e.term && r.runs[n-1].term <= r.term:
			// The list may be in reverse order. But a term above the sender's is wrong in any
			// order.
			return false
		case n > 0 && r.runs[n-1].term == e.term:
			r.runs[n-1] = e
			continue
		}
		r.runs = append(r.runs, e)
		r.noCommand = r.noCommand || viewOfValue(list.Index(i)).hasNil()
	}
	if n := list.Len(); n > 0 {
		first := viewOfValue(list.Index(0))
		last := viewOfValue(list.Index(n - 1))
		r.noCommand = r.noCommand || last.hasNil()
		from, _ := first.number(names.EntryIndex)
		to, _ := last.number(names.EntryIndex)
		return from <= to
	}
	return true
}

func readReply(k kind, body any) (r reply) {
	v := viewOf(body)
	if !v.IsValid() || (k != requestVote && k != appendEntries) {
		return r // the handler has failed, or no rule needs the reply
	}
	unreadable := reply{unread: appendReplies}
	if k == requestVote {
		unreadable.unread = voteReplies
	}
	answer, ok := v.only(names.Answer, isBool)
	if !ok {
		return unreadable
	}
	r.term, _ = v.number(names.Term)
	r.yes = v.field(answer).Bool()
	r.no = !r.yes
	for _, f := range v.fields {
		switch value := v.field(f); {
		case f.Name == answer.Name:
		case f.Type.Kind() == reflect.Bool && value.Bool(): // it may qualify the answer
			r.yes, r.no, r.qualified = false, false, v.field(answer).Bool()
		case f.Type.Kind() == reflect.Bool && r.yes && !objectionName.Matches(f.Name):
			return unreadable // a yes may need this flag, too
		case !isInteger(f.Type) || harmlessName.Matches(f.Name):
		case nextName.Matches(f.Name):
			r.numbers = append(r.numbers, integer(value)-1)
		default:
			r.numbers = append(r.numbers, integer(value))
		}
	}
	return r
}
