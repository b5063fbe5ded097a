package swarm

import (
	"context"
	"math/rand/v2"
	"time"

	"6.824/labrpc/labtest/sim"
	"6.824/raft"
)

// OperatorName is the operator's name as a client. Faults of the users' links don't match it.
const OperatorName = "client-operator"

// A ChangeKind is something that an operator does.
type ChangeKind string

// The kinds of changes. [Shards] makes the last three.
const (
	setMembers ChangeKind = "members"
	configure  ChangeKind = "settings"
	transfer   ChangeKind = "transfer"
	Move       ChangeKind = "move"
	Join       ChangeKind = "join"
	Leave      ChangeKind = "leave"
)

// A Change is a request of the operator.
type Change struct {
	Kind     ChangeKind
	Services []int        // by their index in Store.Services
	Members  raft.Members `json:",omitzero"`
	Settings Settings     `json:",omitzero"`
	Server   int          `json:",omitempty"` // that is to lead
	Shard    int          `json:",omitempty"`
	// GiveUp is the deadline of a single attempt at new members, after which the operator goes back
	// to the old ones. 0 means that the operator tries until the change has succeeded.
	GiveUp time.Duration `json:",omitempty"`
}

// operate makes changes until the work stops, each with faults that are aimed at it.
func (s *Run) operate(a *sim.Actor, work *sim.Workload, span time.Duration) {
	r := s.Rand("operator")
	pause := sim.RandomPause(r, span/time.Duration(1+len(s.Services)))
	for a.Sleep(pause()); !work.Stopped(); a.Sleep(pause()) {
		key := s.drawKey(r)
		for _, c := range s.drawChanges(r, key) {
			if c.Kind == Move || r.IntN(3) == 0 {
				s.loseReplies(a, r, work, key)
			}
			if !work.Stopped() {
				s.strike(r, work, c)
			}
			s.change(a, c)
			s.Count(countChanges)
		}
	}
}

func (s *Run) drawChanges(r *rand.Rand, key string) []Change {
	if s.Shards != nil && r.IntN(5) < 3 {
		return s.Shards.Draw(r, key)
	}
	i := OneOf(r, 0, r.IntN(len(s.Services)), r.IntN(len(s.Services)))
	v := s.Services[i]
	c := Change{Kind: OneOf(r, setMembers, setMembers, configure, transfer), Services: []int{i}}
	switch c.Kind {
	case setMembers:
		c.Members = drawMembers(r, v.Members())
		if r.IntN(3) == 0 {
			c.GiveUp = sim.LogUniform(r, 20*ms, time.Second)
		}
	case configure:
		c.Settings = s.drawSettings(r)
		c.Settings.Upgraded = v.currentSettings().Upgraded || r.IntN(3) == 0
	case transfer:
		c.Server = OneOf(r, v.Members().Voters...)
	}
	return []Change{c}
}

func drawMembers(r *rand.Rand, old raft.Members) raft.Members {
	order := r.Perm(machinesPerService)
	if r.IntN(3) == 0 { // no voter stays
		order = without(order, old.Voters...)
	}
	voters := min(OneOf(r, 1, 2, 3, 3, 3, 3, 4, 5), len(order))
	learners := min(OneOf(r, 0, 0, 1, 2), len(order)-voters)
	return raft.Members{Voters: order[:voters], Learners: order[voters : voters+learners]}
}

// change makes a change, with the restarts and shutdowns that belong to it.
func (s *Run) change(a *sim.Actor, c Change) {
	v := s.Services[c.Services[0]]
	upgrades := c.Settings.Upgraded && !v.currentSettings().Upgraded
	a.Asks(opChange, OperatorName, c)()
	s.apply(a, c)
	r := s.Rand("restarts")
	switch {
	case upgrades || c.Kind == configure && r.IntN(3) == 0: // all at once
		for _, name := range v.Names(v.up()...) {
			s.Machine(name).Reboot()
		}
	case c.Kind == configure: // one by one; the others keep their settings until they crash
		for _, name := range v.Names(v.up()...) {
			if m := s.Machine(name); m.Up() && r.IntN(4) > 0 {
				m.Reboot()
				a.Sleep(sim.LogUniform(r, ms, 300*ms))
			}
		}
	case c.Kind == setMembers && v != s.Services[0] && r.IntN(2) == 0:
		v.retire() // the controller has the group's new names
	}
}

// apply makes a change, and tries again until it has succeeded. A transfer is tried once.
func (s *Run) apply(a *sim.Actor, c Change) {
	v := s.Services[c.Services[0]]
	switch c.Kind {
	case configure:
		v.mu.Lock()
		v.settings = c.Settings
		v.mu.Unlock()
	case transfer:
		v.atLeader(a, requestTime, func(ctx context.Context, leader Server) error {
			return leader.Raft().TransferLeadership(ctx, c.Server)
		})
	case setMembers:
		v.start(idsOf(c.Members))
		set := func(ctx context.Context, leader Server) error {
			return v.SetMembers(ctx, leader, c.Members)
		}
		if c.GiveUp > 0 && !v.atLeader(a, c.GiveUp, set) {
			c.Members = v.Members()
		}
		for !v.atLeader(a, requestTime, set) {
			a.Sleep(50 * ms)
		}
		v.mu.Lock()
		v.members = c.Members
		v.mu.Unlock()
		v.changed = true
	default:
		s.Shards.Apply(c)
		a.Yield()
	}
}

// requestTime is the usual deadline of an operator's request.
const requestTime = 3 * time.Second

// atLeader calls the leader, and reports whether that has succeeded in time.
func (v *Service) atLeader(a *sim.Actor, limit time.Duration,
	call func(context.Context, Server) error) bool {
	leader := v.server(v.leader())
	if leader == nil {
		return false
	}
	ctx, cancel := context.WithTimeout(context.Background(), limit+offbeat)
	defer cancel()
	err := call(ctx, leader)
	a.Yield()
	return err == nil
}

// retire switches off the machines that are not members.
func (v *Service) retire() {
	for _, i := range v.Others(idsOf(v.Members())...) {
		v.switchedOn[i] = false
		v.Crash(i)
	}
}

// retireFormerServers switches off all machines that are not members, and crashes the leaders. The
// store must still work. No server restarts meanwhile, since a restart would give it the current
// list of the controller's members, which it should have learned by itself.
func (s *Run) retireFormerServers(r *rand.Rand) {
	if entry := s.Services[0]; entry.changed {
		entry.changed = false
		s.Sleep(learningTime)
		s.users = nil // an idle client may know only servers that are about to go
		s.inDoubt = nil
		clear(s.clients)
	}
	var lost []*sim.Machine
	for _, v := range s.Services {
		v.retire()
		if len(v.Voters()) >= 3 {
			lost = append(lost, s.Machine(v.Servers[v.leader()]))
			v.Crash(v.leader())
		}
	}
	work := s.startLoad(r, 400*ms)
	if s.Shards != nil {
		work.Go(OperatorName, func(a *sim.Actor) {
			for _, c := range s.Shards.Draw(r, s.drawKey(r)) {
				s.change(a, c)
			}
		})
	}
	s.settle(work)
	for _, m := range lost {
		m.Start()
	}
}

// learningTime is how long the servers of groups may need to learn of the controller's members.
const learningTime = 1500 * ms
