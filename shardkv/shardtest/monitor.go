package shardtest

import (
	"maps"
	"slices"
	"sync"

	"github.com/google/go-cmp/cmp"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
	"6.824/shardctrler"
	"6.824/shardkv"
)

var (
	oneConfigAtATime = checks.Add(sim.Check{
		Name: "configurations are adopted one at a time",
		Kind: contract.Safety,
	})
	configsAdoptedInOrder = checks.Add(sim.Check{
		Name: "configurations are adopted in order",
		Kind: contract.Safety,
	})
	oneOwnerPerConfig = checks.Add(sim.Check{
		Name: "one group serves a shard under a configuration",
		Kind: contract.Safety,
	})
)

// monitor follows the shards from group to group, if the servers report their transitions: a
// shardkv.Transition, by sim.Process.Report. The server that has applied the most entries speaks
// for its group.
type monitor struct {
	w *sim.World

	mu     sync.Mutex
	latest map[int]shardkv.Transition      // by gid
	before map[[2]int64]shardkv.Transition // by gid and Transition.Moves
	// by configuration and shard: the gid that has served it
	owners map[[2]int]int
}

func newMonitor(w *sim.World) *monitor {
	m := &monitor{w: w, latest: map[int]shardkv.Transition{},
		before: map[[2]int64]shardkv.Transition{}, owners: map[[2]int]int{}}
	w.OnEvent(m.observe)
	return m
}

func (m *monitor) observe(e sim.Event) {
	t, ok := e.State.(shardkv.Transition)
	if !ok {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	key := [2]int64{int64(t.GID), t.Moves}
	if was, seen := m.before[key]; seen && was != t {
		m.w.FailBeyond(rsmtest.CheckGroupServersAgree,
			"After the same number of changes, %s (lines with +) has a different state than "+
				"another server of its group (lines with -):\n%s", e.Node, cmp.Diff(was, t))
	}
	m.before[key] = t
	old := m.latest[t.GID]
	if t.Moves <= old.Moves {
		return
	}
	m.latest[t.GID] = t
	switch {
	case t.Moves == old.Moves+1 && t.Num > old.Num+1:
		m.w.FailBeyond(oneConfigAtATime,
			"%s has gone from configuration %d straight to configuration %d.", e.Node, old.Num,
			t.Num)
	case t.Num < old.Num:
		m.w.FailBeyond(configsAdoptedInOrder,
			"%s has gone from configuration %d straight to configuration %d.", e.Node, old.Num,
			t.Num)
	}
	m.serves(e.Node, t)
	for i, state := range t.States {
		if old.States[i] == shardkv.Awaiting && state == shardkv.Serving {
			m.w.Count(countShardsMoved)
		}
	}
}

// serves checks that no two groups serve a shard at once, or under one configuration.
func (m *monitor) serves(node string, t shardkv.Transition) {
	for i, state := range t.States {
		if state != shardkv.Serving {
			continue
		}
		span := [2]int{t.Num, i}
		if gid, served := m.owners[span]; served && gid != t.GID {
			m.w.FailBeyond(oneOwnerPerConfig,
				"%s serves shard %d under configuration %d, as group %d has done", node, i,
				t.Num, gid)
		}
		m.owners[span] = t.GID
		for gid, other := range m.latest {
			if gid != t.GID && other.States[i] == shardkv.Serving {
				m.w.FailBeyond(noTwoGroupsServeOneShard,
					"Two groups serve shard %d at the same time. %s reports that %s, while %s.",
					i, node, describe(t), describe(other))
			}
		}
	}
}

// settled reports whether all groups that report anything have adopted a configuration, serve the
// shards that it assigns to them, and have none left to hand over.
func (m *monitor) settled(config shardctrler.Config) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	for gid, t := range m.latest {
		if t.Num < config.Num {
			return false
		}
		for i, state := range t.States {
			if state == shardkv.Awaiting || state == shardkv.Leaving ||
				state == shardkv.Serving != (config.Shards[i] == gid) {
				return false
			}
		}
	}
	return true
}

// allAt reports whether all groups have reported that they have adopted a configuration.
func (m *monitor) allAt(config shardctrler.Config) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, t := range m.latest {
		if t.Num < config.Num {
			return false
		}
	}
	return len(m.latest) > 0
}

func (m *monitor) String() string { return m.Message().String() }

// Message describes the latest reports of all groups.
func (m *monitor) Message() contract.Message {
	if reports := m.reports(); !reports.IsZero() {
		return reports
	}
	return contract.Say("no group reports its state")
}

// reports is empty if no group reports its state, which code for the course does not.
func (m *monitor) reports() contract.Message {
	m.mu.Lock()
	defer m.mu.Unlock()
	var lines []contract.Message
	for _, gid := range slices.Sorted(maps.Keys(m.latest)) {
		lines = append(lines, describe(m.latest[gid]))
	}
	return contract.Join("; ", lines...)
}
