//go:build !part || part_stores

package playgrounds

import (
	"fmt"
	"reflect"
	"slices"

	"6.824/kvraft/store"
	"6.824/labrpc"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/main/lab/internal/play"
	"6.824/raft/rsm"
	"6.824/shardctrler"
	"6.824/shardkv"
)

// shardsPicture collects what labs/shards.js draws.
type shardsPicture struct {
	*slips
	rafts   rafts
	servers map[string]*shardkv.ShardKV // the latest of each machine
	plan    plan                        // the latest that the controller has given out
	known   map[string]int              // the number of each client's plan
}

// A plan is a configuration.
type plan struct {
	Num    int                      `json:"num"`
	Owners [shardctrler.NShards]int `json:"owners"`
}

// A team is the state of a group.
type team struct {
	Plan  int                      `json:"plan"`
	Boxes [shardctrler.NShards]box `json:"boxes"`
}

// A box is a shard at one group.
type box struct {
	contents
	State string `json:"state"`
}

func newShardsPicture(g *play.Playground, states rafts) *shardsPicture {
	p := &shardsPicture{slips: followSlips(g, "ShardKV.Write", asText), rafts: states,
		servers: map[string]*shardkv.ShardKV{}, known: map[string]int{}}
	type call struct {
		client, server string
		n              uint64
	}
	coming := map[call]int{} // the plans that were sent to clients
	g.OnSent(func(m *labrpc.Event) {
		if m.Method != "ShardCtrler.Read" || !m.Reply {
			return
		}
		config := play.Peek[*shardctrler.Config](m.Body(), "Result", "Config")
		if config == nil {
			return
		}
		if config.Num > p.plan.Num {
			p.plan = plan{config.Num, config.Shards}
		}
		if slices.Contains(clients, m.From) {
			coming[call{m.From, m.To, m.N}] = config.Num
		}
	})
	g.OnAll(func(e sim.Event) {
		if num, ok := coming[call{e.Node, e.To, e.N}]; ok && e.Kind == trace.KindReturned {
			p.known[e.Node] = max(p.known[e.Node], num)
		}
	})
	return p
}

// team returns the state of the server that has applied most of a group's log.
func (p *shardsPicture) team(gid int) (t team) {
	ahead := fmt.Sprintf("g%d/0", gid)
	for k := range groupSize {
		if name := fmt.Sprintf("g%d/%d", gid, k); p.rafts[name].Applied > p.rafts[ahead].Applied {
			ahead = name
		}
	}
	machine := play.Peek[any](p.servers[ahead], "machine")
	t.Plan = play.Peek[int](machine, "config", "Num")
	for i, state := range play.Peek[[shardctrler.NShards]shardkv.State](machine, "states") {
		t.Boxes[i].State = state.String()
		if state == shardkv.Absent {
			continue
		}
		shard := reflect.ValueOf(play.Peek[any](machine, "shards")).Index(i).Interface()
		t.Boxes[i].contents = p.contents(play.Peek[*store.Map](shard, "pairs").From(""),
			play.Peek[*rsm.Sessions[store.Result]](shard, "sessions"))
	}
	return t
}

func (p *shardsPicture) extra() any {
	teams := map[int]team{}
	for gid := firstGroup; gid < firstGroup+groups; gid++ {
		teams[gid] = p.team(gid)
	}
	return map[string]any{"plan": p.plan, "teams": teams, "known": p.known, "slips": p.latest}
}
