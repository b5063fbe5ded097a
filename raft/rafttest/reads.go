package rafttest

import (
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/internal/property"
)

var readsAreLinearizable = checks.Add(sim.Check{
	Name:  "reads are linearizable",
	Kind:  contract.Safety,
	Paper: "Ongaro's dissertation, §6.4",
})

// reads returns the scenarios with reads that need no log entry.
func reads() []scenario {
	return []scenario{
		{
			Name:  "TestReadsUnderLeaderChange",
			Doc:   "reads at any server are linearizable while leaders change",
			Paper: "Ongaro's dissertation, §6.4",
			Setup: setup{Servers: 5}, Needs: []labtest.Ability{Reads}, Run: readsUnderLeaderChange,
		}, {
			Name:  "TestReadAtDeposedLeader",
			Doc:   "a deposed leader that does not know it yet answers no reads",
			Paper: "Ongaro's dissertation, §6.4",
			Needs: []labtest.Ability{Reads}, Run: readAtDeposedLeader,
		}, {
			Name:  "TestReadWithLateAcks",
			Doc:   "acknowledgements that were sent before a read don't confirm it",
			Paper: "Ongaro's dissertation, §6.4",
			Needs: []labtest.Ability{Reads}, Run: readWithLateAcks,
		}, {
			Name:  "TestReadAtNewLeader",
			Doc:   "a new leader learns what is committed before it answers reads",
			Paper: "Ongaro's dissertation, §6.4",
			Needs: []labtest.Ability{Reads}, Run: readAtNewLeader,
		},
	}
}

func readsUnderLeaderChange(c *Cluster) {
	c.AtLeastInTen(countReadsWithoutLog, 500)
	c.AtLeast(countTerms, 2)
	c.Leader()
	l := c.Load(Load{Clients: 4, Gap: 50 * time.Millisecond, Reads: 0.8, Anyone: true})
	for range c.Rounds(6) {
		leader := c.Leader()
		c.Sleep(time.Duration(c.rand.IntN(200)) * time.Millisecond)
		f := fault.Fault{For: time.Duration(500+c.rand.IntN(500)) * time.Millisecond,
			Nodes: c.Names(leader), Kind: fault.KindIsolate}
		switch c.rand.IntN(4) {
		case 0:
			f.Kind, f.Mode = fault.KindCrash, disk.Lose
		case 1: // the leader receives nothing
			f = fault.Fault{For: f.For, Kind: fault.KindCut, From: c.Names(c.Others(leader)...),
				To: f.Nodes}
		case 2: // the leader's messages are lost
			f = fault.Fault{For: f.For, Kind: fault.KindCut, From: f.Nodes,
				To: c.Names(c.Others(leader)...)}
		}
		c.Inject(f)
		c.Sleep(f.For + 100*time.Millisecond)
	}
	l.Stop()
	c.Recover(c.electionBound())
}

// put puts a register through the log and returns the leader that has applied it.
func (c *Cluster) put(key, value int) (leader int) {
	for end := c.Now() + c.agreementBound(); c.Now() < end; c.Sleep(electionPoll) {
		leader := c.Leader()
		s := c.service(leader)
		op := Op{ID: c.nextOp(), Put: true, Key: key, Value: value}
		index, _, ok := c.Start(leader, op)
		if !ok {
			continue
		}
		if _, ok := s.wait(index, key, answerBound); ok {
			if r, _ := s.result(index); r.id == op.ID {
				c.monitor.Acknowledge(index)
				return leader
			}
		}
	}
	c.FailAndExit(agreementIsReached, "No leader has committed a client's Put within %v.",
		c.agreementBound())
	return 0
}

// get reads a register without the log at a server. ok is false if the server does not confirm the
// read.
func (c *Cluster) get(server, key int, within time.Duration) (value int, ok bool) {
	s := c.service(server)
	if s == nil {
		return 0, false
	}
	index, err := s.readIndex(within)
	if err == nil {
		value, ok = s.wait(index, key, within)
	}
	c.Yield() // so that the caller continues in an event of its own
	return value, ok
}

// expectRead checks that a read returns the value of a put that had been answered before it began.
func (c *Cluster) expectRead(server, got, want int) {
	if got != want {
		c.FailCheck(readsAreLinearizable,
			"A put of %d was answered, and a read at %s that began after that returned %d.",
			want, c.Servers[server], got)
	}
}

func readAtDeposedLeader(c *Cluster) {
	c.AtLeast(countRead, 3)
	value := 0
	for range 4 {
		value++
		old := c.put(0, value)
		if got, ok := c.get(old, 0, time.Second); ok {
			c.Count(countRead)
			c.expectRead(old, got, value)
		}
		c.Disconnect(old)
		value++
		successor := c.put(0, value)
		c.Connect(old) // clients reach all servers, and only the servers are partitioned
		c.Inject(fault.Fault{Kind: fault.KindIsolate, For: time.Second, Nodes: c.Names(old)})
		for range 2 {
			if got, ok := c.get(old, 0, 400*time.Millisecond); ok {
				c.expectRead(old, got, value)
			}
		}
		if got, ok := c.get(successor, 0, time.Second); ok {
			c.Count(countRead)
			c.expectRead(successor, got, value)
		}
		c.Sleep(time.Second)
	}
	c.Recover(c.electionBound())
}

func readWithLateAcks(c *Cluster) {
	c.AtLeast(countReadsTried, 6)
	value := 0
	for range 4 {
		value++
		old := c.put(0, value)
		if got, ok := c.get(old, 0, answerBound); ok {
			// The acknowledgements that confirmed this read must not count for later reads.
			c.expectRead(old, got, value)
		}
		// Messages from the others to the leader take longer and longer, up to almost a second.
		// The delays add up, and all end together.
		const steps, pause = 8, 250 * time.Millisecond
		late := &labrpc.Conditions{Delay: labrpc.Constant(110 * time.Millisecond)}
		for step := range steps {
			lasts := 4*time.Second + time.Duration(steps-1-step)*pause
			c.Inject(fault.Fault{Kind: fault.KindLink, For: lasts,
				From: c.Names(c.Others(old)...), To: c.Names(old), Link: late})
			c.Sleep(pause)
		}
		if leader, _, ok := c.LeaderNow(); !ok || leader != old {
			c.Sleep(4 * time.Second)
			continue // a heartbeat was too late
		}
		// So the old leader still gets messages from its followers after they have lost contact
		// with it and have elected another leader.
		c.Inject(fault.Fault{Kind: fault.KindCut, For: 3 * time.Second, From: c.Names(old),
			To: c.Names(c.Others(old)...)})
		value++
		if c.putAtOthers(old, value) {
			for range 5 {
				c.Count(countReadsTried)
				if got, ok := c.get(old, 0, 100*time.Millisecond); ok {
					c.expectRead(old, got, value)
				}
			}
		}
		c.Sleep(4 * time.Second)
	}
	c.Recover(c.electionBound())
}

// putAtOthers puts a register through another leader than the given server, if one is elected
// soon.
func (c *Cluster) putAtOthers(not, value int) bool {
	ok := false
	c.until(2*time.Second, func() bool {
		for _, s := range c.States() {
			if !s.leads || s.server == not {
				continue
			}
			sv := c.service(s.server)
			op := Op{ID: c.nextOp(), Put: true, Value: value}
			index, _, started := c.Start(s.server, op)
			if !started {
				continue
			}
			if _, applied := sv.wait(index, 0, answerBound); applied {
				r, _ := sv.result(index)
				ok = r.id == op.ID
			}
			c.Yield() // so that the caller continues in an event of its own
			return true
		}
		return false
	})
	return ok
}

func readAtNewLeader(c *Cluster) {
	c.AtLeast(countReadAtNewLeader, 6)
	// There is time for a read before the new leader has committed anything, and the messages that
	// confirm the read may overtake those that commit.
	slow := &labrpc.Conditions{Delay: labrpc.Exponential(25 * time.Millisecond)}
	c.Inject(fault.Fault{Kind: fault.KindLink, For: time.Hour, Nodes: c.Names(), Link: slow})
	for value := 1; value <= 10; value++ {
		// The put is answered, and the leader crashes before the others learn that its entry is
		// committed.
		old := c.put(0, value)
		c.Crash(old)
		successor := -1
		c.until(c.electionBound(), func() bool {
			leader, _, ok := c.LeaderNow()
			if ok {
				successor = leader
			}
			return ok
		})
		if successor < 0 {
			c.FailCheck(property.LeaderIsElected,
				"The leader is dead, and two of three servers have elected no other within %v.",
				c.electionBound())
		}
		if got, ok := c.get(successor, 0, time.Second); ok {
			c.Count(countReadAtNewLeader)
			c.expectRead(successor, got, value)
		}
		c.Restart(old)
	}
	c.Recover(c.electionBound())
}
