package rafttest

import (
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
)

// leaseDrift is the drift that the scenarios allow for.
const leaseDrift = 0.1

// leases returns the scenarios with reads that trust the clocks.
func leases() []scenario {
	with := func(name, doc string, run func(*Cluster)) scenario {
		return scenario{Name: name, Doc: doc, Paper: "Ongaro's dissertation, §6.4.1",
			Needs: []labtest.Ability{Reads, Leases}, Setup: setup{LeaseDrift: leaseDrift},
			Run: run}
	}
	reelection := with("TestLeaseAfterReelection",
		"replies to a leader's requests of an earlier term extend no lease", leaseAfterReelection)
	reelection.Needs = append(reelection.Needs, Transfers)
	return []scenario{
		with("TestLeaseReads",
			"reads by lease are linearizable while leaders pause, crash and are "+
				"cut off, and clocks are as wrong as they may be", leaseReads),
		with("TestLeaseAfterTransfer", "a leader that has tried to hand over holds no lease",
			leaseAfterTransfer),
		with("TestLeaseWithLateAcks",
			"a lease counts from when a message was sent, not from when its "+
				"answer arrived", leaseWithLateAcks),
		with("TestLeaseAfterRestart", "a follower that has restarted keeps the lease that it has "+
			"supported", leaseAfterRestart),
		with("TestLeaseBeyondDrift", "if clocks are worse than was promised, reads are stale",
			leaseBeyondDrift),
		reelection,
	}
}

// skew sets the paces of clocks.
func (c *Cluster) skew(pace float64, servers ...int) {
	c.Inject(fault.Fault{Kind: fault.KindSkew, Nodes: c.Names(servers...), Pace: pace})
}

func leaseReads(c *Cluster) {
	c.AtLeastInTen(countReadsWithoutLog, 500)
	c.AtLeast(countTerms, 2)
	for i := range c.N {
		c.skew(1+leaseDrift*(2*c.rand.Float64()-1), i)
	}
	l := c.Load(Load{Clients: 4, Gap: 10 * time.Millisecond, Reads: 0.8, Anyone: true})
	for range 6 {
		leader := c.Leader()
		c.Sleep(time.Duration(c.rand.IntN(200)) * time.Millisecond)
		kinds := []fault.Fault{{Kind: fault.KindPause}, {Kind: fault.KindIsolate},
			{Kind: fault.KindRestart, Mode: disk.Lose}}
		f := kinds[c.rand.IntN(len(kinds))]
		f.Nodes, f.For = c.Names(leader), time.Duration(300+c.rand.IntN(1000))*time.Millisecond
		if f.Kind == fault.KindRestart {
			// Followers that have just restarted don't remember whose lease they support.
			f.Nodes = c.Names(c.Others(leader)...)
			f.For = 0
			c.Inject(fault.Fault{Kind: fault.KindIsolate, Nodes: c.Names(leader),
				For: time.Second})
		}
		c.Inject(f)
		c.Sleep(time.Second + f.For)
	}
	l.Stop()
	c.Recover(c.agreementBound())
}

func leaseAfterTransfer(c *Cluster) {
	c.AtLeastOverall(countTransfers, 1)
	value := 0
	for range 4 {
		value++
		old := c.put(0, value)
		others := c.Others(old)
		to := others[c.rand.IntN(len(others))]
		// The request to stand for election arrives, but the old leader does not hear of the
		// result.
		c.Inject(fault.Fault{Kind: fault.KindCut, From: c.Names(others...), To: c.Names(old),
			For: 2 * time.Second})
		if s := c.service(old); s != nil && c.suite.Has(Transfers) {
			c.Count(countTransfers)
			c.Go("transfer", func(c *Cluster) { c.transfer(old, to) })
		}
		for range 20 {
			c.Sleep(10 * time.Millisecond)
			if now, _, ok := c.LeaderNow(); ok && now != old {
				value++
				c.put(0, value)
				if got, ok := c.get(old, 0, 50*time.Millisecond); ok {
					c.expectRead(old, got, value)
				}
				break
			}
		}
		c.Sleep(2 * time.Second)
	}
	c.Recover(c.agreementBound())
}

func leaseWithLateAcks(c *Cluster) {
	value := 0
	for range 5 {
		value++
		old := c.put(0, value)
		late := fault.Fault{Kind: fault.KindLink, From: c.Names(c.Others(old)...),
			To:   c.Names(old),
			Link: &labrpc.Conditions{Delay: labrpc.Constant(250 * time.Millisecond)}}
		c.Inject(late)
		c.skew(1-leaseDrift, old)
		c.skew(1+leaseDrift, c.Others(old)...)
		c.Sleep(time.Second + time.Duration(c.rand.IntN(100))*time.Millisecond)
		// Answers to earlier messages still arrive.
		c.deposeAndRead(old, &value, fault.Fault{Kind: fault.KindCut, From: c.Names(old),
			To: c.Names(c.Others(old)...)})
	}
	c.Recover(c.agreementBound())
}

func leaseAfterRestart(c *Cluster) {
	value := 0
	for range 3 {
		value++
		old := c.put(0, value)
		others := c.Others(old)
		rival, voter := others[0], others[1]
		// The rival wants to lead, and only the voter's word for the leader prevents it.
		for _, ends := range [][2]int{{old, rival}, {rival, old}} {
			c.Inject(fault.Fault{Kind: fault.KindCut, From: c.Names(ends[0]),
				To: c.Names(ends[1])})
		}
		c.Sleep(time.Second)
		if leader, _, ok := c.LeaderNow(); ok && leader == old {
			c.Inject(fault.Fault{Kind: fault.KindRestart, Nodes: c.Names(voter)})
			c.deposeAndRead(old, &value, fault.Fault{Kind: fault.KindIsolate, Nodes: c.Names(old)})
		}
		c.Heal()
	}
	c.Recover(c.agreementBound())
}

func leaseAfterReelection(c *Cluster) {
	c.AtLeast(countReelections, 1)
	value := 0
	for range 4 {
		old := c.Leader()
		late := c.Others(old)[0]
		other := c.Others(old)[1]
		// The requests of three seconds arrive together, two terms later.
		arrival := c.Now() + 4*time.Second
		stop := c.Net().Hook(func(m *labrpc.Message) (v labrpc.Verdict) {
			if !m.Reply && m.From == c.Servers[old] && m.To == c.Servers[late] {
				v.Delay = arrival - c.Now()
			}
			return v
		})
		c.Sleep(3 * time.Second)
		stop()
		if !c.transfer(old, other) || !c.transfer(other, old) {
			continue
		}
		c.Count(countReelections)
		value++
		c.put(0, value)
		// By then, their refusals are all that the leader hears.
		c.Sleep(max(arrival-c.Now()-250*time.Millisecond, 0))
		stop = c.Net().Hook(func(m *labrpc.Message) (v labrpc.Verdict) {
			if !m.Reply && (m.From == c.Servers[old] || m.To == c.Servers[old]) {
				v.Delay = 3 * time.Second
			}
			return v
		})
		c.deposeAndRead(old, &value)
		stop()
		c.Sleep(time.Second)
	}
	c.Recover(c.agreementBound())
}

// deposeAndRead cuts off a leader. As soon as there is another one, it writes there and reads at
// the old one, which must not answer with the old value.
func (c *Cluster) deposeAndRead(old int, value *int, off ...fault.Fault) {
	c.Inject(off...)
	for range 400 {
		c.Sleep(5 * time.Millisecond)
		for _, s := range c.States() {
			if !s.leads || s.server == old {
				continue
			}
			op := Op{ID: c.nextOp(), Put: true, Value: *value + 1}
			index, _, ok := c.Start(s.server, op)
			if !ok {
				continue
			}
			if _, ok := c.service(s.server).wait(index, 0, answerBound); ok {
				*value++
				if got, ok := c.get(old, 0, 50*time.Millisecond); ok {
					c.expectRead(old, got, *value)
				}
			}
			c.Heal()
			return
		}
	}
	c.Heal()
}

// leaseBeyondDrift shows that the bound is needed: the reads of a leader whose clock almost stands
// still are stale.
func leaseBeyondDrift(c *Cluster) {
	c.AtLeastOverall(countStaleReads, 1)
	old := c.put(0, 1)
	others := c.Others(old)
	c.Sleep(200 * time.Millisecond)
	c.skew(0.1, old)
	c.Inject(fault.Fault{Kind: fault.KindIsolate, Nodes: c.Names(old), For: 5 * time.Second})
	for range 200 {
		c.Sleep(10 * time.Millisecond)
		for _, s := range c.States() {
			if s.leads && s.server != old {
				index, _, ok := c.Start(s.server, Op{ID: c.nextOp(), Put: true, Value: 2})
				if !ok {
					continue
				}
				c.service(others[0]).wait(index, 0, answerBound)
				if got, ok := c.get(old, 0, 50*time.Millisecond); ok && got == 1 {
					c.Count(countStaleReads)
				}
				c.Heal()
				c.Recover(c.agreementBound())
				return
			}
		}
	}
}
