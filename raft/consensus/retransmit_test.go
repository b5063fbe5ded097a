package consensus

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// newLossyCluster returns a cluster of three whose leader, 0, has sent five appends to 2 that are
// lost. The leader's next heartbeat is due in 45 ms.
func newLossyCluster(t *testing.T) (c *cluster, lost []packet) {
	c = newCluster(3, Config{})
	c.boot()
	c.timeout(0)
	c.settle()
	c.run(50 * time.Millisecond)
	for i := range 5 {
		c.now += time.Millisecond
		c.step(0, Propose{[]byte{byte(i)}})
	}
	lost = c.pick(entriesFor2)
	require.Len(t, lost, 5)
	return c, lost
}

func entriesFor2(p packet) bool {
	m, ok := p.msg.(*AppendEntriesArgs)
	return ok && p.to == 2 && m.Entries.Count > 0
}

// TestRetransmitAfterFailures: when several requests fail together, the leader retransmits one of
// them at once and not with the next heartbeat, and the others as soon as that is answered.
func TestRetransmitAfterFailures(t *testing.T) {
	c, lost := newLossyCluster(t)
	for _, p := range lost {
		c.step(0, RequestFailed{2, p.msg})
	}
	retries := c.pick(entriesFor2)
	require.Len(t, retries, 1)
	c.deliver(retries[0])
	c.settle()
	require.Equal(t, 5, c.hosts[2].node.Status().LastIndex)
}

// TestRetransmitAfterTimeout: the same for messages that time out. A peer that stays silent is
// sent at most one message with entries per heartbeat interval.
func TestRetransmitAfterTimeout(t *testing.T) {
	c, lost := newLossyCluster(t)
	first := c.now - 4*time.Millisecond
	var retries []time.Duration
	c.seen = func(_ int, _ Status, out *Output) {
		for _, m := range out.Messages {
			if entriesFor2(packet{to: m.To, msg: m.Msg}) {
				retries = append(retries, c.now)
			}
		}
	}
	c.cut[2] = true
	c.run(time.Second)
	require.Equal(t, first+DefaultHeartbeat, retries[0], "the least timeout")
	require.LessOrEqual(t, len(retries), 10)
	require.Len(t, lost, 5)
	clear(c.cut)
	c.run(DefaultHeartbeat)
	require.Equal(t, 5, c.hosts[2].node.Status().LastIndex)
}

// Each term has its own sequence numbers, so only the failure of a request of this term counts.
func TestOnlyAFailureOfThisTermIsRetransmitted(t *testing.T) {
	for term := range 3 {
		for _, to := range []int{2, 7} {
			for _, chunk := range []bool{false, true} {
				c, lost := newLossyCluster(t)
				seq := lost[0].msg.(*AppendEntriesArgs).Seq
				var m Message = &AppendEntriesArgs{Term: term, Seq: seq}
				if chunk {
					m = &InstallSnapshotArgs{Term: term, Seq: seq}
				}
				c.step(0, RequestFailed{to, m})
				require.Equal(t, term == 1 && to == 2, len(c.pick(entriesFor2)) > 0, "%+v", m)
			}
		}
	}
}

// A follower that restarts loses the appends that it has held, and is sent them again.
func TestDiscardedAppendsAreRetransmitted(t *testing.T) {
	c, lost := newLossyCluster(t)
	c.inflight = lost[1:]
	c.settle()
	c.start(2)
	c.deliver(lost[0])
	c.settle()
	require.Equal(t, 5, c.hosts[2].node.Status().LastIndex)
}

// A chunk that its reply does not report as held is sent again at once, unless the reply is about
// another snapshot.
func TestRefusedChunkIsRetransmitted(t *testing.T) {
	for index := range 3 {
		c := newCluster(3, Config{SnapshotChunk: 1})
		c.cut[2] = true
		c.boot()
		c.timeout(0)
		c.settle()
		c.step(0, Propose{})
		c.settle()
		c.step(0, Compact{1, []byte("ab")})
		isChunk := func(p packet) bool { _, ok := p.msg.(*InstallSnapshotArgs); return ok }
		seq := c.pick(isChunk)[0].msg.(*InstallSnapshotArgs).Seq
		c.step(0, Receive{From: 2,
			Msg: &InstallSnapshotReply{Term: 1, LastIncludedIndex: index, Seq: seq}})
		require.Equal(t, index == 1, len(c.pick(isChunk)) > 0)
	}
}

// An append that the follower had no room for is sent again at once, and one that it holds is not.
func TestRefusedAppendIsRetransmitted(t *testing.T) {
	for _, held := range []bool{false, true} {
		c, lost := newLossyCluster(t)
		c.step(0, Receive{From: 2, Msg: &AppendEntriesReply{Term: 1, Held: held, PrevLogIndex: 1,
			ConflictIndex: 1, Seq: lost[1].msg.(*AppendEntriesArgs).Seq}})
		again := slices.ContainsFunc(c.pick(entriesFor2),
			func(p packet) bool { return p.msg.(*AppendEntriesArgs).PrevLogIndex == 1 })
		require.Equal(t, !held, again)
	}
}

// On a busy machine, the last append of a burst may overtake all others. If each of those were
// sent again by itself, the course's TestCount would see too many RPCs.
func TestOvertakenAppendsAreRetransmittedTogether(t *testing.T) {
	c, late := newLossyCluster(t)
	c.deliver(late[4])
	for _, reply := range c.pick(func(p packet) bool { return p.to == 0 }) {
		c.deliver(reply)
	}
	retries := c.pick(entriesFor2)
	require.Equal(t, 1, len(retries))
	c.deliver(retries[0])
	require.Equal(t, 5, c.hosts[2].node.Status().LastIndex)
}
