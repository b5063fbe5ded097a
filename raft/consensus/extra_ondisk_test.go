package consensus

import (
	"bytes"
	"io"
	"testing"

	"github.com/stretchr/testify/require"
)

// onDisk is a follower with Config.SnapshotsOnDisk.
type onDisk struct{ *Node }

func (n onDisk) step(ev Event) Output {
	n.Step(n.now, ev)
	return *n.Take(false)
}

func (n onDisk) chunk(index, offset int, data string, done bool) Output {
	return n.step(Receive{Ref: 1, Msg: &InstallSnapshotArgs{Term: 1, LastIncludedIndex: index,
		LastIncludedTerm: 1, Offset: offset, Data: []byte(data), Done: done}})
}

func TestLastChunkIsAnsweredAfterTheSave(t *testing.T) {
	n := onDisk{newFollower(t, Config{SnapshotsOnDisk: true})}
	out := n.chunk(5, 0, "abc", false)
	require.Equal(t, &InstallSnapshotReply{Term: 1, LastIncludedIndex: 5, Offset: 3, Held: true},
		out.Replies[0].Msg)
	require.Nil(t, out.Save)
	in := n.chunk(5, 3, "def", true).Save
	for _, out := range []Output{n.chunk(5, 3, "def", true), n.chunk(5, 0, "abc", false)} {
		require.Same(t, in, out.Save, "a busy driver may have ignored it")
		require.Empty(t, out.Replies)
		require.Len(t, out.Deferred, 1)
	}
	out = n.chunk(4, 0, "older", true)
	require.Nil(t, out.Save)
	require.Equal(t, &InstallSnapshotReply{Term: 1, LastIncludedIndex: 4}, out.Replies[0].Msg)
	require.Zero(t, heldChunks(n.Node))

	out = n.step(in.Saved())
	require.Equal(t, &Snapshot{Index: 5, Term: 1, Data: []byte("abcdef")}, out.Snapshot)
	require.Nil(t, n.log.snapshot, "the snapshot stays in memory")
	require.Nil(t, n.ext.inbound.saving, "its chunks stay in memory")
	require.True(t, n.chunk(5, 3, "def", true).Replies[0].Msg.(*InstallSnapshotReply).Installed)
}

func TestSavedSnapshotIsInstalledOnlyIfItIsStillNeeded(t *testing.T) {
	commit := func(count int) func(onDisk) {
		entries := []Entry{{Term: 1}, {Term: 1}}[:count]
		return func(n onDisk) {
			n.step(Receive{Msg: &AppendEntriesArgs{Term: 1, Entries: EntriesOf(entries...),
				LeaderCommit: count}})
		}
	}
	for name, tc := range map[string]struct {
		meanwhile func(onDisk)
		installed bool
	}{
		"the log is still behind": {commit(1), true},
		"an empty event":          {func(n onDisk) { n.step(Saved{}) }, true},
		"the log has caught up":   {commit(2), false},
		"a newer snapshot":        {func(n onDisk) { n.chunk(3, 0, "newer", false) }, false},
		"a later term": {func(n onDisk) {
			n.step(Receive{Msg: &TimeoutNowReply{Term: 2}})
		}, false},
		"a campaign": {func(n onDisk) { n.Step(n.Deadline(), Tick{}) }, false},
	} {
		n := onDisk{newFollower(t, Config{SnapshotsOnDisk: true})}
		require.Nil(t, n.step(Saved{}).Snapshot)
		in := n.chunk(2, 0, "state", true).Save
		tc.meanwhile(n)
		require.Equal(t, tc.installed, n.step(in.Saved()).Snapshot != nil, name)
	}
}

func TestIncomingStopsAtTheFirstError(t *testing.T) {
	in := &Incoming{parts: [][]byte{[]byte("ab"), []byte("cd")}}
	var all bytes.Buffer
	written, err := in.WriteTo(&all)
	require.NoError(t, err)
	require.Equal(t, "abcd", all.String())
	require.EqualValues(t, 4, written)
	r, closed := io.Pipe()
	require.NoError(t, r.Close())
	_, err = in.WriteTo(closed)
	require.ErrorIs(t, err, io.ErrClosedPipe)
}

// A snapshot stays in memory as long as it is being sent, so it is loaded only for a peer that
// needs it and answers.
func TestSnapshotIsLoadedOnlyForAPeerThatCanUseIt(t *testing.T) {
	c := running(3, 3, Config{SnapshotsOnDisk: true})
	n, loads := c.hosts[0].node, 0
	c.seen = func(_ int, _ Status, out *Output) {
		if out.Load != nil {
			require.Equal(t, Snapshot{Index: n.log.snapshotIndex, Term: 1}, *out.Load)
			loads++
		}
	}
	sending := func(index int) (indexes [3]int) {
		c.step(0, Loaded{Snapshot{Index: index, Term: 1, Data: []byte("state")}})
		for _, p := range n.lead.peers {
			if p.link.snapshot != nil {
				indexes[p.id] = p.link.snapshot.Index
			}
		}
		return indexes
	}
	c.cut[2] = true
	for range 3 {
		c.step(0, Propose{})
	}
	c.run(2 * DefaultElectionTimeout)
	c.step(0, CompactSaved{Index: 4})
	require.Zero(t, sending(4), "the peer is down")
	require.Zero(t, loads)

	clear(c.cut)
	c.run(2 * DefaultHeartbeat)
	require.Positive(t, loads)
	require.Zero(t, sending(1), "the peer has that much")
	require.Equal(t, [3]int{2: 2}, sending(2), "an older snapshot is better than none")
	require.Equal(t, [3]int{2: 2}, sending(4), "its first chunk is on its way")
}
