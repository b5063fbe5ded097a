package shardkv

import (
	"math"
	"reflect"

	"6.824/kvraft/store"
	"6.824/labgob"
	"6.824/raft/rsm"
	"6.824/shardctrler"
)

// kind is the kind of a log entry.
type kind uint8

const (
	// From clients.
	open kind = iota + 1
	write
	// From the servers of the group.
	configure
	install
	forget
)

// op is a log entry.
type op struct {
	Kind  kind
	Shard int // of all kinds but configure

	Opening rsm.Opening // open
	Request rsm.Request // write
	Op      store.Op    // write

	Config shardctrler.Config // configure
	Ctrler uint64             // configure: the ID of the controller that has made Config
	Num    int                // install, forget: the configuration that moves the shard
	Piece  piece              // install
}

// result is the result of a log entry or of a read.
type result struct {
	store.Result        // of a client's operation; Err is always set
	Session      int64  // open
	Num          int    // the group's configuration, if the group does not serve the shard
	Next         cursor // install: where the next piece starts
}

// machine is the replicated state of a group: its configuration and its shards.
type machine struct {
	gid         int
	maxSessions int    // per shard, in entries of versions 0 and 1
	ctrler      uint64 // the ID of the group's controller, and so of the store; 0 if not known
	config      shardctrler.Config
	owners      [nShards]int    // the last group that each shard was assigned to, 0 for none
	states      [nShards]State  // of the shards at this group
	shards      [nShards]*shard // nil if Absent
	arrived     [nShards]cursor // how much of an Awaiting shard is installed
	moves       int64           // the number of entries that changed states or config
	publish     func(view)      // called whenever anything but the content of a shard changes

	clientsV0 *[nShards]clientsV0 // nil unless the last entry or snapshot was of version 0
}

func newMachine(gid, maxSessions int, publish func(view)) *machine {
	return &machine{gid: gid, maxSessions: maxSessions, publish: publish}
}

// Apply executes a log entry.
func (m *machine) Apply(o op) result {
	m.leaveV0()
	r := result{Result: store.Result{Err: OK}}
	switch o.Kind {
	case open, write:
		s, refused := m.serving(o.Shard)
		switch {
		case refused.Err != OK:
			return refused
		case o.Kind == open:
			r.Session = s.sessions.Admit(o.Opening)
		default:
			r.Result = s.write(o.Request, o.Op)
		}
		return r
	case configure:
		if m.bind(o.Ctrler, o.Config) {
			m.configure(o.Config)
		}
	case install:
		r.Next = m.install(o.Shard, o.Num, o.Piece)
	case forget:
		m.forget(o.Shard, o.Num)
	}
	return r
}

// read executes a read-only operation.
func (m *machine) read(o store.Op) result {
	s, r := m.serving(key2shard(o.Key))
	if r.Err == OK {
		r.Result = s.pairs.Read(o)
	}
	return r
}

// serving returns a shard that this group serves. For any other, the result says why not.
func (m *machine) serving(i int) (*shard, result) {
	if refusal := m.states[i].refusal(); refusal != OK {
		return nil, result{Result: store.Result{Err: refusal}, Num: m.config.Num}
	}
	return m.shards[i], result{Result: store.Result{Err: OK}}
}

// stored is the snapshot format of a machine.
type stored struct {
	Config  shardctrler.Config
	Owners  [nShards]int
	States  [nShards]State
	Arrived [nShards]cursor
	Moves   int64
	Shards  [nShards]piece // each a whole shard, or empty if Absent
	Ctrler  uint64
}

var storedCodec, _ = labgob.CodecFor(reflect.TypeFor[stored]())

// Capture implements rsm.Machine.
func (m *machine) Capture() func() ([]byte, error) {
	s := stored{Config: m.config, Owners: m.owners, States: m.states, Arrived: m.arrived,
		Moves: m.moves, Ctrler: m.ctrler}
	var shards [nShards]*shard
	for i, sh := range m.shards {
		if sh != nil {
			shards[i] = sh.copy()
		}
	}
	return func() ([]byte, error) {
		for i, sh := range shards {
			if sh != nil {
				s.Shards[i] = sh.cut(cursor{}, math.MaxInt)
			}
		}
		return storedCodec.Append(nil, s)
	}
}

// Restore implements rsm.Machine.
func (m *machine) Restore(b []byte) error {
	m.clientsV0 = nil
	var s stored
	if err := storedCodec.Decode(b, &s); err != nil {
		return err
	}
	var shards [nShards]*shard
	for i, state := range s.States {
		if state == Absent {
			continue
		}
		shards[i] = newShard()
		if err := shards[i].add(s.Shards[i]); err != nil {
			return err
		}
	}
	m.config, m.owners, m.states, m.moves = s.Config, s.Owners, s.States, s.Moves
	m.shards, m.arrived, m.ctrler = shards, s.Arrived, s.Ctrler
	m.publish(m.view())
	return nil
}
