package shardtest

import (
	"fmt"
	"slices"
	"strings"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rafttest"
)

// The roles and the events at which faults can be aimed, beside Raft's.
const (
	roleController = "controller"
	roleGroup      = "group"
	eventMove      = "move"
)

// stepsOfMove describes the events that stand for one RPC of a move. Each is a part of its name.
var stepsOfMove = []struct{ event, doc string }{
	{"freeze", "a controller asks the old group for a shard"},
	{"install", "a controller gives a shard to the new group"},
	{"delete", "a controller tells the old group to drop a shard"},
}

// controllerStem begins the name of each controller.
const controllerStem = "client/ctrler"

// targets lists what users can aim faults at.
func targets() labtest.Targets {
	const mostGroups, mostControllers = 50, 50 // some scenarios make new ones again and again
	machines := []string{configServer}
	for i := range mostControllers {
		machines = append(machines, fmt.Sprint(controllerStem, i))
	}
	for gid := 1; gid <= mostGroups; gid++ {
		machines = append(machines, rafttest.MakeServers(fmt.Sprint("g", gid), mostPerGroup)...)
	}
	t := rafttest.Targets(machines...)
	t.Roles = map[string]string{
		roleController: "a controller at work; after a crash, it restarts with InitController",
		roleGroup:      "all servers of one group",
	}
	t.Events[eventMove] = "a controller's request reaches a group"
	for _, step := range stepsOfMove {
		t.Events[step.event] = step.doc
	}
	return t
}

// signalMoves tells the world when a controller's request reaches a group.
func (st *Store) signalMoves() {
	st.world.OnMessage(func(e *labrpc.Event) {
		isMove := e.Kind == labrpc.Delivered && strings.HasPrefix(e.From, controllerStem) &&
			group(e.To) > 0
		if !isMove {
			return
		}
		signal := func(event string) {
			if st.world.Awaits(event) {
				servers := st.replicas(group(e.To)).Servers
				st.world.Signal(event, slices.Concat([]string{e.To}, servers, []string{e.From})...)
			}
		}
		signal(eventMove)
		for _, step := range stepsOfMove {
			if strings.Contains(strings.ToLower(e.Method), step.event) {
				signal(step.event)
			}
		}
	})
}

// expose lets added faults reach a group, even if it has come after the setup.
func (st *Store) expose(servers []string) {
	st.world.AddRole(roleGroup, func(*sim.Actor) []string { return servers })
	for _, name := range servers {
		st.world.Expose(st.world.Machine(name))
	}
}

// runOnMachine gives a controller a machine, which added faults can crash. A call that the crash
// interrupts never returns. The next process begins as a new controller must, with InitController.
func (c *Controller) runOnMachine() {
	w := c.st.world
	w.AddRole(roleController, func(*sim.Actor) []string {
		if c.calls.Load() == 0 {
			return nil
		}
		return []string{c.Name}
	})
	machine := w.AddMachine(c.Name, func(p *sim.Process) (stop func()) {
		ctrler := c.st.im.ctrler(connectBy(p.Dial))
		c.current.Store(&ctrler)
		c.calls.Store(0)
		if p.Incarnation() > 1 {
			w.Go(fmt.Sprint(c.Name, " after crash ", p.Incarnation()-1),
				func(*sim.Actor) { c.call(Ctrler.InitController) })
		}
		return nil
	})
	// After a crash, somebody must complete the change, perhaps beside another controller.
	if slices.ContainsFunc(slices.Concat(aboutRecovery, aboutRivals), w.Lacks) {
		machine.Spare()
	}
	machine.Start()
}
