package consensus

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// leadsWriting returns a cluster of three whose first server leads, and is writing its first
// entry.
func leadsWriting(t *testing.T) (*cluster, *Node, Written) {
	c := newCluster(3, Config{MaxInflightBytes: 100})
	c.boot()
	c.timeout(0)
	c.settle()
	leader := c.hosts[0]
	leader.slow = true
	c.step(0, Propose{[]byte("a")})
	require.NotNil(t, leader.writing)
	return c, leader.node, leader.writing.Written
}

// A write counts only for the log that it has written. The leader of term 1 is replaced, and then
// leads term 3 with another entry at the same index: that the first one is durable says nothing
// about the second.
func TestWriteOfEarlierTerm(t *testing.T) {
	c, node, old := leadsWriting(t)
	c.inflight = nil
	c.cut[0] = true
	c.timeout(1)
	c.settle()
	c.timeout(1)
	c.settle()
	c.step(1, Propose{[]byte("b")})
	c.settle()
	require.Equal(t, Leader, c.hosts[1].node.role)
	delete(c.cut, 0)
	c.run(DefaultElectionTimeout)
	require.Equal(t, Follower, node.role)
	require.Equal(t, 2, node.log.term(1))

	c.cut[1] = true
	c.now += 2 * DefaultElectionTimeout
	c.timeout(0)
	c.settle()
	require.Equal(t, Leader, node.role)
	c.step(0, Propose{[]byte("c")})
	require.Positive(t, node.Status().Unwritten)
	node.Step(c.now, Written{old.Term, node.log.lastIndex()})
	require.Positive(t, node.Status().Unwritten, "an earlier write was counted")
	c.written(0)
	require.Zero(t, node.Status().Unwritten)
}

// A disk that falls too far behind stops the leader, which would otherwise promise ever more.
func TestBacklogIsBounded(t *testing.T) {
	_, node, _ := leadsWriting(t)
	for range 2 {
		node.Step(node.now, Propose{make([]byte, 36)})
		out := node.Take(true)
		require.True(t, out.Parallel)
		require.Zero(t, out.Entries, "there is one write at a time")
		require.NotEmpty(t, out.Messages)
	}
	node.Step(node.now, Propose{make([]byte, 36)})
	out := node.Take(true)
	require.False(t, out.Parallel)
	require.Equal(t, 3, out.Entries.Count)
}
