// Package sim runs a distributed system in a simulated world: virtual time, a network that delays
// and loses messages, machines that crash and restart, and a record of all that happens.
//
// Three handles say who does something:
//
//   - [Machine], from [World.AddMachine], belongs to the scenario: it starts, crashes and pauses
//     the machine, and breaks its disk.
//   - [Process] belongs to the code that runs on the machine. It is one incarnation: the boot
//     function gets a new one after each crash, and dials, serves, writes, sets timers, draws
//     random numbers and reports through it. When the machine crashes, everything it holds is
//     dead.
//   - [Actor], from [World.Go], belongs to everything else that acts, such as a client.
//
// # One seed, one history
//
// The same seed gives the same history, event for event, with and without -race, at any
// GOMAXPROCS, on a busy machine or an idle one. This is how:
//
//   - The network's engine is the only clock. Deliveries, faults, timers and the waking of
//     sleepers are events in one queue, ordered by (time, key, sequence number).
//   - Before each event the engine waits until every goroutine has come to rest (synctest.Wait).
//     So each event has all its consequences before the next one, whatever the Go scheduler does.
//   - What different goroutines do within one such step must commute. The network sorts messages
//     of one step before it draws their fates, and the recorder sorts reports of one step before
//     it numbers, checks and hashes them.
//   - Every random choice comes from a stream named by its owner: see [World.Rand].
//
// The rest is up to the code on the machines: it handles one event at a time, draws random numbers
// from its own stream, lets no map order reach a message, a log or a snapshot, and holds no
// sync.Mutex while time passes, which would stop the clock for good. Package 6.824/labrpc/loop
// helps with all of that.
package sim

import (
	"hash/fnv"
	"math/rand/v2"
	"sync"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/internal/stale"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/bubble"
)

// World is one run of one scenario. Its methods may be called by the scenario, and by actors
// unless the documentation says otherwise. It implements testify's require.TestingT: a failed
// assertion ends the run as a violation.
type World struct {
	config Config // never changes

	// mu guards the fields of the parts below that change during the run, unless a part says
	// otherwise.
	mu sync.Mutex

	// These parts simulate.
	start   time.Time // the virtual time at which the run began
	net     *labrpc.Network
	bubble  *bubble.Bubble
	streams map[string]*rand.Rand // see [World.Rand]
	cluster cluster
	sched   scheduler
	faults  injector
	added   *addedFaults // nil without [Config.Added]
	ending  ending

	// These parts record what happens.
	rec       *recorder
	observers observers
	counters  counters
	replay    replayLog

	// These parts judge the run.
	checker checker
	grading grading

	// These parts explain a failure.
	quoter   quoter
	mistakes rpcMistakes
}

// syncMap is a *sync.Map. With a field of that type itself, each package that uses a World would
// compile the map's generic code again.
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
		bubble:   b,
		streams:  map[string]*rand.Rand{},
		cluster:  newCluster(c),
		sched:    scheduler{free: c.Stalls == FreeRun, servers: new(sync.Map)},
		faults:   injector{override: overridingFaults(c)},
		added:    newAdded(c),
		ending:   ending{done: make(chan struct{})},
		rec:      newRecorder(c),
		counters: newCounters(),
		replay:   replayLog{injectors: map[string]int{}, sizes: map[string]int{}},
		grading:  newGrading(c),
	}
	w.observers.inspector.on = c.Inspect && c.Recording != nil
	w.startNetwork()
	w.faults.active = fault.NewActive(stage{w})
	w.setUpDirector(c.Stalls)
	return w
}

// startNetwork creates the world's network, whose engine is also the world's clock.
func (w *World) startNetwork() {
	options := labrpc.Options{
		Seed:          w.config.Seed,
		Settle:        w.settle,
		Panicked:      w.networkPanicked,
		Serving:       w.enterHandler,
		Callback:      w.callback,
		Mistaken:      w.Mistaken,
		Idle:          w.beforeIdle,
		Undeliverable: w.undeliverable,
	}
	if w.sched.free {
		options.Settle = nil
		options.Unordered = true
	}
	w.net = labrpc.NewNetwork(options)
	stale.Watch(w.net, w.Mistaken)
	w.net.SetDefault(fault.Healthy)
	if !w.sched.free {
		w.net.Observe(w.observe)
	}
}

// Scenario returns the scenario's name.
func (w *World) Scenario() string { return w.config.Scenario }

// Seed returns the run's seed.
func (w *World) Seed() int64 { return w.config.Seed }

// Net returns the world's network.
func (w *World) Net() *labrpc.Network { return w.net }

// Now returns the virtual time since the world began.
func (w *World) Now() time.Duration {
	// A bubble has no monotonic clock, and without one time.Since is slow.
	return time.Duration(time.Now().UnixNano() - w.start.UnixNano())
}

// Rand returns the stream of random numbers called name: the same seed and name give the same
// numbers. All callers with one name share the stream, so each stream should have one owner. It is
// not safe for concurrent use.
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

// Dial returns a new end for calls from one name to another. Names of clients begin with "client".
func (w *World) Dial(from, to string) *labrpc.ClientEnd {
	w.registerLink(from, to)
	end := w.net.Dial(from, to)
	w.addEnd(dialledEnd{link{from, to}, end})
	return end
}
