package sim

import (
	"fmt"
	"slices"
	"time"

	"6.824/labrpc"
	"6.824/labrpc/labtest/disk"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/trace"
)

// An injector is the part of a [World] that holds the injected faults.
type injector struct {
	active   *fault.Active                    // the faults that have begun and not yet ended
	override fault.Schedule                   // replaces the scenario's faults, unless nil
	permits  []func(fault.Fault, string) bool // see [World.Permit]
	liars    liars
}

// overridingFaults returns the faults that replace those of the scenario, or nil if the scenario
// injects its own. A plan always replaces them, even if it has no faults.
func overridingFaults(c *Config) fault.Schedule {
	if c.Plan == nil {
		return onceSetUp(c.Faults)
	}
	// The faults are sorted, as they would be in a case file.
	return append(fault.Schedule{}, onceSetUp(c.Plan.Faults.Sorted())...)
}

// Inject makes the faults of s happen; their times count from now. All faults that a run injects
// make up its schedule, which a failure report saves in absolute times: given back with
// -lab.faults it replaces everything that the scenario would inject.
func (a *Actor) Inject(s fault.Schedule) { a.inject(a.name, s) }

// Inject is [Actor.Inject] for the scenario itself.
func (w *World) Inject(s fault.Schedule) { w.inject(theScenario, s) }

func (w *World) inject(by string, s fault.Schedule) {
	if w.faults.override != nil || w.isStopped() {
		return
	}
	s = slices.Clone(s)
	for i := range s {
		s[i].At += w.Now()
		s[i] = w.survivable(s[i])
	}
	w.schedule(s, by, w.moment())
}

// schedule makes the faults of s happen at their times since the world began. Faults of one
// instant happen in the order in which their injector injected them; those of different injectors,
// which may run in one step, are sorted by the injectors' names.
func (w *World) schedule(s fault.Schedule, by string, now moment) {
	w.mu.Lock()
	for i := range s {
		w.script.when = append(w.script.when, now)
		if s[i].Added && w.added != nil {
			w.added.faults = append(w.added.faults, &s[i])
		}
	}
	w.script.injected = append(w.script.injected, s...)
	w.watchLiars(s)
	first := w.script.injectors[by]
	w.script.injectors[by] += len(s)
	w.mu.Unlock()
	for i := range s {
		if fault.IsStall(s[i]) {
			w.addStall(s[i])
			continue
		}
		f := &s[i]
		key := fmt.Sprintf("fault %s %06d", by, first+i)
		w.after(f.At, key, func() {
			if w.mayBegin(f) {
				w.faults.active.Begin(f)
			}
		})
		if f.For > 0 {
			w.after(f.At+f.For, key+" over", func() { w.faults.active.End(f) })
		}
	}
}

// onceSetUp moves faults that would begin with the world itself to just after the scenario has
// added its machines.
func onceSetUp(s fault.Schedule) fault.Schedule {
	later := slices.Clone(s)
	for i := range later {
		later[i].At = max(later[i].At, 1)
	}
	return later
}

// after runs f as an event of the engine at a time since the world began, or at once if that has
// passed. f must not block.
func (w *World) after(at time.Duration, key string, f func()) {
	w.net.At(w.start.Add(max(at, w.Now())), key, f)
}

// Heal ends every injected fault, and machines that are down or paused run again. Faults that are
// scheduled for later still happen. For added faults, see [World.OnRecovery].
//
// Settings stay, so that a scenario can heal one partition after another on a lossy network. End
// [World.Unreliable], and what you have set on [World.Net] or [Machine.Disk], in the same way in
// which you began it.
func (w *World) Heal() {
	if a := w.added; a != nil && a.progress == nil && !a.held.Load() &&
		(w.config.Plan == nil || !w.config.Plan.Played) {
		w.do(theScenario, w.endAdded)
		a.healthy.Store(true)
	}
	w.noteHealed()
	if w.sched.stalling {
		w.sched.director.Heal()
	}
	w.do(theScenario, w.faults.active.Heal)
	for _, m := range w.Machines() {
		m.Resume()
		if !w.isStopped() || !m.spared.Load() { // which would begin without its state
			m.Start()
		}
	}
}

// Unreliable makes the network the course's unreliable one, or ends that. [World.Heal] does not
// end it, but does end an injected fault of the kind "unreliable".
func (w *World) Unreliable(yes bool) {
	w.net.Reliable(!yes)
	w.NoteFault(yes, fault.Fault{Kind: fault.KindUnreliable})
}

// stage is the World as faults see it.
type stage struct{ w *World }

func (s stage) Now() time.Duration { return s.w.Now() }

func (s stage) Nodes() []string {
	s.w.mu.Lock()
	defer s.w.mu.Unlock()
	return slices.Clone(s.w.cluster.order)
}

func (s stage) Knows(name string) bool {
	if fault.IsClient(name) {
		return true
	}
	s.w.mu.Lock()
	defer s.w.mu.Unlock()
	return slices.ContainsFunc(s.w.cluster.order, func(n string) bool {
		return fault.Matches(name, n) || name == fault.TwinOf(n)
	}) ||
		slices.ContainsFunc(s.w.cluster.links.known,
			func(l link) bool { return fault.Matches(name, l.from) })
}

func (s stage) Up(node string) bool { return s.w.Machine(node).Up() }

// theFaults is the name under which injected faults act.
const theFaults = "the faults"

func (s stage) Crash(node string, mode disk.CrashMode) {
	m := s.w.Machine(node)
	s.w.act(theFaults, func() { m.crash(mode) })
}

func (s stage) Pause(node string)   { s.w.act(theFaults, s.w.Machine(node).pause) }
func (s stage) Restart(node string) { s.w.act(theFaults, s.w.Machine(node).startAsAllowed) }

func (s stage) Resume(node string) {
	m := s.w.Machine(node)
	s.w.act(theFaults, func() {
		if !m.keptPaused.Load() {
			m.resume()
		}
	})
}

func (s stage) SetPace(node string, pace float64) { s.w.Machine(node).setPace(pace) }
func (s stage) Disk(node string) *disk.Disk       { return s.w.Machine(node).disk }

func (s stage) SetTwin(node string, up bool) { s.w.Machine(node).setTwin(up) }

func (s stage) SetConditions(fold func(from, to string) labrpc.Conditions) {
	s.w.setConditions(fold)
}

func (s stage) SetCourse(unreliable, longReordering bool) {
	s.w.net.Reliable(!unreliable)
	s.w.net.LongReordering(longReordering)
}

func (s stage) Began(f fault.Fault) { s.w.cause(trace.KindBegan, f.Message()) }
func (s stage) Ended(f fault.Fault) { s.w.cause(trace.KindEnded, f.Message()) }
func (s stage) Count(c string)      { s.w.Count(c) }
func (s stage) Complain(format string, args ...any) {
	s.w.Fail(checkValidSchedule, format, args...)
}

// showFault makes a trace tell of a fault that the scenario causes itself, in the same words when
// it begins and when it ends. Crashes and pauses have events of their own.
func (w *World) showFault(what string, f fault.Fault) {
	if w.Traced() && f.Kind != fault.KindCrash && f.Kind != fault.KindPause {
		words := fault.Fault{Kind: f.Kind, Nodes: f.Nodes}.Message()
		w.Record(Event{Kind: trace.Shown, Text: what, State: words.String(), Words: &words})
	}
}
