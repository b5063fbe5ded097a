package consensus

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/raft/consensus/internal/flow"
)

// TestStaleSuccessWhileProbing: a delayed reply that confirms an earlier part of the log does not
// cause the latest probe to be sent again.
func TestStaleSuccessWhileProbing(t *testing.T) {
	n := newFollower(t, Config{})
	p := &progress{nextIndex: 10}
	n.connect(p)
	seq := p.link.sender.Send(0, flow.Span{From: flow.After(9), To: flow.After(12)}, 30)
	p.matchIndex = 5
	n.followProgress(p, true)
	require.Equal(t, probing, p.link.state)
	require.Equal(t, flow.After(12), p.link.sender.First())
	request := p.link.answered(1, seq)
	p.matchIndex, p.nextIndex = 12, 13
	n.followProgress(p, true)
	p.link.sender.Delivered(request, true, flow.After(12))
	require.Equal(t, replicating, p.link.state)
	require.Equal(t, flow.After(12), p.link.sender.First())
}

// TestTail: a leader retains the compacted entries that a follower still needs, unless they are
// larger than the snapshot and TailBytes.
func TestTail(t *testing.T) {
	for size, retained := range map[int]bool{100: true, 300: false} {
		c := newCluster(3, Config{TailBytes: 500})
		c.boot()
		c.timeout(0)
		c.settle()
		c.step(0, Propose{[]byte("a")})
		c.run(DefaultHeartbeat)
		c.step(0, Propose{make([]byte, size)}, Propose{make([]byte, size)})
		c.pick(func(p packet) bool { return p.to == 2 }) // lost, but not detected yet
		c.settle()
		c.step(0, Compact{3, []byte("snapshot")})
		n := c.hosts[0].node
		require.Equal(t, retained, n.tailStart() == 1, "%d bytes", 2*size)
		require.Equal(t, 3, n.Status().SnapshotIndex)
		_, ok := n.Entry(2)
		require.False(t, ok, "callers don't see the tail")
		c.run(2 * DefaultElectionTimeout)
		require.Equal(t, 3, c.hosts[2].node.Status().CommitIndex)
		require.Equal(t, !retained, c.hosts[2].node.Status().SnapshotIndex == 3)
	}
}
