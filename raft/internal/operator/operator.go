// Package operator simulates the operator of Raft clusters, who makes mistakes, moves leaders,
// changes members, and repairs servers that have stopped. The suites of Raft and of its services
// share it for their TestOperatorSwarm.
package operator

import (
	"context"
	"fmt"
	"slices"
	"time"

	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/sim"
	"6.824/raft"
	"6.824/raft/internal/property"
)

// Raft has the methods of [raft.Raft] that an operator uses. The first three never wait.
type Raft interface {
	Status() raft.Status
	Members() (m raft.Members, index int)
	Err() error
	TransferLeadership(ctx context.Context, to int) error
	Change(context.Context, raft.Members) error
}

// A Cluster is one group of servers.
type Cluster struct {
	Servers  []string // by ID
	Founders int      // how many of them are members at the start
	// Strangers are the servers of another cluster of the same service. Faults mix them up with
	// this cluster's servers.
	Strangers []string
	Raft      func(id int) any // returns a server's Raft, or nil while it is down or starting
	// Change replaces Raft.Change in a service that must announce its members. It may be nil.
	Change func(ctx context.Context, leader int, to raft.Members) error
}

// An Operator looks after the clusters of a world. Its actors take turns, so it needs no lock.
type Operator struct {
	w        *sim.World
	clusters []*cluster
	probe    func(*sim.Actor)
	probes   int           // how many have begun
	served   time.Duration // when the last probe that was answered began
	done     bool          // the scenario has ended, so the operator's actors return
}

type cluster struct {
	Cluster
	w       *sim.World
	servers []*server
	changed bool // a change of the members was asked for
	// voters has the sets of voters that may be in use: the last confirmed set, and then each set
	// that was requested since.
	voters [][]int
}

type server struct {
	*sim.Machine
	status       raft.Status  // as last seen while the server ran on its own disk
	members      raft.Members // likewise
	hasClusterID bool         // the server has seen a commit, so its disk has the final cluster ID
	loss         *loss        // nil if the disk has all that the server has acknowledged
	stoppedPolls int          // for how many polls the server has had an error
}

// A loss describes a server as it was before its disk was wiped or replaced by a backup.
type loss struct {
	// disk is the intact disk, for the repair. It is nil once it was put back, or if the server
	// has since acknowledged more, which makes this image outdated as well.
	disk        disk.Image
	status      raft.Status
	incarnation int
}

const (
	poll = 100 * time.Millisecond
	// timeLimit is how long a connected quorum may take to serve a client.
	timeLimit = 15 * time.Second
)

// New starts an operator. probe returns when a single new client has been served.
func New(w *sim.World, probe func(*sim.Actor), clusters ...Cluster) *Operator {
	o := &Operator{w: w, probe: probe}
	w.DescribeOperations(o.describeOperation)
	isOperated := func(name string) bool {
		return slices.ContainsFunc(clusters,
			func(c Cluster) bool { return slices.Contains(c.Servers, name) })
	}
	for _, given := range clusters {
		c := &cluster{Cluster: given, w: w}
		for _, name := range c.Servers {
			c.servers = append(c.servers, &server{Machine: w.Machine(name)})
		}
		c.Founders = min(c.Founders, len(c.Servers))
		c.voters = [][]int{c.all()[:c.Founders]}
		w.SpareFrom("*", slices.DeleteFunc(slices.Clone(c.Strangers), isOperated)...)
		c.watchTraffic()
		o.clusters = append(o.clusters, c)
	}
	w.Redeclare(property.QuorumMakesProgress.AsScripted())
	w.Permit(o.permits)
	w.Go("repairs", o.repair)
	w.Go("liveness", o.watchQuorum)
	return o
}

// find returns a machine's cluster, nil if it has none, and its ID.
func (o *Operator) find(name string) (*cluster, int) {
	for _, c := range o.clusters {
		if id := slices.Index(c.Servers, name); id >= 0 {
			return c, id
		}
	}
	return nil, 0
}

func (c *cluster) all() (ids []int) {
	for id := range c.servers {
		ids = append(ids, id)
	}
	return ids
}

// raft returns a server's Raft, nil if it is down.
func (c *cluster) raft(id int) Raft {
	given := c.Raft(id)
	rf, ok := given.(Raft)
	if !ok && given != nil {
		c.w.FailCheck(sim.CheckValidCase,
			"%s lacks a method that rafttest.Operators requires.", fmt.Sprintf("%T", given))
	}
	return rf
}

// runs reports whether a server is up, on a disk of its own, and has not stopped.
func (c *cluster) runs(id int) bool {
	rf := c.raft(id)
	return rf != nil && rf.Err() == nil && c.servers[id].Mistake() != "wrongdisk"
}

// refresh reads the status of the running servers. It returns the leader with the highest term, or
// -1 if there is none.
func (c *cluster) refresh() (leader int) {
	leader = -1
	for id, s := range c.servers {
		if !c.runs(id) {
			continue
		}
		s.status = c.raft(id).Status()
		s.members, _ = c.raft(id).Members()
		s.hasClusterID = s.hasClusterID || s.status.CommitIndex > 0
		if l := s.loss; l != nil && s.Mistake() == "" && s.status.Term >= l.status.Term &&
			s.status.CommitIndex >= l.status.LastIndex {
			s.loss = nil
		}
		if s.status.Role == raft.Leader &&
			(leader < 0 || s.status.Term > c.servers[leader].status.Term) {
			leader = id
		}
	}
	return leader
}

// damaged reports whether any server may lack a vote or an entry that it has acknowledged.
func (c *cluster) damaged() bool {
	return slices.ContainsFunc(c.servers, func(s *server) bool { return s.loss != nil })
}
