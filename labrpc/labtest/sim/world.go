// Package sim runs a distributed system in a simulated world: virtual time, a network that delays
// and loses messages, machines that crash and restart, and a record of all that happens.
//
// Code interacts with a [World] through three kinds of handles:
//
//   - A [Machine], from [World.AddMachine], is used by the scenario to start, crash and pause a
//     simulated computer, and to make its disk fail.
//   - A [Process] is used by the code on a machine to make and serve RPCs, write files, set
//     timers, draw random numbers and report its state. A crash invalidates the Process and all
//     its resources, and the next boot gets a new one.
//   - An [Actor], from [World.Go], is used by any other participant, such as a client.
//
// # One seed, one history
//
// A seed always produces the same sequence of events, called the run's history, regardless of
// -race, GOMAXPROCS and the load of the host. Four rules ensure this:
//
//   - The network's event loop, called the engine, drives the whole run. Deliveries, faults,
//     timers and wake-ups are events in one queue, ordered by (time, key, sequence number).
//   - After each event, the engine waits until every goroutine is blocked (synctest.Wait). The
//     event and all the work that it triggers form a step, and steps never overlap.
//   - The actions of different goroutines within a step must commute. The network sorts a step's
//     messages before it draws their delays and losses, and the recorder sorts a step's reports
//     before it numbers, checks and hashes them.
//   - Every random choice comes from a named stream with a single owner ([World.Rand]).
//
// The code on the machines must be deterministic too. It must handle one event at a time, draw
// random numbers from its own stream, and keep map iteration order out of messages, logs and
// snapshots. It must not hold a sync.Mutex while waiting for time to pass, which can stop virtual
// time forever. Package 6.824/labrpc/loop helps to follow these rules.
package sim

import (
	"hash/fnv"
	"math/rand/v2"
	"sync"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/internal/direct"
	"6.824/labrpc/internal/stale"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/bubble"
)

// World is one run of one scenario. Its methods may be called by the scenario, and by actors
// unless the documentation says otherwise. It implements testify's require.TestingT: a failed
// assertion ends the run as a violation.
type World struct {
	config Config // never changes

	// mu guards the mutable state in the fields below, unless the documentation of a field's type
	// says otherwise.
	mu sync.Mutex

	// The state of the simulation.
	start   time.Time // the virtual time at which the run began
	startNs int64     // start in Unix nanoseconds
	net     *labrpc.Network
	bubble  *bubble.Bubble
	streams map[string]*rand.Rand // the streams of random numbers, by name
	cluster cluster
	sched   scheduler
	faults  injector
	aiming  aiming
	direct  directFaults
	added   *addedFaults // the faults added by the user; nil if there are none
	ending  ending

	// The record of what has happened.
	rec       *recorder
	observers observers
	counters  counters
	figures   figures
	replay    replayLog

	// The verdict.
	checker checker
	grading grading

	// Material for explaining a failure.
	quoter   quoter
	mistakes rpcMistakes
}

// syncMap is the subset of the methods of *sync.Map that this package uses. If World contained the
// concrete type, every importing package would compile the map's generic code again.
type syncMap interface {
	Load(key any) (value any, ok bool)
	Store(key, value any)
	Delete(key any)
	Range(yield func(key, value any) bool)
}

// newWorld returns the world for a run in the bubble b. It has no machines yet.
func newWorld(c *Config, b *bubble.Bubble) *World {
	w := &World{
		config:   *c,
		start:    time.Now(),
		startNs:  time.Now().UnixNano(),
		bubble:   b,
		streams:  map[string]*rand.Rand{},
		cluster:  newCluster(c),
		sched:    scheduler{freeRun: c.Stalls == FreeRun, servers: new(sync.Map)},
		faults:   injector{override: overridingFaults(c)},
		aiming:   aiming{roles: map[string][]finder{}},
		added:    newAddedFaults(c),
		ending:   ending{done: make(chan struct{})},
		rec:      newRecorder(c),
		counters: newCounters(),
		replay:   replayLog{countByActor: map[string]int{}, sizes: map[string]int{}},
		grading:  newGrading(c),
	}
	w.observers.inspector.enabled = c.Inspect && c.Recording != nil
	w.direct = directFaults{w: w}
	w.startNetwork()
	w.faults.active = fault.NewActive(stage{w})
	w.setUpDirector(c.Stalls)
	return w
}

// startNetwork creates the world's network, whose engine runs all events of the simulation.
func (w *World) startNetwork() {
	options := labrpc.Options{
		Seed:          w.config.Seed,
		Settle:        w.finishStep,
		Panicked:      w.reportNetworkPanic,
		Serving:       w.enterHandler,
		Callback:      w.runCallback,
		Mistaken:      w.Mistaken,
		Idle:          w.beforeIdle,
		Undeliverable: w.failUndeliverable,
	}
	if w.sched.freeRun { // A search for data races must not synchronize goroutines.
		options.Settle = nil
		options.Unordered = true
	}
	w.net = labrpc.NewNetwork(options)
	stale.Watch(w.net, w.Mistaken) // Detect reused replies that keep an old value.
	w.net.SetDefault(w.cluster.links.healthy)
	direct.Watch(w.net, &w.direct)
	if !w.sched.freeRun {
		w.net.Observe(w.recordNetworkEvent)
	}
}

// Scenario returns the scenario's name.
func (w *World) Scenario() string { return w.config.Scenario }

// Seed returns the run's seed.
func (w *World) Seed() int64 { return w.config.Seed }

// Net returns the world's network. Faults that a scenario sets on it appear in the run's trace.
func (w *World) Net() *labrpc.Network { return w.net }

// Now returns the virtual time since the world began.
func (w *World) Now() time.Duration {
	// time.Since is slow without a monotonic clock, which a synctest bubble lacks.
	return time.Duration(time.Now().UnixNano() - w.startNs)
}

// Rand returns the named stream of random numbers, which is determined by the seed and the name.
// Calls with the same name return the same stream. A stream is not safe for concurrent use, so it
// should have a single owner.
func (w *World) Rand(name string) *rand.Rand {
	w.mu.Lock()
	defer w.mu.Unlock()
	r, ok := w.streams[name]
	if !ok {
		h := fnv.New64a()
		h.Write([]byte(name))
		r = rand.New(rand.NewPCG(uint64(w.config.Seed), h.Sum64()))
		w.streams[name] = r
	}
	return r
}

// Dial returns a new RPC endpoint for calls from one named node to another. A client's name must
// begin with "client".
func (w *World) Dial(from, to string) *labrpc.ClientEnd {
	w.registerLink(from, to)
	end := w.net.Dial(from, to)
	w.registerEnd(dialledEnd{link: link{from: from, to: to}, end: end})
	return end
}
