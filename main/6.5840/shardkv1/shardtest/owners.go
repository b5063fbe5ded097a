package shardtest

import (
	"reflect"
	"strings"
	"sync/atomic"

	"6.5840/kvsrv1/rpc"
	"6.5840/shardkv1/shardcfg"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/rafttest/names"
)

// owners check that no group serves a shard that it has handed over, in any implementation with
// the course's messages, whatever its server's type is called. Unlike the monitor they need no
// reports. Only the engine uses them, apart from the field service.
//
// A group has handed a shard over if it has confirmed a freeze or a delete with a higher number
// than any install that was sent to it. After a freeze it may execute no put. After a delete it
// may return no value either; until then, the course allows that.
type owners struct {
	w      *sim.World
	shards map[holding]*tenure
	calls  map[call]request // without a reply so far
	// The requests that a server may recognize and answer from its memory, by content. They are
	// judged by the time at which they were first sent.
	first map[uint64]tenure
	// A group has got a request that owners can't read. Then they check nothing, and say so.
	unknown bool
	tells   bool               // moves and refusals go into the story
	told    map[[2]string]bool // see tellOnce
	shown   holders
	moves   map[move]bool // the installs that a group has confirmed
	// restored has the servers that may have taken their state from a snapshot.
	restored map[string]bool

	service atomic.Pointer[string] // what clients call the groups' servers; nil until one does
}

// A holding is a shard at a group.
type holding struct{ gid, shard int }

// A move is a shard's coming to a group, for the configuration with a number.
type move struct {
	holding
	num int
}

// A tenure has the highest numbers of the installs that were sent to a group for a shard, and of
// the freezes and deletes that the group has confirmed.
type tenure struct{ installed, frozen, deleted int }

// A call is identified by its link and number.
type call struct {
	from, to string
	n        uint64
}

// A request is what owners know of one.
type request struct {
	holding
	kind   string // Get, Put, Freeze, Install or Delete
	key    string // the key of a get or put
	num    int    // the configuration's number in a freeze, install or delete
	before tenure // when it was sent
}

func watchOwners(w *sim.World) *owners {
	o := &owners{w: w, shards: map[holding]*tenure{}, calls: map[call]request{},
		first: map[uint64]tenure{}, told: map[[2]string]bool{}, moves: map[move]bool{},
		restored: map[string]bool{}}
	w.OnEvent(func(e sim.Event) {
		if e.Kind == trace.KindRestart {
			o.restored[e.Node] = true
		}
	})
	w.DeclareFigure("moved shards", func() (int, bool) { return len(o.moves), !o.unknown })
	w.OnMessage(func(e *labrpc.Event) {
		if names.IsRaftMethod(e.Method) && strings.Contains(e.Method, "Snapshot") {
			o.restored[e.To] = true
		}
		hasBody := e.Kind == labrpc.Sent || e.Kind == labrpc.Replied
		entersGroup := group(e.To) != 0 && group(e.From) != group(e.To)
		if !hasBody || !entersGroup || names.IsRaftMethod(e.Method) {
			return
		}
		body := reflect.Indirect(reflect.ValueOf(e.Body()))
		if body.Kind() != reflect.Struct {
			return
		}
		switch {
		case e.Reply:
			o.replied(e, body)
		default:
			o.sent(e, kindOf(e.Method), body)
		}
	})
	return o
}

// serviceOf returns the part of an RPC's name up to and including the dot.
func serviceOf(method string) string { return method[:strings.LastIndexByte(method, '.')+1] }

// kindOf returns the name of an RPC without its service and the ending Shard.
func kindOf(method string) string {
	return strings.TrimSuffix(method[len(serviceOf(method)):], "Shard")
}

func (o *owners) tenure(h holding) *tenure {
	if o.shards[h] == nil {
		o.shards[h] = &tenure{}
		if h.gid == int(shardcfg.Gid1) {
			o.shards[h].installed = int(shardcfg.NumFirst)
		}
	}
	return o.shards[h]
}

// field returns a field of a message by name, since a learner's types may not be ours. It returns
// the zero Value if there is none, or if the field is behind an embedded pointer that is nil.
func field(message reflect.Value, name string) (v reflect.Value) {
	if f, ok := message.Type().FieldByName(name); ok {
		v, _ = message.FieldByIndexErr(f.Index)
	}
	return v
}

// knownRPCs tells the author of an unreadable RPC what the suite looks for.
const knownRPCs = " (Get and Put with Key; FreezeShard, InstallShard and DeleteShard with Shard " +
	"and Num)"

// sent notes a request.
func (o *owners) sent(e *labrpc.Event, kind string, args reflect.Value) {
	q := request{holding: holding{gid: group(e.To)}, kind: kind}
	key := field(args, "Key")
	shard := field(args, "Shard")
	num := field(args, "Num")
	switch {
	case (kind == "Get" || kind == "Put") && key.Kind() == reflect.String:
		q.key, q.shard = key.String(), int(shardcfg.Key2Shard(key.String()))
		q.before = *o.tenure(q.holding)
		o.service.Store(new(serviceOf(e.Method)))
		if id := e.Sum + uint64(q.gid); args.NumField() > 1 {
			if _, repeated := o.first[id]; !repeated {
				o.first[id] = q.before
			}
			q.before = o.first[id]
		}
	case (kind == "Freeze" || kind == "Install" || kind == "Delete") && shard.CanInt() &&
		num.CanInt():
		q.shard, q.num = int(shard.Int()), int(num.Int())
		if t := o.tenure(q.holding); kind == "Install" {
			t.installed = max(t.installed, q.num)
		}
		if o.tells {
			o.logOnce(e.From, contract.Say("moves shards for configuration %d", q.num))
		}
	default: // it may be a way to install a shard
		o.unknown = true
		o.w.Count(contract.Unread + "the groups' RPC " + e.Method + knownRPCs)
		return
	}
	o.calls[call{e.From, e.To, e.N}] = q
}

// replied notes what a group has confirmed, and checks what it has served.
func (o *owners) replied(e *labrpc.Event, reply reflect.Value) {
	id := call{e.From, e.To, e.N}
	q, ok := o.calls[id]
	delete(o.calls, id)
	err := field(reply, "Err")
	if !ok || err.Kind() != reflect.String {
		return
	}
	if err.String() == rpc.ErrWrongGroup && q.before.frozen > q.before.installed && o.tells {
		o.logOnce(e.From, contract.Say("gets ErrWrongGroup for %.40q: group %d has frozen shard "+
			"%d for configuration %d", q.key, q.gid, q.shard, q.before.frozen))
	}
	if err.String() != rpc.OK {
		return
	}
	o.showHolders(e.To, q)
	t := o.tenure(q.holding)
	gone := max(q.before.frozen, q.before.deleted)
	lost := "frozen shard %d"
	switch q.kind {
	case "Freeze":
		t.frozen = max(t.frozen, q.num)
	case "Install":
		o.moves[move{q.holding, q.num}] = true
	case "Delete":
		t.deleted = max(t.deleted, q.num)
	case "Get":
		if version := field(reply, "Version"); !version.IsValid() || version.IsZero() {
			return // there is no such key
		}
		gone, lost = q.before.deleted, "deleted shard %d"
		fallthrough
	case "Put":
		o.w.Count(contract.ShardOwners.Checked)
		if gone > t.installed && !o.unknown {
			finding := contract.FactServedWithoutShard.Name
			if o.restored[e.To] {
				finding = "" // The server may have asked rightly, in a state that was wrong.
			}
			o.w.FailWith(oneGroupServesShard, sim.Breach{Server: e.To,
				Method: e.Method, Finding: finding,
				What: contract.Say("%s answered %s of %.40q with OK. But its group had %s for "+
					"configuration %d before, and has not been given that shard since.",
					e.To, e.Method, q.key, contract.Say(lost, q.shard), gone)})
		}
	}
}
