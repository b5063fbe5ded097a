package sim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/checks"
)

// This file lets a [fault.Aim] strike. The aims of scenarios and those that the user adds differ
// only in which machines they may hit, and in how a strike is injected.

const (
	// rolePollInterval is the time between two searches for a victim while there is none.
	rolePollInterval = 100 * time.Millisecond
	// strikeDelay separates a strike from the events of the instant in which it was decided, so
	// that a replay puts it between the same two events. No message is this fast.
	strikeDelay = time.Microsecond
)

// aiming is the part of a [World] that knows the roles and the aims. World.mu guards its slices
// and maps.
type aiming struct {
	roles         map[string][]finder // the roles that the suite has added
	leaderFinders []leaderFinder      // one for each group of servers that has a leader
	aims          []*aim
	hasEvents     atomic.Bool // an aim waits for an event; lets World.Awaits skip the lock
	watchesLeader atomic.Bool // an actor looks out for elections

	// These are kept only if an aim is about clients or about an RPC: see World.watchRequests.
	lastRequest map[string]time.Duration // by client
	methods     map[string]bool          // the RPCs that were called
}

// An aim is a [fault.Aim] at work. World.mu guards the last three fields.
type aim struct {
	fault.Aim
	*setting
	actor  string // the name of its actor, and of its random stream
	random *rand.Rand
	isOver func() bool                           // reports whether it must not strike any more
	mayHit func(machine string) bool             // reports whether a machine may be a victim
	inject func(f fault.Fault, victims []string) // begins a strike, after strikeDelay
	// followsSetup means that the aim starts with the system, so that any leader is a new one.
	followsSetup bool

	due     time.Duration // the earliest time for the next strike, from the start of the run
	struck  bool
	signals int // how many events it has looked at
}

// hasExpired reports whether the time for the aim's strikes has passed.
func (a *aim) hasExpired(now time.Duration) bool { return a.Until > 0 && now >= a.Until }

// Aim starts an aimed fault, whose times count from now. It strikes until stop is called, or once
// if it has no period. The strikes are injected as by [Actor.Inject]. If the aim has a period, but
// neither a time nor an event, the first strike comes at a random time within that period.
func (a *Actor) Aim(target fault.Aim) (stop func()) {
	w := a.World
	var stopped atomic.Bool
	w.mu.Lock()
	actor := fmt.Sprintf("aim %d of %s", len(w.aiming.aims), a.name)
	w.mu.Unlock()
	target.Fault.At += w.Now()
	if target.Until > 0 {
		target.Until += w.Now()
	}
	w.startAim(&aim{
		Aim:     target,
		setting: new(setting),
		actor:   actor,
		isOver:  func() bool { return stopped.Load() || w.scriptIsStopped() },
		mayHit:  func(string) bool { return true },
		inject: func(f fault.Fault, _ []string) {
			f.At = strikeDelay
			w.inject(actor, fault.Schedule{f})
		},
	}, target.Every)
	return func() { stopped.Store(true) }
}

// startAim lets a begin its work. If a has a period and no later time, it waits for a random time
// below maxOffset before its first strike.
func (w *World) startAim(a *aim, maxOffset time.Duration) {
	a.random = w.Rand(a.actor)
	a.due = max(a.Fault.At, w.Now())
	if a.Every > 0 && a.On == "" && a.due == w.Now() {
		a.due += time.Duration(a.random.Int64N(int64(maxOffset)))
	}
	if slices.ContainsFunc(a.Whoms(), fault.IsClient) || a.Fault.Method != "" || a.IsOnRPC() {
		w.watchRequests()
	}
	if a.On != "" {
		w.noteObstacle(a.setting, checks.MissedEvent)
		w.aiming.hasEvents.Store(true)
	}
	w.mu.Lock()
	isNewEvent := !slices.ContainsFunc(w.aiming.aims, func(b *aim) bool { return b.On == a.On })
	w.aiming.aims = append(w.aiming.aims, a)
	w.mu.Unlock()

	if a.IsOnRPC() {
		a.awaitedRPC = a.On
		if isNewEvent {
			w.signalRequests(a.On)
		}
	}
	if a.On == "" {
		w.spawn(a.actor, func() { w.strikeOnTime(a) })
	}
	if a.On == fault.EventElection && !w.aiming.watchesLeader.Swap(true) {
		w.spawn(electionWatcher, func() { w.signalElections(a.followsSetup) })
	}
}

// strikeOnTime lets an aim without an event strike whenever it is due and finds a victim.
func (w *World) strikeOnTime(a *aim) {
	actor := &Actor{World: w, name: a.actor}
	actor.Sleep(a.due - w.Now())
	for !a.isOver() && !a.hasExpired(w.Now()) {
		victims := w.findVictims(actor, a, nil)
		if victims == nil {
			actor.Sleep(rolePollInterval)
			continue
		}
		w.strike(a, victims)
		if a.Every == 0 {
			return
		}
		actor.Sleep(a.Every)
	}
}

// Awaits reports whether an aimed fault is ready to strike at the named event. A suite can use it
// to save the work of looking for that event.
func (w *World) Awaits(event string) bool {
	return w.aiming.hasEvents.Load() && len(w.aimsAt(event)) > 0
}

// aimsAt returns the aims that are ready to strike at an event.
func (w *World) aimsAt(event string) (ready []*aim) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, a := range w.aiming.aims {
		isSpent := (a.struck && a.Every == 0) || a.hasExpired(w.Now())
		if a.On == event && a.due <= w.Now() && !isSpent && !a.isOver() {
			ready = append(ready, a)
		}
	}
	return ready
}

// Signal says that an event is happening, for the faults that are aimed at it. They strike a
// microsecond later. Any goroutine of the run may call Signal, and it does not block.
//
// concerned lists the machines that the event concerns, the most important first. A fault strikes
// the first of them that has the fault's role or name. If none has, the fault waits for the next
// such event. An event without a list concerns all machines alike.
func (w *World) Signal(event string, concerned ...string) {
	if !w.aiming.hasEvents.Load() {
		return
	}
	// The key orders the signals of one step, whichever goroutine came first.
	w.scheduleAt(w.Now(), fmt.Sprint("signal ", event, concerned), func() {
		for _, a := range w.aimsAt(event) {
			w.mu.Lock()
			a.signals++
			name := fmt.Sprintf("%s at event %09d", a.actor, a.signals)
			w.mu.Unlock()
			// Finding a role may block, which a scheduled event must not do.
			w.spawn(name, func() { w.strikeAtEvent(&Actor{World: w, name: name}, a, concerned) })
		}
	})
}

// strikeAtEvent lets a strike if the event that has just happened concerns one of its victims.
func (w *World) strikeAtEvent(actor *Actor, a *aim, concerned []string) {
	victims := w.findVictims(actor, a, concerned)
	// Another event of this instant may have come first.
	if victims == nil || !slices.Contains(w.aimsAt(a.On), a) {
		return
	}
	if w.faults.override == nil && a.Name != "" {
		w.Annotate("", "%s strikes %s", a.Name, strings.Join(slices.Concat(victims...), " "))
	}
	w.strike(a, victims)
}

// strike injects one fault of a. sides has the victims of each of its roles and names.
func (w *World) strike(a *aim, sides [][]string) {
	victims := slices.Concat(sides...)
	var others []string
	for _, name := range w.serverNames() {
		if a.mayHit(name) && !slices.Contains(victims, name) {
			others = append(others, name)
		}
	}
	w.mu.Lock()
	a.struck = true
	a.due = w.Now() + a.Every
	w.mu.Unlock()
	f, ok := a.Against(victims, others)
	if a.Between {
		f.Groups = sides
	}
	if !ok {
		w.noteObstacle(a.setting, checks.MissedOthers)
		return
	}
	if a.Until > 0 && f.For > 0 {
		f.For = min(f.For, max(a.Until-w.Now(), strikeDelay))
	}
	a.inject(f, victims)
}
