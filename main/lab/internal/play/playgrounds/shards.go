//go:build !part || part_stores

package playgrounds

import (
	"fmt"
	"strconv"
	"strings"

	"6.824/labrpc/labtest/sim"
	"6.824/main/lab/internal/play"
	"6.824/shardctrler"
	"6.824/shardkv"
	"6.824/shardkv/shardtest"
)

const (
	administrator = "client/admin" // as the suite's player calls it
	firstGroup    = 100
	groups        = 3
	groupSize     = 3
)

// shards is a sharded store: a controller and three groups, of which the first has joined.
type shards struct {
	*requests
	rafts  rafts
	joined map[int]bool               // by gid, as the administrator has asked for
	latest map[int]shardkv.Transition // by gid
}

func startShards(g *play.Playground) play.Lab {
	states := followRafts(g)
	picture := newShardsPicture(g, states)
	suite := shardtest.Suite(shardtest.Implementation{
		Server: func(p shardtest.Peer) shardtest.Server {
			kv := shardkv.StartServer(p.Ends, p.Me, p.Persister, p.MaxRaftState, p.GID, p.Ctrlers,
				p.Dial, func(c *shardkv.Config) {
					p.Simulated(&c.Config)
					c.Observe = func(t shardkv.Transition) { p.Process.Report("moved", t) }
				})
			p.Serve(kv, kv.Raft())
			picture.servers[p.Process.Name()] = kv
			return kv
		},
		Clerk: func(d shardtest.Dialer) shardtest.Clerk {
			return shardkv.MakeClerk(d.Ends, d.Dial)
		},
	})
	s := &shards{rafts: states, joined: map[int]bool{}, latest: map[int]shardkv.Transition{}}
	g.OnEvent(func(e sim.Event) {
		if t, ok := e.State.(shardkv.Transition); ok && t.Moves > s.latest[t.GID].Moves {
			s.latest[t.GID] = t
		}
	})
	s.requests = newRequests(g, playerOf(g, suite, "TestJoinLeave", groupSize*(1+groups)), asText)
	// The suite expects a first answer within a minute. After that, the user may stop everything.
	g.Go("opening", func(a *sim.Actor) {
		s.change(a, "join", firstGroup, 0)
		s.ask(a, clients[0], "put", map[string]any{"key": "a", "value": "1"})
	})
	return play.Lab{Do: s.do, Refuse: s.refuse, Node: s.describe, Panels: s.panels,
		Clients: func() []string { return append([]string{administrator}, clients...) },
		Extra:   picture.extra, Tell: suite.Tell()}
}

// groupOf returns the gid that an action of the administrator names, 0 for any other action.
func groupOf(a play.Action) int {
	gid, _ := strconv.Atoi(a.Text("group"))
	return gid
}

func (s *shards) do(actor *sim.Actor, a play.Action) {
	if groupOf(a) == 0 {
		s.requests.do(actor, a)
	} else if s.refuse(a) == nil {
		s.change(actor, a.Op, groupOf(a), a.Int("shard"))
	}
}

func (s *shards) change(a *sim.Actor, op string, gid, shard int) {
	s.joined[gid] = op != "leave"
	s.ask(a, administrator, op, map[string]any{"groups": []int{gid}, "shard": shard})
}

func (s *shards) refuse(a play.Action) *play.Text {
	switch gid := groupOf(a); {
	case gid == 0:
		return s.requests.refuse(a)
	case s.busy[administrator]:
		return play.Say("play.requests.busy", "node", administrator)
	case a.Op == "join" && s.joined[gid]:
		return play.Say("play.shards.joined", "group", gid)
	case a.Op != "join" && !s.joined[gid]:
		return play.Say("play.shards.not-joined", "group", gid)
	}
	return nil
}

func (s *shards) describe(n *play.Node) {
	s.requests.describe(n)
	s.rafts.describe(n)
}

// panels shows who keeps each shard, and who is about to.
func (s *shards) panels() []play.Panel {
	states := []shardkv.State{shardkv.Serving, shardkv.Awaiting, shardkv.Leaving, shardkv.Kept}
	p := play.Table("play.shards.groups", "group", "configuration", "serving", "awaiting",
		"leaving", "kept")
	for gid := firstGroup; gid < firstGroup+groups; gid++ {
		t := s.latest[gid]
		row := play.Literals(gid, t.Num)
		for _, state := range states {
			var held []string
			for shard := range shardctrler.NShards {
				if t.States[shard] == state {
					held = append(held, fmt.Sprint(shard))
				}
			}
			row = append(row, play.Cell{Literal: strings.Join(held, " ")})
		}
		p.Rows = append(p.Rows, row)
	}
	return []play.Panel{p, s.panel()}
}
