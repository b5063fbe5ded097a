package agreetest

import (
	"time"

	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/service"
)

var clientRestarts = Scenario{Name: "TestClientRestarts", Seeds: 1,
	Doc: "a client restarts with the same ID, and its new requests are not taken for old ones",
	Run: func(c *Cluster) {
		c.AtLeast(sim.CountOperations, 3)
		k := c.client(c.clients)
		c.clients++
		for _, value := range []string{"a", "b", "c"} {
			k.do(service.Op{Key: "x", Value: value})
			c.Machine(k.name).Crash(disk.Lose)
			c.Machine(k.name).Start()
			<-k.started
		}
		c.Recover(nil)
	}}

// LongOutage keeps a client from all replicas for minutes. Then it must soon have its answer.
func LongOutage(c *Cluster) {
	c.Inject(fault.Schedule{{Kind: fault.KindCrash, Nodes: c.Replicas}})
	l := c.Load(Load{Clients: 1})
	c.Sleep(2 * time.Minute)
	c.Recover(l)
}
