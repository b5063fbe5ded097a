package shardkv

import (
	"cmp"
	"fmt"
	"reflect"

	"github.com/tidwall/btree"

	"6.824/kvraft/store"
	"6.824/labgob"
	"6.824/raft/rsm"
	"6.824/shardctrler"
)

// This file reads the logs and snapshots of earlier releases.

// upgrader lets a machine continue from the data of versions 0 to 2. Each snapshot has a hash of
// the name of this type.
type upgrader struct {
	*guardedMachine
	// maxSessions limits the sessions per shard while entries of versions 0 and 1 are replayed.
	// Later entries bring the limit with them.
	maxSessions int
	clientsV0   *[nShards]clientsV0 // valid while finishUpgrade is set
}

// MayDrop implements rsm.Dropper. Snapshots store fields by position, and have their own versions.
func (m *upgrader) MayDrop() []string { return []string{"*"} }

// Formats implements rsm.Versioned. In version 2, op and stored only lack their last fields.
func (m *upgrader) Formats() (int, map[int]rsm.Format[result]) {
	return 3, map[int]rsm.Format[result]{
		0: rsm.NewFormat[opV0, resultV0](m.applyV0, m.restoreV0),
		1: rsm.NewFormat[opV1, result](m.applyV1, m.Restore),
		2: rsm.NewFormat[op, result](m.execute, m.Restore),
	}
}

// Restore reads a snapshot of a version after 0.
func (m *upgrader) Restore(b []byte) error {
	m.clientsV0 = nil
	return m.guardedMachine.Restore(b)
}

// In version 1, the limit of sessions is each replica's own setting, and a group does not know its
// controller's ID. A snapshot lacks only its last fields, so Restore can read it.

type opV1 struct {
	Kind    kind
	Shard   int
	Closes  int64
	Request rsm.Request
	Op      store.Op
	Config  shardctrler.Config
	Num     int
	Piece   piece
}

func (m *upgrader) applyV1(o opV1) result {
	r := m.execute(op{Kind: o.Kind, Shard: o.Shard, Request: o.Request, Op: o.Op, Config: o.Config,
		Num: o.Num, Piece: o.Piece, Opening: rsm.Opening{Closes: o.Closes, Limit: m.maxSessions}})
	if s := m.shards[o.Shard]; o.Kind == install && s != nil {
		s.sessions.Trim(m.maxSessions)
	}
	return r
}

// In version 0, a shard moves in one entry, and there are no sessions: each client has one number
// for all shards. The log has repeated writes, so it must be replayed by that version's rules. A
// shard's clients become sessions when the shard leaves, or at the first entry of a later version.
// Package rsm takes no snapshot before that entry.

// The kinds of entries of version 0.
const configureV0, installV0, forgetV0 = 6, 7, 8

var writesV0 = map[uint8]store.Kind{2: store.Put, 3: store.PutIf, 4: store.Append, 5: store.Delete}

type opV0 struct {
	Kind                 uint8
	Key, Value           string
	Version, Client, Seq int64
	Config               shardctrler.Config
	Shard, Num           int
	Content              []byte // an encoded shardV0
}

type resultV0 struct {
	Err     Err
	Value   string
	Version int64
	Num     int
}

type storedV0 struct {
	Config shardctrler.Config
	Owners [nShards]int
	States [nShards]State
	Moves  int64
	Shards [nShards]shardV0
}

type shardV0 struct {
	Pairs   []store.Pair
	Clients []clientV0
	Gone    int64
}

// clientV0 is a client's last write.
type clientV0 struct {
	Client, Seq int64
	Last        resultV0
}

// clientsV0 has the clients of a shard.
type clientsV0 struct {
	byNumber interface { // with the generic type itself, each importer would compile its code
		Len() int
		Get(client int64) (clientV0, bool)
		Set(client int64, c clientV0) (clientV0, bool)
		PopMin() (int64, clientV0, bool)
		Values() []clientV0
	}
	gone int64 // clients up to this number were dropped, and are refused
}

// beginVersion0 gives all shards their clients, none yet, until the first entry of a later version.
func (m *upgrader) beginVersion0() {
	m.clientsV0 = new([nShards]clientsV0)
	for i := range m.clientsV0 {
		m.clientsV0[i].byNumber = new(btree.Map[int64, clientV0])
	}
	m.finishUpgrade = func() {
		for i := range nShards {
			m.convertClients(i)
		}
		m.clientsV0 = nil
	}
}

const defaultMaxClientsV0 = 1 << 16

var (
	storedCodecV0, _ = labgob.CodecFor(reflect.TypeFor[storedV0]())
	shardCodecV0, _  = labgob.CodecFor(reflect.TypeFor[shardV0]())
)

// applyV0 executes a log entry. Nobody waits for its result.
func (m *upgrader) applyV0(o opV0) result {
	if m.finishUpgrade == nil {
		m.beginVersion0()
	}
	switch o.Kind {
	case configureV0:
		for i, owner := range o.Config.Shards {
			if owner != m.gid {
				m.convertClients(i)
			}
		}
		m.configure(o.Config)
	case installV0:
		if err := m.installV0(o.Shard, o.Num, o.Content); err != nil {
			panic(err) // stops the replica
		}
	case forgetV0:
		m.forget(o.Shard, o.Num)
	default:
		m.writeV0(o)
	}
	return result{}
}

func (m *upgrader) writeV0(o opV0) {
	i := key2shard(o.Key)
	clients := &m.clientsV0[i]
	last, _ := clients.byNumber.Get(o.Client)
	if m.states[i] != Serving || o.Seq <= last.Seq || o.Client <= clients.gone {
		return
	}
	r := m.shards[i].pairs.Apply(
		store.Op{Kind: writesV0[o.Kind], Key: o.Key, Value: o.Value, Version: o.Version})
	clients.byNumber.Set(o.Client,
		clientV0{o.Client, o.Seq, resultV0{Err: r.Err, Version: r.Version}})
	if clients.byNumber.Len() > cmp.Or(m.maxSessions, defaultMaxClientsV0) {
		clients.gone, _, _ = clients.byNumber.PopMin()
	}
}

func (m *upgrader) installV0(i, num int, content []byte) error {
	if m.config.Num != num || m.states[i] != Awaiting {
		return nil
	}
	var s shardV0
	if err := shardCodecV0.Decode(content, &s); err != nil {
		return err
	}
	m.states[i] = Serving
	if err := m.loadV0(i, s); err != nil {
		return err
	}
	m.transitioned()
	return nil
}

func (m *upgrader) restoreV0(b []byte) error {
	var s storedV0
	if err := storedCodecV0.Decode(b, &s); err != nil {
		return err
	}
	m.config, m.owners, m.states, m.transitions = s.Config, s.Owners, s.States, s.Moves
	m.shards, m.arrived = [nShards]*shard{}, [nShards]cursor{}
	m.beginVersion0()
	for i, state := range s.States {
		if state == Absent {
			continue
		}
		if err := m.loadV0(i, s.Shards[i]); err != nil {
			return err
		}
	}
	m.publish(m.view())
	return nil
}

// loadV0 replaces the content of shard i.
func (m *upgrader) loadV0(i int, s shardV0) error {
	m.shards[i], m.clientsV0[i] = newShard(), clientsV0{new(btree.Map[int64, clientV0]), s.Gone}
	for _, c := range s.Clients {
		m.clientsV0[i].byNumber.Set(c.Client, c)
	}
	m.convertClients(i)
	return m.shards[i].add(piece{Pairs: s.Pairs})
}

// convertClients replaces the sessions of shard i with one for each of its clients, whose number
// is the session's ID.
func (m *upgrader) convertClients(i int) {
	if m.states[i] == Absent || m.states[i] == Awaiting {
		return // m.clientsV0[i] is left over from an earlier time that the shard was here
	}
	sessions := rsm.NewSessions[store.Result](m.maxSessions)
	for _, c := range m.clientsV0[i].byNumber.Values() {
		err := sessions.Load(rsm.Session[store.Result]{ID: c.Client, Used: c.Client, Seq: c.Seq,
			Last: store.Result{Err: c.Last.Err, Version: c.Last.Version}})
		if err != nil {
			panic(fmt.Errorf("shard %d: %w", i, err)) // stops the replica
		}
	}
	m.shards[i].sessions = sessions
}
