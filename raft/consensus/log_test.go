package consensus

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"sort"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestSnapshotSupersedesUnwrittenEntries: an append and a snapshot that replaces it share one
// output, which has only the snapshot.
func TestSnapshotSupersedesUnwrittenEntries(t *testing.T) {
	n, err := New(Config{ID: 0, Members: Servers(3), Rand: rand.New(rand.NewPCG(1, 1))},
		Restored{HardState: HardState{VotedFor: nobody}})
	require.NoError(t, err)
	n.Step(0, Receive{From: 1, Msg: &AppendEntriesArgs{Term: 1, LeaderID: 1,
		Entries: EntriesOf(Entry{Term: 1}, Entry{Term: 1}, Entry{Term: 1})}})
	n.Step(0, Receive{From: 2, Msg: &InstallSnapshotArgs{Term: 2, LeaderID: 2,
		LastIncludedIndex: 2, LastIncludedTerm: 2, Data: []byte("s"), Done: true}})
	out := n.Take(false)
	require.Equal(t, &Snapshot{Index: 2, Term: 2, Data: []byte("s")}, out.Snapshot)
	require.Zero(t, out.Entries)
	require.Zero(t, out.First)
	require.Equal(t, 2, n.Status().LastIndex)
}

// A log behaves like a list of terms, and never changes entries that it has handed out.
func TestLogIsAList(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	var l log
	terms, changed := []int{0}, 0 // by index, compacted ones included
	for range 2000 {
		last := len(terms) - 1
		shared := l.slice(l.snapshotIndex+1, last)
		copied := slices.Clone(shared.Encoded)
		index := l.snapshotIndex + 1 + r.IntN(last-l.snapshotIndex+1)
		switch r.IntN(6) {
		case 0:
			l.changed, l.unwritten, changed = 0, 0, 0
		case 1:
			term := terms[last] + 1
			if index <= last && r.IntN(4) > 0 {
				term = terms[index]
			} else {
				terms = append(terms[:index], term)
			}
			l.compact(index, term, nil)
			if changed > 0 {
				changed = max(changed, index+1)
			}
			if changed >= len(terms) {
				changed = 0
			}
		default:
			index = max(index, last-1)
			terms = terms[:index]
			var entries []Entry
			for range r.IntN(5) {
				terms = append(terms, max(terms[len(terms)-1]+r.IntN(2), 1))
				entries = append(entries, Entry{Term: terms[len(terms)-1]})
			}
			l.replaceFrom(index, EntriesOf(entries...))
			changed = min(cmp.Or(changed, index), index)
		}
		require.Equal(t, copied, shared.Encoded, "a message has changed")
		require.Equal(t, []int{len(terms) - 1, changed, changed, -1, -1}, []int{l.lastIndex(),
			l.changed, l.unwritten, l.term(l.snapshotIndex - 1), l.term(len(terms))})
		i := l.snapshotIndex + r.IntN(len(terms)-l.snapshotIndex)
		term := terms[i]
		require.Equal(t, term, l.term(i))
		require.Equal(t, i <= l.snapshotIndex, l.Has(i, term+1))
		require.Equal(t, sort.SearchInts(terms, term+1)-1, l.lastOf(term))
		require.Zero(t, l.lastOf(l.lastTerm()+1))
		if i > l.snapshotIndex {
			require.Equal(t, max(slices.Index(terms, term), l.snapshotIndex+1), l.firstOf(i))
		}
	}
}

func TestEntryIsOnlyWhatFollowsTheSnapshot(t *testing.T) {
	c := running(1, 1, Config{})
	c.step(0, Propose{[]byte("b")}, Propose{[]byte("c")})
	c.step(0, Compact{1, nil})
	for index, want := range []string{"", "", "b", "c", ""} {
		e, ok := c.hosts[0].node.Entry(index)
		require.Equal(t, want, string(e.Data))
		require.Equal(t, want != "", ok)
	}
	c.start(0)
	require.NotNil(t, c.hosts[0].applied[0].Snapshot, "an empty snapshot is a snapshot")
}

// An output that is recycled lends its memory, but neither its content nor the memory of a burst.
func TestRecycledOutputIsEmptyAndBounded(t *testing.T) {
	for size, kept := range map[int]int{4096: 4096, 4097: 0} {
		n, used := newFollower(t, Config{}), make([]Apply, 1, size)
		used[0].Entries = EntriesOf(Entry{})
		n.Recycle(&Output{Apply: used})
		n.Take(false)
		next := n.Take(false).Apply
		require.Empty(t, next)
		require.Equal(t, kept, cap(next))
		require.True(t, kept == 0 || used[0].Entries.Encoded == nil, "it keeps a command alive")
		require.Zero(t, cap(n.Take(false).Apply), "two outputs share memory")
	}
}
