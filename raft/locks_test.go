package raft

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/raft/consensus"
	"6.824/raft/internal/locktest"
)

// A copy of a disk in memory stands for a crash, so it must have all of a write or nothing.
func TestWritesToMemoryAreAtomic(t *testing.T) {
	for after, write := range map[string]func(*memory) error{
		"ab old": func(m *memory) error { return m.Append([]byte("b")) },
		"cd new": func(m *memory) error { return m.Replace([]byte("cd"), []byte("new")) },
	} {
		for _, writeFirst := range []bool{false, true} {
			var m, c memory
			require.NoError(t, m.Replace([]byte("a"), []byte("old")))
			first, second := func() { m.copyTo(&c) }, func() { _ = write(&m) }
			if writeFirst {
				first, second = second, first
			}
			locktest.Interrupt(&m.mu, first, second)
			require.Contains(t, []string{"a old", after},
				string(c.State())+" "+string(c.Snapshot()))
			require.Len(t, c.State(), c.StateSize())
		}
	}
}

func TestKilledPeerStaysKilled(t *testing.T) {
	d := stillLoop(t, MakePersister(), quiet)
	d.node.Step(0, heartbeat(1))
	locktest.Interrupt(&d.rf.mu, d.publish, d.rf.Kill)
	require.Equal(t, -1, d.rf.Status().Leader)
	d.rf.beginPeriod()
	require.ErrorIs(t, d.rf.unavailable(), ErrKilled)
	require.Nil(t, d.rf.period.Load().lend())
}

func TestWaiterLentAtTheEndOfAPeriodIsWoken(t *testing.T) {
	var w *waiter
	p := new(period)
	locktest.Interrupt(&p.mu, p.end, func() { w = p.lend() })
	require.True(t, w == nil || len(w.wake) == 1)
}

func TestMembersComeWithTheirIndex(t *testing.T) {
	d := stillLoop(t, MakePersister(), quiet)
	d.node.Step(0, consensus.Receive{From: 1, Msg: &consensus.AppendEntriesArgs{Term: 1,
		Entries: consensus.EntriesOf(
			consensus.Entry{Term: 1, NoOp: true, Data: []byte{2, 0, 1, 0, 0}})}})
	var members Members
	var index int
	locktest.Interrupt(&d.rf.mu, func() { members, index = d.rf.Members() }, d.publish)
	require.Len(t, members.Voters, 3-index)
}

func TestApplierLosesNothingThatIsAddedWhileItTakes(t *testing.T) {
	for _, addFirst := range []bool{false, true} {
		a := newApplier(nil)
		var taken []consensus.Apply
		first, second := func() { a.take(); taken = a.batch }, func() { a.add(noOps(1, 2)) }
		if addFirst {
			first, second = second, first
		}
		locktest.Interrupt(&a.mu, first, second)
		require.Equal(t, noOps(1, 2), append(taken, a.queue...))
	}
}

func TestSnapshotReplacesTheQueueAtOnce(t *testing.T) {
	a, snapshot := newApplier(nil), []consensus.Apply{{LastIndex: 9, Snapshot: []byte{}}}
	a.add(noOps(1, 2))
	var taken []consensus.Apply
	locktest.Interrupt(&a.mu, func() { a.add(snapshot) }, func() { a.take(); taken = a.batch })
	require.Contains(t, [][]consensus.Apply{snapshot, noOps(1, 2)}, taken)
}
