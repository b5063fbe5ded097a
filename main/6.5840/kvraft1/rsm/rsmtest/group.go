package rsmtest

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"time"

	"6.5840/kvsrv1/rpc"
	tester "6.5840/tester1"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	replicas "6.824/raft/rsm/rsmtest"
)

var (
	followerRefusesAtOnce = checks.Add(sim.Check{
		Name:  "a follower refuses at once",
		Kind:  contract.Liveness,
		Paper: "Raft extended, §8",
	})
	allReplicasCatchUp = checks.Add(sim.Check{
		Name:  "all replicas catch up",
		Kind:  contract.Liveness,
		Paper: "Raft extended, §5.3",
	})
)

// Patience is how long a healthy group may take to elect a leader or to execute a request.
const Patience = 10 * time.Second

// atOnce is how long a server that does not lead may take to refuse a request.
const atOnce = 250 * time.Millisecond

// A Group is a number of replicas and their clients, who call Submit themselves.
type Group struct {
	*sim.World
	*replicas.Replicas
	suite   *labtest.Suite
	rand    *rand.Rand
	history *history
	limit   int // maxraftstate
	clients int // how many clients the scenario has made
	away    int // the server that is cut off, -1 if there is none
	// calm says that the scenario has neither faults nor stalls.
	calm bool

	mu       sync.Mutex
	replicas []*replica // each server's last incarnation
	term     int        // a request of this term or a later one was committed
}

// replica is an incarnation of a server.
type replica struct {
	RSM
	counter *counter
}

// Kill stops the replica. A student's raftapi may take the place of ours, and that of 2026 does
// not declare Kill.
func (r *replica) Kill() {
	if raft, ok := r.Raft().(tester.IService); ok {
		raft.Kill()
	}
}

func newGroup(w *sim.World, suite *labtest.Suite, im Implementation, s setup, n int) *Group {
	n = cmp.Or(n, 3)
	limit := cmp.Or(s.MaxRaftState, -1)
	g := &Group{World: w, suite: suite, rand: w.Rand("scenario"), limit: limit, away: -1,
		history:  &history{World: w, at: map[[2]int]int{}},
		replicas: make([]*replica, n)}
	if suite.Has(Stops) { // clients wait in Submit of servers that were killed
		w.ObserveKilled()
	}
	w.Redeclare(sim.CheckNoRequestWaits.Quoting(sim.Act{Func: "Submit"}))
	g.Replicas = replicas.NewReplicas(w, "rsm", n, func(p replicas.Peer) replicas.Server {
		r := &replica{counter: &counter{process: p.Process, history: g.history}}
		r.RSM = im.Make(Peer{p, replicas.MaxRaftState(w, limit)}, r.counter)
		p.Process.Inspect(r.RSM)
		p.Serve(r.Raft())
		g.mu.Lock()
		defer g.mu.Unlock()
		if p.Process.Alive() || g.replicas[p.Me] == nil { // or its successor may have started
			g.replicas[p.Me] = r
		}
		return r
	})
	g.Start()
	return g
}

func (g *Group) replica(i int) *replica {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.replicas[i]
}

// elected waits for a leader and returns its number.
func (g *Group) elected() int { return g.Leader(Patience) }

// successor waits until another server leads than the old leader, and returns its number.
func (g *Group) successor(old int) (next int) {
	if !g.Eventually(Patience, func() bool { next = g.elected(); return next != old }) {
		g.FailAndExit(replicas.CheckLeaderIsElected,
			"Two of three servers are connected, and none of them leads after %v.", Patience)
	}
	return next
}

// cut separates a server from the others until [Group.connect]. New requests go to the others: the
// course lets Submit wait for as long as a server is cut off.
func (g *Group) cut(server int) {
	g.away = server
	g.Inject(fault.Schedule{{Kind: fault.KindPartition,
		Groups: [][]string{g.Names(server), g.Names(g.Others(server)...)}}})
}

// connect ends all faults.
func (g *Group) connect() {
	g.away = -1
	g.Heal()
}

// A client submits requests, one at a time.
type client struct {
	g      *Group
	number int
	seq    int
	server int // the server that the client asks first
}

// client returns a new client. Only the scenario itself may call it.
func (g *Group) client() *client {
	g.clients++
	return &client{g: g, number: g.clients - 1}
}

func (c *client) name() string { return fmt.Sprintf("client/%d", c.number) }

// requestArg is the argument of a request in a case file.
type requestArg struct {
	Server int  `json:"server"`         // the server that the client asks first
	Size   int  `json:"size,omitempty"` // the size of the request, in bytes
	Once   bool `json:"once,omitempty"` // the client asks nobody else
}

// submit submits a new request to a server. It returns the place of the request in the order of
// all, and false unless the result is OK.
func (c *client) submit(a *sim.Actor, server, size int) (n int, ok bool) {
	c.seq++
	r := request{c.number, c.seq, strings.Repeat("x", size)}
	h := c.g.history
	h.mu.Lock()
	seen := h.seen
	h.mu.Unlock()
	err, got := c.g.ask(a, server, r)
	c.g.ExitIfOver()
	a.Yield() // a server may answer several clients at once, who then go on in order
	if err != rpc.OK {
		return 0, false
	}
	c.g.Count(sim.CountOperations)
	return h.answered(r, got, seen), true
}

// ask calls a server's Submit. If Submit may block forever once the server is killed, ask returns
// when it has died, as an RPC would.
func (g *Group) ask(a *sim.Actor, server int, r request) (rpc.Err, any) {
	asked := g.replica(server)
	if g.suite.Has(Stops) {
		return g.submit(asked, r)
	}
	type answer struct {
		err rpc.Err
		got any
	}
	answers := make(chan answer, 1)
	go func() {
		err, got := g.submit(asked, r)
		answers <- answer{err, got}
	}()
	for {
		select {
		case x := <-answers:
			return x.err, x.got
		default:
		}
		a.Sleep(time.Millisecond)
		if !asked.counter.process.Alive() {
			return rpc.ErrWrongLeader, nil
		}
	}
}

// deposed counts the requests that were refused after the term had changed.
const deposed = "refused in a later term"

// submit calls Submit of an incarnation. The goroutines of one that was killed may go on, but
// history ignores what they execute, and no client hears what they answer.
func (g *Group) submit(asked *replica, r request) (rpc.Err, any) {
	process := asked.counter.process
	process.Enter() // a client has no code of its own
	term, leads := asked.Raft().GetState()
	began := g.Now()
	process.Enter() // and no past, which reports of stalls would quote
	err, got := asked.Submit(r)
	if !process.Alive() {
		return rpc.ErrWrongLeader, nil
	}
	if took := g.Now() - began; g.calm && !leads && err != rpc.OK && took > atOnce {
		g.FailBeyond(followerRefusesAtOnce,
			"%s does not lead, and has refused a request only after %v.", process.Name(),
			took.Truncate(time.Millisecond))
	}
	if err != rpc.OK && g.suite.AsCourse(g.World) {
		if now, _ := asked.Raft().GetState(); now != term {
			g.Count(deposed)
		}
	}
	if err == rpc.OK {
		g.mu.Lock()
		defer g.mu.Unlock()
		g.term = max(g.term, term)
	}
	return err, got
}

// once submits a request to one server.
func (c *client) once(a *sim.Actor, server int) bool {
	returned := c.calls(requestArg{Server: server, Once: true})
	n, ok := c.submit(a, server, 0)
	returned(n, ok)
	return ok
}

// do submits requests to one server after the other, until one is executed.
func (c *client) do(a *sim.Actor, size int) {
	returned := c.calls(requestArg{Server: c.server, Size: size})
	for try, began := 1, a.Now(); ; try++ {
		if c.g.reachable(c.server) {
			if n, ok := c.submit(a, c.server, size); ok {
				returned(n, true)
				return
			}
		}
		c.server = (c.server + 1) % len(c.g.Servers)
		if try%len(c.g.Servers) == 0 {
			a.Sleep(20 * time.Millisecond)
			if g := c.g; a.Now() > began+Patience && g.suite.AsCourse(g.World) &&
				!labtest.BadLuck(g.World) {
				g.FailAndExit(requestsAreAnswered.Citing("the course's bound"),
					"For %v, all servers have refused a request.", Patience)
			}
		}
	}
}

// reachable reports whether clients may ask a server. [replicas.Stalls] keeps a server down until
// they have their answers, so they must not wait for its restart.
func (g *Group) reachable(server int) bool {
	return server != g.away && (!g.Stalling() || g.Machine(g.Servers[server]).Up())
}

// all runs f for each of n new clients, and waits until all have returned. That may take as long
// as patience. when says why that can be expected.
func (g *Group) all(n int, patience time.Duration, when string, f func(*sim.Actor, *client)) {
	g.await(g.start(n, f), patience, when)
}

// start runs f for each of n new clients.
func (g *Group) start(n int, f func(*sim.Actor, *client)) *sim.Workload {
	clients := sim.NewWorkload(g.World)
	for range n {
		c := g.client()
		clients.Go(c.name(), func(a *sim.Actor) { f(a, c) })
	}
	return clients
}

// await checks that clients end within patience. when says why that can be expected.
func (g *Group) await(clients *sim.Workload, patience time.Duration, when string) {
	for wait := labtest.BeginWait(g.World); !g.Eventually(patience, clients.Ended); {
		wait.Fail(requestsAreAnswered, stillWaiting,
			len(clients.Running()), wait.Lasted().Truncate(time.Millisecond), contract.Term(when))
	}
}

// require is await with a bound that the course's test has, too.
func (g *Group) require(clients *sim.Workload, bound time.Duration, when string) {
	if !g.Eventually(bound, clients.Ended) &&
		!(g.suite.AsCourse(g.World) && labtest.BadLuck(g.World) &&
			g.Eventually(Patience, clients.Ended)) {
		g.FailAndExit(requestsAreAnswered, stillWaiting,
			len(clients.Running()), bound, contract.Term(when))
	}
}

const stillWaiting = "%d of the clients waited %v for Submit to return, although %s."

// agree waits until all connected replicas have executed the same requests, and at least those
// that clients know of. A leader commits entries of earlier terms only together with one of its
// own (Raft extended, §5.4.2), and need not append that by itself. So a new leader gets a request.
func (g *Group) agree() {
	const mostLeaders = 3
	var counts []int
	agreed := func() bool {
		counts = counts[:0]
		for _, i := range g.Others(g.away) {
			counts = append(counts, g.replica(i).counter.count())
		}
		g.history.mu.Lock()
		defer g.history.mu.Unlock()
		for _, n := range counts {
			if n != len(g.history.order) {
				return false
			}
		}
		return true
	}
	for leaders := 0; !g.Eventually(Patience, agreed); leaders++ {
		if leaders == mostLeaders || !g.leaderIsNew() {
			g.FailAndExit(allReplicasCatchUp,
				"After %v, the servers that are connected have executed %v requests.", Patience,
				counts)
		}
		g.all(1, Patience, healthy, one)
	}
}

// leaderIsNew reports whether there is a leader that may have committed no request of its term.
func (g *Group) leaderIsNew() bool {
	_, term, found := g.LeaderNow()
	g.mu.Lock()
	defer g.mu.Unlock()
	return found && term > g.term
}

// player returns the function that replays the requests of a recorded run: see [sim.Player].
func (g *Group) player() func(*sim.Actor, sim.Operation) {
	newClient := func(number int) *client { return &client{g: g, number: number} }
	return sim.PlayClients(g.World, `submit, with {"server":…}`, newClient, g.play)
}

// play submits a request, and reports whether the operation is a valid one.
func (g *Group) play(a *sim.Actor, c *client, op string, arg requestArg) (valid bool) {
	if op != "submit" {
		return false
	}
	server := min(max(arg.Server, 0), len(g.Servers)-1)
	if arg.Once {
		c.once(a, server)
	} else {
		c.server = server
		c.do(a, arg.Size)
	}
	return true
}
