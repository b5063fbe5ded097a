package shardkv

import (
	"bytes"
	"cmp"
	"io"
	"reflect"
	"sync/atomic"

	"6.824/kvraft/store"
	"6.824/labgob"
	"6.824/raft/rsm"
	"6.824/shardctrler"
)

// kind is the kind of a log entry.
type kind uint8

const (
	// From clients.
	open  kind = iota + 1 // opens a session with a shard
	write                 // changes a key
	// From the group's leader: see migration.go.
	configure // adopts the next configuration
	install   // adds a piece to an Awaiting shard
	forget    // deletes a Leaving shard
	// After a loss of data: see standing.go.
	excuse   // permits the group to skip moves, up to a configuration
	recreate // makes an Awaiting shard an empty one
)

// op is a log entry. Each field names the kinds that use it.
type op struct {
	Kind  kind
	Shard int // all kinds but configure and excuse

	Opening rsm.Opening // open
	Request rsm.Request // write
	Op      store.Op    // write

	Config shardctrler.Config // configure
	Ctrler uint64             // configure: the ID of the controller that has made Config
	Num    int                // from install on: the configuration that moves the shard
	Piece  piece              // install
	Origin origin             // install; configure: Stamp is for the shards that leave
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
	config      shardctrler.Config
	owners      [nShards]int    // the last group that each shard was assigned to, 0 for none
	states      [nShards]State  // of the shards at this group
	shards      [nShards]*shard // nil if Absent
	arrived     [nShards]cursor // how much of an Awaiting shard is installed
	transitions int64           // the number of entries that changed states or config
	ctrler      uint64          // the ID of the group's controller; 0 if not known yet
	publish     func(view)      // called whenever anything but the content of a shard changes

	// Not part of the lab: see standing.go and receipts.go.
	steps    atomic.Int64 // the number of entries of version 3 or later, plus 1
	excused  int          // see shardctrler.Standing
	stamp    int64        // of the Leaving shards
	receipts receipts
}

func newMachine(gid int, publish func(view)) *machine {
	m := &machine{gid: gid, publish: publish}
	m.steps.Store(1)
	return m
}

// Apply executes a committed log entry, on every server of the group. Whether the group serves a
// shard is decided here, in the order of the log: a configuration may have been committed between
// the arrival of a write and its execution.
func (m *machine) Apply(o op) result {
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
	case configure: // the lab needs only m.configure; the rest ignores another store's controller
		m.learnController(o.Ctrler, o.Config)
		if o.Ctrler == m.ctrler {
			m.configure(o.Config, o.Origin.Stamp)
		}
	case install:
		r.Next, r.Err = m.receive(o.Shard, o.Num, o.Piece, o.Origin)
	case forget:
		m.forget(o.Shard, o.Num)
	case excuse:
		m.excused = max(m.excused, o.Num)
		m.publish(m.view())
	case recreate:
		m.recreate(o.Shard, o.Num)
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

// serving returns shard i if this group serves it. Otherwise it returns nil, and the refusal for
// the client.
func (m *machine) serving(i int) (*shard, result) {
	if refusal := m.states[i].refusal(); refusal != OK {
		return nil, result{Result: store.Result{Err: refusal}, Num: m.config.Num}
	}
	if m.config.Num < m.excused { // the shard may be a stand-in for one that has moved on
		return nil, result{Result: store.Result{Err: errNotYet}, Num: m.config.Num}
	}
	return m.shards[i], result{Result: store.Result{Err: OK}}
}

// stored is the snapshot format of a machine.
type stored struct {
	Config  shardctrler.Config
	Owners  [nShards]int
	States  [nShards]State
	Arrived [nShards]cursor
	Moves   int64          // machine.transitions
	Shards  [nShards]piece // each a whole shard, or empty if Absent
	Ctrler  uint64

	Steps    int64
	Excused  int
	Stamp    int64
	Receipts receipts
}

var storedCodec, _ = labgob.CodecFor(reflect.TypeFor[stored]())

// Capture implements rsm.Machine.
func (m *machine) Capture() func() ([]byte, error) {
	write := m.Stream()
	return func() ([]byte, error) {
		var b bytes.Buffer
		err := write(&b)
		return b.Bytes(), err
	}
}

// Stream implements rsm.Streamer.
func (m *machine) Stream() func(io.Writer) error {
	s := stored{Config: m.config, Owners: m.owners, States: m.states, Arrived: m.arrived,
		Moves: m.transitions, Ctrler: m.ctrler}
	s.Steps, s.Excused, s.Stamp, s.Receipts = m.steps.Load(), m.excused, m.stamp, m.receipts
	var shards [nShards]*shard
	for i, sh := range m.shards {
		if sh != nil {
			shards[i] = sh.copy()
		}
	}
	return func(w io.Writer) error { return s.encode(w, shards) }
}

// encode writes s with shards in place of its empty Shards, without holding the result in memory.
func (s *stored) encode(w io.Writer, shards [nShards]*shard) error {
	b, err := storedCodec.Append(nil, s)
	if err != nil {
		return err
	}
	// The fields after Shards can't contain these bytes: zero fields are omitted, and no gid is 0.
	empty := bytes.Repeat([]byte{1, 0, 1, 0, 0}, nShards) // From, To, and the end of a piece
	at := bytes.LastIndex(b, empty)
	if _, err := w.Write(b[:at]); err != nil {
		return err
	}
	for _, sh := range shards {
		if err := cmp.Or(sh, newShard()).encode(w); err != nil {
			return err
		}
	}
	_, err = w.Write(b[at+len(empty):])
	return err
}

// Restore implements rsm.Machine.
func (m *machine) Restore(b []byte) error {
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
	m.config, m.owners, m.states, m.transitions = s.Config, s.Owners, s.States, s.Moves
	m.shards, m.arrived, m.ctrler = shards, s.Arrived, s.Ctrler
	m.excused, m.stamp, m.receipts = s.Excused, s.Stamp, s.Receipts
	m.steps.Store(max(s.Steps, 1))
	m.publish(m.view())
	return nil
}
