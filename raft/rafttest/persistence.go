package rafttest

import (
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/trace"
)

// persistence returns the first scenarios of the course's part 2C.
func persistence() []scenario {
	return []scenario{
		{
			Name: "TestPersist12C", Parts: aboutCrashes,
			Doc:    "servers crash and restart, all at once and one at a time",
			Paper:  "§5.1, Figure 2",
			Course: true, Run: persistAllAndOne,
		}, {
			Name: "TestPersist22C", Parts: aboutCrashes,
			Doc:    "the majority changes, and servers bring back its entries after restarts",
			Paper:  "§5.1, Figure 2",
			Course: true, Setup: setup{Servers: 5}, Run: persistChangingMajorities,
		}, {
			Name: "TestPersist32C", Parts: aboutCrashes,
			Doc:    "the leader and a follower crash, and another follower is behind",
			Paper:  "§5.1, Figure 2",
			Course: true, Run: persistPartitioned,
		},
	}
}

// Reboot crashes servers and starts them again.
func (c *Cluster) Reboot(servers ...int) {
	for _, i := range servers {
		c.Crash(i)
	}
	for _, i := range servers {
		c.Restart(i)
	}
}

func persistAllAndOne(c *Cluster) {
	c.AtLeast(countAgreed, 6)
	c.AtLeast(trace.KindCrash, 6)
	away, back := c.Crash, c.Restart
	if c.asCourse && !c.suite.Since(2025) { // a server ran in isolation until its restart
		away, back = func(i int) { c.Disconnect(i) }, func(i int) { c.Reboot(i); c.Connect(i) }
	}
	c.One(11, c.N, true)
	c.Reboot(c.All()...)
	c.One(12, c.N, true)

	c.Reboot(c.Leader())
	c.One(13, c.N, true)

	second := c.Leader()
	away(second)
	c.One(14, c.N-1, true)
	back(second)
	c.WaitApplied(4, c.N, 1<<30) // otherwise the next leader may lack entry 4

	follower := (c.Leader() + 1) % c.N
	away(follower)
	c.One(15, c.N-1, true)
	back(follower)
	c.One(16, c.N, true)
}

func persistChangingMajorities(c *Cluster) {
	c.AtLeast(countAgreed, 16)
	c.AtLeast(trace.KindCrash, 15)
	away := func(servers ...int) {
		c.Disconnect(servers...)
		if c.suite.Since(2025) {
			for _, i := range servers {
				c.Crash(i)
			}
		}
	}
	for range 5 {
		c.One(c.command(), c.N, true)
		a := c.Leader()
		b := (a + 1) % c.N
		d := (a + 2) % c.N
		e := (a + 3) % c.N
		f := (a + 4) % c.N
		away(b, d)
		c.One(c.command(), c.N-2, true)

		away(a, e, f)
		c.Reboot(b, d)
		c.Connect(b, d) // these two lack the last command
		c.Sleep(c.electionPause())
		c.Reboot(e)
		c.Connect(e) // and this one has it
		c.One(c.command(), c.N-2, true)
		c.Connect(a, f)
		if c.suite.Since(2025) {
			c.Reboot(a, f)
		}
	}
	c.One(c.command(), c.N, true)
}

func persistPartitioned(c *Cluster) {
	c.AtLeast(countAgreed, 4)
	c.AtLeast(trace.KindCrash, 2)
	c.One(101, c.N, true)
	leader := c.Leader()
	one := (leader + 1) % c.N
	two := (leader + 2) % c.N
	c.Disconnect(two)
	c.One(102, 2, true)
	c.nodes[leader].Crash(disk.Keep)
	c.nodes[one].Crash(disk.Lose)
	c.Connect(two)
	c.Restart(leader)
	c.One(103, 2, true)
	c.Restart(one)
	c.One(104, c.N, true)
}
