package consensus

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"
)

// newFollower returns node 1 of three. Its leader is node 0, in term 1.
func newFollower(t *testing.T, cfg Config) *Node {
	cfg.ID, cfg.Members, cfg.Rand = 1, Servers(3), rand.New(rand.NewPCG(1, 1))
	n, err := New(cfg, Restored{HardState: HardState{VotedFor: nobody}})
	require.NoError(t, err)
	return n
}

// call delivers a request from node 0, and returns the reply.
func call[R Message](n *Node, m Message) R {
	n.Step(n.now, Receive{From: 0, Msg: m, Ref: 1})
	replies := n.Take(false).Replies
	return replies[len(replies)-1].Msg.(R)
}

func heldAppends(n *Node) int { bytes, _ := n.ext.inbound.receiver.Memory(); return bytes }
func heldChunks(n *Node) int  { _, bytes := n.ext.inbound.receiver.Memory(); return bytes }

// TestReorderBufferIsBounded: appends that arrive out of order are held while there is room, and
// refused beyond that, so that the leader retransmits them. The next entry is always accepted.
func TestReorderBufferIsBounded(t *testing.T) {
	n := newFollower(t, Config{MaxInflightBytes: 100})
	send := func(index int, size, offset int, more bool) *AppendEntriesReply {
		return call[*AppendEntriesReply](n, &AppendEntriesArgs{
			Term: 1, LeaderID: 0, PrevLogIndex: index - 1, PrevLogTerm: min(index-1, 1), Seq: 7,
			Entries: EntriesOf(Entry{Term: 1, Data: make([]byte, size)}), Offset: offset,
			More: more,
		})
	}
	require.True(t, send(3, 60, 0, false).Held)
	require.False(t, send(4, 60, 0, false).Held)
	require.True(t, send(3, 60, 0, false).Held, "a duplicate needs no room")
	require.False(t, send(2, 60, 0, true).Held, "a part needs room")
	for offset := 0; offset < 600; offset += 60 {
		r := send(1, 60, offset, true)
		require.True(t, r.Success && r.Held)
		require.Equal(t, offset+60, r.Offset)
	}
	r := send(1, 60, 600, false)
	require.True(t, r.Success)
	require.Equal(t, []int{1, 7}, []int{r.Match, r.Seq})
	require.Equal(t, 3, send(2, 60, 0, false).Match, "including the one that was held")
	require.Zero(t, heldAppends(n))
	require.Len(t, n.log.entry(1).Data, 660)
}

// TestFaultyLeaderIsBounded: a leader that never finishes what it sends can't make a follower
// buffer more than the configured bounds, nor keep it from following a correct one.
func TestFaultyLeaderIsBounded(t *testing.T) {
	const window, transfer, size = 1000, 3000, 100
	n := newFollower(t, Config{MaxInflightBytes: window, MaxTransferBytes: transfer})
	data := make([]byte, size)
	part := func(prev, prevTerm, term, offset int) {
		call[*AppendEntriesReply](n, &AppendEntriesArgs{Term: 1, PrevLogIndex: prev,
			PrevLogTerm: prevTerm, Entries: EntriesOf(Entry{Term: term, Data: data}),
			Offset: offset,
			More:   true})
	}
	chunk := func(index, offset int, data string, done bool) *InstallSnapshotReply {
		return call[*InstallSnapshotReply](n, &InstallSnapshotArgs{Term: 1,
			LastIncludedIndex: index, LastIncludedTerm: 1, Offset: offset, Data: []byte(data),
			Done: done})
	}
	for i := range 1000 {
		part(0, 0, i, 0)         // parts of ever new entries
		part(0, 0, 1000, i*size) // an entry without an end
		part(0, 0, 1000, i*size+1)
		part(i+1, 1, 1, 0) // entries far ahead
		chunk(1000, i*size, string(data), false)
		chunk(1000, i*size+size+1, string(data), false)
	}
	// The data of one entry and one snapshot, and as much again where a slice has grown.
	require.LessOrEqual(t, heldAppends(n)+heldChunks(n), 2*2*(transfer+window))

	require.False(t, chunk(7, 0, "state", true).Installed, "it looks older than the other")
	n.now += DefaultElectionTimeout + 1
	require.True(t, chunk(7, 0, "state", true).Installed)
	early := &AppendEntriesArgs{Term: 1, PrevLogIndex: 8, PrevLogTerm: 1,
		Entries: EntriesOf(Entry{Term: 1, Data: make([]byte, window/2)})}
	require.True(t, call[*AppendEntriesReply](n, early).Held, "the old ones make room")
	next := &AppendEntriesArgs{Term: 1, PrevLogIndex: 7, PrevLogTerm: 1,
		Entries: EntriesOf(Entry{Term: 1})}
	require.Equal(t, 9, call[*AppendEntriesReply](n, next).Match)
}

// TestPartOfKnownEntry: a follower that has an entry says so, whichever part of it is
// retransmitted. It may have crashed before its acknowledgement arrived.
func TestPartOfKnownEntry(t *testing.T) {
	n := newFollower(t, Config{})
	part := &AppendEntriesArgs{Term: 1, Entries: EntriesOf(Entry{Term: 1, Data: []byte("ab")}),
		More: true}
	rest := &AppendEntriesArgs{Term: 1, Entries: EntriesOf(Entry{Term: 1, Data: []byte("cd")}),
		Offset: 2}
	require.Zero(t, call[*AppendEntriesReply](n, part).Match)
	require.Equal(t, 1, call[*AppendEntriesReply](n, rest).Match)
	for _, m := range []Message{part, rest} {
		restarted, err := New(n.cfg,
			Restored{HardState: HardState{n.currentTerm, n.votedFor}, Entries: n.log.list()})
		require.NoError(t, err)
		require.Equal(t, 1, call[*AppendEntriesReply](restarted, m).Match)
		require.Equal(t, "abcd", string(restarted.log.entry(1).Data))
		require.Zero(t, heldAppends(restarted))
	}
}

// TestPartOfHeldEntry: a part of an entry that is held completely does not keep it from the log.
func TestPartOfHeldEntry(t *testing.T) {
	n := newFollower(t, Config{})
	second := AppendEntriesArgs{
		Term: 1, PrevLogIndex: 1, PrevLogTerm: 1,
		Entries: EntriesOf(Entry{Term: 1, Data: []byte("abcd")}),
	}
	part := second
	part.Entries, part.More = EntriesOf(Entry{Term: 1, Data: []byte("ab")}), true
	require.True(t, call[*AppendEntriesReply](n, &second).Held)
	require.True(t, call[*AppendEntriesReply](n, &part).Held)
	first := &AppendEntriesArgs{Term: 1, Entries: EntriesOf(Entry{Term: 1})}
	require.Equal(t, 2, call[*AppendEntriesReply](n, first).Match)
}

// TestIncompleteDataIsDropped: no other leader completes what the leader of an earlier term has
// started to send, and a snapshot that the log has overtaken is useless.
func TestIncompleteDataIsDropped(t *testing.T) {
	chunk := &InstallSnapshotArgs{Term: 1, LastIncludedIndex: 2, LastIncludedTerm: 1,
		Data: []byte("abc")}
	entries := []Entry{{Term: 1}, {Term: 1}}
	for name, m := range map[string]Message{
		"entries": &AppendEntriesArgs{Term: 1, LeaderID: 0, Entries: EntriesOf(entries...),
			LeaderCommit: 2},
		"new term": &RequestVoteArgs{Term: 2, CandidateID: 0, Transfer: true},
	} {
		n := newFollower(t, Config{})
		require.Equal(t, 3, call[*InstallSnapshotReply](n, chunk).Offset)
		early := &AppendEntriesArgs{Term: 1, PrevLogIndex: 9, PrevLogTerm: 1,
			Entries: EntriesOf(entries...)}
		require.True(t, call[*AppendEntriesReply](n, early).Held)
		require.Positive(t, heldChunks(n))
		call[Message](n, m)
		require.Zero(t, heldChunks(n), name)
		if n.currentTerm == 2 {
			require.Zero(t, heldAppends(n))
		}
	}
}

// An append has as many whole entries as fit, and only an entry that fits into none is split.
func TestAppendsAreFilledUpToTheirLimit(t *testing.T) {
	const limit = 2 * (entryOverhead + 10)
	for _, tc := range []struct {
		sizes []int
		want  [][]int
	}{
		{[]int{10, 10, 0}, [][]int{{10, 10}, {0}}},
		{[]int{10, 11}, [][]int{{10}, {11}}},
		{[]int{limit, 0, 0}, [][]int{{limit}, {0, 0}}},
		{[]int{limit + 1, 0}, [][]int{{limit}, {1}, {0}}},
	} {
		c := running(2, 2, Config{MaxBatchBytes: limit})
		var commands []Event
		for _, size := range tc.sizes {
			commands = append(commands, Propose{make([]byte, size)})
		}
		c.step(0, commands...)
		got := make([][]int, len(c.inflight))
		for i, p := range c.inflight {
			for _, e := range p.msg.(*AppendEntriesArgs).Entries.All() {
				got[i] = append(got[i], len(e.Data))
			}
		}
		require.Equal(t, tc.want, got)
	}
}

// In whatever order appends and parts arrive, the last one completes the log, and its own reply
// says so. The requests stay as they are, since the network may deliver them again.
func TestAppendsAreUsedInAnyOrder(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	for range 50 {
		c := running(2, 2, Config{MaxBatchBytes: 2})
		want := []string{"bcdef", "g", "", "hij"}
		for _, data := range want {
			c.step(0, Propose{[]byte(data)})
		}
		sent := c.pick(func(packet) bool { return true })
		r.Shuffle(len(sent), func(i, j int) { sent[i], sent[j] = sent[j], sent[i] })
		var reply *AppendEntriesReply
		for _, p := range sent {
			m := p.msg.(*AppendEntriesArgs)
			c.deliver(p)
			reply = c.pick(func(packet) bool { return true })[0].msg.(*AppendEntriesReply)
			require.True(t, reply.Held || reply.Match > m.PrevLogIndex)
		}
		require.Equal(t, 1+len(want), reply.Match)
		for i, data := range want {
			e, _ := c.hosts[1].node.Entry(2 + i)
			require.Equal(t, data, string(e.Data))
		}
		for _, p := range sent {
			require.LessOrEqual(t, len(p.msg.(*AppendEntriesArgs).Entries.First().Data), 2)
		}
	}
}
