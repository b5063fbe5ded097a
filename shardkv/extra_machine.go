package shardkv

import (
	"sync/atomic"

	"6.824/kvraft/store"
	"6.824/shardctrler"
)

// The kinds of entries after a loss of data: see extra_standing.go.
const (
	excuse   kind = forget + 1 + iota // permits the group to skip moves, up to configuration Num
	recreate                          // makes an Awaiting shard an empty one
)

// guardedMachine wraps a machine with the replicated part of the guard. It sees each entry first,
// and passes it on unchanged unless an operator has made a mistake.
type guardedMachine struct{ machine }

// guardRecord is the replicated state of the guard.
type guardRecord struct {
	guardState
	// steps is 1 plus the number of entries that Apply has executed. Old disks have fewer steps
	// than the group has reported.
	steps atomic.Int64
	// finishUpgrade is set only after data of version 0, and must run before any later entry.
	finishUpgrade func()
}

// guardState is what a guardedMachine adds to each view.
type guardState struct {
	ctrler   uint64 // the ID of the group's controller; 0 if not known yet
	excused  int    // see shardctrler.Standing
	stamp    int64  // of the Leaving shards
	receipts receipts
}

func newGuardedMachine(gid int, publish func(view)) *guardedMachine {
	m := &guardedMachine{machine: machine{gid: gid}}
	m.publish = func(v view) {
		v.guardState = m.guardState
		publish(v)
	}
	m.steps.Store(1)
	return m
}

// Apply implements rsm.Machine. It gets only entries of the current version, and only those count
// as steps: the servers of a group have replaced different numbers of earlier entries with
// snapshots, which have no count.
func (m *guardedMachine) Apply(o op) result {
	m.steps.Add(1)
	return m.execute(o)
}

// execute does the guard's part of an entry, and leaves the rest to the machine.
func (m *guardedMachine) execute(o op) result {
	if m.finishUpgrade != nil {
		m.finishUpgrade()
		m.finishUpgrade = nil
	}
	ok := result{Result: store.Result{Err: OK}}
	switch o.Kind {
	case open, write:
		if _, refused := m.serving(o.Shard); refused.Err != OK {
			return refused
		}
	case configure:
		m.learnController(o.Ctrler, o.Config)
		if o.Ctrler != m.ctrler {
			return ok
		}
		if m.readyFor(o.Config) {
			m.stamp = o.Origin.Stamp
		}
	case install:
		if !m.admit(o.Shard, o.Num, o.Origin) {
			return result{Result: store.Result{Err: errNotThisCopy}}
		}
	case excuse:
		m.excused = max(m.excused, o.Num)
		m.publish(m.view())
		return ok
	case recreate:
		m.recreate(o.Shard, o.Num)
		return ok
	}
	return m.machine.Apply(o)
}

// read is machine.read for the shards that the guard lets the group serve.
func (m *guardedMachine) read(o store.Op) result {
	if _, r := m.serving(key2shard(o.Key)); r.Err != OK {
		return r
	}
	return m.machine.read(o)
}

// serving is machine.serving, except that an excused group serves nothing while it replays old
// configurations: a shard may be a stand-in for one that has moved on.
func (m *guardedMachine) serving(i int) (*shard, result) {
	s, r := m.machine.serving(i)
	if r.Err == OK && m.config.Num < m.excused {
		return nil, result{Result: store.Result{Err: errNotYet}, Num: m.config.Num}
	}
	return s, r
}

// learnController records the ID of the controller that has made a logged configuration, unless
// the group knows its controller already. The group ignores the configurations of all others.
//
// A group that has a configuration but no controller has replayed entries of an earlier release.
// It accepts only a controller that has that same configuration: see lacksController.
func (m *guardedMachine) learnController(ctrler uint64, config shardctrler.Config) {
	if m.ctrler == 0 && ctrler != 0 && (m.config.Num == 0 || equalConfigs(config, m.config)) {
		m.ctrler = ctrler
		m.publish(m.view())
	}
}

// recreate makes the Awaiting shard i an empty one, in an excused group.
func (m *guardedMachine) recreate(i, num int) {
	if m.config.Num == num && m.states[i] == Awaiting {
		m.states[i], m.shards[i] = Serving, newShard()
		m.transitioned()
	}
}

// saveTo adds the record to a snapshot.
func (r *guardRecord) saveTo(s *stored) {
	s.Ctrler, s.Excused, s.Stamp, s.Receipts = r.ctrler, r.excused, r.stamp, r.receipts
	s.Steps = r.steps.Load()
}

// loadFrom replaces the record with that of a snapshot.
func (r *guardRecord) loadFrom(s *stored) {
	r.guardState, r.finishUpgrade = guardState{s.Ctrler, s.Excused, s.Stamp, s.Receipts}, nil
	r.steps.Store(max(s.Steps, 1))
}
