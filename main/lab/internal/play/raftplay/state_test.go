package raftplay

import (
	"reflect"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/raft"
)

type entry struct {
	Term    int
	Command any
}

// leading returns the state of a Raft that has been made, and then has changed into a leader.
func leading(rf any, lead func()) State {
	r := stateReader{numServers: 3, roles: Roles{{"follower", 1}, {"leader", uint8(6)},
		{"leader", "l"}, {"leader", 7}, {"candidate", 7}}}
	r.calibrate(reflect.ValueOf(rf))
	lead()
	return r.read(reflect.ValueOf(rf),
		State{Role: raft.Leader, Term: 9, VotedFor: 2, Log: []int{9}, CommitIndex: 9})
}

func TestFieldsOfManyShapes(t *testing.T) {
	want := State{Role: raft.Leader, Term: 2, VotedFor: 1, Log: []int{1, 2}, CommitIndex: 1,
		NextIndex: []int{3, 3, 1}, MatchIndex: []int{2, 2, 0}}
	t.Run("as in Figure 2", func(t *testing.T) {
		rf := &struct {
			state, currentTerm, votedFor, commitIndex int
			log                                       []entry
			nextIndex, matchIndex                     []int
		}{log: []entry{{}}}
		require.Equal(t, want, leading(rf, func() {
			rf.state, rf.currentTerm, rf.votedFor, rf.commitIndex = 6, 2, 1, 1
			rf.log = append(rf.log, entry{Term: 1}, entry{Term: 2})
			rf.nextIndex, rf.matchIndex = []int{3, 3, 1}, []int{2, 2, 0}
		}))
	})
	t.Run("from 0, with strings and maps", func(t *testing.T) {
		rf := &struct {
			role            string
			term, commitIdx int64
			voteFor         *int
			logs            []*entry
			next, match     map[int]int
		}{commitIdx: -1}
		require.Equal(t, want, leading(rf, func() {
			rf.role, rf.term, rf.voteFor, rf.commitIdx = "Leader", 2, new(1), 0
			rf.logs = []*entry{{Term: 1}, {Term: 2}}
			rf.next, rf.match = map[int]int{0: 2, 1: 2, 2: 0}, map[int]int{0: 1, 1: 1}
		}))
	})
	t.Run("with a commit index behind the last entry", func(t *testing.T) {
		rf := &struct{ commitIndex int }{1}
		require.Equal(t, 2, leading(rf, func() { rf.commitIndex = 3 }).CommitIndex)
	})
	t.Run("in a struct that is named after the log", func(t *testing.T) {
		type message struct{ CommandTerm, SnapshotTerm int }
		rf := &struct {
			queue []entry
			vlog  struct{ Data []message }
		}{}
		require.Equal(t, []int{4},
			leading(rf, func() { rf.vlog.Data = []message{{4, 5}} }).Log)
	})
	t.Run("nested and atomic", func(t *testing.T) {
		type progress struct{ nextIndex, matchIndex uint64 }
		type log struct {
			entries   []entry
			committed int
		}
		type peer struct {
			status atomic.Int32
			state  struct{ CurrentTerm, VotedFor int }
			log    *log
			queue  []entry
			peers  []*progress
		}
		rf := &peer{log: &log{}}
		require.Equal(t, want, leading(rf, func() {
			rf.state.CurrentTerm = 2
			rf.status.Store(6)
			rf.state.VotedFor, rf.queue = 1, []entry{{Term: 7}}
			*rf.log = log{[]entry{{}, {Term: 1}, {Term: 2}}, 1}
			rf.peers = []*progress{{3, 2}, {3, 2}, {nextIndex: 1, matchIndex: 0}}
		}))
	})
}

func TestWhatFieldsDontTellIsMarkedAsGuessed(t *testing.T) {
	all := []string{"role", "term", "votedFor", "log", "commit"}
	for name, rf := range map[string]any{
		"other names":   &struct{ mood, epoch, choice, safe int }{},
		"a map":         &struct{ log map[int]entry }{},
		"a buffer":      &struct{ log []entry }{make([]entry, 100)},
		"two logs":      &struct{ log, entries []entry }{},
		"a queue":       &struct{ pending []entry }{},
		"no constant":   &struct{ state int }{},
		"two constants": &struct{ state int }{7},
	} {
		require.Equal(t,
			State{Role: raft.Leader, Term: 9, VotedFor: 2, Log: []int{9}, CommitIndex: 9,
				Guessed: all}, leading(rf, func() {}), name)
	}
}
