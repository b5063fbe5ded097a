package rafttest

import (
	"slices"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/trace"
	"6.824/raft/internal/operator"
)

// otherServers is the size of the second cluster in a world with an operator.
const otherServers = 3

// newOperatedCluster starts a cluster of n servers with an operator, and another cluster to
// confuse it with.
func newOperatedCluster(w *sim.World, suite *labtest.Suite, mk func(Peer) Raft, n int,
	s setup) *Cluster {
	r := w.Rand("setup")
	s.Founders = []int{3, 3, 5}[r.IntN(3)]
	if r.IntN(2) == 0 && suite.Has(Leases) {
		s.LeaseDrift = 0.01
	}
	other := startCluster(w, suite, mk, MakeServers("other", otherServers), s)
	w.Go("client/other", other.probe)
	c := startCluster(w, suite, mk, MakeServers("raft", n), s)
	w.OnEvent(func(e sim.Event) {
		if e.Kind == trace.KindDisk {
			c.monitor.DiskExchanged(e.Node, w.Machine(e.Node).Mistake() == fault.KindWrongDisk)
		}
	})
	c.operator = operator.New(w, c.probe, operator.Cluster{
		Servers: c.Servers, Founders: s.Founders, Strangers: other.Servers,
		Raft: func(id int) any {
			if s := c.service(id); s != nil {
				return s.rf
			}
			return nil
		},
	})
	return c
}

// probe returns when a server has accepted a command and applied an entry at its index.
func (c *Cluster) probe(a *sim.Actor) {
	for i := 0; ; i++ {
		a.Sleep(electionPoll)
		s := c.service(i % c.N)
		index := 0
		ok := false
		if s != nil && a.Ask(func() { index, _, ok = s.rf.Start(a.Name()) })[0] && ok &&
			a.Eventually(answerBound, func() bool { return s.upTo() >= index }) {
			return
		}
	}
}

func operatorSwarm(c *Cluster) {
	c.AtLeastInTen(sim.CountOperations, 200)
	generators := slices.DeleteFunc(c.generators(),
		func(name string) bool { return name == "clock-skew" && c.setup.LeaseDrift > 0 })
	var l *Load
	c.operator.Swarm(generators, func() func() {
		l = c.Load(Load{Clients: 2 + c.rand.IntN(3), Reads: 0.9, Anyone: true})
		return l.workload.Stop
	})
	l.Stop()
}
