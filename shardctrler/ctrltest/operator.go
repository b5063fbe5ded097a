package ctrltest

import (
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
)

// operate starts an operator, and another controller to confuse this one with.
func (c *Controller) operate() {
	other := rsmtest.NewReplicas(c.World, "other", servers, c.im.Server)
	other.Start()
	c.World.Go("client/other", func(a *sim.Actor) {
		c.im.Clerk(other.Dialer(a.Name())).Join(groups(999))
	})
	probe := func(a *sim.Actor) { c.im.Clerk(c.Dialer(a.Name())).Query(-1) }
	c.operator = rsmtest.NewOperator(c.World, probe,
		rsmtest.Operated{Replicas: c.Replicas, Strangers: other.Servers})
}

func operatorSwarm(c *Controller) {
	c.AtLeast(sim.CountOperations, 80)
	var l *load
	c.operator.Swarm(c.suite.Generators(), func() func() {
		l = c.load(2, 40)
		return func() {} // the clients end after their requests
	})
	l.finish(0)
}
