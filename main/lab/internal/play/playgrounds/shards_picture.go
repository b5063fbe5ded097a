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

// A shardsPicture collects the data from which the page's labs/shards.js draws the sharded store.
type shardsPicture struct {
	requests *requestTracker
	statuses raftStatuses
	servers  map[string]*shardkv.ShardKV // the latest incarnation of each server

	latestConfig  configView     // the newest configuration sent by the controller
	sentConfigs   map[callID]int // the configuration number in each reply to a client
	clientConfigs map[string]int // the highest configuration number that each client has received
}

// A callID identifies an RPC.
type callID struct {
	client, server string
	number         uint64
}

// A shardedStoreView is the JSON sent to the page.
type shardedStoreView struct {
	ClientConfigs map[string]int          `json:"known"` // configuration number by client
	LatestConfig  configView              `json:"plan"`
	Requests      map[string]*requestView `json:"slips"` // latest request by client
	Groups        map[int]groupView       `json:"teams"` // keyed by group ID
}

// A configView describes a configuration: the ID of the group that owns each shard.
type configView struct {
	Num    int                      `json:"num"`
	Owners [shardctrler.NShards]int `json:"owners"`
}

// A groupView describes the state of a replica group.
type groupView struct {
	ConfigNum int                            `json:"plan"`
	Shards    [shardctrler.NShards]shardView `json:"boxes"`
}

// A shardView describes one group's copy of a shard.
type shardView struct {
	dataView
	State string `json:"state"` // the name of a shardkv.State
}

// newShardsPicture returns a picture that is subscribed to the events of world.
func newShardsPicture(world *play.Playground, statuses raftStatuses) *shardsPicture {
	picture := &shardsPicture{
		requests:      trackRequests(world, "ShardKV.Write", plainValue),
		statuses:      statuses,
		servers:       map[string]*shardkv.ShardKV{},
		sentConfigs:   map[callID]int{},
		clientConfigs: map[string]int{},
	}
	world.OnSent(picture.recordSentConfig)
	world.OnAnyEvent(picture.recordReceivedConfig)
	return picture
}

// recordSentConfig notes the configuration in a reply from the controller.
func (p *shardsPicture) recordSentConfig(message *labrpc.Event) {
	if message.Method != "ShardCtrler.Read" || !message.Reply {
		return
	}
	config := play.Peek[*shardctrler.Config](message.Body(), "Result", "Config")
	if config == nil {
		return
	}

	if config.Num > p.latestConfig.Num {
		p.latestConfig = configView{Num: config.Num, Owners: config.Shards}
	}
	if slices.Contains(clientNames, message.From) { // From is the caller, even in a reply
		call := callID{client: message.From, server: message.To, number: message.N}
		p.sentConfigs[call] = config.Num
	}
}

// recordReceivedConfig notes that a reply with a configuration has reached its client.
func (p *shardsPicture) recordReceivedConfig(event sim.Event) {
	if event.Kind != trace.KindReturned {
		return
	}
	call := callID{client: event.Node, server: event.To, number: event.N}
	if num, ok := p.sentConfigs[call]; ok {
		p.clientConfigs[event.Node] = max(p.clientConfigs[event.Node], num)
	}
}

// view returns the current [shardedStoreView].
func (p *shardsPicture) view() any {
	groups := map[int]groupView{}
	for gid := firstGID; gid < firstGID+numGroups; gid++ {
		groups[gid] = p.describeGroup(gid)
	}
	return shardedStoreView{
		LatestConfig:  p.latestConfig,
		Groups:        groups,
		ClientConfigs: p.clientConfigs,
		Requests:      p.requests.latest,
	}
}

// describeGroup reads the state machine of the group's most up-to-date server. It uses reflection,
// because the fields are unexported.
func (p *shardsPicture) describeGroup(gid int) groupView {
	machine := play.Peek[any](p.mostUpToDateServer(gid), "machine")
	states := play.Peek[[shardctrler.NShards]shardkv.State](machine, "states")
	shards := reflect.ValueOf(play.Peek[any](machine, "shards")) // the element type is unexported

	view := groupView{ConfigNum: play.Peek[int](machine, "config", "Num")}
	for i, state := range states {
		view.Shards[i].State = state.String()
		if state == shardkv.Absent {
			continue
		}
		shard := shards.Index(i).Interface()
		pairs := play.Peek[*store.Map](shard, "pairs").From("") // all pairs, in key order
		sessions := play.Peek[*rsm.Sessions[store.Result]](shard, "sessions")
		view.Shards[i].dataView = p.requests.describeData(pairs, sessions)
	}
	return view
}

// mostUpToDateServer returns the server of the group that has applied the most log entries.
func (p *shardsPicture) mostUpToDateServer(gid int) *shardkv.ShardKV {
	best := ""
	for i := range groupSize {
		name := fmt.Sprintf("g%d/%d", gid, i)
		if best == "" || p.statuses[name].Applied > p.statuses[best].Applied {
			best = name
		}
	}
	return p.servers[best]
}
