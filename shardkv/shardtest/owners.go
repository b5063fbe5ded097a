package shardtest

import (
	"reflect"
	"slices"
	"sync"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/rsm/rsmtest"
	"6.824/shardctrler"
)

// assignment is the gid of each shard.
type assignment = [shardctrler.NShards]int

// owners check that a shard has one owner at a time, in any implementation. Unlike the monitor
// they need no reports: they read the configurations in the controller's replies, and see which
// group answers each operation.
//
// A group that answers does so under some configuration that gives it the shard. For operations
// that follow each other, these configurations can't go back. So once the new owner has answered,
// the old one must not, even if its answer happens to be right.
type owners struct {
	w      *sim.World
	groups []*rsmtest.Replicas
	shows  bool                        // the configurations go into the trace
	assign func(num int, groups []int) // tells the reports

	mu      sync.Mutex
	replies map[uint64]bool // the sums of the controller's replies that were read
	configs map[int]assignment
	latest  int // the highest number in configs
	shards  [shardctrler.NShards]tenure
}

// A tenure says how far a shard has come.
type tenure struct {
	num    int    // the shard has been served under this configuration, or a later one
	server string // by this server
	// A configuration has given the shard to no group. The course does not say what follows.
	orphaned bool
}

func newOwners(w *sim.World, ctrler *rsmtest.Replicas, groups []*rsmtest.Replicas) *owners {
	o := &owners{w: w, groups: groups, replies: map[uint64]bool{}, configs: map[int]assignment{},
		assign: w.DeclareShards("g", shardOf)}
	w.OnMessage(func(e *labrpc.Event) {
		if e.Kind != labrpc.Returned || !slices.Contains(ctrler.Servers, e.To) ||
			slices.Contains(ctrler.Servers, e.From) {
			return
		}
		o.mu.Lock()
		defer o.mu.Unlock()
		if !o.replies[e.Sum] {
			o.replies[e.Sum] = true
			o.read(e, reflect.ValueOf(e.Body()))
		}
	})
	w.DeclareFigure("moved shards", o.countMoves)
	return o
}

// countMoves returns how often a configuration has passed a shard from one group to another. It
// reports false unless it has seen all configurations.
func (o *owners) countMoves() (moves int, known bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for num, after := range o.configs {
		for shard, from := range o.configs[num-1] {
			if to := after[shard]; from != 0 && to != 0 && from != to {
				moves++
			}
		}
	}
	return moves, o.latest > 0 && len(o.configs) == o.latest
}

// read takes note of the configurations in a part of a reply.
func (o *owners) read(e *labrpc.Event, v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		o.read(e, v.Elem())
	case reflect.Slice:
		for i := range v.Len() {
			o.read(e, v.Index(i))
		}
	case reflect.Struct:
		var num, shards reflect.Value
		for i := range v.NumField() {
			switch f, name := v.Field(i), v.Type().Field(i).Name; {
			case name == "Num" && f.CanInt():
				num = f
			case name == "Shards" && f.Type() == reflect.TypeFor[assignment]() && f.CanInterface():
				shards = f
			default:
				o.read(e, f)
			}
		}
		if num.IsValid() && shards.IsValid() {
			o.note(e, int(num.Int()), shards.Interface().(assignment))
		}
	}
}

// note takes note of a configuration in a reply.
func (o *owners) note(e *labrpc.Event, num int, shards assignment) {
	if num <= 0 {
		return
	}
	if was, seen := o.configs[num]; seen && was != shards {
		o.w.FailWith(rsmtest.CheckConfigurationsNeverChange,
			sim.Breach{Server: e.To, Method: e.Method,
				What: contract.Say(
					"%s%s told %s in %s that configuration %d assigns the shards to the groups "+
						"%v. An earlier reply had %v.", contract.Difference(shards, was), e.To,
					e.From, e.Method, num, shards, was)})
	}
	if num > o.latest && o.shows { // see owners.js in package view
		o.w.Record(sim.Event{Kind: trace.Shown, Node: e.To, Text: "owners",
			State: map[string]any{"Num": num, "Owners": shards}})
	}
	o.configs[num] = shards
	o.latest = max(o.latest, num)
	o.assign(num, shards[:])
	for shard, gid := range shards {
		o.shards[shard].orphaned = o.shards[shard].orphaned || gid == 0
	}
}

// begin notes that a client begins an operation, and returns a function to call with the answer.
// An operation that went to several groups is not judged: one of them may have answered from its
// memory of what another has executed.
func (o *owners) begin(client string, q request) (answered func(rsmtest.Answer)) {
	shard := shardOf(q.Key)
	o.mu.Lock()
	defer o.mu.Unlock()
	before := o.shards[shard]
	return func(a rsmtest.Answer) {
		o.mu.Lock()
		defer o.mu.Unlock()
		now := &o.shards[shard]
		if a.Group == nil || o.latest == 0 || now.orphaned {
			o.w.Count(contract.ShardOwners.Skipped)
			return
		}
		o.w.Count(contract.ShardOwners.Checked)
		gid := gidOf(slices.Index(o.groups, a.Group))
		for num := max(before.num, 1); num <= o.latest; num++ {
			if shards, seen := o.configs[num]; !seen || shards[shard] == gid {
				if num > now.num {
					now.num, now.server = num, a.Server
				}
				return
			}
		}
		why := contract.Say("no configuration gives that shard to group %d", gid)
		if before.num > 0 {
			why = contract.Say("%s had served that shard under configuration %d before, and from "+
				"then on %s", before.server, before.num, why)
		}
		o.w.FailWith(noTwoGroupsServeOneShard, sim.Breach{Server: a.Server,
			Method: a.Method, Finding: contract.FactServedWithoutShard.Name,
			What: contract.Say("%v answered %.60v of %s, which is about shard %d. But %s.",
				a, q, client, shard, why)})
	}
}
