package shardkv

import (
	"maps"
	"slices"

	"6.824/shardctrler"
)

// State is the state of a shard at one group. The package documentation has the diagram.
type State uint8

// The states.
const (
	Absent   State = iota // not at this group
	Awaiting              // owned by this group, but still arriving
	Serving
	Leaving // owned by another group, which may not have all of it yet
	Kept    // unassigned; this group owned it last
)

func (s State) String() string {
	return [...]string{"absent", "awaiting", "serving", "leaving", "kept"}[s]
}

// refusal returns the outcome of requests for a shard in this state: OK if it is served.
func (s State) refusal() Err {
	switch s {
	case Serving:
		return OK
	case Awaiting:
		return errNotYet
	}
	return ErrWrongGroup
}

// bind reports whether a controller is the group's. That is the first one in its log; after
// entries of an earlier release, the first one that has shown the group's configuration.
func (m *machine) bind(ctrler uint64, shown shardctrler.Config) bool {
	if m.ctrler == 0 && ctrler != 0 && (m.config.Num == 0 || same(shown, m.config)) {
		m.ctrler = ctrler
		m.publish(m.view())
	}
	return m.ctrler == ctrler
}

func same(a, b shardctrler.Config) bool {
	return a.Num == b.Num && a.Shards == b.Shards &&
		maps.EqualFunc(a.Groups, b.Groups, slices.Equal)
}

// configure adopts the next configuration. It ignores any other, and even that one while shards
// are still moving.
func (m *machine) configure(next shardctrler.Config) {
	if next.Num != m.config.Num+1 || !settled(m.states) {
		return
	}
	for i, owner := range next.Shards {
		previous := m.owners[i]
		switch {
		case owner == m.gid && previous == 0:
			m.states[i], m.shards[i] = Serving, newShard()
		case owner == m.gid && previous == m.gid:
			m.states[i] = Serving
		case owner == m.gid:
			m.states[i], m.shards[i], m.arrived[i] = Awaiting, newShard(), cursor{}
		case previous == m.gid && owner == 0:
			m.states[i] = Kept
		case previous == m.gid:
			m.states[i] = Leaving
		}
		if owner != 0 {
			m.owners[i] = owner
		}
	}
	m.config = next
	m.moved()
}

// install adds the next piece of a shard that configuration num assigns to this group, and returns
// where the piece after it starts: the end if the shard is complete. It ignores a piece out of
// order, or of another configuration.
func (m *machine) install(i, num int, p piece) (next cursor) {
	switch {
	case m.config.Num > num || m.config.Num == num && m.states[i] != Awaiting:
		return cursor{End: true}
	case m.config.Num < num:
		return cursor{}
	case m.arrived[i] != p.From:
		return m.arrived[i]
	}
	// If the piece does not fit, another sender has cut the shard differently: start over.
	if err := m.shards[i].add(p); err != nil {
		m.shards[i], p.To = newShard(), cursor{}
	}
	m.arrived[i] = p.To
	if p.To.End {
		m.states[i] = Serving
		m.moved()
	} else {
		m.publish(m.view())
	}
	return p.To
}

// forget drops a shard that configuration num assigns to another group, which now has it.
func (m *machine) forget(i, num int) {
	if m.config.Num != num || m.states[i] != Leaving {
		return
	}
	m.states[i], m.shards[i] = Absent, nil
	m.moved()
}

func (m *machine) moved() {
	m.moves++
	m.publish(m.view())
}

// view is what the server's other goroutines see of the machine, as of the last entry applied.
type view struct {
	ctrler  uint64
	config  shardctrler.Config
	states  [nShards]State
	arrived [nShards]cursor
	moves   int64
	leaving [nShards]*shard // copies of the Leaving shards
}

func (m *machine) view() view {
	v := view{config: m.config, states: m.states, arrived: m.arrived, moves: m.moves,
		ctrler: m.ctrler}
	for i, state := range m.states {
		if state == Leaving {
			v.leaving[i] = m.shards[i].copy()
		}
	}
	return v
}

// settled reports whether no shard is moving, so that the group may adopt the next configuration.
func settled(states [nShards]State) bool {
	for _, s := range states {
		if s == Awaiting || s == Leaving {
			return false
		}
	}
	return true
}
