package kvtest

import "6.824/labrpc/labtest/figure"

// measure measures a store of three servers with one client, on a healthy network.
func measure(c *Cluster) {
	k := c.Clerk()
	k.Put("key", k.value()) // the client finds the leader
	figure.Commands(c.World, func(value string) { k.Put("key", value) })
	if c.Raft(0) != nil { // or nobody can tell who leads
		c.Crash(c.Leader())
		figure.Recover.Time(c.World, func() { k.Put("key", k.value()) })
	}
}
