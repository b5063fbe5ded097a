// Package swarm is the scenario TestWholeSwarm of the references kvraft and shardkv. The seed
// draws the servers, their settings, the clients' requests, the operator's changes and the faults.
// One model checks all answers and errors.
//
// Only the tests of these two packages import it. It is in a testdata folder because two packages
// can't share a _test.go file.
package swarm

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"path"
	"strconv"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/kvraft/store"
	"6.824/labrpc"
	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/sim"
	"6.824/raft/rsm/rsmtest"
)

// A Store is the system under test.
type Store struct {
	// Services has the service that clients dial, and then the groups of a sharded store.
	Services  []*Service
	NewClient func(rsmtest.Dialer) Client
	Shards    Shards // nil unless the store is sharded
}

// Client is what the clients of both stores have in common.
type Client interface {
	Service() store.Service
	Follow(dial func(number int) *labrpc.ClientEnd)
	Expect(cluster uint64)
}

// Shards is what an operator does with a sharded store.
type Shards interface {
	// Draw returns moves, joins or leaves, after which all shards have an owner. Moves concern the
	// shard of key.
	Draw(r *rand.Rand, key string) []Change
	// Apply makes such a change.
	Apply(Change)
	// Settle fails the run unless all moves end.
	Settle()
}

// Scenario returns the scenario for the store that build adds to a run.
func Scenario(seeds int, build func(*Run) Store) labtest.Scenario {
	return labtest.Scenario{Name: "TestWholeSwarm", Seeds: seeds,
		Doc: "the seed draws the requests, all settings, the operator's changes and the faults",
		Run: func(w *sim.World) { newRun(w, build, 0).run() },
		Play: func(w *sim.World, nodes int) func(*sim.Actor, sim.Operation) {
			s := newRun(w, build, nodes)
			return s.replayer.Player(s.player())
		}}
}

// A Run is a store with its clients and its operator. Its actors take turns, so that they need no
// locks: after each call of the store, an actor yields before it goes on.
type Run struct {
	*sim.World
	Store
	setup
	machines int // how many machines may start; 0 means all

	history   *sim.History
	clients   map[int]*client
	inDoubt   []doubtful
	serial    int // of the last operation
	replayer  *rsmtest.Replayer
	users     []*user
	open      map[string]int   // how many operations are open, by partition
	reading   map[request]bool // see awaitEqualRead
	lastUser  int
	uniqueIDs map[int64]bool
	holder    string // of the lock
	traffic   *traffic
	healAt    time.Duration // the earliest end of a round's faults
}

func newRun(w *sim.World, build func(*Run) Store, machines int) *Run {
	s := &Run{World: w, machines: machines, setup: drawSetup(w.Rand("setup")),
		clients: map[int]*client{}, uniqueIDs: map[int64]bool{}, open: map[string]int{},
		reading: map[request]bool{}, traffic: watchTraffic(w)}
	w.Permit(func(fault.Fault, string) bool { return false }) // TestOperatorSwarm has wrong disks
	s.Store = build(s)
	s.model.sharded = s.Shards != nil
	s.history = sim.NewHistory(w, s.model.forPorcupine())
	var all []*rsmtest.Replicas
	for _, v := range s.Services {
		v.start(v.Members().Voters)
		all = append(all, v.Replicas)
	}
	s.replayer = rsmtest.NewReplayer(w, all...)
	return s
}

func (s *Run) run() {
	s.AtLeastInTen(sim.CountOperations, 1000)
	s.AtLeastInTen(countMaybe, 20)
	s.AtLeastInTen(countNotExecuted, 10)
	s.AtLeastInTen(countRefused, 1)
	s.AtLeastInTen(countWrongCluster, 1)
	s.AtLeastInTen(countLocks, 10)
	s.AtLeastInTen(countChanges, 30)
	if s.Shards != nil {
		s.change(s.Self(), s.Shards.Draw(s.Rand("first join"), "")[0])
	}
	rounds := s.Size("rounds", 4)
	for n := range rounds {
		r := s.Rand(fmt.Sprint("round ", n))
		s.disturbedRound(r)
		if r.IntN(2) == 0 {
			s.idleRound(r)
		}
		if n == rounds-1 || r.IntN(2) == 0 {
			s.retireFormerServers(r)
		}
	}
	s.checkQuiet()
	s.checkLogSizes()
	s.checkEachVoter()
}

// The counters that show that the runs are not vacuous.
const (
	countMaybe        = "writes that may have been executed"
	countNotExecuted  = "writes that were not executed"
	countRefused      = "writes that were refused for a server's limit"
	countWrongCluster = "requests that failed with ErrWrongCluster"
	countLocks        = "acquired locks"
	countChanges      = "changes under faults"
)

// disturbedRound lets the users and the operator work under faults, and then ends the faults.
func (s *Run) disturbedRound(r *rand.Rand) {
	span := OneOf(r, 800*ms, 1500*ms, 2500*ms)
	s.healAt = s.Now() + span
	work := s.startLoad(r, span)
	work.Go(OperatorName, func(a *sim.Actor) { s.operate(a, work, span) })
	s.replayOldRequests(work, span)
	s.injectFaults(r, span)
	stop := s.aimAtEvent(r)
	if r.IntN(2) == 0 {
		s.Sleep(span / 2)
		s.endTermWithLag(r, work)
	}
	s.Eventually(span, work.Stopped)
	stop()
	s.Sleep(max(longestDelay, s.healAt-s.Now()))
	s.Heal()
	s.settle(work)
}

// idleRound ends a term without the steady load. That load would hide a server that has forgotten
// a waiting request, and only remembers it when the next one comes.
func (s *Run) idleRound(r *rand.Rand) {
	work := sim.NewWorkload(s.World)
	s.endTermWithLag(r, work)
	s.Sleep(longestDelay)
	s.Heal()
	s.settle(work)
}

// The names of the operations in a saved case.
const (
	opRequest = "request"
	opChange  = "change"
)

// player returns the function that replays a saved case. The case has the restarts as faults.
func (s *Run) player() func(*sim.Actor, sim.Operation) {
	newUser := func(name string) *user {
		n, _ := strconv.Atoi(path.Base(name)) // 0 for the operator
		return s.userNumbered(n)
	}
	return sim.InTurn(newUser, func(a *sim.Actor, u *user, op sim.Operation) {
		switch op.Op {
		case opRequest:
			var q request
			require.NoError(s, json.Unmarshal(op.Arg, &q))
			u.do(a, q)
		case opChange:
			var c Change
			require.NoError(s, json.Unmarshal(op.Arg, &c))
			s.apply(a, c)
		default:
			s.FailAndExit(sim.CheckValidCase, "%q is neither a request nor a change", op.Op)
		}
	})
}

const ms = time.Millisecond

// offbeat is added to a round deadline. Otherwise it could pass at the same instant as a timer of
// the store, and the scheduler would decide which comes first.
const offbeat = time.Nanosecond

// OneOf draws one of the values.
func OneOf[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }
