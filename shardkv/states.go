package shardkv

import "6.824/shardctrler"

// State is the state of a shard at one group. The package documentation has the diagram.
type State uint8

// The states.
const (
	Absent   State = iota // not at this group
	Awaiting              // owned by this group, but still arriving
	Serving               // owned by this group, and complete
	Leaving               // owned by another group, which may not have all of it yet
	Kept                  // unassigned; this group owned it last
)

func (s State) String() string {
	return [...]string{"absent", "awaiting", "serving", "leaving", "kept"}[s]
}

// refusal returns why requests for a shard in this state are refused, or OK if they are served.
func (s State) refusal() Err {
	switch s {
	case Serving:
		return OK
	case Awaiting:
		return errNotYet
	}
	return ErrWrongGroup
}

// progress is how far a group has come with the configurations, and with the moves of the last one.
type progress struct {
	config      shardctrler.Config // the last that the group has adopted
	states      [nShards]State     // of the shards at this group
	arrived     [nShards]cursor    // how much of an Awaiting shard is installed
	transitions int64              // the number of entries that changed states or config
}

// readyFor reports whether the group may adopt a configuration. It takes them one at a time and in
// order, and finishes the moves of each before the next.
func (p *progress) readyFor(next shardctrler.Config) bool {
	return next.Num == p.config.Num+1 && settled(p.states)
}

// hasReceived reports whether all of shard i has arrived, which configuration num assigns to this
// group. The shard may have moved on since: a group that is at a later configuration has received
// it, or it could not have adopted that configuration.
func (p *progress) hasReceived(i, num int) bool {
	return p.config.Num > num || p.config.Num == num && p.states[i] != Awaiting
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

// configure adopts a configuration if the group is ready for it, and sets the state of each shard
// by its previous and its new owner.
func (m *machine) configure(next shardctrler.Config) {
	if !m.readyFor(next) {
		return
	}
	for i, owner := range next.Shards {
		previous := m.owners[i] // unlike m.config, this remembers who keeps an unassigned shard
		switch {
		case owner == m.gid && previous == 0: // no group has ever owned the shard
			m.states[i], m.shards[i] = Serving, newShard()
		case owner == m.gid && previous == m.gid: // it stays, or was Kept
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
	m.transitioned()
}

// install adds a piece to shard i, which configuration num assigns to this group. It returns the
// position of the next piece that it expects, with End set if it needs no more. It ignores a piece
// that is out of order, or that belongs to another configuration.
func (m *machine) install(i, num int, p piece) (next cursor) {
	switch {
	case m.hasReceived(i, num):
		return cursor{End: true} // a late or duplicate piece must not undo the writes since
	case m.config.Num < num:
		return cursor{} // too early: this group has nothing of the shard yet
	case m.arrived[i] != p.From:
		return m.arrived[i] // a duplicate, or an earlier piece is missing
	}
	// add fails if the piece does not continue the earlier ones, because another sender has cut
	// the shard differently. The transfer then starts over.
	if err := m.shards[i].add(p); err != nil {
		m.shards[i], p.To = newShard(), cursor{}
	}
	m.arrived[i] = p.To
	if p.To.End {
		m.states[i] = Serving
		m.transitioned()
	} else {
		m.publish(m.view())
	}
	return p.To
}

// forget deletes shard i, which configuration num assigns to another group. The leader logs it
// once that group has the whole shard.
func (m *machine) forget(i, num int) {
	if m.config.Num != num || m.states[i] != Leaving {
		return
	}
	m.states[i], m.shards[i] = Absent, nil
	m.transitioned()
}

// transitioned counts a change of the configuration or of the states, and publishes the new view.
func (m *machine) transitioned() {
	m.transitions++
	m.publish(m.view())
}
