//go:build !part || part_stores

package playgrounds

import (
	"fmt"

	"6.824/kvraft"
	"6.824/kvraft/kvtest"
	"6.824/labrpc/labtest/sim"
	"6.824/main/lab/internal/play"
	"6.824/raft"
	"6.824/raft/rafttest"
)

// startStore starts three servers, whose logs are so short that a person sees snapshots.
func startStore(g *play.Playground) play.Lab {
	const servers, maxRaftState, fill = 3, 1000, 20
	states := followRafts(g)
	read := func(answer any) string { return answer.(kvtest.Answer).Value }
	picture := newStorePicture(g, states, read)
	r := newRequests(g, kvtest.ByHand(g.World, kvtest.Implementation{
		Server: func(p kvtest.Peer) kvtest.Server {
			p.FollowerReads = false // whatever the seed
			kv := kvraft.StartKVServer(p.Ends, p.Me, p.Persister, p.MaxRaftState, p.Simulated)
			p.Serve(kv, kv.Raft())
			picture.servers[p.Process.Name()] = kv
			return kv
		},
		Clerk: func(d kvtest.Dialer) kvtest.Clerk { return kvraft.MakeClerk(d.Ends) },
	}, servers, maxRaftState), read)
	g.Go("opening", func(a *sim.Actor) {
		r.ask(a, clients[0], "put", map[string]any{"key": "x", "value": "a"})
		r.ask(a, clients[1], "get", map[string]any{"key": "x"})
	})
	return play.Lab{
		Do: func(actor *sim.Actor, a play.Action) {
			if a.Op != "fill" {
				r.do(actor, a)
				return
			}
			for i := range fill {
				r.ask(actor, a.Node, "put", map[string]any{"key": "n", "value": fmt.Sprint(i + 1)})
			}
		},
		Node: func(n *play.Node) {
			r.describe(n)
			if s, ok := states.describe(n); ok {
				n.Lines = []*play.Text{
					play.Say("play.raft.log", "last", s.LastIndex, "commit", s.CommitIndex),
					play.Say("play.store.snapshot", "index", s.SnapshotIndex)}
			}
		},
		Refuse:  r.refuse,
		Clients: func() []string { return clients },
		Panels:  func() []play.Panel { return []play.Panel{r.panel()} },
		Extra:   picture.extra,
		Tell:    rafttest.TellLeaders(),
	}
}

// rafts are the states of the Rafts under a service, by machine.
type rafts map[string]raft.Status

func followRafts(g *play.Playground) rafts {
	states := rafts{}
	g.OnAll(func(e sim.Event) {
		if t, ok := e.State.(raft.Transition); ok {
			states[e.Node] = t.Status
		}
	})
	return states
}

// describe gives a server its role, and returns its state. ok is false for a client.
func (states rafts) describe(n *play.Node) (s raft.Status, ok bool) {
	s, ok = states[n.ID]
	switch {
	case !ok || n.State == "down":
	case s.Role == raft.Leader:
		n.Role, n.Tone = "play.raft.leader", "lead"
	case s.Role == raft.Follower:
		n.Role = "play.raft.follower"
	default:
		n.Role, n.Tone = "play.raft.candidate", "busy"
	}
	return s, ok
}
