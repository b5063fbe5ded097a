package kvtest

import (
	"slices"

	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
)

// otherServers is the size of the second store in a world with an operator.
const otherServers = 3

// operate starts an operator, and another store to confuse this one with.
func (c *Cluster) operate(start func(rsmtest.Peer) Server) {
	other := rsmtest.NewReplicas(c.World, "other", otherServers, start)
	other.Start()
	c.World.Go("client/other", func(a *sim.Actor) {
		c.im.Clerk(other.Dialer(a.Name())).Put("key0", "of another store")
	})
	probe := func(a *sim.Actor) { c.im.Clerk(c.Dialer(a.Name())).Put("probe", "") }
	c.operator = rsmtest.NewOperator(c.World, probe,
		rsmtest.Operated{Replicas: c.Replicas, Strangers: other.Servers})
}

func operatorSwarm(c *Cluster) {
	c.AtLeastInTen(sim.CountOperations, 200)
	generators := slices.DeleteFunc(c.suite.Generators(),
		func(name string) bool { return name == "clock-skew" && c.setup.LeaseDrift > 0 })
	var l *Load
	c.operator.Swarm(generators, func() func() {
		l = c.Load(Load{Clients: 2 + c.rand.IntN(3), Rich: c.rand.Float64()})
		return l.Stop
	})
	c.await(l.workload)
}
