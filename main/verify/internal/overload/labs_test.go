package overload

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/kvraft"
	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/tier"
	"6.824/raft"
	"6.824/raft/rsm"
	"6.824/shardctrler"
	"6.824/shardkv"
)

var suite = labtest.Suite{Name: "overload", Scenarios: []labtest.Scenario{
	{Name: "TestRaft", Doc: "ten times what Raft can take", Run: overloadRaft, Seeds: 2},
	{Name: "TestKVRaft", Doc: "an overload of the store", Run: overloadKVRaft, Seeds: 2},
	{Name: "TestDefaults", Doc: "an overload with the default bounds", Run: overloadDefaults},
	{Name: "TestShardCtrler", Doc: "an overload of the controller", Run: overloadCtrler},
	{Name: "TestShardKV", Doc: "an overload of a replica group", Run: overloadShardKV, Seeds: 2},
}}

func TestRaft(t *testing.T)        { suite.Test(t) }
func TestKVRaft(t *testing.T)      { long(t) }
func TestDefaults(t *testing.T)    { long(t) }
func TestShardCtrler(t *testing.T) { suite.Test(t) }
func TestShardKV(t *testing.T)     { long(t) }

func long(t *testing.T) {
	tier.Long(t, "hundreds of megabytes")
	suite.Test(t)
}

var value = strings.Repeat("v", valueSize)

// Raft knows no deadlines, so every command that it applies counts as done.
func overloadRaft(w *sim.World) {
	var waiting sync.Map // of channels, by command
	var g *group
	g = newGroup(w, "raft", func(p *sim.Process, c rsm.Config) *raft.Raft {
		c.Raft.MaxBacklogBytes, c.Raft.MaxOfferedBytes = maxBacklog, maxLog
		applyCh := make(chan raft.ApplyMsg)
		rf := raft.Make(c.Servers, c.Me, c.Persister, applyCh,
			func(r *raft.Config) { *r = c.Raft })
		go func() {
			for grown := 0; ; grown += valueSize {
				select {
				case <-rf.Done():
					return
				case m := <-applyCh:
					c.Host.GateOf("service")
					command, _ := m.Command.(raft.Raw)
					if done, ok := waiting.LoadAndDelete(string(command)); ok {
						g.done.Add(1)
						close(done.(chan struct{}))
					}
					if grown > max(maxLog/2, 8*min(rf.Backlog(), maxBacklog)) {
						rf.Snapshot(m.CommandIndex, []byte(value))
						grown = 0
					}
				}
			}
		}()
		p.Serve(rf)
		return rf
	})
	g.overload(valueSize, func(name string) client {
		return func(ctx context.Context) error {
			command, done := fmt.Sprint(name, w.Now(), value), make(chan struct{})
			waiting.Store(command, done)
			if err := g.rafts[g.leader].Offer(raft.Raw(command)); err != nil {
				waiting.Delete(command)
				return err
			}
			select {
			case <-done:
			case <-ctx.Done():
			}
			return ctx.Err()
		}
	})
}

func overloadKVRaft(w *sim.World) {
	g := newKVRaft(w, maxBacklog)
	g.overload(valueSize, g.kvraftClient)
}

func overloadDefaults(w *sim.World) {
	g := newKVRaft(w, 0)
	g.overloadWithDefaults(g.kvraftClient)
}

func newKVRaft(w *sim.World, maxBacklog int) *group {
	return newGroup(w, "kv", func(p *sim.Process, c rsm.Config) *raft.Raft {
		c.Raft.MaxBacklogBytes = maxBacklog
		kv := kvraft.StartKVServer(nil, c.Me, nil, 0, func(own *rsm.Config) { *own = c })
		p.Serve(kv, kv.Raft())
		return kv.Raft()
	})
}

func (g *group) kvraftClient(name string) client {
	c := kvraft.NewClient(g.ends(name))
	return func(ctx context.Context) error { return g.count(c.Put(ctx, keyOf(name), value)) }
}

// keyOf returns one of ten keys, whose values are too large to be written as a snapshot at once.
func keyOf(client string) string { return "k" + client[len(client)-1:] }

func newController(w *sim.World, servers ...string) *group {
	g := newGroup(w, "ctrler", func(p *sim.Process, c rsm.Config) *raft.Raft {
		sc := shardctrler.StartServer(nil, c.Me, nil, func(own *rsm.Config) { *own = c })
		p.Serve(sc, sc.Raft())
		return sc.Raft()
	})
	admin := shardctrler.NewClient(g.ends("admin"))
	_, err := admin.Join(context.Background(), map[int][]string{1: servers})
	require.NoError(w, err)
	return g
}

func overloadCtrler(w *sim.World) {
	g := newController(w, "server")
	g.overload(0, func(name string) client {
		c := shardctrler.NewClient(g.ends(name))
		return func(ctx context.Context) error { return g.count(c.Move(ctx, 0, 1)) }
	})
}

func overloadShardKV(w *sim.World) {
	ctrler := newController(w, "kv/0", "kv/1", "kv/2")
	g := newGroup(w, "kv", func(p *sim.Process, c rsm.Config) *raft.Raft {
		kv := shardkv.StartServer(nil, c.Me, nil, 0, 1, ctrler.ends(p.Name()), p.Dial,
			func(own *shardkv.Config) { own.Config = c })
		p.Serve(kv, kv.Raft())
		go func() { <-kv.Raft().Done(); kv.Kill() }()
		return kv.Raft()
	})
	g.overload(valueSize, func(name string) client {
		c := shardkv.NewClient(ctrler.ends(name),
			func(to string) *labrpc.ClientEnd { return w.Dial(name, to) })
		return func(ctx context.Context) error { return g.count(c.Put(ctx, keyOf(name), value)) }
	})
}
