// Package raftplay implements the Raft playground, both for the reference implementation and for a
// student's Raft. It reuses the cluster setup and the checks of the test suite, package rafttest.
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
	"6.824/main/lab/internal/play/catalog"
	"6.824/raft"
	"6.824/raft/rafttest"
)

const (
	// baseScenario is the scenario of the suite whose cluster the playground uses. It takes no
	// snapshots, so the whole log stays visible.
	baseScenario = "TestFigure8Exactly"

	// maxElectionTimeout is the longest election timeout of the reference implementation.
	maxElectionTimeout = 600 * time.Millisecond
)

// A cluster is a running Raft playground.
type cluster struct {
	world    *play.Playground
	suite    *labtest.Suite
	servers  rafttest.Servers
	player   play.Player            // passes client operations to the suite
	statuses map[string]raft.Status // the last reported status of each server
	lastOpID atomic.Int64           // ID of the latest put or get
}

// Start starts a cluster of the Raft implementation that suite tests.
func Start(world *play.Playground, suite *labtest.Suite) play.Lab {
	c := &cluster{
		world:    world,
		suite:    suite,
		servers:  serverNames(world.Setup),
		statuses: map[string]raft.Status{},
	}
	world.OnAnyEvent(c.trackStatus)
	c.player = world.StartScenario(suite, baseScenario, len(c.servers))

	return play.Lab{
		Perform:       c.perform,
		Validate:      c.validate,
		DescribeNode:  func(node *play.Node) { describeServer(node, c.statuses[node.ID], nil) },
		DescribeEvent: suite.Tell(),
		TimeoutJump:   c.timeoutJump,
		Clients:       func() []string { return nil }, // the user calls the servers directly
	}
}

// serverNames returns the servers of a setup. There are five, except in the challenges that can be
// won with three.
func serverNames(setup *catalog.Setup) rafttest.Servers {
	if setup.IsChallenge() && setup.ID != "figure-8" {
		return rafttest.MakeServers("raft", 3)
	}
	return rafttest.MakeServers("raft", 5)
}

// trackStatus keeps c.statuses up to date.
func (c *cluster) trackStatus(event sim.Event) {
	if transition, ok := event.State.(raft.Transition); ok {
		c.statuses[event.Node] = transition.Status
	} else if event.Kind == trace.KindRestart {
		status := c.statuses[event.Node]
		status.Role = raft.Follower
		c.statuses[event.Node] = status
	}
}

// perform translates the user's action into an operation of the suite, and executes it. The
// operation "start" appends a command to the log, whereas "read" bypasses the log.
func (c *cluster) perform(actor *sim.Actor, action play.Action) {
	op := "start"
	var arg any
	switch action.Op {
	case "transfer":
		op = "transfer"
		arg = slices.Index(c.servers, action.Text("to"))
	case "put":
		arg = rafttest.Op{ID: int(c.lastOpID.Add(1)), Put: true, Value: action.Int("value")}
	case "get":
		arg = rafttest.Op{ID: int(c.lastOpID.Add(1))}
		if c.suite.Has(rafttest.Reads) {
			op = "read"
		}
	}
	encodedArg, _ := json.Marshal(arg) // marshaling integers and booleans cannot fail
	c.player(actor, sim.Operation{Op: op, Node: action.Node, Arg: encodedArg})
}

// validate rejects the requests that the target server is known to be unable to accept.
func (c *cluster) validate(action play.Action) *play.Text {
	if action.Op != "put" && action.Op != "get" && action.Op != "transfer" {
		return nil
	}
	machine := c.world.Machine(action.Node)
	if machine == nil || !machine.Up() {
		return play.NewText("play.error.now", "op", action.Op)
	}
	// A paused server cannot transfer leadership, and no server can transfer it to itself.
	if action.Op == "transfer" && (machine.Paused() || action.Text("to") == action.Node) {
		return play.NewText("play.error.now", "op", action.Op)
	}

	anyServerAccepts := action.Op == "get" && c.suite.Has(rafttest.Reads)
	isRoleUncertain := c.suite.Foreign // a student's Raft does not report its role
	if anyServerAccepts || isRoleUncertain || c.statuses[action.Node].Role == raft.Leader {
		return nil
	}
	return play.NewText("play.raft.not-leader", "node", action.Node)
}

// timeoutJump returns how far the "timeout" control advances a server's clock, or 0 to advance it
// to the next timer deadline. A candidate needs a full election timeout, because at its next
// deadline it would only resend its vote requests.
func (c *cluster) timeoutJump(node string) time.Duration {
	if role := c.statuses[node].Role; role == raft.Candidate || role == raft.PreCandidate {
		return maxElectionTimeout
	}
	return 0
}

// describeServer sets the role and the captions of node. guessed names the values that were
// inferred from messages rather than read from the server. They are shown with a question mark.
func describeServer(node *play.Node, status raft.Status, guessed []string) {
	formatValue := func(name string, value int) string {
		if slices.Contains(guessed, name) {
			return fmt.Sprint(value, "?")
		}
		return fmt.Sprint(value)
	}
	node.Captions = []*play.Text{
		play.NewText("play.raft.term", "term", formatValue(guessedTerm, status.Term)),
		play.NewText("play.raft.log",
			"last", formatValue(guessedLog, status.LastIndex),
			"commit", formatValue(guessedCommit, status.CommitIndex)),
	}
	if node.State == play.NodeDown {
		return
	}

	switch status.Role {
	case raft.Leader:
		node.RoleKey = "play.raft.leader"
		node.Tone = play.ToneLeader
	case raft.Candidate:
		node.RoleKey = "play.raft.candidate"
		node.Tone = play.ToneBusy
	case raft.PreCandidate:
		node.RoleKey = "play.raft.pre-candidate"
		node.Tone = play.ToneBusy
	default:
		node.RoleKey = "play.raft.follower"
	}
	if slices.Contains(guessed, guessedRole) {
		node.RoleKey += ".guessed"
	}
}
