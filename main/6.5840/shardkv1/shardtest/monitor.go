package shardtest

import (
	"maps"
	"slices"
	"sync"

	"6.5840/shardkv1/shardcfg"
	tester "6.5840/tester1"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
)

var groupForgetsNoConfiguration = checks.Add(sim.Check{
	Name: "a group forgets no configuration",
	Kind: contract.Safety,
})

// A State is what a group does with a shard.
type State uint8

// The states.
const (
	Absent  State = iota // the group has no copy
	Serving              // the group answers requests for it
	Frozen               // the group has a copy, which it no longer serves
)

func (s State) String() string { return [...]string{"absent", "serving", "frozen"}[s] }

// A Transition is what a group does with its shards after an entry of its log. A server may report
// each by [sim.Process.Report]. Then the suite checks them all, and not only what clients see.
type Transition struct {
	GID    tester.Tgid
	Moves  int                             // the number of transitions so far
	Nums   [shardcfg.NShards]shardcfg.Tnum // the configuration that moved each shard last
	States [shardcfg.NShards]State
}

func (t Transition) String() string { return t.Message().String() }

// Message is [Transition.String] in a form that can be translated.
func (t Transition) Message() contract.Message {
	var shards []contract.Message
	for i, s := range t.States {
		if s != Absent {
			shards = append(shards,
				contract.Say("%d %v since %d", i, contract.Term(s.String()), t.Nums[i]))
		}
	}
	if shards == nil {
		shards = append(shards, contract.Say("no shards"))
	}
	return contract.Say("group %d, transition %d: %s", t.GID, t.Moves,
		contract.Join(" ", shards...))
}

// A monitor follows the shards from group to group. The server that has applied the most entries
// speaks for its group.
type monitor struct {
	w *sim.World

	mu     sync.Mutex
	latest map[tester.Tgid]Transition
	seen   map[[2]int]Transition // by group and number
}

func watch(w *sim.World) *monitor {
	m := &monitor{w: w, latest: map[tester.Tgid]Transition{}, seen: map[[2]int]Transition{}}
	w.OnEvent(func(e sim.Event) {
		if t, ok := e.State.(Transition); ok {
			m.observe(e.Node, t)
		}
	})
	return m
}

// describe is like [Transition.Message], but says what each number is.
func (t Transition) describe() contract.Message {
	var shards []contract.Message
	for i, state := range t.States {
		if state != Absent || t.Nums[i] > 0 {
			shards = append(shards, contract.Say("shard %d is %v (configuration %d)", i,
				contract.Term(state.String()), t.Nums[i]))
		}
	}
	if shards == nil {
		shards = append(shards, contract.Say("no shards"))
	}
	return contract.Say("group %d: %s", t.GID, contract.Join(", ", shards...))
}

func (m *monitor) observe(node string, t Transition) {
	m.mu.Lock()
	defer m.mu.Unlock()
	key := [2]int{int(t.GID), t.Moves}
	if was, seen := m.seen[key]; seen && was != t {
		m.w.FailBeyond(rsmtest.CheckGroupServersAgree,
			"%s%s reports %v, and another server has reported %v.",
			contract.Difference(t.describe(), was.describe()), node, t.describe(), was.describe())
	}
	m.seen[key] = t
	old, known := m.latest[t.GID]
	if known && t.Moves <= old.Moves {
		return
	}
	m.latest[t.GID] = t
	for i, state := range t.States {
		if t.Nums[i] < old.Nums[i] {
			m.w.FailBeyond(groupForgetsNoConfiguration,
				"At %s, shard %d has gone back from configuration %d to configuration %d.", node,
				i, old.Nums[i], t.Nums[i])
		}
		if state != Serving || old.States[i] == Serving {
			continue
		}
		for gid, other := range m.latest {
			if gid != t.GID && other.States[i] == Serving {
				m.w.FailBeyond(oneGroupServesShard,
					"%s serves shard %d since configuration %d, while group %d serves it since "+
						"configuration %d.", node, i, t.Nums[i], gid, other.Nums[i])
			}
		}
	}
}

// settled reports whether all groups that report anything have exactly the shards that a
// configuration assigns to them.
func (m *monitor) settled(config *shardcfg.ShardConfig) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	for gid, t := range m.latest {
		for i, state := range t.States {
			if state == Frozen || state == Serving != (config.Shards[i] == gid) {
				return false
			}
		}
	}
	return true
}

func (m *monitor) String() string { return m.Message().String() }

// Message returns the latest reports of all groups.
func (m *monitor) Message() contract.Message {
	m.mu.Lock()
	defer m.mu.Unlock()
	var all []contract.Message
	for _, gid := range slices.Sorted(maps.Keys(m.latest)) {
		all = append(all, m.latest[gid].describe())
	}
	if all == nil {
		return contract.Say("no group reports its state")
	}
	return contract.Join("; ", all...)
}
