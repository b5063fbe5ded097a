package raft

import (
	"bytes"
	"fmt"
	"io"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/raft/consensus"
)

// faultyStorage fails once, in the step of a snapshot that next names.
type faultyStorage struct {
	memory
	next   atomic.Value
	spools atomic.Int32 // that are neither promoted nor discarded
}

func (s *faultyStorage) unless(step string, do func() error) error {
	if s.next.CompareAndSwap(step, "") {
		return errBroken
	}
	return do()
}

func (s *faultyStorage) Replace(state, snapshot []byte) error {
	return s.unless("Replace", func() error { return s.memory.Replace(state, snapshot) })
}

func (s *faultyStorage) Snapshot() []byte {
	b := bytes.Clone(s.memory.Snapshot())
	if s.next.CompareAndSwap("Snapshot", "") {
		b[0] ^= 1
	}
	return b
}

type faultySpooler struct{ *faultyStorage }

func (s faultySpooler) Spool() (Spool, error) {
	err := s.unless("Spool", func() error { s.spools.Add(1); return nil })
	return &faultySpool{disk: s.faultyStorage}, err
}

type faultySpool struct {
	disk *faultyStorage
	data []byte
}

func (s *faultySpool) Write(b []byte) (n int, err error) {
	err = s.disk.unless("Write", func() error {
		s.data, n = append(s.data, b...), len(b)
		return nil
	})
	return n, err
}

func (s *faultySpool) Sync() error { return s.disk.unless("Sync", func() error { return nil }) }
func (s *faultySpool) Discard()    { s.disk.spools.Add(-1) }

func (s *faultySpool) Promote(state []byte) error {
	s.Discard()
	return s.disk.unless("Promote", func() error { return s.disk.Replace(state, s.data) })
}

// withFaultyDisks calls f with three running peers, and their disks by ID.
func withFaultyDisks(t *testing.T, spooling bool, f func(*testing.T, *cluster, []*faultyStorage)) {
	inBubble(t, 3, func(t *testing.T, c *cluster) {
		disks := []*faultyStorage{{}, {}, {}}
		for id, n := range c.nodes {
			if n.ps = NewPersister(disks[id]); spooling {
				n.ps = NewPersister(faultySpooler{disks[id]})
			}
		}
		c.startAll()
		f(t, c, disks)
	})
}

// leaveBehind crashes a peer, and makes the others replace entries that it lacks by a snapshot.
func (c *cluster) leaveBehind(behind *testNode) {
	c.commit("first")
	behind.crash()
	index := c.commit("compacted")
	for _, n := range c.nodes {
		if n != behind {
			n.Snapshot(index, []byte("the snapshot"))
			n.crash() // or it keeps the entries in memory
			n.start()
		}
	}
	c.commit("later")
}

// requireRecovers checks that a peer stops with the disk's error, that its disk has no part of the
// snapshot, and that it works after a restart.
func (c *cluster) requireRecovers(n *testNode, disk *faultyStorage) {
	c.t.Helper()
	c.requireStops(n, errBroken)
	require.Zero(c.t, disk.spools.Load(), "each spool ends once")
	require.Zero(c.t, requireWholeState(c.t, n.ps).SnapshotIndex)
	require.Empty(c.t, disk.Snapshot())
	n.crash()
	n.start()
	c.commit("after the restart")
}

func TestPeerStopsIfItCannotSaveItsSnapshot(t *testing.T) {
	for spooling, steps := range map[bool][]string{
		false: {"Replace"}, true: {"Spool", "Write", "Sync", "Promote"},
	} {
		for _, step := range steps {
			t.Run(fmt.Sprint(step, "/spooling=", spooling), func(t *testing.T) {
				withFaultyDisks(t, spooling, func(t *testing.T, c *cluster, d []*faultyStorage) {
					index := c.commit("x")
					d[0].next.Store(step)
					require.NoError(t, c.nodes[0].WriteSnapshot(index, 0, func(w io.Writer) error {
						for range 2 {
							_, _ = w.Write(make([]byte, 64<<10)) // a careless service
						}
						return nil
					}))
					c.requireRecovers(c.nodes[0], d[0])
				})
			})
		}
	}
}

func TestFollowerStopsIfItCannotSaveItsLeadersSnapshot(t *testing.T) {
	for _, step := range []string{"Spool", "Write", "Sync", "Promote"} {
		t.Run(step, func(t *testing.T) {
			withFaultyDisks(t, true, func(t *testing.T, c *cluster, disks []*faultyStorage) {
				c.leaveBehind(c.nodes[0])
				disks[0].next.Store(step)
				c.nodes[0].start()
				c.requireRecovers(c.nodes[0], disks[0])
			})
		})
	}
}

func TestLeaderStopsInsteadOfSendingARottenSnapshot(t *testing.T) {
	withFaultyDisks(t, true, func(t *testing.T, c *cluster, disks []*faultyStorage) {
		behind := c.nodes[0]
		c.leaveBehind(behind)
		leader := c.leader()
		disks[leader.id].next.Store("Snapshot")
		behind.start()
		time.Sleep(2 * time.Second)
		require.ErrorContains(t, leader.Err(), "the disk failed")
		c.commit("from the next leader", leader)
		require.Equal(t, "the snapshot", string(disks[0].Snapshot()))
	})
}

// A peer could not restart from a snapshot beyond its limit, whatever size the service announces.
func TestSnapshotBeyondTheLimitIsNotSaved(t *testing.T) {
	const limit = 100
	for _, spooling := range []bool{false, true} {
		withFaultyDisks(t, spooling, func(t *testing.T, c *cluster, disks []*faultyStorage) {
			n := c.nodes[0]
			n.crash()
			n.change = func(c *Config) { c.MaxSnapshotBytes = limit }
			n.start()
			index := c.commit("x")
			save := func(announced, size int) (saved int) {
				require.NoError(t, n.WriteSnapshot(index, announced, func(w io.Writer) error {
					require.LessOrEqual(t, announced, limit, "it is encoded in vain")
					_, err := w.Write(make([]byte, size))
					return err
				}))
				require.NoError(t, n.Err())
				require.Zero(t, disks[0].spools.Load())
				return disks[0].SnapshotSize()
			}
			require.Zero(t, save(limit+1, limit+1))
			require.Zero(t, save(1, limit+1))
			require.Equal(t, limit, save(limit, limit))
		})
	}
}

// slowSpooler takes a second for each spool, and for each read of the snapshot.
type slowSpooler struct {
	faultySpooler
	begun, reads atomic.Int32
}

func (s *slowSpooler) Spool() (Spool, error) {
	s.begun.Add(1)
	time.Sleep(time.Second)
	return s.faultySpooler.Spool()
}

func (s *slowSpooler) Snapshot() []byte {
	s.reads.Add(1)
	time.Sleep(time.Second)
	return s.faultySpooler.Snapshot()
}

func withSpooler(t *testing.T, f func(*byHand, *slowSpooler)) {
	disk := &slowSpooler{faultySpooler: faultySpooler{&faultyStorage{}}}
	withHand(t, disk, func(h *byHand) {
		disk.reads.Store(0)
		f(h, disk)
	})
}

func TestOneSaveRunsAndOnlyTheLatestRequestWaits(t *testing.T) {
	withSpooler(t, func(h *byHand, disk *slowSpooler) {
		for index := 1; index <= 2; index++ {
			install := consensus.Receive{From: 1, Msg: &consensus.InstallSnapshotArgs{Term: 1,
				LeaderID: 1, LastIncludedIndex: index, LastIncludedTerm: 1, Done: true}}
			first := h.do(install)[0]
			require.False(t, first.answered())
			ws := h.do(heartbeat(1), install)
			require.True(t, first.answered() && first.reply == nil && ws[0].answered())
			require.False(t, ws[1].answered())
			h.after(time.Second)
			require.True(t, ws[1].reply.(*consensus.InstallSnapshotReply).Installed)
			require.True(t, ws[1].answered())
			require.EqualValues(t, index, disk.begun.Load())
			require.Equal(t, spools{d: h.driver}, h.extra.spools)
		}
		h.do(saveEnded{}) // no request waits
		require.Zero(t, disk.spools.Load())
	})
}

// A load that has read a newer snapshot than it was asked for finds no damage.
func TestOneLoadRunsAndMayBeOvertaken(t *testing.T) {
	withSpooler(t, func(h *byHand, disk *slowSpooler) {
		h.lead()
		compact := func(index int) {
			h.do(consensus.Propose{})
			h.acknowledge()
			go h.rf.Snapshot(index, fmt.Append(nil, "state ", index))
			h.after(time.Second)
			require.Equal(t, index, h.rf.Status().SnapshotIndex)
		}
		compact(1)
		load := consensus.Output{Load: &consensus.Snapshot{Index: 1}}
		go h.rf.load(*load.Load, h.journal.Base())
		h.after(time.Second)
		old := h.journal.Base()
		compact(2)
		go h.rf.load(*load.Load, old)
		h.after(time.Second)
		require.NoError(t, h.rf.Err())

		load.Load.Index = 2
		for loads := 3; loads <= 4; loads++ {
			h.extra.spools.start(&load)
			h.extra.spools.start(&load)
			h.after(time.Second)
			require.EqualValues(t, loads, disk.reads.Load())
		}
	})
}

// Of the driver and a caller that has stopped waiting, exactly one ends a spool.
func TestAbandonedSpoolIsNotUsed(t *testing.T) {
	withSpooler(t, func(h *byHand, disk *slowSpooler) {
		h.lead()
		h.do(consensus.Propose{})
		h.acknowledge()
		spool, err := disk.Spool()
		require.NoError(t, err)
		s := &spoolWriter{spool: spool}
		require.True(t, s.claim())
		require.True(t, h.do(spoolOffer{consensus.CompactSaved{Index: 1}, s})[0].answered())
		require.Zero(t, h.rf.Status().SnapshotIndex)
		require.EqualValues(t, 1, disk.spools.Load())
	})
}

// The caller returns nil only because the peer has stopped, so it must have stopped by then.
func TestPeerHasStoppedWhenAFailedSpoolReturns(t *testing.T) {
	for _, step := range []string{"Spool", "Write", "Sync"} {
		withSpooler(t, func(h *byHand, disk *slowSpooler) {
			disk.next.Store(step)
			require.ErrorIs(t, h.rf.spool(func(w io.Writer) error {
				_, err := w.Write([]byte("state"))
				return err
			}, nil), errBroken, step)
		})
	}
}
