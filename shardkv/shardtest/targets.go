package shardtest

import (
	"fmt"
	"slices"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rafttest"
	"6.824/raft/rsm/rsmtest"
)

// The roles and the event at which faults can be aimed, beside Raft's.
const (
	roleController = "controller"
	roleGroup      = "group"
	eventMove      = "move"
)

// targets lists what users can aim faults at.
func targets() labtest.Targets {
	const mostGroups, mostServers = 20, 2 * perGroup // with spares
	machines := rafttest.MakeServers("ctrler", perGroup)
	for g := range mostGroups {
		group := rafttest.MakeServers(fmt.Sprint("g", gidOf(g)), mostServers)
		machines = append(machines, group...)
	}
	t := rafttest.Targets(machines...)
	t.Roles = map[string]string{
		roleController: "all servers of the controller",
		roleGroup:      "all servers of one group",
	}
	t.Events[eventMove] = "a group is handing a shard over"
	return t
}

// addTargets tells the world about the store's roles and moves.
func (st *Store) addTargets() {
	st.AddRole(roleController, func(*sim.Actor) []string { return st.Ctrler.Servers })
	for _, g := range st.Groups {
		st.AddRole(roleGroup, func(*sim.Actor) []string { return g.Servers })
	}
	st.OnMessage(func(e *labrpc.Event) {
		if e.Kind == labrpc.Delivered && st.Awaits(eventMove) {
			st.signalMove(e.From, e.To)
		}
	})
}

// signalMove signals a move if a request goes from one group to another. The caller may be pushing
// a shard or pulling it, so only the configurations tell which of the two hands it over.
func (st *Store) signalMove(caller, callee string) {
	numberOf := func(server string) int {
		return slices.IndexFunc(st.Groups,
			func(g *rsmtest.Replicas) bool { return slices.Contains(g.Servers, server) })
	}
	giver, taker := numberOf(caller), numberOf(callee)
	if giver < 0 || taker < 0 || giver == taker {
		return
	}
	giving, taking := []string{caller}, []string{callee}
	if st.owners.lastGiver(gidOf(giver), gidOf(taker)) != gidOf(giver) {
		giver, taker = taker, giver
		giving, taking = taking, giving
	}
	st.Signal(eventMove, slices.Concat(giving, st.Groups[giver].Servers,
		taking, st.Groups[taker].Servers, st.Ctrler.Servers)...)
}

// lastGiver returns which of two groups has most recently lost a shard to the other one. It
// returns a if that is unknown.
func (o *owners) lastGiver(a, b int) (gid int) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for num := o.latest; num > 1; num-- {
		for shard, owner := range o.configs[num] {
			former := o.configs[num-1][shard]
			if (former == a && owner == b) || (former == b && owner == a) {
				return former
			}
		}
	}
	return a
}
