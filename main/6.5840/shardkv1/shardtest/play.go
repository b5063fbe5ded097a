package shardtest

import (
	"encoding/json"
	"fmt"
	"strings"

	"6.824/labrpc/labtest/sim"
)

// player returns a function that repeats what clients and controllers asked for in a run, as far
// as it is about groups that exist: see [sim.Player].
func (st *Store) player() func(*sim.Actor, sim.Operation) {
	st.DescribeOperations(describeOperation)
	controllers := map[string]*Controller{st.admin.Name: st.admin}
	controller := func(name string) *Controller {
		if controllers[name] == nil {
			controllers[name] = st.controller(name)
		}
		return controllers[name]
	}
	control := sim.InTurn(controller, func(_ *sim.Actor, c *Controller, o sim.Operation) {
		var group int
		if o.Op == "init" {
			c.Init()
			return
		}
		if json.Unmarshal(o.Arg, &group) != nil || (o.Op != "join" && o.Op != "leave") {
			st.FailCheck(sim.CheckValidCase,
				"%s %v: expected init, or join or leave with the number of a group", o.Node, o)
		}
		switch {
		case group < 1 || group >= len(st.groups): // shrinking has removed this group
		case o.Op == "join":
			c.Join(group)
		default:
			c.Leave(group)
		}
	})
	client := st.Player()
	return func(a *sim.Actor, o sim.Operation) {
		if strings.HasPrefix(o.Node, "client/ctrler") {
			control(a, o)
		} else {
			client(a, o)
		}
	}
}

// describeOperation shows a controller's operation as a call: see [sim.World.DescribeOperations].
func describeOperation(o sim.Operation) string {
	switch o.Op {
	case "init":
		return "InitController()"
	case "join":
		return fmt.Sprintf("Join(group=%s)", o.Arg)
	case "leave":
		return fmt.Sprintf("Leave(group=%s)", o.Arg)
	}
	return ""
}
