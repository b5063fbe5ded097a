package pbfttest

import (
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/agreetest"
	"6.824/main/agreement/internal/progress"
	"6.824/main/agreement/pbft"
	"6.824/main/agreement/quorum"
	"6.824/main/agreement/service"
	"6.824/main/agreement/step"
)

var scenarios = []agreetest.Scenario{
	{Name: "TestLiars", Doc: "f replicas lie at random while everything else fails, too",
		Paper: "PBFT §2", Seeds: 20, Replicas: agreetest.AnySize, With: liars(first, babble),
		Run: func(c *agreetest.Cluster) { c.Endure(5 * time.Second) }},
	{Name: "TestEquivocation", Doc: "the primary tells the backups different stories",
		Paper: "PBFT §4.2", Replicas: agreetest.AnySize, With: liars(first, equivocate),
		Run: failover},
	{Name: "TestDictator", Doc: "the primary orders what no client has asked for",
		Paper: "PBFT §4.2", With: liars(first, dictate), Run: busy},
	{Name: "TestTooManyLiars", Doc: "f+1 replicas tell the others different stories",
		Paper: "PBFT §3", With: liars(tooMany, equivocate), Breaks: true, Run: busy},
	{Name: "TestForgedHistory", Doc: "a replica invents requests that have prepared",
		Paper: "PBFT §4.4", With: liars(second, rewrite), Run: failover},
	{Name: "TestForgedNewView", Doc: "a primary begins its view with other requests than it must",
		Paper: "PBFT §4.4", With: liars(second, usurp), Run: failover},
	{Name: "TestRivals", Doc: "views end when few replicas know what has prepared in them",
		Paper: "PBFT §4.4", Seeds: 10, Run: rivals},
	{Name: "TestSlowNetwork", Doc: "every message takes longer than the first timeout",
		Paper: "PBFT §4.5.2", Run: slowNetwork},
	{Name: "TestStarvation",
		Doc:   "one client reaches only f+1 backups, and these can't reach the primary",
		Paper: "PBFT §4.5.2", Seeds: 40, Run: starvation},
	{Name: "TestLoneSuspect", Doc: "one replica is down, one executes, and one leaves the view",
		Paper: "PBFT §4.5.2", Run: loneSuspect},
	{Name: "TestUnprovenCheckpoint", Doc: "a view change names a true checkpoint without proof",
		Paper: "PBFT §4.4", With: liars(first, unproven), Run: lateForView},
	{Name: "TestPowerFailures", Doc: "all replicas lose power at once, again and again",
		Run: powerFailures},
	{Name: "TestLaggard", Doc: "a replica that has missed much is needed for a quorum",
		Paper: "PBFT §4.3, §4.4", Run: laggard},
	{Name: "TestExclusion", Doc: "the primary and the other liars serve the fewest they can",
		Paper: "PBFT §4.1", Replicas: agreetest.AnySize, With: liars(first, exclude), Run: busy},
	{Name: "TestFastReads", Doc: "reads without agreement, while replicas come and go",
		Paper: "PBFT §5.1", With: fastReads, Run: readFast},
	{Name: "TestFastReadsBlocked",
		Doc: "fast reads need clients that wait for 2f+1 answers: " +
			"liars can block even their writes",
		Paper: "Berger, Reiser, Bessani 2021", Breaks: true, Run: busy,
		With: func(im agreetest.Implementation) agreetest.Implementation {
			return fastReads(liars(first, exclude)(im))
		}},
}

// busy runs clients for a while.
func busy(c *agreetest.Cluster) {
	l := c.Load(agreetest.Load{})
	c.Sleep(time.Second)
	c.Recover(l)
}

// failover makes one replica after the other stand still for a while.
func failover(c *agreetest.Cluster) {
	c.AtLeast(countNewViews, 3)
	l := c.Load(agreetest.Load{})
	for i := range 4 {
		c.Sleep(time.Duration(50+c.Rand.IntN(100)) * time.Millisecond)
		m := c.Machine(c.Replicas[i%len(c.Replicas)])
		m.Pause()
		c.Sleep(700 * time.Millisecond)
		m.Resume()
	}
	c.Recover(l)
}

// rivals ends views when only their primary knows what has prepared, and then keeps that from the
// next view. So numbers have orders of several views, and it matters which one is taken in the
// end.
func rivals(c *agreetest.Cluster) {
	c.AtLeastInTen(countNewViews, 50)
	primary := primary(c)
	l := c.Load(agreetest.Load{Clients: 5, Gap: time.Millisecond})
	for range 5 {
		was := primary()
		release := prepareOnly(c, was)
		c.Sleep(time.Duration(5+c.Rand.IntN(20)) * time.Millisecond)
		c.Inject(fault.Schedule{{For: time.Second, Kind: fault.KindIsolate, Nodes: []string{was}}})
		c.Eventually(5*time.Second, func() bool { return primary() != was })
		release()
		c.Sleep(time.Duration(c.Rand.IntN(200)) * time.Millisecond)
	}
	c.Recover(l)
}

// prepareOnly lets requests prepare at one replica only, until release: all other prepare messages
// are lost.
func prepareOnly(c *agreetest.Cluster, name string) (release func()) {
	return c.Net().Hook(func(m *labrpc.Message) labrpc.Verdict {
		return labrpc.Verdict{Drop: m.Method == "Replica.Prepare" && m.To != name}
	})
}

// primary returns a function that returns the primary of the latest view.
func primary(c *agreetest.Cluster) func() string {
	view := uint64(0)
	c.OnEvent(func(e sim.Event) {
		if s, ok := e.State.(pbft.Entered); ok {
			view = max(view, s.NewView.View)
		}
	})
	return func() string { return c.Replicas[view%uint64(len(c.Replicas))] }
}

// slowNetwork works only with timeouts that grow.
func slowNetwork(c *agreetest.Cluster) {
	c.AtLeast(sim.CountOperations, 10)
	delay := labrpc.Conditions{Delay: labrpc.Uniform(300*time.Millisecond, 500*time.Millisecond)}
	c.Inject(fault.Schedule{{Kind: fault.KindLink, Nodes: []string{"*"}, Link: &delay}})
	l := c.Load(agreetest.Load{})
	c.Sleep(20 * time.Second)
	c.Recover(l)
}

// starvation keeps the requests of the first client from the primary, as if that ignored them, and
// from f backups. The others are enough to end the view.
func starvation(c *agreetest.Cluster) {
	n := len(c.Replicas)
	deaf := append(slices.Clone(c.Replicas[n-quorum.ByzantineFaults(n):]), c.Replicas[0])
	labrpc.OnRequest(c.Net(), func(m *labrpc.Message, q *service.Request) labrpc.Verdict {
		return labrpc.Verdict{Drop: q.Client == step.ID(n) && slices.Contains(deaf, m.To)}
	})
	one := c.Load(agreetest.Load{Clients: 1, Operations: 3})
	var rest *agreetest.Clients
	if c.Seed()%2 == 0 { // otherwise, nobody else has a reason for a new view
		rest = c.Load(agreetest.Load{})
	}
	if !c.Eventually(5*time.Second, one.Ended) {
		c.FailCheck(progress.NoClientStarves, "%s has had no answer for 5 s.", "client/0")
	}
	c.Recover(rest)
}

// powerFailures lets all replicas crash at once, when some requests have prepared at one replica
// only. Every other time, the primary comes back late, and until then the rest can't agree again
// on what they knew: the next view has only what is on their disks.
func powerFailures(c *agreetest.Cluster) {
	c.AtLeast(countNewViews, 2)
	primary := primary(c)
	l := c.Load(agreetest.Load{Clients: 5})
	for i := range 4 {
		c.Sleep(time.Duration(250+c.Rand.IntN(100)) * time.Millisecond)
		was := primary()
		release := prepareOnly(c, c.Replicas[c.Rand.IntN(len(c.Replicas))])
		c.Sleep(20 * time.Millisecond)
		for _, name := range c.Replicas {
			c.Machine(name).Crash(disk.Lose)
		}
		if i%2 == 0 {
			release()
			c.Machine(was).Start()
		}
		for _, name := range c.Replicas {
			if name != was {
				c.Machine(name).Start()
			}
		}
		if i%2 == 1 {
			c.Eventually(2*time.Second, func() bool { return primary() != was })
			release()
			c.Machine(was).Start()
		}
	}
	c.Recover(l)
}

// laggard cuts one replica off until the others have forgotten what it misses, and then another.
func laggard(c *agreetest.Cluster) {
	c.AtLeastInTen(countStateTransfers, 10)
	l := c.Load(agreetest.Load{Gap: 10 * time.Millisecond})
	order := c.Rand.Perm(len(c.Replicas))
	for k := range c.Rounds(2) {
		i := order[k%len(order)]
		c.Inject(fault.Schedule{
			{For: 500 * time.Millisecond, Kind: fault.KindIsolate, Nodes: c.Replicas[i : i+1]}})
		c.Sleep(500 * time.Millisecond)
	}
	c.Recover(l)
}

// fastReads makes clients read without agreement. They wait for 2f+1 equal answers to reads and to
// writes, so that a read sees every write that was answered.
func fastReads(im agreetest.Implementation) agreetest.Implementation {
	client := im.Client
	im.Client = func(cfg service.ClientConfig) service.ClientConfig {
		cfg = client(cfg)
		cfg.Need = quorum.Byzantine(cfg.Replicas)
		cfg.FastReads = true
		return cfg
	}
	return im
}

// readFast reads without agreement while replicas come and go.
func readFast(c *agreetest.Cluster) {
	c.AtLeast(countFastReads, 20)
	labrpc.OnRequest(c.Net(), func(m *labrpc.Message, q *service.Request) (pass labrpc.Verdict) {
		if q.Fast && m.To == c.Replicas[0] {
			c.Count(countFastReads)
		}
		return pass
	})
	l := c.Load(agreetest.Load{Keys: 1, Reads: 0.6})
	for _, i := range c.Rand.Perm(len(c.Replicas))[:3] {
		c.Sleep(200 * time.Millisecond)
		c.Machine(c.Replicas[i]).Crash(disk.Lose)
		c.Sleep(300 * time.Millisecond)
		c.Machine(c.Replicas[i]).Start()
	}
	c.Recover(l)
}

// loneSuspect lets a request commit at a single backup.
func loneSuspect(c *agreetest.Cluster) {
	c.Inject(fault.Schedule{{Kind: fault.KindCrash, Nodes: c.Replicas[3:]}})
	release := c.Net().Hook(func(m *labrpc.Message) labrpc.Verdict {
		return labrpc.Verdict{Drop: m.Method == "Replica.Commit" && m.To != c.Replicas[1]}
	})
	l := c.Load(agreetest.Load{Clients: 1})
	c.Sleep(600 * time.Millisecond)
	release()
	c.Progress("one replica is down")
	c.Recover(l)
}

// lateForView keeps a replica away while the others change the view and pass checkpoints. It must
// then enter their view.
func lateForView(c *agreetest.Cluster) {
	c.AtLeast(countStableCheckpoints, 1)
	c.AtLeast(countNewViews, 1)
	views := map[string]uint64{}
	c.OnEvent(func(e sim.Event) {
		if entered, ok := e.State.(pbft.Entered); ok {
			views[e.Node] = entered.NewView.View
		}
	})
	c.Inject(fault.Schedule{{Kind: fault.KindIsolate, Nodes: c.Replicas[3:]}})
	l := c.Load(agreetest.Load{Clients: 1, Gap: 10 * time.Millisecond})
	c.Eventually(10*time.Second, func() bool { return c.Counter(countStableCheckpoints) > 1 })
	c.Net().Hook(func(m *labrpc.Message) labrpc.Verdict {
		return labrpc.Verdict{Drop: m.Method == "Replica.PrePrepare" && m.From == c.Replicas[0]}
	})
	c.Sleep(1500 * time.Millisecond)
	c.Heal()
	late, other := c.Replicas[3], c.Replicas[1]
	if !c.Eventually(5*time.Second,
		func() bool { return views[late] > 0 && views[late] == views[other] }) {
		c.FailCheck(progress.NewViewIsAccepted,
			"%s is in view %d, and %s in view %d.", late, views[late], other, views[other])
	}
	c.Recover(l)
}
