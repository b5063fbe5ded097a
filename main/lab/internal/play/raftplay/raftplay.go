// Package raftplay is the playground of any Raft that has a suite: the reference, or one that
// was written for the course. The suite's own player drives it, with the suite's checks.
package raftplay

import (
	"encoding/json"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/main/lab/internal/play"
	"6.824/raft"
	"6.824/raft/rafttest"
)

// scenario names the scenario whose player drives the playground. That scenario takes no snapshots.
const scenario = "TestFigure8Exactly"

// longestTimeout is the longest election timeout of the reference.
const longestTimeout = 600 * time.Millisecond

// A cluster is a running playground.
type cluster struct {
	g       *play.Playground
	suite   *labtest.Suite
	servers rafttest.Servers
	play    func(*sim.Actor, sim.Operation)
	states  map[string]raft.Status // as the events tell
	ops     atomic.Int64           // how many puts and gets there were
}

// serversOf names five servers, or three where these are enough for the challenge.
func serversOf(g *play.Playground) rafttest.Servers {
	n := 3
	if !g.Setup.Challenge() || g.Setup.ID == "figure-8" {
		n = 5
	}
	return rafttest.MakeServers("raft", n)
}

// Start starts the servers of a suite.
func Start(g *play.Playground, suite *labtest.Suite) play.Lab {
	c := &cluster{g: g, suite: suite, servers: serversOf(g), states: map[string]raft.Status{}}
	g.OnAll(func(e sim.Event) {
		if t, ok := e.State.(raft.Transition); ok {
			c.states[e.Node] = t.Status
		} else if e.Kind == trace.KindRestart {
			s := c.states[e.Node]
			s.Role = raft.Follower
			c.states[e.Node] = s
		}
	})
	i := slices.IndexFunc(suite.Scenarios,
		func(sc labtest.Scenario) bool { return sc.Name == scenario })
	c.play = suite.Scenarios[i].Play(g.World, len(c.servers))
	return play.Lab{Do: c.do, Refuse: c.refuse, Node: c.describe, Leap: c.leap, Tell: suite.Tell(),
		Clients: func() []string { return nil }}
}

func (c *cluster) do(actor *sim.Actor, a play.Action) {
	op := "start"
	arg := any(nil)
	switch a.Op {
	case "transfer":
		op, arg = a.Op, slices.Index(c.servers, a.Text("to"))
	case "put":
		arg = rafttest.Op{ID: int(c.ops.Add(1)), Put: true, Value: a.Int("value")}
	case "get":
		arg = (rafttest.Op{ID: int(c.ops.Add(1))})
		if c.suite.Has(rafttest.Reads) {
			op = "read"
		}
	}
	text, _ := json.Marshal(arg) // of numbers
	c.play(actor, sim.Operation{Op: op, Node: a.Node, Arg: text})
}

// refuse refuses requests that the server would refuse. Any server of the reference reads.
func (c *cluster) refuse(a play.Action) *play.Text {
	if a.Op != "put" && a.Op != "get" && a.Op != "transfer" {
		return nil
	}
	m := c.g.Machine(a.Node)
	switch {
	case m == nil || !m.Up() || (a.Op == "transfer" && (m.Paused() || a.Text("to") == a.Node)):
		return play.Say("play.error.now", "op", a.Op)
	case (a.Op == "get" && c.suite.Has(rafttest.Reads)) || c.suite.Foreign:
		return nil
	case c.states[a.Node].Role != raft.Leader:
		return play.Say("play.raft.not-leader", "node", a.Node)
	}
	return nil
}

func (c *cluster) describe(n *play.Node) { describe(n, c.states[n.ID], nil) }

// describe gives a node its role and its lines. What is guessed gets a question mark.
func describe(n *play.Node, s raft.Status, guessed []string) {
	number := func(part string, value int) string {
		if slices.Contains(guessed, part) {
			return fmt.Sprint(value, "?")
		}
		return fmt.Sprint(value)
	}
	n.Lines = []*play.Text{play.Say("play.raft.term", "term", number("term", s.Term)),
		play.Say("play.raft.log", "last", number("log", s.LastIndex),
			"commit", number("commit", s.CommitIndex))}
	if n.State == "down" {
		return
	}
	switch s.Role {
	case raft.Leader:
		n.Role, n.Tone = "play.raft.leader", "lead"
	case raft.Candidate:
		n.Role, n.Tone = "play.raft.candidate", "busy"
	case raft.PreCandidate:
		n.Role, n.Tone = "play.raft.pre-candidate", "busy"
	default:
		n.Role = "play.raft.follower"
	}
	if slices.Contains(guessed, "role") {
		n.Role += ".guessed"
	}
}

// leap moves a candidate's clock far enough for another election. The candidate's next deadline
// would only make it resend its requests for votes.
func (c *cluster) leap(node string) time.Duration {
	if role := c.states[node].Role; role == raft.Candidate || role == raft.PreCandidate {
		return longestTimeout
	}
	return 0
}
