package operator

import (
	"math/rand/v2"
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/raft"
)

// span is how long faults are drawn for.
const span = 6 * time.Second

// Swarm is the scenario: a safety phase with random faults, a liveness phase in which only a
// quorum is healed, and the end of all faults. load starts the clients of the first phase, and
// returns a function that tells them to stop. generators are mixed with the optional ones.
func (o *Operator) Swarm(generators []string, load func() (stop func())) {
	w, r := o.w, o.w.Rand("operator")
	w.AtLeast(fault.BegunCounter(fault.KindQuorum), 1)
	w.AtLeastOverall(countServedByQuorum, 1)
	o.settle(w.Self())
	w.Sleep(time.Second) // the other cluster needs time to elect a leader, too
	stop := load()
	var admins []func() bool
	for _, c := range o.clusters {
		if len(o.clusters) == 1 || r.IntN(3) > 0 {
			kind := max(noTargeted, r.IntN(6)-2)
			if kind == noTargeted || r.IntN(2) == 0 {
				w.Inject(c.drawFaults(r, generators))
			}
			admins = append(admins,
				w.Go("admin of "+c.Servers[0], func(a *sim.Actor) { c.administer(a, kind) }))
		}
	}
	w.Sleep(span)
	if r.IntN(2) == 0 { // traffic hides some bugs, and shows others
		stop()
	}
	o.onlyQuorum(r, admins)
	stop()
	o.settle(w.Self())
	o.done = true
}

// drawFaults draws the faults of the safety phase. Some are still active at its end.
func (c *cluster) drawFaults(r *rand.Rand, generators []string) fault.Schedule {
	const longer = span * 3 / 2
	nodes := c.Servers[:c.Founders]
	s := fault.Swarm(r, nodes, longer, "stragglers", "zeroed-tails", "hung-disks", "bit-rot",
		"lost-disks")
	if r.IntN(2) == 0 {
		s = append(s, fault.MixUps(r, nodes, c.Strangers, longer)...)
	}
	if r.IntN(2) == 0 {
		s = append(s, fault.Swarm(r, c.Servers, longer, generators...)...)
	}
	for i, f := range s {
		// Spare the links to other clusters, which are clients of this one.
		if f.Kind == fault.KindHold {
			s[i] = onLinks(f, f.Nodes, c.Servers)
			s = append(s, onLinks(f, c.Servers, f.Nodes))
		}
	}
	return slices.DeleteFunc(s, func(f fault.Fault) bool { return f.At >= span })
}

// onLinks returns a copy of f that affects the links from some nodes to others, not whole nodes.
func onLinks(f fault.Fault, from, to []string) fault.Fault {
	f.Nodes = nil
	f.From = from
	f.To = to
	return f
}

// administer moves the leadership around. In some runs it also changes the members, or injects the
// targeted faults of one kind.
func (c *cluster) administer(a *sim.Actor, kind int) {
	r := a.Rand(a.Name())
	changes := r.IntN(3) == 0
	gap := time.Duration(200+r.IntN(2000)) * time.Millisecond
	targets := kind != noTargeted
	favorite := r.IntN(c.Founders)
	if targets {
		gap /= 3
	}
	for end := a.Now() + span; ; {
		a.Sleep(min(time.Duration(r.Int64N(int64(gap))), max(0, end-a.Now())))
		switch {
		case a.Now() >= end:
			return
		case changes && r.IntN(2) == 0:
			c.change(a, drawMembers(r, c.all()))
		case targets && r.IntN(2) == 0:
			if leader := c.refresh(); leader >= 0 {
				a.Inject(c.drawTargeted(r, kind, leader))
			}
		case kind == oldBackups: // no transfer: only this leader knows what the backup lacks
		case targets && c.refresh() != favorite: // to get messages of its earlier terms
			c.transfer(a, favorite)
		default:
			c.transfer(a, c.voters[0][r.IntN(len(c.voters[0]))])
		}
	}
}

// The kinds of targeted faults, which depend on who leads. A run has only one kind, since
// they would hide each other's effects.
const (
	noTargeted = iota
	dyingDisks
	oldBackups
	lateRequests
)

// drawTargeted draws the faults of one kind.
func (c *cluster) drawTargeted(r *rand.Rand, kind, leader int) fault.Schedule {
	ms := func(lo, hi int) time.Duration {
		return time.Duration(lo+r.IntN(hi-lo)) * time.Millisecond
	}
	one := []string{c.Servers[leader]}
	follower := []string{c.Servers[(leader+1+r.IntN(max(c.Founders-1, 1)))%c.Founders]}
	f := fault.Fault{At: time.Microsecond, For: ms(500, 1500), Kind: fault.KindLink}
	switch {
	case kind == dyingDisks:
		slow := f // a dying disk is slow first
		slow.Kind = fault.KindSlowDisk
		slow.Nodes = one
		slow.Latency = labrpc.Constant(ms(2, 20))
		f.Kind = fault.KindHangDisk
		f.Nodes = one
		f.At = ms(50, 400)
		return fault.Schedule{slow, f}
	case kind == oldBackups: // too recent for anybody but the leader to know
		f.Kind = fault.KindOldDisk
		f.Nodes = follower
		f.At = ms(5, 60)
		return fault.Schedule{{At: time.Microsecond, Kind: fault.KindBackup, Nodes: follower}, f}
	case kind == lateRequests && r.IntN(2) == 0:
		f.From, f.To = one, c.Servers
		f.Link = &labrpc.Conditions{Reorder: 0.3, ReorderBy: labrpc.Uniform(time.Second, span/2)}
	default: // only replies get through
		f.From = one
		f.To = c.Servers
		f.Link = &labrpc.Conditions{DropRequest: 1}
		back := f
		back.From, back.To = f.To, f.From
		return fault.Schedule{f, back}
	}
	return fault.Schedule{f}
}

func drawMembers(r *rand.Rand, ids []int) raft.Members {
	r.Shuffle(len(ids), func(i, j int) { ids[i], ids[j] = ids[j], ids[i] })
	voters := 1 + r.IntN(len(ids))
	return raft.Members{Voters: ids[:voters], Learners: ids[voters:][:r.IntN(len(ids)-voters+1)]}
}

// onlyQuorum is the liveness phase: it heals only a quorum, which must then serve clients.
func (o *Operator) onlyQuorum(r *rand.Rand, admins []func() bool) {
	for _, c := range o.clusters { // links between clusters stay up: they are each other's clients
		o.w.Inject(fault.OnlyQuorum(r, c.Servers, c.drawQuorum(r)))
	}
	o.w.Sleep(poll)
	quorum := o.w.Quorum()
	o.w.Eventually(timeLimit, func() bool { return sim.Ended(admins) })
	if !o.mustServe(quorum) {
		return
	}
	o.waitForProbe(2 * time.Second)
	for _, c := range o.clusters {
		// A change that needs dead servers must be refused.
		for n := 0; n < 4 && c.changed && c.Change == nil; n++ {
			c.change(o.w.Self(), drawMembers(r, slices.DeleteFunc(c.all(), func(id int) bool {
				return c.servers[id].Up() && !slices.Contains(quorum, c.Servers[id])
			})))
			o.waitForProbe(0)
		}
	}
}

// drawQuorum returns as few servers as make a quorum, more often than not without the leader.
func (c *cluster) drawQuorum(r *rand.Rand) []string {
	order := r.Perm(len(c.servers))
	if leader := c.refresh(); leader >= 0 && r.IntN(2) == 0 {
		order = slices.Insert(order, 0, leader)
	}
	quorum := c.Servers
	for _, id := range order {
		fewer := slices.DeleteFunc(slices.Clone(quorum),
			func(name string) bool { return name == c.Servers[id] })
		if c.isQuorum(fewer) {
			quorum = fewer
		}
	}
	return quorum
}
