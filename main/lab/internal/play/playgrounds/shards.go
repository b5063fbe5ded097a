//go:build !part || part_stores

package playgrounds

import (
	"strconv"
	"strings"

	"6.824/labrpc/labtest/sim"
	"6.824/main/lab/internal/play"
	"6.824/shardctrler"
	"6.824/shardkv"
	"6.824/shardkv/shardtest"
)

func init() { All["shards"] = startShards }

const (
	adminClient = "client/admin" // the suite's name for the client that changes the configuration
	firstGID    = 100            // ID of the first replica group
	numGroups   = 3
	groupSize   = 3 // number of servers in each group, and in the controller
)

// A shardsLab is a running playground of the sharded key/value store, package shardkv.
type shardsLab struct {
	statuses raftStatuses
	picture  *shardsPicture
	clients  *clientPool

	// These maps are keyed by group ID.
	hasJoined   map[int]bool               // membership as requested, even if not yet applied
	groupStates map[int]shardkv.Transition // the newest state reported by any server of a group
}

// startShards starts the controller and all groups. Only the first group joins initially.
func startShards(world *play.Playground) play.Lab {
	statuses := trackRaftStatuses(world)
	lab := &shardsLab{
		statuses:    statuses,
		picture:     newShardsPicture(world, statuses),
		hasJoined:   map[int]bool{},
		groupStates: map[int]shardkv.Transition{},
	}
	suite := shardtest.Suite(shardtest.Implementation{
		Server: lab.startServer,
		Clerk: func(dialer shardtest.Dialer) shardtest.Clerk {
			return shardkv.MakeClerk(dialer.Ends, dialer.Dial)
		},
	})
	world.OnEvent(lab.recordGroupState)
	const numServers = groupSize * (numGroups + 1) // includes the controller
	player := world.StartScenario(suite, "TestJoinLeave", numServers)
	lab.clients = newClientPool(world, player, plainValue)

	// The suite fails unless some request completes within the first minute. After these initial
	// requests, the user is free to stop all servers.
	world.Go("opening", func(actor *sim.Actor) {
		lab.reconfigure(actor, "join", firstGID, 0)
		lab.clients.send(actor, clientNames[0], "put", map[string]any{"key": "a", "value": "1"})
	})
	return play.Lab{
		Perform:       lab.perform,
		Validate:      lab.validate,
		DescribeNode:  lab.describeNode,
		DescribeEvent: suite.Tell(),
		Clients:       func() []string { return append([]string{adminClient}, clientNames...) },
		Panels:        lab.panels,
		DrawingData:   lab.picture.view,
	}
}

// startServer starts or restarts one server of the reference implementation.
func (l *shardsLab) startServer(peer shardtest.Peer) shardtest.Server {
	configure := func(config *shardkv.Config) {
		peer.Simulated(&config.Config)
		config.Observe = func(t shardkv.Transition) { peer.Process.Report("moved", t) }
	}
	kv := shardkv.StartServer(peer.Ends, peer.Me, peer.Persister, peer.MaxRaftState, peer.GID,
		peer.Ctrlers, peer.Dial, configure)
	peer.Serve(kv, kv.Raft())
	l.picture.servers[peer.Process.Name()] = kv
	return kv
}

// recordGroupState updates l.groupStates. A server counts its state changes in Moves, so a report
// that does not raise the count is outdated and is ignored.
func (l *shardsLab) recordGroupState(event sim.Event) {
	state, ok := event.State.(shardkv.Transition)
	if ok && state.Moves > l.groupStates[state.GID].Moves {
		l.groupStates[state.GID] = state
	}
}

// targetGroup returns the group ID of a join, leave or move. It reports false for other actions.
func targetGroup(action play.Action) (int, bool) {
	gid, err := strconv.Atoi(action.Text("group"))
	return gid, err == nil
}

// perform sends a client's request, or changes the configuration.
func (l *shardsLab) perform(actor *sim.Actor, action play.Action) {
	gid, isReconfiguration := targetGroup(action)
	if !isReconfiguration {
		l.clients.perform(actor, action)
		return
	}
	// Validate again, because another action at the same instant may have changed the
	// configuration.
	if l.validate(action) == nil {
		l.reconfigure(actor, action.Op, gid, action.Int("shard"))
	}
}

// reconfigure sends a join, leave or move to the controller. Only a move uses shard.
func (l *shardsLab) reconfigure(actor *sim.Actor, op string, gid, shard int) {
	l.hasJoined[gid] = op != "leave" // the target of a move is always a member
	l.clients.send(actor, adminClient, op, map[string]any{"groups": []int{gid}, "shard": shard})
}

// validate returns the reason why an action is impossible right now, or nil.
func (l *shardsLab) validate(action play.Action) *play.Text {
	gid, isReconfiguration := targetGroup(action)
	switch {
	case !isReconfiguration:
		return l.clients.validate(action)
	case l.clients.isBusy[adminClient]:
		return play.NewText("play.requests.busy", "node", adminClient)
	case action.Op == "join" && l.hasJoined[gid]:
		return play.NewText("play.shards.joined", "group", gid)
	case action.Op != "join" && !l.hasJoined[gid]:
		return play.NewText("play.shards.not-joined", "group", gid)
	default:
		return nil
	}
}

func (l *shardsLab) describeNode(node *play.Node) {
	l.clients.describeNode(node)
	l.statuses.describeNode(node)
}

// panels returns a table of each group's shards by migration state, and the table of requests.
func (l *shardsLab) panels() []play.Panel {
	table := play.NewTable("play.shards.groups",
		"group", "configuration", "serving", "awaiting", "leaving", "kept")
	for gid := firstGID; gid < firstGID+numGroups; gid++ {
		group := l.groupStates[gid]
		table.Rows = append(table.Rows, play.LiteralCells(
			gid,
			group.Num,
			listShards(group, shardkv.Serving),
			listShards(group, shardkv.Awaiting),
			listShards(group, shardkv.Leaving),
			listShards(group, shardkv.Kept),
		))
	}
	return []play.Panel{table, l.clients.panel()}
}

// listShards returns the numbers of the group's shards that are in a state, such as "0 3 7".
func listShards(group shardkv.Transition, state shardkv.State) string {
	var shards []string
	for shard := range shardctrler.NShards {
		if group.States[shard] == state {
			shards = append(shards, strconv.Itoa(shard))
		}
	}
	return strings.Join(shards, " ")
}
