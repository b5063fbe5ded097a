package shardtest

import (
	"encoding/json"
	"slices"

	"6.824/labrpc/labtest/sim"
	"6.824/shardctrler/ctrltest"
)

// asked is the argument of an operation, as it is saved in a case. Clients get, put and append.
// The administrator has groups join and leave, and moves shards.
type asked struct {
	Key    string `json:"key,omitempty"`
	Value  string `json:"value,omitempty"`
	Groups []int  `json:"groups,omitempty"` // gids that join or leave, or one that gets the shard
	Shard  int    `json:"shard,omitempty"`
}

// administrator is the name of the client that changes the configuration.
const administrator = "client/admin"

// player returns the function that replays the operations of a recorded run: see [sim.Player]. It
// leaves out groups that don't exist.
func (st *Store) player() func(*sim.Actor, sim.Operation) {
	const usage = `get, put or append, with {"key":…,"value":…}`
	clients := sim.PlayClients(st.World, usage, st.clerk, playRequest)
	admin := sim.InTurn(func(string) *ctrltest.Members { return new(ctrltest.Members) },
		func(_ *sim.Actor, members *ctrltest.Members, o sim.Operation) {
			var a asked
			valid := len(o.Arg) == 0 || json.Unmarshal(o.Arg, &a) == nil
			if valid {
				valid = st.playAdmin(members, o.Op, a)
			}
			if !valid {
				st.FailCheck(sim.CheckValidCase, `%s %v: expected join or leave, with `+
					`{"groups":[100,…]}, or move, with {"shard":…,"groups":[101]}`, o.Node, o)
			}
		})
	return func(a *sim.Actor, o sim.Operation) {
		if o.Node == administrator {
			admin(a, o)
		} else {
			clients(a, o)
		}
	}
}

// playAdmin makes a change. It returns false if there is no such change.
func (st *Store) playAdmin(members *ctrltest.Members, op string, a asked) bool {
	groups := slices.DeleteFunc(members.Valid(op, a.Groups),
		func(gid int) bool { return gid < gidOf(0) || gid >= gidOf(len(st.Groups)) })
	for i := range groups {
		groups[i] -= gidOf(0)
	}
	switch {
	case op != "join" && op != "leave" && op != "move":
		return false
	case len(groups) == 0: // shrinking has removed all groups of this operation
	case op == "join":
		st.Join(groups...)
	case op == "leave":
		st.Leave(groups...)
	default:
		st.Move(a.Shard, groups[0])
	}
	return true
}

// playRequest performs a client's operation. It returns false if there is no such operation.
func playRequest(_ *sim.Actor, r *recorded, op string, a asked) bool {
	switch {
	case a.Key == "":
		return false
	case op == "get":
		r.Get(a.Key)
	case op == "put":
		r.Put(a.Key, a.Value)
	case op == "append":
		r.Append(a.Key, a.Value)
	default:
		return false
	}
	return true
}
