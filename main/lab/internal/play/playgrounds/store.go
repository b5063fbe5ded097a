//go:build !part || part_stores

package playgrounds

import (
	"fmt"

	"6.824/kvraft"
	"6.824/kvraft/kvtest"
	"6.824/labrpc/labtest/sim"
	"6.824/main/lab/internal/play"
	"6.824/raft/rafttest"
)

func init() { All["store"] = startStore }

const (
	numStoreServers = 3

	// maxRaftState is the log size in bytes that triggers a snapshot. It is small enough for the
	// user to see snapshots happen.
	maxRaftState = 1000

	// numFillWrites is the number of writes that the control "fill" sends to trigger a snapshot.
	numFillWrites = 20
)

// A storeLab is a running playground of the replicated key/value store, package kvraft.
type storeLab struct {
	statuses raftStatuses
	picture  *storePicture
	clients  *clientPool
}

// startStore starts the servers, and sends an initial put and get.
func startStore(world *play.Playground) play.Lab {
	statuses := trackRaftStatuses(world)
	lab := &storeLab{statuses: statuses, picture: newStorePicture(world, statuses)}
	impl := kvtest.Implementation{
		Server: lab.startServer,
		Clerk:  func(dialer kvtest.Dialer) kvtest.Clerk { return kvraft.MakeClerk(dialer.Ends) },
	}
	player := kvtest.ByHand(world.World, impl, numStoreServers, maxRaftState)
	lab.clients = newClientPool(world, player, storeValue)

	world.Go("opening", func(actor *sim.Actor) {
		lab.clients.send(actor, clientNames[0], "put", map[string]any{"key": "x", "value": "a"})
		lab.clients.send(actor, clientNames[1], "get", map[string]any{"key": "x"})
	})
	return play.Lab{
		Perform:       lab.perform,
		Validate:      lab.clients.validate,
		DescribeNode:  lab.describeNode,
		DescribeEvent: rafttest.TellLeaders(),
		Clients:       func() []string { return clientNames },
		Panels:        func() []play.Panel { return []play.Panel{lab.clients.panel()} },
		DrawingData:   lab.picture.view,
	}
}

// storeValue extracts the value from the result of a get.
func storeValue(result any) string { return result.(kvtest.Answer).Value }

// startServer starts or restarts one server of the reference implementation.
func (l *storeLab) startServer(peer kvtest.Peer) kvtest.Server {
	peer.FollowerReads = false // the suite enables follower reads for some seeds
	kv := kvraft.StartKVServer(
		peer.Ends, peer.Me, peer.Persister, peer.MaxRaftState, peer.Simulated)
	peer.Serve(kv, kv.Raft())
	l.picture.servers[peer.Process.Name()] = kv
	return kv
}

// perform sends one request, or a series of puts for the control "fill".
func (l *storeLab) perform(actor *sim.Actor, action play.Action) {
	if action.Op != "fill" {
		l.clients.perform(actor, action)
		return
	}
	for i := range numFillWrites {
		args := map[string]any{"key": "n", "value": fmt.Sprint(i + 1)}
		l.clients.send(actor, action.Node, "put", args)
	}
}

// describeNode sets the role of a node. For a server, it adds the state of the log.
func (l *storeLab) describeNode(node *play.Node) {
	l.clients.describeNode(node)
	l.statuses.describeNode(node)
	if status, isServer := l.statuses[node.ID]; isServer {
		node.Captions = []*play.Text{
			play.NewText("play.raft.log", "last", status.LastIndex, "commit", status.CommitIndex),
			play.NewText("play.store.snapshot", "index", status.SnapshotIndex),
		}
	}
}
