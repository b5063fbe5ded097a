package raft

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/raft/consensus"
)

// A replica is a peer's log as reconstructed from its transitions.
type replica struct {
	snapshot int // index
	log      []EntryID
}

func (r *replica) follow(tr Transition) {
	if tr.Log != nil {
		if keep := tr.From - r.snapshot - 1; keep <= len(r.log) {
			r.log = append(slices.Clip(r.log[:keep]), tr.Log...)
		} else { // a snapshot has filled the gap
			*r = replica{tr.From - 1, tr.Log}
		}
	}
	if n := tr.SnapshotIndex - r.snapshot; n > 0 {
		r.log = r.log[min(n, len(r.log)):]
		r.snapshot = tr.SnapshotIndex
	}
}

// Transitions are complete: after each of them, an observer can reconstruct the log on disk.
func TestTransitionsGiveTheLog(t *testing.T) {
	t.Parallel()
	inBubble(t, 3, func(t *testing.T, c *cluster) {
		count, terms := 0, map[int]bool{}
		for _, n := range c.nodes {
			var r replica
			var before Transition
			observe := func(tr Transition) {
				c.note(func() {
					count++
					terms[tr.Term] = true
				})
				if tr.Event == "Make" {
					r, before = replica{snapshot: tr.From - 1}, Transition{}
				}
				r.follow(tr)
				got := requireWholeState(c.t, n.ps)
				require.Equal(c.t, got.SnapshotIndex, r.snapshot, "%+v", tr)
				require.Equal(c.t, len(got.Entries), len(r.log)-tr.Unwritten, "%+v", tr)
				for i, e := range got.Entries {
					require.Equal(c.t, idOf(e), r.log[i])
				}
				require.Equal(c.t, tr.LastIndex, r.snapshot+len(r.log))
				require.GreaterOrEqual(c.t, tr.Term, before.Term)
				require.GreaterOrEqual(c.t, tr.CommitIndex, before.CommitIndex)
				require.Equal(c.t, tr.CommitIndex, tr.Applied)
				require.NotEmpty(c.t, tr.Event)
				before = tr
			}
			n.change = func(c *Config) { c.Observe = observe }
			n.onApply = func(m ApplyMsg) {
				if m.CommandValid && m.CommandIndex%10 == 0 {
					n.Snapshot(m.CommandIndex, fmt.Append(nil, m.CommandIndex))
				}
			}
		}
		c.startAll()
		for round := range 8 {
			c.commit(round)
			old := c.leader()
			old.cut(true)
			for i := range 3 { // these will be truncated
				old.Start(-i)
			}
			for i := range 7 {
				c.commit(i, old)
			}
			old.cut(false)
			c.commit("together")
			old.crash()
			time.Sleep(10 * time.Millisecond)
			old.start()
		}
		c.notes.Lock()
		defer c.notes.Unlock()
		require.Greater(t, count, 300)
		require.Greater(t, len(terms), 7)
	})
}

// An installed snapshot truncates a log that conflicts with it, and the transition shows that.
func TestTransitionOfInstalledSnapshot(t *testing.T) {
	var seen []Transition
	ps := MakePersister()
	d := stillLoop(t, ps,
		func(c *Config) { c.Observe = func(tr Transition) { seen = append(seen, tr) } })
	ask := func(msg consensus.Message) {
		w := d.postWithWaiter(consensus.Receive{From: 1, Msg: msg})
		require.True(t, d.once())
		<-w.wake
	}
	entries := make([]consensus.Entry, 5)
	for i := range entries {
		entries[i].Term = 1
	}
	ask(&consensus.AppendEntriesArgs{Term: 1, LeaderID: 1,
		Entries: consensus.EntriesOf(entries...)})
	ask(&consensus.InstallSnapshotArgs{Term: 2, LeaderID: 1, LastIncludedIndex: 3,
		LastIncludedTerm: 2, Data: []byte("s"), Done: true})
	require.Len(t, seen, 2)
	require.Equal(t, "Make", seen[0].Event)
	require.Equal(t, 1, seen[0].From)
	require.Len(t, seen[0].Log, 5)
	require.Equal(t, "InstallSnapshot", seen[1].Event)
	require.Equal(t, []int{3, 3, 4}, []int{seen[1].SnapshotIndex, seen[1].LastIndex, seen[1].From})
	require.NotNil(t, seen[1].Log)
	require.Empty(t, seen[1].Log)
	requireWholeState(t, ps)
}

func TestNameOfBatch(t *testing.T) {
	receive := func(m consensus.Message) event { return event{input: consensus.Receive{Msg: m}} }
	require.Equal(t,
		"Start*2, AppendEntries, AppendEntriesReply, Snapshot, RequestFailed, Read, Transfer, Tick",
		trigger{batch: []event{
			{input: consensus.Propose{}}, {input: consensus.Propose{}},
			receive(&consensus.AppendEntriesArgs{}), receive(&consensus.AppendEntriesReply{}),
			{input: consensus.Compact{}}, {input: consensus.RequestFailed{}},
			{input: consensus.Read{}},
			{input: consensus.Transfer{}},
		}, ticked: true}.String())
	require.Empty(t, trigger{}.String())
}

func TestEntryID(t *testing.T) {
	ids := []EntryID{
		idOf(consensus.Entry{Term: 1}), idOf(consensus.Entry{Term: 1, NoOp: true}),
		idOf(consensus.Entry{Term: 1, Data: []byte{0}}),
		idOf(consensus.Entry{Term: 1, Data: []byte("ab")}),
		idOf(consensus.Entry{Term: 1, Data: []byte("ba")}),
		idOf(consensus.Entry{Term: 2, Data: []byte("ab")}),
	}
	for i, a := range ids {
		for j, b := range ids {
			require.Equal(t, i == j, a == b)
		}
	}
	require.Equal(t, uint64(0xe71fa2190541574b), idOf(consensus.Entry{Data: []byte("abc")}).Sum,
		"the same in every process: FNV-1a")
}

// ObserveRole reports each new term, and each gain and loss of leadership.
func TestRoleObserver(t *testing.T) {
	inBubble(t, 3, func(t *testing.T, c *cluster) {
		type change struct {
			term  int
			leads bool
		}
		seen := make([][]change, 3)
		for i, n := range c.nodes {
			n.change = func(config *Config) {
				config.ObserveRole = func(term int, leads bool) {
					c.note(func() { seen[i] = append(seen[i], change{term, leads}) })
				}
			}
		}
		last := func(n *testNode) (ch change) {
			c.note(func() { ch = seen[n.id][len(seen[n.id])-1] })
			return ch
		}
		c.startAll()
		c.commit("x")
		old := c.leader()
		term := old.Status().Term
		require.Equal(t, change{term, true}, last(old))
		old.cut(true)
		time.Sleep(time.Second)
		require.Equal(t, change{term, false}, last(old), "it has no quorum")
		old.cut(false)
		c.commit("z")
		require.Equal(t, change{c.leader().Status().Term, false}, last(old))
		c.notes.Lock()
		defer c.notes.Unlock()
		for _, list := range seen {
			repeats := len(list) - len(slices.Compact(slices.Clone(list)))
			require.LessOrEqual(t, repeats, 1, "only changes, and the loss of the leader")
		}
	})
}

// An observer hears of each change and of nothing else, and a change of the members only once.
func TestOnlyChangesAreReported(t *testing.T) {
	var seen []Transition
	withHand(t, &memory{}, func(h *byHand) {
		appendOf := func(term, commit int, entries ...consensus.Entry) any {
			return consensus.Receive{From: 1, Msg: &consensus.AppendEntriesArgs{Term: term,
				LeaderID: 1, Entries: consensus.EntriesOf(entries...), LeaderCommit: commit}}
		}
		two := consensus.Entry{Term: 1, NoOp: true, Data: []byte{2, 0, 1, 0, 0}}
		for i, step := range []struct {
			batch                  []any
			event                  string
			from, voters, at, logs int
		}{
			{nil, "Make", 1, 3, 0, 0},
			{[]any{appendOf(1, 0)}, "AppendEntries", 0, 0, 0, 1},
			{[]any{appendOf(1, 0, two)}, "AppendEntries", 1, 2, 1, 1},
			{[]any{appendOf(1, 1), appendOf(1, 1)}, "AppendEntries*2", 0, 0, 0, 1},
			{[]any{appendOf(2, 1)}, "AppendEntries", 0, 0, 0, 2},
			{[]any{consensus.Compact{Index: 1}}, "Snapshot", 0, 0, 0, 3},
		} {
			h.do(step.batch...)
			h.do(step.batch...)
			require.Len(t, seen, i+1)
			tr, voters := seen[i], 0
			if tr.Members != nil {
				voters = len(tr.Members.Voters)
			}
			require.Equal(t, []any{step.event, step.from, step.from > 0, step.voters, step.at,
				step.logs},
				[]any{tr.Event, tr.From, tr.Log != nil, voters, tr.MembersAt, h.count("DEBUG")})
		}
		h.now = time.Second
		h.do()
		require.Equal(t, 4, h.count("DEBUG"), "a new role")
		require.Equal(t, []bool{false, false, false}, h.roles, "two terms, and a lost leader")
	}, func(c *Config) { c.Observe = func(tr Transition) { seen = append(seen, tr) } })
}

func TestOnlyAFailedLeaderReportsItsEnd(t *testing.T) {
	for _, leads := range []bool{false, true} {
		for _, err := range []error{nil, errBroken} {
			withHand(t, &memory{}, func(h *byHand) {
				if leads {
					h.lead()
				}
				h.roles = nil
				h.rf.stop(err)
				h.extra.afterLastBatch()
				require.Equal(t, leads && err != nil, len(h.roles) == 1 && !h.roles[0])
			})
		}
	}
}
