package shardctrler_test

import (
	"context"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/raft"
	"6.824/raft/consensus"
	"6.824/raft/rsm"
	"6.824/raft/rsm/rsmtest"
	sc "6.824/shardctrler"
)

func init() {
	suite.Scenarios = append(suite.Scenarios, labtest.Scenario{
		Name: "TestWholeSwarm", Seeds: 300, Run: runSwarm,
		Doc: "the seed draws all requests, all settings, the operator's changes and the faults",
	})
}

func TestWholeSwarm(t *testing.T) { suite.Test(t) }

const (
	maxUsers    = 10
	eventChange = "change" // the operator changes something
	// patience is how long any call may take once the faults have ended.
	patience = 30 * time.Second
)

// swarm is a controller with its users and its operator.
type swarm struct {
	*sim.World
	ctrler  *rsmtest.Replicas
	history *sim.History
	clients []*sc.Client
	open    map[rpc]bool // the clients' RPCs that have not ended

	// The settings that all servers must share.
	electionTimeout  time.Duration
	leaseDrift       float64
	maxTransferBytes int
	maxSnapshotBytes int

	members raft.Members // those that the operator has last asked for
	retires bool         // the operator shuts down the servers that are no members
	stopped bool         // stopStranded has shut down a server

	mix    []method
	groups int // the usual gids are 1 to groups
	silent int // the gid of a group that reports no progress, as under an earlier release

	fewSessions bool // a server has started with a limit that the clients may reach

	// What the answers have shown so far.
	cluster uint64
	newest  int // the highest number of a configuration
	seen    []sc.Config
	ids     map[int64]bool
}

func runSwarm(w *sim.World) {
	r := w.Rand("swarm")
	s := &swarm{World: w, history: sim.NewHistory(w, swarmModel), ids: map[int64]bool{},
		electionTimeout:  oneOf(r, 0, 0, 150*time.Millisecond),
		leaseDrift:       oneOf(r, 0, 0, 0.05),
		maxTransferBytes: oneOf(r, 0, 0, 0, 1000),
		maxSnapshotBytes: oneOf(r, 0, 0, 0, 700, 1<<20, 1<<20),
		retires:          r.IntN(2) == 0,
		silent:           oneOf(r, 0, 1, 1),
		mix:              drawMix(r),
		groups:           w.Size("groups", oneOf(r, 1, 2, 3, 3, 4, 4, 14))}
	w.Permit(func(fault.Fault, string) bool { return false }) // TestOperatorSwarm has wrong disks
	s.ctrler = rsmtest.NewReplicas(w, "ctrler", 5, s.boot)
	s.ctrler.Founders = oneOf(r, 1, 2, 3, 3, 5)
	s.members.Voters = s.ctrler.All()[:s.ctrler.Founders]
	s.ctrler.Start()
	s.trackCalls()

	span := oneOf(r, 2*time.Second, 4*time.Second)
	users := s.startUsers(r, span)
	s.disturb(span)
	s.Heal()
	s.Ensure(s.Eventually(patience, s.changeMembers), sim.CheckLiveness,
		"the members can't be changed to %v", s.members)
	s.await(users)
	s.requireQuiet() // before the restart, which would end whatever a server keeps repeating
	s.requireCallsEnded()
	s.auditAfterRestart()
	s.requireQuiet()
	w.AtLeast(sim.CountOperations, 5)
}

// boot starts a server. Each start has other settings.
func (s *swarm) boot(p rsmtest.Peer) rsmtest.Server {
	r := p.Process.Rand("settings")
	settings := func(c *rsm.Config) {
		c.MaxRaftState = oneOf(r, c.MaxRaftState, -1, 1, 500, 500, 2000)
		c.LogRatio = oneOf(r, 0, 0.5)
		c.MaxSessions = oneOf(r, 0, 0, 0, 1, 2)
		s.fewSessions = s.fewSessions || c.MaxSessions > 0
		c.Raft.ElectionTimeout, c.Raft.LeaseDrift = s.electionTimeout, s.leaseDrift
		c.Raft.MaxTransferBytes, c.Raft.MaxSnapshotBytes = s.maxTransferBytes, s.maxSnapshotBytes
		c.Raft.Heartbeat = oneOf(r, 0, shortHeartbeat)
		c.Raft.ForwardReads = r.IntN(2) == 0
		c.Raft.SnapshotRate = oneOf(r, 0, 20_000)
		c.Raft.DiskTimeout = oneOf(r, 0, 300*time.Millisecond)
	}
	server := sc.StartServer(p.Ends, p.Me, p.Persister, p.Simulated, settings,
		p.DrawLimits())
	p.Serve(server, server.Raft())
	return server
}

const shortHeartbeat = 60 * time.Millisecond

func (s *swarm) newClient(name string) *sc.Client {
	d := s.ctrler.Dialer(name)
	c := sc.NewClient(d.Ends)
	c.Follow(d.DialID)
	return c
}

// startUsers starts users whose requests take about span, if the controller answers at once.
func (s *swarm) startUsers(r *rand.Rand, span time.Duration) *sim.Workload {
	const requestsInAll = 120
	users, n := sim.NewWorkload(s.World), oneOf(r, 1, 2, 3, 4)
	requests := s.Size("requests", requestsInAll/n)
	pause := span * time.Duration(n) / requestsInAll
	users.Start(s.Size("users", n), func(number int) sim.Client {
		name := userName(number)
		if number == 0 || r.IntN(4) > 0 {
			s.clients = append(s.clients, s.newClient(name))
		}
		u := &user{swarm: s, number: number, client: s.clients[len(s.clients)-1]}
		return sim.Client{Name: name, Requests: requests,
			Pause: sim.RandomPause(s.Rand("pauses of "+name), pause),
			Request: func(a *sim.Actor) {
				u.actor = a
				u.act()
			}}
	})
	return users
}

// disturb injects random faults, and makes the operator's changes with a fault aimed at each.
func (s *swarm) disturb(span time.Duration) {
	r := s.Rand("faults")
	generators := append(fault.GeneratorNames(), "stragglers", "zeroed-tails", "hung-disks")
	schedule := fault.Swarm(r, s.ctrler.Servers, span, generators...)
	if r.IntN(2) == 0 {
		schedule = append(schedule, fault.Fault{Kind: fault.KindLink, For: span,
			Nodes: []string{"client*"},
			Link:  &labrpc.Conditions{DropReply: 0.25, Duplicate: 0.1}})
	}
	s.Inject(slices.DeleteFunc(schedule, func(f fault.Fault) bool {
		return f.Kind == fault.KindSkew && s.leaseDrift > 0 // leases need good clocks
	}))
	end := s.Now() + span
	periods := s.Size("periods", oneOf(r, 1, 2, 4, 6))
	for range periods - 1 { // a change lies between each two
		s.Sleep(span / time.Duration(periods))
		stop := s.Self().Aim(drawAim(r))
		s.change(r)
		s.Sleep(50 * time.Millisecond)
		stop()
	}
	s.Sleep(max(0, end-s.Now())) // until all random faults have begun
}

// drawAim returns a fault that strikes at the operator's next change, or at its first effects.
func drawAim(r *rand.Rand) fault.Aim {
	strike := oneOf(r, fault.Fault{Kind: fault.KindCrash, Mode: disk.Torn},
		fault.Fault{Kind: fault.KindCrashAtWrite, Mode: disk.Lose, N: 1 + r.IntN(4)},
		fault.Fault{Kind: fault.KindFailWrites, N: 1}, fault.Fault{Kind: fault.KindHangDisk},
		fault.Fault{Kind: fault.KindIsolate}, fault.Fault{Kind: fault.KindPause})
	strike.For = sim.LogUniform(r, 50*time.Millisecond, time.Second)
	event := oneOf(r, eventChange, eventChange, "commit", "snapshot")
	return fault.Aim{Fault: strike, Whom: oneOf(r, fault.RoleLeader, fault.RoleAny), On: event,
		Name: event}
}

// change makes one of the changes that an operator may make.
func (s *swarm) change(r *rand.Rand) {
	order := r.Perm(len(s.ctrler.Servers))
	switch r.IntN(5) {
	case 0:
		s.Annotate("", "all servers restart with other settings")
		s.restartAll()
		s.Signal(eventChange)
	case 1:
		m := s.Machine(s.ctrler.Servers[oneOf(r, s.members.Voters...)])
		s.Annotate(m.Name(), "restarts with other settings")
		m.Reboot()
		s.Signal(eventChange, m.Name())
	case 2:
		s.Annotate("", "server %d is to lead", order[0])
		s.Signal(eventChange)
		s.atLeader(func(ctx context.Context, rf *raft.Raft) error {
			return rf.TransferLeadership(ctx, order[0])
		})
	default:
		voters := oneOf(r, 1, 2, 3, 3, 4)
		if r.IntN(2) == 0 { // replace as many as possible
			order = append(s.ctrler.Others(s.members.Voters...), s.members.Voters...)
		}
		s.members = raft.Members{Voters: order[:voters], Learners: order[voters:][:r.IntN(2)]}
		s.Annotate("", "the members are to be %v", s.members)
		s.Signal(eventChange)
		s.changeMembers()
	}
}

func (s *swarm) restartAll() {
	for _, m := range s.Machines() {
		if m.Up() {
			m.Reboot()
		}
	}
}

// atLeader calls f with the leader, if there is one, and reports whether f has succeeded.
func (s *swarm) atLeader(f func(context.Context, *raft.Raft) error) bool {
	leader, _, found := s.ctrler.LeaderNow()
	rf := s.raft(leader)
	if !found || rf == nil {
		return false
	}
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	defer s.Yield()
	return f(ctx, rf) == nil
}

// changeMembers makes one attempt to change the members, and reports whether it has succeeded.
func (s *swarm) changeMembers() bool {
	members := slices.Concat(s.members.Voters, s.members.Learners)
	s.ctrler.Start(members...)
	changed := s.atLeader(func(ctx context.Context, rf *raft.Raft) error {
		return rf.Change(ctx, s.members)
	})
	if changed && s.retires {
		for _, i := range s.ctrler.Others(members...) {
			s.ctrler.Crash(i)
		}
		for _, c := range s.clients { // they may know none of the members
			c.Learn(s.members.Voters)
		}
	}
	return changed
}

// raft returns the Raft of a server, or nil if the server is down.
func (s *swarm) raft(i int) *raft.Raft {
	rf, _ := s.ctrler.Raft(i).(*raft.Raft)
	return rf
}

// await requires that users end. There are no faults.
func (s *swarm) await(users *sim.Workload) {
	s.Ensure(s.Eventually(patience, users.Ended), sim.CheckNoRequestWaits,
		"%v after the last fault, these users still wait: %v", patience, users.Running())
}

// rpc identifies a call on the network.
type rpc struct {
	from, to, method string
	number           uint64
}

// trackCalls keeps s.open up to date.
func (s *swarm) trackCalls() {
	s.open = map[rpc]bool{}
	s.OnMessage(func(e *labrpc.Event) {
		if !strings.HasPrefix(e.From, "client") {
			return
		}
		call := rpc{e.From, e.To, e.Method, e.N}
		switch e.Kind {
		case labrpc.Sent:
			s.open[call] = true
		case labrpc.Returned, labrpc.Failed:
			delete(s.open, call)
		}
	})
}

// requireCallsEnded requires that no server keeps a client's RPC waiting. A user would not notice
// that, since its client soon asks the next server.
func (s *swarm) requireCallsEnded() {
	s.Ensure(s.Eventually(patience, func() bool { return len(s.open) == 0 }),
		sim.CheckNoRequestWaits, "these RPCs never end: %v", s.open)
}

// auditAfterRestart reads the whole state, as the servers have it on their disks.
func (s *swarm) auditAfterRestart() {
	s.restartAll()
	const number = maxUsers - 1
	auditor := sim.NewWorkload(s.World)
	auditor.Go(userName(number), func(a *sim.Actor) {
		u := &user{swarm: s, actor: a, number: number, client: s.newClient(a.Name())}
		foundersAreUp := !s.retires && !s.stopped
		if !foundersAreUp {
			u.client.Learn(s.members.Voters)
		}
		u.audit()
		if foundersAreUp && !slices.ContainsFunc(s.ctrler.All()[:s.ctrler.Founders], s.leftEarly) {
			u.askAsStranger()
		}
	})
	s.await(auditor)
}

// leftEarly reports whether a server was removed before it learned the controller's ID. It can't
// tell whether a request is meant for another controller.
func (s *swarm) leftEarly(i int) bool {
	isMember := slices.Contains(s.members.Voters, i) || slices.Contains(s.members.Learners, i)
	return !isMember && s.raft(i).Identity().Cluster == 0
}

// stopStranded shuts down the removed servers that know none of the voters. As the manual says,
// they may never learn of their removal, and then keep asking for pre-votes.
func (s *swarm) stopStranded() {
	isVoter := func(i int) bool { return slices.Contains(s.members.Voters, i) }
	for _, i := range s.ctrler.Others(slices.Concat(s.members.Voters, s.members.Learners)...) {
		if rf := s.raft(i); rf != nil {
			known, _ := rf.Members()
			if !slices.ContainsFunc(known.Voters, isVoter) {
				s.ctrler.Crash(i)
				s.stopped = true
			}
		}
	}
}

// requireQuiet requires that the network soon carries nothing but heartbeats to the members.
func (s *swarm) requireQuiet() {
	s.stopStranded()
	members := s.ctrler.Names(slices.Concat(s.members.Voters, s.members.Learners)...)
	var heartbeats int
	var others []string
	s.OnMessage(func(e *labrpc.Event) {
		if e.Kind != labrpc.Sent {
			return
		}
		args, isAppend := e.Body().(*consensus.AppendEntriesArgs)
		if isAppend && args.Entries.Count == 0 && slices.Contains(members, e.To) {
			heartbeats++
		} else {
			others = append(others, e.From+" "+e.Method)
		}
	})
	const window = 3 * time.Second
	most := (len(members) - 1) * int(window/shortHeartbeat+1)
	for end := s.Now() + patience; s.Now() < end; {
		heartbeats, others = 0, nil
		s.Sleep(window)
		if len(others) == 0 && heartbeats <= most {
			return
		}
	}
	require.Fail(s, "the network does not fall quiet", "%d heartbeats, and %v", heartbeats, others)
}
