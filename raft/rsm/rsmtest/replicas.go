package rsmtest

import (
	"context"
	"slices"
	"sync"
	"time"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/sim"
	"6.824/raft"
	"6.824/raft/internal/rules"
	"6.824/raft/rafttest"
	"6.824/raft/rafttest/adapt"
)

// Replicas are the servers of one service in a world. Except for Hunted, only the scenario itself
// may call methods that ask who leads.
type Replicas struct {
	rafttest.Servers
	Name     string // the name of the service
	Founders int    // how many servers the service starts with; the others join it later
	Spools   bool   // the disks are raft.Spoolers, as for large snapshots; set it before Start
	World    *sim.World
	machines []*sim.Machine

	mu    sync.Mutex
	hosts []*host // each server's latest incarnation
}

// host is an incarnation of a server.
type host struct {
	process   *sim.Process
	server    Server // nil until it has started
	raft      Raft   // nil if it was not given to Peer.Serve
	persister *raft.Persister
}

// NewReplicas adds n servers to a world, which are all founders unless the scenario says otherwise
// before it calls Start.
func NewReplicas(w *sim.World, name string, n int, start func(Peer) Server) *Replicas {
	rs := &Replicas{Servers: rafttest.MakeServers(name, n), Name: name, Founders: n, World: w}
	if n == 1 || n%2 == 0 {
		w.Count(contract.UnusualSize)
	}
	rules.DeclareRoutineCalls(w)
	rules.CountElections(w, rs.Servers)
	monitor := rules.Watch(w, rs.Servers, rules.Options{})
	for i, name := range rs.Servers {
		rs.hosts = append(rs.hosts, &host{persister: raft.MakePersister()})
		rs.machines = append(rs.machines, w.AddMachine(name, func(process *sim.Process) func() {
			storage := monitor.Storage(process, rs.openDisk(process))
			h := &host{process: process, persister: raft.NewCoursePersister(storage)}
			p := Peer{Me: i, Persister: h.persister, Process: process, Join: i >= rs.Founders,
				replicas: rs, host: h}
			peers := process.Peers(rs.founders())
			if at := slices.Index(peers, name); at >= 0 {
				p.Me = at
			}
			for _, to := range peers {
				if !p.Join {
					p.Ends = append(p.Ends, process.Dial(to))
				}
			}
			rs.mu.Lock()
			if process.Alive() { // otherwise its successor may have started already
				rs.hosts[i] = h
			}
			rs.mu.Unlock()
			server := start(p)
			if _, changes := server.(rafttest.Changer); changes || rs.Founders < n {
				monitor.Stop() // the rules count majorities among fixed members
			}
			rs.mu.Lock()
			defer rs.mu.Unlock()
			h.server = server
			return server.Kill
		}))
	}
	w.AddLeaderFinder(rs.Hunted)
	rules.SignalCommits(w, rs.Servers, func() int { return len(rs.founders()) })
	return rs
}

func (rs *Replicas) openDisk(p *sim.Process) raft.Storage {
	if rs.Spools {
		return rafttest.NewSpooler(p.Open(), time.Millisecond, p.Rand("spool"))
	}
	return rafttest.NewStorage(p.Open())
}

func (rs *Replicas) founders() []string { return rs.Servers[:min(rs.Founders, len(rs.Servers))] }

// host returns a server's present incarnation. It returns the zero host for a server that is down.
func (rs *Replicas) host(i int) host {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	if p := rs.hosts[i].process; p == nil || !p.Alive() {
		return host{}
	}
	return *rs.hosts[i]
}

// Raft returns a server's Raft, nil if the server is down or has not given it to [Peer.Serve].
func (rs *Replicas) Raft(i int) Raft { return rs.host(i).raft }

// LeaderNow returns the server that leads in the latest term, and that term. Servers that are
// paused or wait for their disks don't count.
func (rs *Replicas) LeaderNow() (leader, term int, found bool) {
	return rs.leaderNow(rs.World.Self())
}

func (rs *Replicas) leaderNow(a *sim.Actor) (leader, term int, found bool) {
	terms := make([]int, len(rs.Servers))
	calls := make([]func(), len(rs.Servers))
	for i := range rs.Servers {
		rf := rs.Raft(i)
		process := rs.machines[i].Process()
		calls[i] = func() {
			if rf == nil {
				return
			}
			process.Enter()
			if term, leads := rf.GetState(); leads {
				terms[i] = term + 1 // 0 stands for no leader, and a leader may have term 0
			}
		}
	}
	for i, answered := range a.Ask(calls...) {
		if answered && terms[i] > 0 && (!found || terms[i]-1 > term) {
			leader = i
			term = terms[i] - 1
			found = true
		}
	}
	return leader, term, found
}

// Hunted returns the leader's name to a hunter: see package hunt.
func (rs *Replicas) Hunted(hunter *sim.Actor) (name string, found bool) {
	leader, _, found := rs.leaderNow(hunter)
	return rs.Servers[leader], found
}

// Leader waits until a server leads, and returns it.
func (rs *Replicas) Leader(within time.Duration) (leader int) {
	found := false
	if !rs.World.Eventually(within, func() bool {
		leader, _, found = rs.LeaderNow()
		return found
	}) {
		rs.World.FailAndExit(CheckLeaderIsElected,
			"No server has become leader within %v. "+
				"(The suite calls GetState on the receivers of Peer.Serve.)", within)
	}
	return leader
}

// Change calls change with the leader, and tries again if that fails. It returns false after a
// minute.
func (rs *Replicas) Change(change func(context.Context, Server) error) bool {
	return rs.World.Eventually(time.Minute, func() bool {
		leader, _, found := rs.LeaderNow()
		server := rs.host(leader).server
		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
		defer cancel()
		return found && server != nil && change(ctx, server) == nil
	})
}

// Start starts the given servers, or all if none is given. It has no effect on servers that are
// up.
func (rs *Replicas) Start(servers ...int) {
	for _, i := range rs.orAll(servers) {
		rs.machines[i].Start()
	}
}

// Crash crashes the given servers, or all if none is given. Unsynced writes are lost.
func (rs *Replicas) Crash(servers ...int) {
	for _, i := range rs.orAll(servers) {
		rs.machines[i].Crash(disk.Lose)
	}
}

// orAll returns servers, or all servers if that list is empty.
func (rs *Replicas) orAll(servers []int) []int {
	if len(servers) > 0 {
		return servers
	}
	return rs.All()
}

// Repair restarts all servers on disks that work again, as an operator would after the faults.
func (rs *Replicas) Repair() {
	for _, m := range rs.machines {
		m.Disk().CrashAtWrite(0, disk.Keep)
		m.Crash(disk.Lose)
		m.Start()
	}
}

// StateSizes returns the size of each server's persistent Raft state, in bytes.
func (rs *Replicas) StateSizes() []int { return rs.sizes((*raft.Persister).RaftStateSize) }

// SnapshotSizes returns the size of each server's snapshot, in bytes.
func (rs *Replicas) SnapshotSizes() []int { return rs.sizes((*raft.Persister).SnapshotSize) }

func (rs *Replicas) sizes(of func(*raft.Persister) int) (sizes []int) {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	for _, h := range rs.hosts {
		sizes = append(sizes, of(h.persister))
	}
	return sizes
}

// Stored returns the total size of all servers' persistent states and snapshots, in bytes.
func (rs *Replicas) Stored() (total int) {
	for _, size := range append(rs.StateSizes(), rs.SnapshotSizes()...) {
		total += size
	}
	return total
}

// largest is how many times maxraftstate the course allows the Raft state to be.
const largest = 8

// CheckSizes checks that snapshots keep the servers' Raft state small, or that there are none if
// limit, the maxraftstate, is -1.
func (rs *Replicas) CheckSizes(limit int) { rs.checkSizes(rs.World.FailCheck, limit, largest) }

// CheckSizesBeyond is CheckSizes at a point where the course's test does not look.
func (rs *Replicas) CheckSizesBeyond(limit int) {
	rs.checkSizes(rs.World.FailBeyond, limit, largest)
}

// CheckSizesOfYear is CheckSizes with the bound of the implementation's year.
func (rs *Replicas) CheckSizesOfYear(suite *labtest.Suite, limit int) {
	times := largest
	if (suite.Before(2020) || suite.Has(adapt.ShortLogs)) && suite.OnlyCourse(rs.World) {
		times = 2
	}
	rs.checkSizes(rs.World.FailCheck, limit, times)
}

func (rs *Replicas) checkSizes(violate func(check sim.Check, format string, args ...any), limit,
	times int) {
	if limit < 0 {
		if size := slices.Max(rs.SnapshotSizes()); size > 0 {
			violate(CheckNoUnwantedSnapshots,
				"maxraftstate is -1, but there is a snapshot of %d bytes.", size)
		}
		return
	}
	if rs.World.SkipIfMissing(contract.Persistence) || rs.World.SkipIfMissing(contract.Snapshots) {
		return
	}
	for i, size := range rs.StateSizes() {
		if size > times*limit {
			violate(CheckRaftStateStaysSmall,
				"The Raft state of %s has %d bytes, more than %d times maxraftstate, which is %d.",
				rs.Servers[i], size, times, limit)
		}
	}
}
