package adapt

import (
	"path"
	"reflect"
	"strconv"
	"strings"
	"sync"

	"6.824/labrpc"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft"
	"6.824/raft/internal/rules"
	"6.824/raft/rafttest/names"
)

// A stateTracker infers the states of Raft servers from the messages that they send, and shows each
// change in the trace. It ignores pre-votes, requests that can't be classified, and their replies.
type stateTracker struct {
	world *sim.World

	mu      sync.Mutex
	servers map[string]*inferredState
	kinds   map[callID]names.RPC   // the kind of each call; a duplicate may be answered at any time
	appends map[callID]*appendArgs // the leaders' requests that have no reply yet
	origin  int                    // the index before the first entry: -1 if messages count from 0
}

// A callID identifies a call by its link, and its number on that link.
type callID struct {
	from, to string
	number   uint64
}

// appendArgs holds the arguments of an AppendEntries. Missing fields are zero.
type appendArgs struct {
	prevIndex, commit int
	entryTerms        []int
}

// An inferredState is the state that a server must be in if it follows Figure 2.
type inferredState struct {
	raft.Status
	incarnation int
	logTerms    []int // logTerms[i] is the term of entry i+1, or 0 if no message has shown it
}

func newStateTracker(w *sim.World) *stateTracker {
	return &stateTracker{
		world:   w,
		servers: map[string]*inferredState{},
		kinds:   map[callID]names.RPC{},
		appends: map[callID]*appendArgs{},
	}
}

// onMessage handles an event of the network.
func (t *stateTracker) onMessage(e *labrpc.Event) {
	isSend := e.Kind == labrpc.Sent || e.Kind == labrpc.Replied
	if !isSend || !names.IsRaftMethod(e.Method) {
		return
	}
	if t.world.Machine(e.From) == nil || t.world.Machine(e.To) == nil {
		return
	}
	body := e.Body()
	id := callID{from: e.From, to: e.To, number: e.N}

	t.mu.Lock()
	defer t.mu.Unlock()
	if !e.Reply {
		t.kinds[id] = rules.Classify(e.Method, body)
	}
	switch t.kinds[id] {
	case names.VoteRPC, names.AppendRPC, names.HeartbeatRPC, names.SnapshotRPC:
		t.updateSender(e, id, body)
	}
	if e.Reply {
		delete(t.appends, id)
	}
}

// updateSender updates the state of the server that sends a request or reply.
func (t *stateTracker) updateSender(e *labrpc.Event, id callID, body any) {
	termField := rules.FieldOf(body, names.Term)
	if !termField.IsValid() {
		return
	}
	sender := e.From
	if e.Reply {
		sender = e.To
	}
	s := t.stateOf(sender)
	before := s.Status

	term := termField.Number()
	if term < s.Term {
		return // the message was prepared in an earlier term
	}
	if term > s.Term {
		s.Term = term
		s.Role = raft.Follower
		s.VotedFor = -1
		s.Leader = -1
	}

	var firstChanged int
	if e.Reply {
		firstChanged = t.applyReply(s, id, body)
	} else {
		firstChanged = t.applyRequest(s, id, body)
	}
	if s.Status != before || firstChanged > 0 {
		_, method, _ := strings.Cut(e.Method, ".")
		process := t.world.Machine(sender).Process()
		process.Show(trace.Guessed+method, s.transition(method, firstChanged))
	}
}

// stateOf returns the state of the named server. A server that has restarted is a follower.
func (t *stateTracker) stateOf(name string) *inferredState {
	s := t.servers[name]
	if s == nil {
		s = &inferredState{Status: raft.Status{VotedFor: -1, Leader: -1}}
		t.servers[name] = s
	}
	if incarnation := t.world.Machine(name).Incarnation(); incarnation != s.incarnation {
		s.incarnation = incarnation
		s.Role = raft.Follower
		s.Leader = -1
	}
	return s
}

// applyRequest updates the sender of a request, which is a candidate or a leader. It returns the
// first index at which the log has changed, or 0.
func (t *stateTracker) applyRequest(s *inferredState, id callID, body any) int {
	s.VotedFor = serverID(id.from)
	if t.kinds[id] == names.VoteRPC {
		s.Role = raft.Candidate
		return 0
	}
	s.Role = raft.Leader
	s.Leader = serverID(id.from)

	args := readAppendArgs(body)
	if args.prevIndex < 0 {
		t.origin = -1
	}
	args.prevIndex -= t.origin
	t.appends[id] = args
	return s.appendEntries(args)
}

// applyReply updates the sender of a reply. Its result is as in applyRequest.
func (t *stateTracker) applyReply(s *inferredState, id callID, body any) int {
	if t.kinds[id] == names.VoteRPC {
		if rules.FieldOf(body, names.Granted).True() {
			s.VotedFor = serverID(id.from)
		}
		return 0
	}
	args := t.appends[id]
	if args == nil || !rules.FieldOf(body, names.Success).True() {
		return 0
	}
	s.Role = raft.Follower
	s.Leader = serverID(id.from)
	return s.appendEntries(args)
}

// maxLogLength bounds the memory that a faulty PrevLogIndex can make an inferred log use.
const maxLogLength = 1 << 24

// appendEntries changes the log and the commit index as Figure 2 says. It returns the first index
// that has changed, or 0.
func (s *inferredState) appendEntries(args *appendArgs) int {
	if args.prevIndex < 0 || args.prevIndex > maxLogLength {
		return 0
	}
	firstChanged := 0
	for i, term := range args.entryTerms {
		position := args.prevIndex + i
		for len(s.logTerms) < position {
			s.logTerms = append(s.logTerms, 0) // the entry came in a snapshot
		}
		if position < len(s.logTerms) && s.logTerms[position] == term {
			continue
		}
		if firstChanged == 0 {
			firstChanged = position + 1
		}
		s.logTerms = append(s.logTerms[:position], term)
	}

	s.LastIndex = len(s.logTerms)
	if s.LastIndex > 0 {
		s.LastTerm = s.logTerms[s.LastIndex-1]
	}
	s.CommitIndex = max(s.CommitIndex, min(args.commit, s.LastIndex))
	return firstChanged
}

// transition returns the state as a Raft would report it, with the log from firstChanged on unless
// that is 0.
func (s *inferredState) transition(event string, firstChanged int) raft.Transition {
	t := raft.Transition{Event: event, Status: s.Status, From: firstChanged}
	if firstChanged > 0 {
		for _, term := range s.logTerms[firstChanged-1:] {
			t.Log = append(t.Log, raft.EntryID{Term: term})
		}
	}
	return t
}

// readAppendArgs reads a leader's request. Any slice of structs with a term counts as its entries.
func readAppendArgs(body any) *appendArgs {
	args := &appendArgs{
		prevIndex: rules.FieldOf(body, names.PrevIndex).Number(),
		commit:    rules.FieldOf(body, names.Commit).Number(),
	}
	for _, field := range reflect.Indirect(reflect.ValueOf(body)).Fields() {
		if field.Kind() != reflect.Slice || !field.CanInterface() {
			continue
		}
		for i := range field.Len() {
			term := rules.FieldOf(field.Index(i).Interface(), names.EntryTerm)
			if !term.IsValid() {
				break
			}
			args.entryTerms = append(args.entryTerms, term.Number())
		}
	}
	return args
}

// serverID returns the number at the end of a server's name, such as the 2 of "raft/2", or -1.
func serverID(name string) int {
	id, err := strconv.Atoi(path.Base(name))
	if err != nil {
		return -1
	}
	return id
}
