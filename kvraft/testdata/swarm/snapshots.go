package swarm

import (
	"hash/crc32"

	"github.com/stretchr/testify/assert"

	"6.824/raft"
)

// eventSnapshot is that a server has a new snapshot.
const eventSnapshot = "snapshot"

// A snapshotID names snapshots of a service that must be equal.
type snapshotID struct {
	index  int
	header [3]byte // has the version of their format
}

// A snapshotSum is the checksum of a snapshot, and the first server that had it.
type snapshotSum struct {
	crc    uint32
	server string
}

// watchSnapshots checks each new snapshot of a server, and signals it for aimed faults.
func (p Peer) watchSnapshots(c *raft.Config) {
	observe, latest := c.Observe, -1
	c.Observe = func(t raft.Transition) {
		observe(t)
		if latest >= 0 && t.SnapshotIndex > latest && p.Process.Alive() {
			p.checkSnapshot(t.SnapshotIndex)
			p.run.Signal(eventSnapshot, p.Process.Name())
		}
		latest = t.SnapshotIndex
	}
}

// checkSnapshot requires that all servers have the same state at an index. So a wrong snapshot is
// found even if no server restarts from it.
func (p Peer) checkSnapshot(index int) {
	snapshot := p.Persister.ReadSnapshot()
	id := snapshotID{index: index}
	copy(id.header[:], snapshot)
	own := snapshotSum{crc32.ChecksumIEEE(snapshot), p.Process.Name()}
	v := p.service
	v.mu.Lock()
	defer v.mu.Unlock()
	first, known := v.snapshots[id]
	if !known {
		v.snapshots[id] = own
		return
	}
	assert.Equal(p.run, first.crc, own.crc, "the snapshots of %s and %s at index %d differ",
		first.server, own.server, index)
}
