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

// In version 0 of the log and the snapshot, a shard moves in one entry, and there are no sessions:
// each client has one number for all shards. The log has repeated writes, so it must be replayed
// by that version's rules. A shard's clients become sessions when it leaves, or at the first entry
// of a later version. Package rsm takes no snapshot before that.

// The kinds of entries.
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
	byNumber btree.Map[int64, clientV0]
	gone     int64 // clients up to this number were dropped, and are refused
}

const defaultMaxClientsV0 = 1 << 16

var (
	storedCodecV0, _ = labgob.CodecFor(reflect.TypeFor[storedV0]())
	shardCodecV0, _  = labgob.CodecFor(reflect.TypeFor[shardV0]())
)

// applyV0 executes a log entry. Nobody waits for its result.
func (m *machine) applyV0(o opV0) result {
	if m.clientsV0 == nil {
		m.clientsV0 = new([nShards]clientsV0)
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

func (m *machine) writeV0(o opV0) {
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

func (m *machine) installV0(i, num int, content []byte) error {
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
	m.moved()
	return nil
}

func (m *machine) restoreV0(b []byte) error {
	var s storedV0
	if err := storedCodecV0.Decode(b, &s); err != nil {
		return err
	}
	m.config, m.owners, m.states, m.moves = s.Config, s.Owners, s.States, s.Moves
	m.shards, m.arrived = [nShards]*shard{}, [nShards]cursor{}
	m.clientsV0 = new([nShards]clientsV0)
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
func (m *machine) loadV0(i int, s shardV0) error {
	m.shards[i], m.clientsV0[i] = newShard(), clientsV0{gone: s.Gone}
	for _, c := range s.Clients {
		m.clientsV0[i].byNumber.Set(c.Client, c)
	}
	m.convertClients(i)
	return m.shards[i].add(piece{Pairs: s.Pairs})
}

// convertClients replaces the sessions of shard i with one for each of its clients, whose number
// is the session's ID.
func (m *machine) convertClients(i int) {
	if m.states[i] == Absent || m.states[i] == Awaiting { // the clients are from an earlier stay
		return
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

// leaveV0 converts the clients of all shards, if the previous entry was of version 0.
func (m *machine) leaveV0() {
	if m.clientsV0 == nil {
		return
	}
	for i := range nShards {
		m.convertClients(i)
	}
	m.clientsV0 = nil
}
