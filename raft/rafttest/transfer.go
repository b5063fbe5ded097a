package rafttest

import (
	"context"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

var (
	transferEnds = checks.Add(sim.Check{
		Name:  "a transfer ends",
		Kind:  contract.Liveness,
		Paper: "Ongaro's dissertation, §3.10",
	})
	healthyTransferSucceeds = checks.Add(sim.Check{
		Name:  "a transfer succeeds when all is well",
		Kind:  contract.Liveness,
		Paper: "Ongaro's dissertation, §3.10",
	})
	transferGoesToChosenServer = checks.Add(sim.Check{
		Name:     "a transfer goes to the chosen server",
		Kind:     contract.Safety,
		Paper:    "Ongaro's dissertation, §3.10",
		Scripted: true,
	})
	transferIsNoOutage = checks.Add(sim.Check{
		Name:  "a transfer is no outage",
		Kind:  contract.Cost,
		Paper: "Ongaro's dissertation, §3.10",
	})
	reportedTransferHasHappened = checks.Add(sim.Check{
		Name:     "a reported transfer has happened",
		Kind:     contract.Safety,
		Paper:    "Ongaro's dissertation, §3.10",
		Scripted: true,
	})
)

// transfers returns the scenarios in which leaders transfer their leadership.
func transfers() []scenario {
	return []scenario{
		{
			Name:  "TestTransferUnderLoad",
			Doc:   "leadership moves from server to server, and clients hardly notice",
			Paper: "Ongaro's dissertation, §3.10",
			Setup: setup{Servers: 5}, Needs: []labtest.Ability{Transfers}, Run: transferUnderLoad,
		}, {
			Name:  "TestTransferToLaggard",
			Doc:   "leadership is transferred to servers that are behind or isolated",
			Paper: "Ongaro's dissertation, §3.10",
			Needs: []labtest.Ability{Transfers}, Setup: setup{Snapshots: true},
			Run: transferToLaggard,
		},
	}
}

// transferBound is the limit for a transfer.
const transferBound = 2 * time.Second

// transfer makes a server transfer its leadership to another and reports whether the server says
// that it has.
func (c *Cluster) transfer(from, to int) bool {
	s := c.service(from)
	if s == nil {
		return false
	}
	c.Asks("transfer", c.Servers[from], to)()
	ctx, cancel := context.WithTimeout(context.Background(), transferBound)
	defer cancel()
	var err error
	over := false
	go func() {
		e := s.rf.(Transferrer).TransferLeadership(ctx, to)
		c.mu.Lock()
		defer c.mu.Unlock()
		err, over = e, true
	}()
	returned := c.until(transferBound+100*time.Millisecond, func() bool {
		c.mu.Lock()
		defer c.mu.Unlock()
		return over
	})
	if !returned {
		c.FailCheck(transferEnds,
			"TransferLeadership of %s has not returned after %v, though its context had ended.",
			s.name, transferBound+100*time.Millisecond)
	}
	if err != nil {
		return false
	}
	c.Count(countTransferred)
	return true
}

func transferUnderLoad(c *Cluster) {
	c.AtLeast(countTransferred, 15)
	c.AtLeast(sim.CountOperations, 50)
	c.Leader()
	l := c.Load(Load{Gap: 30 * time.Millisecond, Reads: 0.3})
	c.Sleep(200 * time.Millisecond)
	for range 20 {
		leader := c.Leader()
		successor := (leader + 1 + c.rand.IntN(c.N-1)) % c.N
		if !c.transfer(leader, successor) {
			c.FailCheck(healthyTransferSucceeds,
				"%s could not transfer its leadership to %s, though nothing has failed.",
				c.Servers[leader], c.Servers[successor])
		}
		if now := c.Leader(); now != successor {
			c.FailCheck(transferGoesToChosenServer,
				"%s reported a transfer of its leadership to %s, but %s leads.",
				c.Servers[leader], c.Servers[successor], c.Servers[now])
		}
		c.Sleep(time.Duration(c.rand.IntN(150)) * time.Millisecond)
	}
	if worst := l.Worst(); worst > 250*time.Millisecond {
		c.FailCheck(transferIsNoOutage,
			"During transfers of leadership no client had an answer for %v. That is as long as "+
				"an election timeout, which a transfer avoids.", worst)
	}
	l.Stop()
	c.Recover(c.electionBound())
}

func transferToLaggard(c *Cluster) {
	c.AtLeast(countSnapshotsInstalled, 3)
	c.AtLeastInTen(countTransferred, 10)
	c.One(c.command(), c.N, true)
	for range 3 {
		// Transfer to a server so far behind that it needs a snapshot first.
		leader := c.Leader()
		successor := (leader + 1) % c.N
		c.Disconnect(successor)
		c.agreeOften(25, c.N-1)
		c.Connect(successor)
		c.tryTransfer(leader, successor)

		// Transfer to an isolated server: the leader must continue to lead. Meanwhile it may
		// accept or reject commands, but must not return an index twice.
		leader = c.Leader()
		successor = (leader + 1) % c.N
		c.Disconnect(successor)
		c.Go("client", func(c *Cluster) {
			for range 50 {
				c.Start(leader, c.command())
				c.Sleep(10 * time.Millisecond)
			}
		})
		if c.tryTransfer(leader, successor) {
			c.FailCheck(reportedTransferHasHappened,
				"%s reported a transfer of its leadership to %s, which is isolated.",
				c.Servers[leader], c.Servers[successor])
		}
		c.One(c.command(), c.N-1, true)
		c.Connect(successor)

		// Transfer to a server that is isolated during the transfer.
		leader = c.Leader()
		successor = (leader + 1) % c.N
		c.Inject(fault.Fault{At: time.Duration(c.rand.IntN(3000)) * time.Microsecond,
			For: 700 * time.Millisecond, Kind: fault.KindIsolate, Nodes: c.Names(successor)})
		c.tryTransfer(leader, successor)
		c.One(c.command(), c.N-1, true)
		c.Sleep(700 * time.Millisecond)
		c.One(c.command(), c.N, true)
	}
	c.Recover(c.electionBound())
}

func (c *Cluster) tryTransfer(from, to int) bool {
	ok := c.transfer(from, to)
	c.One(c.command(), c.N-1, true)
	return ok
}
