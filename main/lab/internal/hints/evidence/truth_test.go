package evidence

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/trace"
)

// A script writes a trace, with an event every millisecond.
type script struct{ trace.Trace }

func newScript(suite string, servers ...string) *script {
	s := &script{trace.Trace{Header: trace.Header{Suite: suite},
		Contents: map[int]json.RawMessage{}}}
	for _, name := range servers {
		s.add(trace.Event{Kind: "start", Node: name}, "")
	}
	return s
}

func (s *script) add(e trace.Event, content string) {
	e.Seq, e.At = len(s.Events), time.Duration(len(s.Events))*time.Millisecond
	if s.Events = append(s.Events, e); content != "" {
		s.Contents[e.Seq] = json.RawMessage(content)
	}
}

// call adds a request and, unless that is "", its reply.
func (s *script) call(from, to, method, args, reply string) {
	e := trace.Event{Node: from, To: to, Method: method, N: uint64(len(s.Events))}
	for i, kind := range []string{"sent", "delivered", "replied", "returned"} {
		if e.Kind = kind; i < 2 || reply != "" {
			s.add(e, []string{args, "", reply, ""}[i])
		}
	}
}

func (s *script) fields(node, format string, args ...any) {
	s.add(trace.Event{Kind: trace.Shown, Text: trace.Fields, Node: node,
		State: fmt.Appendf(nil, format, args...)}, "")
}

func (s *script) facts() (names []string) {
	for _, f := range Find(&s.Trace) {
		names = append(names, f.Fact)
	}
	return names
}

// The first value of a server's role is not a follower's here.
func TestRolesAreKnownByWhatServersDo(t *testing.T) {
	const state = `{"Raft.currentTerm":%d,"Raft.votedFor":%d,"Raft.state":%q}`
	for role, want := range map[string][]string{"follower": nil, "candidate": {"role-kept"}} {
		s := newScript("raft", "raft/0", "raft/1", "raft/2")
		s.fields("raft/0", state, 0, -1, "starting")
		s.fields("raft/0", state, 1, 0, "candidate")
		s.call("raft/0", "raft/1", "Raft.RequestVote", `{"Term":1}`, "")
		s.fields("raft/0", state, 1, 0, role)
		s.fields("raft/0", state, 2, -1, role)
		require.Equal(t, want, s.facts(), role)
	}
}

// A restart between two votes is blamed only if votedFor has changed with it.
func TestSecondVoteAfterARestart(t *testing.T) {
	const state = `{"Raft.currentTerm":1,"Raft.votedFor":%d}`
	for restored, want := range map[int]string{0: "voted-twice", -1: "vote-lost-in-a-crash"} {
		s := newScript("raft", "raft/0", "raft/1", "raft/2")
		s.fields("raft/0", state, 0)
		s.call("raft/0", "raft/1", "Raft.RequestVote", `{"Term":1}`, "")
		s.add(trace.Event{Kind: "crash", Node: "raft/0"}, "")
		s.add(trace.Event{Kind: "restart", Node: "raft/0"}, "")
		s.fields("raft/0", state, restored)
		s.call("raft/2", "raft/0", "Raft.RequestVote", `{"Term":1}`, `{"VoteGranted":true}`)
		s.fields("raft/0", state, 2)
		handled := s.Events[len(s.Events)-4:]
		for i := range handled {
			handled[i].At = handled[0].At
		}
		require.Equal(t, []string{want}, s.facts())
	}
}

func TestUnreadableReplyIsNoVote(t *testing.T) {
	for field, want := range map[string][]string{"Granted": {"majority-not-enough"}, "Odd": nil} {
		s := newScript("raft", "raft/0", "raft/1", "raft/2")
		s.fields("raft/0", `{"Raft.currentTerm":1}`)
		s.call("raft/0", "raft/1", "Raft.RequestVote", `{"Term":1}`, `{"`+field+`":true}`)
		s.call("raft/0", "raft/1", "Raft.RequestVote", `{"Term":2}`, "")
		require.Equal(t, want, s.facts(), field)
	}
}

func TestALeaderThatHearsItselfRightlyKeepsItsRole(t *testing.T) {
	const state = `{"Raft.currentTerm":1,"Raft.votedFor":0,"Raft.state":%q}`
	for from, want := range map[string]bool{"raft/0": false, "raft/1": true} {
		s := newScript("raft", "raft/0", "raft/1", "raft/2")
		s.fields("raft/0", state, "follower")
		s.fields("raft/0", state, "leader")
		s.call("raft/0", "raft/2", "Raft.AppendEntries", `{"Term":1}`, "")
		s.call(from, "raft/0", "Raft.AppendEntries", `{"Term":1}`, `{"Term":1,"Success":true}`)
		last := s.Events[len(s.Events)-3:]
		last[1].At = last[0].At // the handler takes no time
		require.Equal(t, want, slices.Contains(s.facts(), "role-kept"), from)
	}
}

func TestTheRaftUnderAStoreIsNotGuessedAbout(t *testing.T) {
	for suite, want := range map[string][]string{
		"raft": {"stood-without-its-own-vote"}, "kvraft": nil,
	} {
		s := newScript(suite, "raft/0", "raft/1", "raft/2")
		s.fields("raft/0", `{"Raft.currentTerm":1,"Raft.votedFor":-1}`)
		s.call("raft/0", "raft/1", "Raft.RequestVote", `{"Term":1}`, "")
		require.Equal(t, want, s.facts())
	}
}
