package raft

import (
	"bytes"
	"fmt"
	"io"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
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

func (s *faultyStorage) Stage(offset int, b []byte) error {
	return s.unless("Stage", func() error { return s.memory.Stage(offset, b) })
}

func (s *faultyStorage) Promote(state []byte) error {
	return s.unless("Promote", func() error { return s.memory.Promote(state) })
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
		false: {"Stage", "Promote"}, true: {"Spool", "Write", "Sync", "Promote"},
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
