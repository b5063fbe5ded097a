package rsmtest

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
)

// Markers find the copies of shards that groups keep after they have handed them over. Each shard
// gets a text of its own before anything moves, and loses it when everything has moved. A snapshot
// that is taken later and still has such a text has an old copy of the shard.
//
// That needs no knowledge of the format, as long as values are stored as they are. Markers say
// nothing about other snapshots, nor about a store that deletes no shard at all.
type Markers struct {
	World        *sim.World
	Groups       []*Replicas // the first one has all shards at first
	MaxRaftState int
	Keys         []string // one of each shard, which no other client uses
	// Put writes a key, always with the same client. The store is healthy then.
	Put func(key, value string)

	rounds int
}

func marker(shard int) string { return fmt.Sprintf("marker of shard %d.", shard) }

// Place writes the markers. Only the first group may have joined.
func (m *Markers) Place() {
	if m.MaxRaftState < 0 {
		return
	}
	for shard, key := range m.Keys {
		m.Put(key, marker(shard))
	}
	m.Put("markers", "placed") // a server may remember each client's last request
}

// Leftover returns a server that has not deleted a shard within patience, and that shard. The
// server is "" if there is none. No more shards may move, and each group must serve some. The
// counter "leftovers: can't tell" says that there was nothing to go by.
func (m *Markers) Leftover(patience time.Duration) (server string, shard int) {
	if m.MaxRaftState < 0 {
		return "", 0
	}
	w := m.World
	if !m.deletes() {
		w.Count(contract.ShardLeftovers.Skipped)
		return "", 0
	}
	w.Count(contract.ShardLeftovers.Checked)
	for end, pause := w.Now()+patience, settling; ; pause *= 2 {
		fresh := m.refresh(false)
		last := w.Now() >= end
		server, shard = m.find(fresh, last)
		if server == "" || last {
			return server, shard
		}
		w.Sleep(min(pause, end-w.Now()))
	}
}

// settling is the time that servers get to apply a write and take a snapshot.
const settling = 300 * time.Millisecond

// refresh writes so much to each shard that all servers take a snapshot. It returns a text by
// which to tell these snapshots from older ones.
func (m *Markers) refresh(keepMarkers bool) (fresh []byte) {
	m.rounds++
	round := fmt.Sprintf("round %d of the markers.", m.rounds)
	for shard, key := range m.Keys {
		value := round + strings.Repeat("x", m.MaxRaftState)
		if keepMarkers {
			value += marker(shard)
		}
		m.Put(key, value)
	}
	m.World.Sleep(settling)
	return []byte(round)
}

// deletes reports whether the store is known to delete shards: the first group, which once had all
// markers, now lacks one.
func (m *Markers) deletes() bool {
	fresh := m.refresh(true)
	return slices.ContainsFunc(m.Groups[0].snapshots(), func(snapshot []byte) bool {
		return bytes.Contains(snapshot, fresh) && len(m.in(snapshot)) < len(m.Keys)
	})
}

// find returns the first server whose snapshot has a marker, and the marker's shard. If onlyFresh
// is true, it ignores servers that have not taken a new snapshot.
func (m *Markers) find(fresh []byte, onlyFresh bool) (server string, shard int) {
	for _, g := range m.Groups {
		for i, snapshot := range g.snapshots() {
			shards := m.in(snapshot)
			if len(shards) > 0 && (!onlyFresh || bytes.Contains(snapshot, fresh)) {
				return g.Servers[i], shards[0]
			}
		}
	}
	return "", 0
}

// in returns the shards whose markers a snapshot has.
func (m *Markers) in(snapshot []byte) (shards []int) {
	for shard := range m.Keys {
		if bytes.Contains(snapshot, []byte(marker(shard))) {
			shards = append(shards, shard)
		}
	}
	return shards
}

// snapshots returns each server's snapshot.
func (rs *Replicas) snapshots() (all [][]byte) {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	for _, h := range rs.hosts {
		all = append(all, h.persister.ReadSnapshot())
	}
	return all
}
