package raft_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/raft"
	"6.824/raft/consensus"
	"6.824/raft/internal/invariant"
	"6.824/raft/rafttest"
)

// withWholeSwarm adds the scenario that uses all that the reference offers.
func withWholeSwarm(s *labtest.Suite) *labtest.Suite {
	s.Scenarios = append(s.Scenarios, labtest.Scenario{
		Name: "TestWholeSwarm", Seeds: 120, Run: runSwarm, Play: playSwarm,
		Doc: "the seed draws the calls, all settings, the operator's changes and the faults",
	})
	return s
}

const ms = time.Millisecond

// A swarm is a cluster, and the model that its answers are compared with.
type swarm struct {
	*sim.World
	names    rafttest.Servers
	founders int
	shared   raft.Config    // the settings in which all servers must agree
	servers  []*swarmServer // the latest process of each machine
	monitor  *invariant.Monitor
	delay    time.Duration // the longest that a message takes without a fault
	requests int           // how many were made
	waiting  map[int]call  // the calls that have not returned, by the IDs of their requests
	calm     bool          // the faults have ended
	listens  bool          // the network should fall quiet

	leader      int          // the server that has led the latest term
	ledTerm     map[int]int  // by server, the latest term that it has led
	committed   int          // the highest commit index of any server
	committedBy map[int]int  // by term, the highest commit index of its leader
	quorums     []quorum     // of each report of the latest leader
	handedOver  map[int]bool // by term: its leader has sent TimeoutNow, and so has no lease
	sentAt      map[rpcID]time.Duration
	answered    map[link]time.Duration // when the latest answered AppendEntries was sent
	lastSent    map[link]time.Duration // when the latest request was sent
	noise       string                 // the latest request that is not routine
	proposals   []proposal
	askedFor    map[string]int // by voters, the changes to them that were not refused
	usedVoters  [][]int        // by any server
	members     raft.Members   // the latest that a leader has used
}

func oneOf[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }

func newSwarm(w *sim.World, n int) *swarm {
	r := w.Rand("cluster")
	s := &swarm{World: w, names: rafttest.MakeServers("raft", n), servers: make([]*swarmServer, n),
		founders: min(n, oneOf(r, 1, 2, 3, 3, 3, 3, 4, 5)), waiting: map[int]call{},
		ledTerm: map[int]int{}, committedBy: map[int]int{}, askedFor: map[string]int{},
		sentAt: map[rpcID]time.Duration{}, answered: map[link]time.Duration{},
		lastSent: map[link]time.Duration{}, handedOver: map[int]bool{}}
	s.shared = raft.Config{Cluster: oneOf(r, "", "swarm"), ElectionTimeout: oneOf(r, 0, 200*ms),
		LeaseDrift: oneOf(r, 0, 0, 0.05), MaxTransferBytes: oneOf(r, 0, 0, 1000),
		MaxSnapshotBytes: oneOf(r, 0, 0, 500)}
	s.members = consensus.Servers(s.founders)
	s.askedFor[fmt.Sprint(s.members.Voters)]++
	watchMembers(w)
	s.monitor = invariant.Watch(w, s.names...)
	w.OnEvent(s.see)
	w.OnMessage(s.seeMessage)
	w.Permit(func(fault.Fault, string) bool { return false }) // TestOperatorSwarm has wrong disks
	if s.shared.LeaseDrift > 0 {
		w.SpareFrom(fault.KindSkew, s.names...)
	}
	w.AddLeaderFinder(func(*sim.Actor) (string, bool) { return s.names[s.leader], true })
	for id, name := range s.names {
		w.AddMachine(name, func(p *sim.Process) func() { return s.boot(id, p) }).Start()
	}
	return s
}

// see updates the model with a server's report.
func (s *swarm) see(e sim.Event) {
	t, ok := e.State.(raft.Transition)
	if !ok {
		return
	}
	s.committed = max(s.committed, t.CommitIndex)
	if t.Members != nil {
		v := s.servers[t.ID]
		v.used = append(v.used, usedMembers{*t.Members, t.MembersAt})
	}
	if t.MembersAt > 0 {
		s.usedVoters = append(s.usedVoters, t.Members.Voters)
	}
	if t.Role != raft.Leader {
		return
	}
	s.ledTerm[t.ID] = t.Term
	s.committedBy[t.Term] = t.CommitIndex
	if t.Term >= s.ledTerm[s.leader] {
		used := s.servers[t.ID].lastUsed()
		s.leader = t.ID
		s.members = used.Members
		s.quorums = append(s.quorums, quorum{t.ID, used.Configuration})
	}
}

// seeMessage notes the round trips of AppendEntries, and all traffic that an idle cluster lacks.
func (s *swarm) seeMessage(e *labrpc.Event) {
	l := link{slices.Index(s.names, e.From), slices.Index(s.names, e.To)}
	id := rpcID{l, e.N}
	if e.Kind == labrpc.Returned {
		s.answered[l] = max(s.answered[l], s.sentAt[id])
	}
	if e.Kind != labrpc.Sent {
		return
	}
	if s.listens && !s.isRoutine(l, e) {
		s.noise = fmt.Sprintf("%s calls %s at %s, %v after its previous request",
			e.From, e.Method, e.To, s.Now()-s.lastSent[l])
	}
	s.lastSent[l] = s.Now()
	switch e.Method {
	case "Raft.AppendEntries":
		s.sentAt[id] = s.Now()
	case "Raft.TimeoutNow":
		s.handedOver[e.Body().(*consensus.TimeoutNowArgs).Term] = true
	case "Raft.ForwardedRead":
		s.servers[l.from].forwarded++
	}
}

type link struct{ from, to int }

type rpcID struct {
	link
	n uint64
}

// isRoutine reports whether a request is a heartbeat for a member, and is due. As the manual says,
// a server that is no member also keeps asking for pre-votes if all the voters that it knows have
// been replaced, or if they don't include the leader, and that has been idle since its election.
func (s *swarm) isRoutine(l link, e *labrpc.Event) bool {
	sender := s.servers[l.from]
	if s.Now()-s.lastSent[l] < cmp.Or(sender.config.Heartbeat, consensus.DefaultHeartbeat) {
		return false
	}
	switch m := e.Body().(type) {
	case *consensus.AppendEntriesArgs:
		return m.Entries.Count == 0 && s.isMember(l.to)
	case *consensus.RequestVoteArgs:
		known := slices.Concat(sender.lastUsed().Voters, sender.lastUsed().Old)
		leader := s.servers[s.leader].rf.Status()
		missesIdleLeader := leader.LastTerm < leader.Term && !slices.Contains(known, s.leader)
		allReplaced := !slices.ContainsFunc(known, s.isMember)
		return m.PreVote && !s.isMember(l.from) && (allReplaced || missesIdleLeader)
	}
	return false
}

func (s *swarm) memberIDs() []int { return slices.Concat(s.members.Voters, s.members.Learners) }

func (s *swarm) isMember(id int) bool { return slices.Contains(s.memberIDs(), id) }

func playSwarm(w *sim.World, nodes int) func(*sim.Actor, sim.Operation) {
	s := newSwarm(w, cmp.Or(nodes, swarmServers))
	return func(a *sim.Actor, o sim.Operation) {
		c := call{operation: operation(o.Op), server: slices.Index(s.names, o.Node)}
		w.Ensure(json.Unmarshal(o.Arg, &c.arguments) == nil, sim.CheckValidCase, "invalid: %v", o)
		switch {
		case c.operation == opSettle:
			s.settle(a)
		case c.operation == opListen:
			s.Heal()
			s.listen(a)
		case c.server >= 0:
			s.perform(a, c)
		}
	}
}

const swarmServers = 6

func runSwarm(w *sim.World) {
	s := newSwarm(w, swarmServers)
	w.AtLeastInTen(countReads, 100)
	w.AtLeastInTen(countTransfers, 3)
	w.AtLeastInTen(countChanges, 10)
	r := w.Rand("swarm")
	span := time.Duration(w.Size("seconds", 5)) * time.Second
	s.delay = oneOf(r, 2*ms, 8*ms, 20*ms)
	generators := append(fault.GeneratorNames(), "stragglers", "zeroed-tails", "hung-disks")
	if s.shared.LeaseDrift > 0 {
		generators = slices.DeleteFunc(generators, func(g string) bool { return g == "clock-skew" })
	}
	w.Inject(fault.Schedule{{Kind: fault.KindLink, From: s.names, To: s.names,
		Link: &labrpc.Conditions{Delay: labrpc.Uniform(0, s.delay)}}})
	w.Sleep(500 * ms)
	if s.founders >= 3 && r.IntN(5) < 2 {
		s.loseFirstChange(w.Self(), r)
	}
	if r.IntN(2) == 0 {
		w.Inject(fault.VariedSwarm(r, s.names, span, 8, generators...))
	}
	s.aimFaults(r, span)

	end := w.Now() + span
	operatorHasEnded := w.Go("operator", func(a *sim.Actor) { s.operate(a, end) })
	for pause := sim.RandomPause(r, oneOf(r, 30*ms, 60*ms, 200*ms)); !operatorHasEnded(); {
		s.use(r)
		w.Sleep(pause())
	}
	w.Asks(string(opSettle), "", arguments{})()
	s.settle(w.Self())
}

// aimFaults draws faults for some kinds of events. Each hits the server at which the event happens.
func (s *swarm) aimFaults(r *rand.Rand, span time.Duration) {
	for _, event := range []string{fault.EventElection, eventMembers, eventInstall, eventBoot,
		string(opTransfer), string(opSnapshot), string(opRead), string(opOffer)} {
		strike := oneOf(r, fault.Fault{Kind: fault.KindCrash, Mode: disk.Lose},
			fault.Fault{Kind: fault.KindCrashAtWrite, Mode: disk.Torn, N: 1 + r.IntN(3)},
			fault.Fault{Kind: fault.KindSlowDisk, Latency: labrpc.Uniform(0, 100*ms)},
			fault.Fault{Kind: fault.KindFailWrites, N: 1}, fault.Fault{Kind: fault.KindHangDisk},
			fault.Fault{Kind: fault.KindPause}, fault.Fault{Kind: fault.KindPartition},
			fault.Fault{Kind: fault.KindCut, From: []string{"*"}})
		strike.For = sim.LogUniform(r, 50*ms, time.Second)
		if r.IntN(4) == 0 {
			s.Self().Aim(fault.Aim{Fault: strike, Whom: fault.RoleAny, On: event, Name: event,
				Every: time.Second + strike.For, Until: span})
		}
	}
}

// use makes a client's call, or several of one kind in quick succession.
func (s *swarm) use(r *rand.Rand) {
	op := oneOf(r, opStart, opPropose, opOffer, opRead, opRead)
	server := oneOf(r, s.leader, s.leader, r.IntN(len(s.names)))
	count := oneOf(r, 1, 1, 4)
	if op == opRead {
		count = oneOf(r, 1, 6)
		server = oneOf(r, server, oneOf(r, s.memberIDs()...), oneOf(r, s.memberIDs()...))
	}
	for range count {
		s.ask(s.Self(), op, server, arguments{Form: form(r.IntN(int(forms))),
			Deadline: drawDeadline(r), Size: oneOf(r, 0, 10, 10, 10, 10, 10, 10, 900, 5000)})
		s.Sleep(sim.LogUniform(r, s.delay/8, 2*s.delay))
	}
}

func drawDeadline(r *rand.Rand) time.Duration {
	return oneOf(r, 0, 0, sim.LogUniform(r, 100*time.Microsecond, time.Second))
}

// patience is how long a cluster without faults may take to come to rest.
const patience = 20 * time.Second

// settle ends the faults. Then all calls must end, and the network must fall quiet, both before
// and after all members have applied a new command. At last the idle members must answer all calls.
func (s *swarm) settle(a *sim.Actor) {
	s.Heal()
	s.calm = true
	for _, m := range s.Machines() {
		m.Start()
	}
	ended := a.Eventually(patience, func() bool { return len(s.waiting) == 0 })
	s.Ensure(ended, sim.CheckNoRequestWaits, "these calls don't return: %v", s.waiting)
	s.listen(a)
	s.commitCommand(a)
	s.listen(a)

	for _, id := range s.memberIDs() {
		s.servers[id].checkIdle(a)
	}
	for _, op := range []operation{opOffer, opStart, opPropose, opChange} {
		s.checkOnlyLeaderAccepts(a, op)
	}
	s.commitCommand(a)
	s.checkProposals()
	s.checkVoters()
	s.checkOnlyLeaderAccepts(a, opTransfer)
}

// listen checks that the network falls quiet for several seconds in a row.
func (s *swarm) listen(a *sim.Actor) {
	s.listens = true
	quiet := a.Eventually(patience, func() bool {
		s.noise = ""
		return !a.Eventually(3*time.Second, func() bool { return s.noise != "" })
	})
	s.listens = false
	s.Ensure(quiet, sim.CheckLiveness, "the network stays busy: %s", s.noise)
}

// commitCommand offers a command, and checks that all members apply the leader's whole log.
func (s *swarm) commitCommand(a *sim.Actor) {
	before := s.committed
	isBehind := func(id int) bool {
		return s.servers[id].applied < max(s.servers[s.leader].rf.Status().LastIndex, before+1)
	}
	s.perform(a, call{opOffer, s.leader, arguments{ID: s.requests + 1, Size: 10}})
	caughtUp := func() bool { return !slices.ContainsFunc(s.memberIDs(), isBehind) }
	s.Ensure(a.Eventually(patience, caughtUp), sim.CheckLiveness, "a member stays behind")
}
