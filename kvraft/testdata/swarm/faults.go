package swarm

import (
	"math/rand/v2"
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
)

// longestDelay is the time by which the faults that are aimed at a change have begun.
const longestDelay = 100 * ms

var allUsers = []string{"client/*"}

// memberNames returns the names of the members of services.
func memberNames(services ...*Service) (names []string) {
	for _, v := range services {
		names = append(names, v.Names(idsOf(v.Members())...)...)
	}
	return names
}

// injectFaults injects a random mix of faults, which begin within span.
func (s *Run) injectFaults(r *rand.Rand, span time.Duration) {
	v := OneOf(r, s.Services...)
	if names := memberNames(v); len(names) > 1 && r.IntN(2) == 0 {
		s.inject(fault.VariedSwarm(r, names, span, 3, s.generators()...)...)
	}
	servers := memberNames(s.Services...)
	lossy := labrpc.Conditions{DropReply: 0.5}
	disordered := labrpc.Conditions{Duplicate: 0.5, Reorder: 0.2,
		ReorderBy: labrpc.Uniform(ms, time.Second)}
	choices := []fault.Fault{
		{Kind: fault.KindLink, From: servers, To: allUsers, Link: &lossy},
		{Kind: fault.KindLink, From: allUsers, To: servers, Link: &disordered},
		{Kind: fault.KindSlowDisk, Nodes: servers, Latency: labrpc.Uniform(5*ms, 40*ms)},
		{Kind: fault.KindCrash, Nodes: memberNames(v), Mode: disk.Lose},
	}
	if other := OneOf(r, s.Services...); other != v { // all of a group, or only its leader
		from := OneOf(r, memberNames(v), v.Names(v.leader()))
		choices = append(choices, fault.Fault{Kind: fault.KindCut, From: from, To: other.Servers})
	}
	for _, f := range choices {
		if r.IntN(4) == 0 {
			f.At = sim.LogUniform(r, ms, span)
			f.For = sim.LogUniform(r, span/4, 2*span)
			s.inject(f)
		}
	}
}

func (s *Run) generators() []string {
	names := append(fault.GeneratorNames(), "stragglers", "hung-disks")
	return slices.DeleteFunc(names, // leases assume good clocks
		func(name string) bool { return name == "clock-skew" && s.leaseDrift > 0 })
}

// inject injects faults, on links that are fast enough for the values.
func (s *Run) inject(faults ...fault.Fault) {
	for _, f := range faults {
		if f.Link != nil && f.Link.Bandwidth > 0 { // a message stays slow after the fault's end
			link := *f.Link
			link.Bandwidth = max(link.Bandwidth, 10*len(s.pad))
			f.Link = &link
		}
		s.Inject(fault.Schedule{f})
	}
}

// replayOldRequests has some old requests arrive again, within span.
func (s *Run) replayOldRequests(work *sim.Workload, span time.Duration) {
	if len(s.limits) > 1 { // a write that was too large might be executed: see clerk.ErrRefused
		return
	}
	work.Go("replayer", func(a *sim.Actor) {
		r := s.Rand("replayer")
		a.Sleep(sim.LogUniform(r, span/8, span))
		s.replayer.Replay(a, r)
	})
}

// strike aims faults at a service that is about to change.
func (s *Run) strike(r *rand.Rand, work *sim.Workload, c Change) {
	v := s.Services[OneOf(r, c.Services...)]
	if c.Kind == Move || c.Kind == Join || c.Kind == Leave {
		if others := without(s.holders(), v); len(others) > 0 && r.IntN(2) == 0 {
			// A shard arrives, and its sender does not learn of that.
			s.inject(fault.Fault{Kind: fault.KindLink, At: time.Microsecond, From: memberNames(v),
				To: memberNames(others...), For: sim.LogUniform(r, 200*ms, 1500*ms),
				Link: &labrpc.Conditions{DropReply: 1}})
		}
		v = OneOf(r, v, OneOf(r, s.Services...))
	}
	removed := without(idsOf(v.Members()), append(idsOf(c.Members), v.leader())...)
	if c.Kind == setMembers && len(removed) > 0 && r.IntN(3) == 0 {
		s.starve(r, work, v, removed[0], sim.LogUniform(r, 20*ms, 4*longestDelay))
	}
	added := without(idsOf(c.Members), idsOf(v.Members())...)
	if c.Kind == setMembers && len(added) > 0 && r.IntN(2) == 0 {
		s.slowDown(r, work, v, added[0])
	}
	if r.IntN(2) == 0 {
		f := fault.Strike(r, v.Names(v.up()...), v.Servers[v.leader()])
		f.At = sim.LogUniform(r, 100*time.Microsecond, longestDelay)
		s.inject(f)
	}
}

// loseReplies has writes executed just before a change, and their retries after it. The users may
// then be unable to ask the controller where to go.
func (s *Run) loseReplies(a *sim.Actor, r *rand.Rand, work *sim.Workload, key string) {
	users := []*user{s.newUser(), s.newUser(), s.newUser()}
	for _, u := range users { // to open their sessions
		u.askOnce(work, ms, barrier(key, u.client))
	}
	a.Sleep(longestDelay / 2)
	if work.Stopped() {
		return
	}
	lostFor := sim.LogUniform(r, 120*ms, 400*ms)
	cutFor := sim.LogUniform(r, 1500*ms, 2500*ms)
	s.inject(fault.Fault{Kind: fault.KindCut, At: time.Microsecond, For: lostFor,
		From: memberNames(s.holders()...), To: allUsers})
	if s.Shards != nil && r.IntN(3) > 0 {
		s.inject(fault.Fault{Kind: fault.KindCut, At: time.Microsecond, For: cutFor,
			From: allUsers, To: s.Services[0].Servers})
		s.healAt = max(s.healAt, s.Now()+cutFor)
	}
	stale := s.newUser() // its client still has the configuration from before the change
	stale.readAfterWrite(work, lostFor+ms, request{Key: key, Client: users[0].client})
	for _, opener := range users[1:] {
		u := s.newUser()
		u.client = opener.client
		q := u.draw(OneOf(r, put, appendTo, putIf, deleteIf, remove), key)
		if q.Route == byClient && s.hasRoomForMaybe(key) && r.IntN(4) > 0 {
			q.Deadline = sim.LogUniform(r, cutFor*2/3, cutFor)
		}
		u.askOnce(work, 10*time.Microsecond, q)
	}
}

// holders returns the services that hold keys.
func (s *Run) holders() []*Service {
	if s.Shards == nil {
		return s.Services
	}
	return s.Services[1:]
}

// aimAtEvent aims a fault at one kind of event, such as an election or a piece of a shard.
func (s *Run) aimAtEvent(r *rand.Rand) (stop func()) {
	if r.IntN(3) == 0 { // a snapshot is restored before the next one replaces it
		crash := fault.Fault{Kind: fault.KindCrash, For: sim.LogUniform(r, ms, 20*ms)}
		return s.Self().Aim(fault.Aim{Fault: crash, Whom: fault.RoleAny, On: eventSnapshot,
			Name: eventSnapshot, Every: sim.LogUniform(r, 50*ms, 400*ms)})
	}
	event := OneOf(r, fault.EventElection, "Raft.InstallSnapshot", "KVServer.Open")
	if s.Shards != nil {
		event = OneOf(r, fault.EventElection, "Raft.InstallSnapshot", "ShardKV.Open",
			"ShardKV.Install", "ShardKV.Install")
	}
	strike := OneOf(r, fault.Fault{Kind: fault.KindCrash, Mode: disk.Torn},
		fault.Fault{Kind: fault.KindCrashAtWrite, Mode: disk.Lose, N: 1 + r.IntN(3)},
		fault.Fault{Kind: fault.KindIsolate}, fault.Fault{Kind: fault.KindPause})
	strike.For = sim.LogUniform(r, 20*ms, time.Second)
	return s.Self().Aim(fault.Aim{Fault: strike, Whom: fault.RoleAny, On: event, Name: event,
		Every: OneOf(r, 0, 2*strike.For)})
}

// endTermWithLag ends a term while a follower lags, and perhaps the load with it.
func (s *Run) endTermWithLag(r *rand.Rand, work *sim.Workload) {
	v := OneOf(r, s.holders()...)
	leader := v.leader()
	followers := without(idsOf(v.Members()), leader)
	if len(followers) == 0 {
		return
	}
	starved := OneOf(r, followers...)
	lag := sim.LogUniform(r, 100*ms, 300*ms)
	s.starve(r, work, v, starved, lag)
	allOthers := append(without(followers, starved), leader)
	s.inject(fault.Fault{Kind: fault.KindCrash, At: lag, For: sim.LogUniform(r, ms, time.Second),
		Nodes: OneOf(r, v.Names(leader), v.Names(allOthers...))})
	s.Sleep(lag)
	if r.IntN(3) == 0 {
		work.Stop()
	}
}

// slowDown lets a server lag while it is being added. Meanwhile it gets reads.
func (s *Run) slowDown(r *rand.Rand, work *sim.Workload, v *Service, i int) {
	lag := sim.LogUniform(r, 100*ms, 2*time.Second)
	s.inject(fault.Fault{Kind: fault.KindLink, At: time.Microsecond, For: lag,
		From: v.Names(v.leader()), To: v.Names(i),
		Link: &labrpc.Conditions{Delay: labrpc.Uniform(lag/40, lag/10)}})
	s.readAt(r, work, i, lag/2)
}

// starve keeps the leader's entries from a follower, which still gets the answers to its forwarded
// reads.
func (s *Run) starve(r *rand.Rand, work *sim.Workload, v *Service, i int, lag time.Duration) {
	s.inject(fault.Fault{Kind: fault.KindLink, At: time.Microsecond, For: lag + ms,
		From: v.Names(v.leader()), To: v.Names(i), Link: &labrpc.Conditions{DropRequest: 1}})
	s.readAt(r, work, i, lag)
}

// readAt has new users write within span, and then read, mostly at one server. The other users may
// all be waiting there.
func (s *Run) readAt(r *rand.Rand, work *sim.Workload, i int, span time.Duration) {
	for n := range 3 {
		reader := s.newUser()
		q := request{Key: s.drawKey(r), Client: reader.client}
		if s.Shards == nil && r.IntN(3) > 0 {
			q.Route, q.Server = atServer, i
		}
		reader.readAfterWrite(work, ms+span*time.Duration(n)/4, q)
	}
}

func without[T comparable](list []T, unwanted ...T) []T {
	isUnwanted := func(x T) bool { return slices.Contains(unwanted, x) }
	return slices.DeleteFunc(slices.Clone(list), isUnwanted)
}
