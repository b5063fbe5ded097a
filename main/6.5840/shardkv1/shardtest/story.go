package shardtest

import (
	"cmp"
	"encoding/json"
	"reflect"

	"6.5840/kvsrv1/rpc"
	"6.5840/shardkv1/shardcfg"
	tester "6.5840/tester1"
	"6.5840/versiontest"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/rafttest"
)

// logConfigWrites adds each successful Put to the configuration server to the story, with the
// configuration's number if the value is one.
func logConfigWrites(w *sim.World) {
	assign := w.DeclareShards("g", func(key string) int { return int(shardcfg.Key2Shard(key)) })
	puts := map[call]reflect.Value{}
	w.OnMessage(func(e *labrpc.Event) {
		if e.To != configServer || kindOf(e.Method) != "Put" ||
			(e.Kind != labrpc.Sent && e.Kind != labrpc.Replied) {
			return
		}
		id := call{e.From, e.To, e.N}
		body := reflect.Indirect(reflect.ValueOf(e.Body()))
		if body.Kind() != reflect.Struct {
			return
		}
		switch args, known := puts[id]; {
		case !e.Reply:
			puts[id] = body
		case known && field(body, "Err").String() == rpc.OK:
			var config struct {
				Num    int
				Shards []int
			}
			key := field(args, "Key").String()
			value := field(args, "Value").String()
			if json.Unmarshal([]byte(value), &config) == nil && config.Num > 0 {
				assign(config.Num, config.Shards)
				w.Annotate(e.From, "stores configuration %d under the key %q", config.Num, key)
			} else {
				w.Annotate(e.From, "stores a value under the key %q", key)
			}
		}
	})
}

// logOnce adds a line to the story, unless it has that line already.
func (o *owners) logOnce(who string, line contract.Message) {
	if id := [2]string{who, line.String()}; !o.told[id] {
		o.told[id] = true
		o.w.Annotate(who, "%s", line)
	}
}

// holders are what the page shows of each shard: see owners.js in package view.
type holders struct {
	Owners [shardcfg.NShards]int  // the group that has confirmed the latest install or freeze
	Nums   [shardcfg.NShards]int  // the number of that request
	Frozen [shardcfg.NShards]bool // the shard's latest step was a freeze
}

// showHolders shows where the shards are, if a request that a server has confirmed changes that.
func (o *owners) showHolders(server string, q request) {
	h := o.shown
	for i := range h.Owners {
		h.Owners[i] = cmp.Or(h.Owners[i], int(shardcfg.Gid1))
	}
	if i := q.shard; i >= 0 && i < shardcfg.NShards &&
		((q.kind == "Freeze" && q.num > h.Nums[i]) ||
			(q.kind == "Install" && q.num >= h.Nums[i])) {
		h.Owners[i] = q.gid
		h.Nums[i] = q.num
		h.Frozen[i] = q.kind == "Freeze"
	}
	if o.tells && !o.unknown && h != o.shown {
		o.shown = h
		o.w.Record(sim.Event{Kind: trace.Shown, Node: server, Text: "owners", State: h})
	}
}

// storyteller tells who leads, which puts had no certain answer, and how the states of a group's
// shards change.
func storyteller() func(sim.Event) contract.Message {
	leaders := rafttest.SayLeaders()
	unanswered := versiontest.SayUnanswered()
	latest := map[tester.Tgid]Transition{}
	return func(e sim.Event) contract.Message {
		// A controller only tries again.
		if e.Kind == trace.KindFailed && kindOf(e.Method) != "Put" {
			return contract.Message{}
		}
		t, ok := e.State.(Transition)
		if !ok {
			return contract.Join("", leaders(e), unanswered(e))
		}
		old := latest[t.GID]
		if t.Moves <= old.Moves {
			return contract.Message{}
		}
		latest[t.GID] = t
		var news []contract.Message
		for i, state := range t.States {
			if state != old.States[i] && t.Nums[i] > 1 { // the first one is set up, not moved to
				news = append(news, contract.Say("shard %d is %v (configuration %d)", i,
					contract.Term(state.String()), t.Nums[i]))
			}
		}
		if len(news) == 0 {
			return contract.Message{}
		}
		return contract.Say("group %d: %s", t.GID, contract.Join(", ", news...))
	}
}

// declareQuotes tells a world what its reports quote.
func declareQuotes(w *sim.World) {
	w.DeclareRoutine(func(request, _ *labrpc.Event) bool { // clerks and controllers poll
		return request.To == configServer && kindOf(request.Method) == "Get"
	})
}
