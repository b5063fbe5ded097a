package shardkv

import (
	"6.824/kvraft/store"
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
)

// op is a log entry. Each field names the kinds that use it.
type op struct {
	Kind  kind
	Shard int // all kinds but configure

	Opening rsm.Opening // open
	Request rsm.Request // write
	Op      store.Op    // write

	Config shardctrler.Config // configure
	Ctrler uint64             // for the guard
	Num    int                // install, forget: the configuration that moves the shard
	Piece  piece              // install
	Origin origin             // for the guard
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
	progress
	gid     int
	owners  [nShards]int    // the last group that each shard was assigned to, 0 for none
	shards  [nShards]*shard // nil if Absent
	publish func(view)      // called whenever anything but the content of a shard changes

	guardRecord // beyond the lab: see guardedMachine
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
	case configure:
		m.configure(o.Config)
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

// serving returns shard i if this group serves it. Otherwise it returns nil, and the refusal for
// the client.
func (m *machine) serving(i int) (*shard, result) {
	if refusal := m.states[i].refusal(); refusal != OK {
		return nil, result{Result: store.Result{Err: refusal}, Num: m.config.Num}
	}
	return m.shards[i], result{Result: store.Result{Err: OK}}
}
