//go:build !race

// The race detector would report that fields are read without their lock.

package raftplay

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/labtest/sim"
	"6.824/main/lab/internal/play"
	"6.824/main/lab/internal/play/catalog"
	"6.824/raft"
	"6.824/raft/rafttest/tinyraft"
)

func tinyEngine(t *testing.T) *play.Engine {
	start, err := NewStudentLab(func(peers []*labrpc.ClientEnd, me int, persister *raft.Persister,
		applyCh chan raft.ApplyMsg) *tinyraft.Raft {
		return tinyraft.MakeSimulated(peers, me, persister, applyCh, sim.Calling().Rand("raft"))
	}, Roles{{"follower", 0}, {"candidate", 1}, {"leader", 2}})
	require.NoError(t, err)
	e := NewStudentEngine(t, start)
	t.Cleanup(e.Close)
	return e
}

// No message tells what a leader writes while it is cut off.
func TestOwnRaftIsShownAsItIs(t *testing.T) {
	e := tinyEngine(t)
	var frame *play.Frame
	story := ""
	do := func(c play.Command) {
		t.Helper()
		r := e.Do(c)
		require.Nil(t, r.Error)
		require.Equal(t, "ok", string(r.Verdict.State), r.Verdict.Text)
		frame = r.Frame
		for _, line := range frame.Timeline {
			story += fmt.Sprintln(line.Who, line.Text)
		}
		require.NotContains(t, story, "guessed")
	}
	act := func(op, node string, arg map[string]any) {
		t.Helper()
		do(play.Command{Cmd: "act", Action: play.Action{Op: op, Node: node, Args: arg}})
		do(play.Command{Cmd: "run", Duration: 3 * time.Second})
	}
	state := func(i int) State { return frame.Nodes[i].Details.(State) }
	do(play.Command{Cmd: "open", Lab: "raft"})
	require.NotEmpty(t, frame.UncheckedProperties)
	do(play.Command{Cmd: "run", Duration: 3 * time.Second})
	i := slices.IndexFunc(frame.Nodes,
		func(n play.Node) bool { return n.RoleKey == "play.raft.leader" })
	leader, term, other := frame.Nodes[i].ID, state(i).Term, (i+1)%5

	act("put", leader, map[string]any{"value": 1})
	act("isolate", leader, nil)
	act("put", leader, map[string]any{"value": 2})
	require.Equal(t, []int{term, term}, state(i).Log)
	require.Equal(t, []int{term}, state(other).Log)
	require.Equal(t, []int{1, 1, 2},
		[]int{state(i).CommitIndex, state(i).MatchIndex[other], state(i).NextIndex[other]})
	require.Contains(t, story, fmt.Sprintf("%s has a log up to index 2 (term %d)\n", leader, term))

	act("heal", "", nil)
	require.Equal(t, "play.raft.follower", frame.Nodes[i].RoleKey)
	require.Nil(t, state(i).MatchIndex)
	for _, text := range frame.UncheckedProperties {
		require.True(t, catalog.Texts().Has(text.Key), text.Key)
		require.NotContains(t, text.Key, "unread")
		require.NotContains(t, text.Key, "saving")
	}
}

// A case with a digest is replayed on the network that it was saved on.
func TestACaseKeepsItsDelay(t *testing.T) {
	e := tinyEngine(t)
	save := func(delay time.Duration) play.Reply {
		e.Delay = delay
		e.Do(play.Command{Cmd: "open", Lab: "raft"})
		e.Do(play.Command{Cmd: "run", Duration: time.Second})
		return e.Do(play.Command{Cmd: "export"})
	}
	usual, fast := save(0), save(5*time.Millisecond)
	require.NotEqual(t, usual.Digest, fast.Digest)
	require.NotContains(t, usual.Case, "sizes")
	e.Delay = time.Millisecond
	for _, saved := range []play.Reply{usual, fast} {
		require.Nil(t, e.Do(play.Command{Cmd: "open", Case: saved.Case}).Error)
		require.Equal(t, saved.Case, e.Do(play.Command{Cmd: "export"}).Case)
	}
	for _, size := range []string{`"delay_ms":20`, `"keys":5`} {
		text := strings.Replace(fast.Case, `"delay_ms":5`, size, 1)
		require.NotNil(t, e.Do(play.Command{Cmd: "open", Case: text}).Error, size)
	}
}
