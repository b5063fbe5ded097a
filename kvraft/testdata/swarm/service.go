package swarm

import (
	"context"
	"slices"
	"sync"

	"6.824/labrpc/labtest/fault"
	"6.824/raft"
	"6.824/raft/rsm"
	"6.824/raft/rsm/rsmtest"
)

// Server is a server of a Service.
type Server interface {
	rsmtest.Server
	Raft() *raft.Raft
}

// A Peer is what a server is made from.
type Peer struct {
	rsmtest.Peer
	Settings
	run     *Run
	service *Service
}

// Configure gives a server its settings.
func (p Peer) Configure(c *rsm.Config) {
	p.Simulated(c)
	p.apply(c)
	c.Raft.LeaseDrift = p.run.leaseDrift
	p.watchSnapshots(&c.Raft)
	if len(p.run.pad) < largePad { // which would need too many tiny messages
		p.DrawLimits()(c)
	}
}

// A Service is a replicated service, with spare machines.
type Service struct {
	*rsmtest.Replicas
	// SetMembers makes one attempt to change the members.
	SetMembers func(ctx context.Context, leader Server, to raft.Members) error

	changed    bool // its members, since former servers were last retired
	usable     int  // how many of its machines may start
	switchedOn [machinesPerService]bool

	mu        sync.Mutex // the machines use these fields when they start
	members   raft.Members
	settings  Settings
	servers   [machinesPerService]Server   // the latest on each machine
	booted    [machinesPerService]Settings // with which it has started
	snapshots map[snapshotID]snapshotSum
}

// machinesPerService allows a change of three voters in which none stays.
const machinesPerService = 6

// AddService adds a service whose servers boot starts.
func (s *Run) AddService(name string, boot func(Peer) Server) *Service {
	r := s.Rand("setup of " + name)
	v := &Service{settings: s.drawSettings(r), usable: machinesPerService,
		snapshots: map[snapshotID]snapshotSum{}}
	if s.machines > 0 {
		v.usable = s.machines - len(s.Machines())
	}
	v.SetMembers = func(ctx context.Context, leader Server, to raft.Members) error {
		return leader.Raft().Change(ctx, to)
	}
	v.Replicas = rsmtest.NewReplicas(s.World, name, machinesPerService,
		func(p rsmtest.Peer) rsmtest.Server {
			settings := v.currentSettings()
			server := boot(Peer{p, settings, s, v})
			p.Serve(server, server.Raft())
			v.mu.Lock()
			defer v.mu.Unlock()
			if p.Process.Alive() { // otherwise its successor may have started already
				v.servers[p.Me], v.booted[p.Me] = server, settings
			}
			return server
		})
	v.Founders = OneOf(r, 1, 2, 3, 3, 3, 3, 5)
	v.members.Voters = v.All()[:v.Founders]
	if s.leaseDrift > 0 {
		s.SpareFrom(fault.KindSkew, v.Servers...)
	}
	return v
}

// Members returns the members after the last change that has succeeded.
func (v *Service) Members() raft.Members {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.members
}

// Voters returns the names of the voters among them.
func (v *Service) Voters() []string { return v.Names(v.Members().Voters...) }

// Dialer returns a Dialer with ends to these voters.
func (v *Service) Dialer(client string) rsmtest.Dialer {
	d := v.Replicas.Dialer(client)
	d.Ends = nil
	voters := v.Members().Voters
	for _, i := range d.Rand.Perm(len(voters)) {
		d.Ends = append(d.Ends, d.DialID(voters[i]))
	}
	return d
}

func idsOf(m raft.Members) []int { return slices.Concat(m.Voters, m.Learners) }

func (v *Service) currentSettings() Settings {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.settings
}

// start switches machines on. It leaves alone those that only a fault keeps down.
func (v *Service) start(servers []int) {
	for _, i := range servers {
		if i < v.usable && !v.switchedOn[i] {
			v.switchedOn[i] = true
			v.Start(i)
		}
	}
}

// up returns the machines that are up.
func (v *Service) up() []int {
	return slices.DeleteFunc(v.All(), func(i int) bool { return v.server(i) == nil })
}

// server returns the server on a machine, or nil if the machine is down.
func (v *Service) server(i int) Server {
	if v.Raft(i) == nil {
		return nil
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.servers[i]
}

// leader returns the machine whose server leads in the latest term, or else a voter.
func (v *Service) leader() int {
	leader, latest := v.Members().Voters[0], 0
	for _, i := range v.up() {
		if term, leads := v.server(i).Raft().GetState(); leads && term > latest {
			leader, latest = i, term
		}
	}
	return leader
}
