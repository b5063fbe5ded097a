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
	"sync/atomic"
	"testing/synctest"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/internal/stale"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/bubble"
	"6.824/labrpc/labtest/internal/goroutine"
	"6.824/labrpc/labtest/internal/quote"
	"6.824/labrpc/labtest/internal/stalls"
	"6.824/labrpc/labtest/linear"
)

// World is one run of one scenario. Its methods may be called by the scenario, and by actors
// unless the documentation says otherwise. It implements testify's require.TestingT: a failed
// assertion ends the run as a violation.
type World struct {
	scenario string
	seed     int64
	seeds    int  // how many run by default
	learners bool // see Config
	daemons  bool // see Config
	course   bool // see Config; false if a plan is played
	start    time.Time
	net      *labrpc.Network
	rec      *recorder
	bubble   *bubble.Bubble
	faults   *fault.Active
	plan     *Plan          // runs instead of the scenario as it is; nil if there is none
	override fault.Schedule // replaces everything that the scenario injects, unless nil

	unwritten []contract.Part // see Without
	added     *added          // nil without Config.Added

	director *stalls.Director // nil unless goroutines stall or their locks are followed
	stalling bool
	free     bool    // see FreeRun
	servers  syncMap // the *stalls.Owner of each server's handlers, by name

	// done is closed when the run is over: the scenario has returned, or there is a violation.
	done chan struct{}

	mu           sync.Mutex
	ended        bool
	short        bool // the plan ended the run
	failure      *Violation
	streams      map[string]*rand.Rand
	machines     map[string]*Machine
	order        []string // the machines' names, as they were added
	links        links
	routes       routes
	permits      []func(fault.Fault, string) bool // see Permit
	liars        liars
	groups       []goroutine.Group
	actors       int
	idle         chan struct{} // closed when the last actor has returned; nil while nobody waits
	counters     counters
	script       script
	verdicts     []func() *Violation
	mistakes     []contract.Message // see Violation
	staleReplies []contract.Message // see Mistaken

	blamed      []*linear.Operation                       // for the next violation: see Blame
	acts        []map[string]Act                          // see DeclareActs
	routine     []func(request, reply *labrpc.Event) bool // see DeclareRoutine
	shards      quote.Shards                              // see DeclareShards
	backlogs    []func(server string) contract.Message    // see DeclareBacklog
	quotesWaits bool                                      // see QuoteOnlyWaits
	kinds       []Kinds                                   // see Declare

	postponed *Violation // the first of ViolateBeyond that did not end the run

	steered    bool            // see Steer
	overlooked map[string]bool // see Overlook; true once the check has failed

	watchers    []func(*labrpc.Event) // see OnMessage
	watched     labrpc.Event          // the one that they see
	inspectable bool

	inspector inspector
	printer   printer
	histories []*History
	checkTime time.Duration // see Config
	endedAt   time.Duration
	bytes     int64 // that the network had carried by then

	booting syncMap // for each *Process whose boot function runs, when that began

	observesKilled atomic.Bool // see ObserveKilled

	alarm alarm // the latest; only the engine writes it, with mu held
}

// syncMap is a *sync.Map. With a field of that type itself, each package that uses a World would
// compile the map's generic code again.
type syncMap interface {
	Load(key any) (value any, ok bool)
	Store(key, value any)
	Delete(key any)
	Range(yield func(key, value any) bool)
}

func newWorld(c *Config, b *bubble.Bubble) *World {
	w := &World{
		scenario: c.Scenario, seed: c.Seed, seeds: c.Seeds, learners: c.Learners,
		daemons: c.Daemons, start: time.Now(), bubble: b, rec: newRecorder(c),
		plan: c.Plan, override: onceSetUp(c.Faults), done: make(chan struct{}),
		streams: map[string]*rand.Rand{}, machines: map[string]*Machine{},
		links: links{now: map[link]labrpc.Conditions{}, delay: c.Delay}, counters: newCounters(),
		script:  script{injectors: map[string]int{}, sizes: map[string]int{}},
		servers: new(sync.Map), booting: new(sync.Map),
	}
	w.unwritten, w.checkTime = c.Unwritten, c.CheckTime
	w.added = newAdded(c)
	w.course = c.Course && w.added == nil && (c.Plan == nil || !c.Plan.Played)
	if c.Plan != nil {
		// Sorted, as they would be in a file. And no faults are not nil.
		w.override = append(fault.Schedule{}, onceSetUp(c.Plan.Faults.Sorted())...)
	}
	options := labrpc.Options{Seed: c.Seed, Settle: w.settle, Panicked: w.networkPanicked,
		Serving: w.serving, Callback: w.callback, Mistaken: w.Mistaken,
		Idle: w.idling, Undeliverable: w.undeliverable}
	w.free = c.Stalls == FreeRun
	if w.free {
		options.Settle, options.Unordered = nil, true
	}
	w.net = labrpc.NewNetwork(options)
	stale.Watch(w.net, w.Mistaken)
	w.inspectable = c.Inspect
	w.inspector.on = c.Inspect && c.Recording != nil
	w.net.SetDefault(fault.Healthy)
	if !w.free {
		w.net.Observe(w.observe)
	}
	w.faults = fault.NewActive(stage{w})
	w.direct(c.Stalls)
	return w
}

// settle waits until the last event has had all its consequences, and publishes them. Only the
// engine calls it, which is what makes the order one.
func (w *World) settle() {
	synctest.Wait()
	w.bubble.Step()
	w.printer.endStep(w)
	w.inspect()
	if w.rec.hasPending() {
		w.publish()
	}
}

// idling is called before the engine lets time pass. It has the messages that were just sent
// checked now, as a hook does, so that course code fails in the instant in which it sends.
func (w *World) idling() {
	if (w.steered || w.learners) && w.rec.hasPending() {
		w.publish()
	}
}

// publish publishes the events of a step.
func (w *World) publish() {
	defer w.catchInCheck()
	w.rec.flush()
}

// Scenario returns the scenario's name.
func (w *World) Scenario() string { return w.scenario }

// Seed returns the run's seed.
func (w *World) Seed() int64 { return w.seed }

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
		r = rand.New(rand.NewPCG(uint64(w.seed), h.Sum64()))
		w.streams[name] = r
	}
	return r
}

// Dial returns a new end for calls from one name to another. Names of clients begin with "client".
func (w *World) Dial(from, to string) *labrpc.ClientEnd {
	w.knowLink(from, to)
	end := w.net.Dial(from, to)
	w.addEnd(dialled{link{from, to}, end})
	return end
}

// Traced reports whether somebody will look at the run: what only they need is recorded, too.
func (w *World) Traced() bool { return w.rec.recording != nil || w.rec.shown != nil }
