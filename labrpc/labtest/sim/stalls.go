package sim

import (
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/stalls"
	"6.824/labrpc/labtest/trace"
)

// Stalls says how the goroutines of instrumented code stall in a scenario.
type Stalls int

const (
	// NoStalls means that code takes no time.
	NoStalls Stalls = iota
	// BriefStalls make calls overlap, but are too short to matter to a timeout. They last until
	// [World.Heal]. Only odd seeds have them: the bookkeeping synchronizes goroutines, and the
	// race detector must also see them without it.
	BriefStalls
	// LongStalls happen when the scenario calls [World.Stall].
	LongStalls
	// FreeRun is for finding data races. Goroutines run in no fixed order, and stall briefly if
	// the code is instrumented. A seed may therefore have many histories, and the scenario's own
	// data needs locks. There are no events, so [World.OnEvent] and [World.OnMessage] see nothing,
	// [Actor.Sleep] does not wait for rest, and pauses don't stop a process. Of the scenario's
	// checks, only those of safety count. Any other one ends the run as vacuous.
	FreeRun
)

// The longest stalls. A long one outlasts most election timeouts.
const (
	briefStall = time.Millisecond
	longStall  = 820 * time.Millisecond
)

// possibleDeadlock returns the violation of [NoPossibleDeadlock] in a run that has ended, or nil.
// The course's tests don't ask for it.
func (w *World) possibleDeadlock() *Violation {
	if !w.sched.stalling {
		return nil
	}
	e := w.sched.director.PossibleDeadlock()
	if e.IsZero() {
		return nil
	}
	if w.grading.course {
		w.Count(contract.BeyondCourse)
	}
	v := w.newViolation(checkNoPossibleDeadlock, e.Text)
	v.Failure.Code, v.Failure.Nodes = []contract.Quote{e.Quote}, []string{e.Quote.Node}
	v.At = w.ending.at
	v.Seq = w.rec.seq - 1
	v.complete()
	return v
}

// Stall lets goroutines stall during the next span of time, and returns at once. All stalls are
// over by its end. Until then, only safety can be judged: no call need return. With nodes, only
// these stall, and the others get ahead at full speed.
func (w *World) Stall(span time.Duration, nodes ...string) {
	if w.sched.free {
		return
	}
	r := w.Rand("stalls")
	w.AtLeast(fault.HitCounter(fault.Stall), 1)
	if w.sched.stalling {
		w.sched.director.SetStallDeadline(w.Now() + span)
	}
	// Many stalls slow a system down until little happens, and few rarely hit.
	w.Inject(fault.Schedule{{At: 1, For: span - 1, Kind: fault.Stalls, N: 16 << r.IntN(3),
		Nodes: nodes, Longest: longStall >> []int{0, 0, 2, 4}[r.IntN(4)]}})
}

// StallAtOneSite is like [World.Stall], but chooses one site. On each of the nodes, the next few
// goroutines that come there stand still until the span is over. All else runs at full speed, so
// much can change meanwhile.
//
// Successive calls and seeds take the sites that the run has passed so far in turn. Most turns go
// to those between two critical sections, and the rest to others, such as a goroutine's first
// Lock. But if all the nodes are down, the site is the start of a goroutine that their boot will
// start.
func (w *World) StallAtOneSite(span time.Duration, nodes ...string) {
	if !w.sched.stalling {
		return
	}
	w.sched.director.SetStallDeadline(w.Now() + span)
	r := w.Rand("stalls at one site")
	held := 1 + r.IntN(3)
	site, ok := w.sched.director.NextSite()
	up := func(node string) bool { m := w.Machine(node); return m == nil || m.Up() }
	if sites := w.sched.director.BootSites(); len(sites) > 0 && !slices.ContainsFunc(nodes, up) {
		site = sites[r.IntN(len(sites))]
	}
	if ok {
		f := fault.Fault{At: 1, For: span - 1, Kind: fault.Stall, Nodes: nodes, Site: site}
		w.Inject(slices.Repeat(fault.Schedule{f}, held))
	}
}

// Stalling reports whether goroutines may stall in this run, so that a call may take time.
func (w *World) Stalling() bool { return w.sched.stalling }

// Stalled reports whether a goroutine stands still right now, perhaps in the middle of a change.
func (w *World) Stalled() bool {
	if !w.sched.stalling {
		return false
	}
	_, some := w.sched.director.NextEnd()
	return some
}

// setUpDirector prepares a new world for stalls. A traced run follows the locks in any case, and
// keeps a journal of the lines that it passes.
func (w *World) setUpDirector(mode Stalls) {
	if !stalls.Instrumented.Load() || w.sched.free {
		return
	}
	brief := mode == BriefStalls && w.config.Seed%2 == 1
	w.sched.stalling = brief || mode == LongStalls ||
		slices.ContainsFunc(w.faults.override, fault.IsStall)
	if w.sched.stalling || w.Traced() {
		w.sched.director = stalls.NewDirector(directed{w}, w.config.Seed, w.sched.stalling)
	}
	if w.Traced() {
		w.sched.director.KeepJournal()
	}
	if mode == LongStalls && (w.config.Plan == nil || !w.config.Plan.Played) {
		// With other stalls the scenario's phases shift. None may fall where it expects progress.
		w.sched.director.SetStallDeadline(0)
	}
	if brief {
		w.Inject(fault.Schedule{{At: 1, Kind: fault.Stalls, N: 8, Longest: briefStall}})
	}
}

// addStall hands a fault of goroutines to the director.
func (w *World) addStall(f fault.Fault) {
	if err := f.Check(); err != nil {
		stage{w}.Complain("fault %q: %v", f, err)
	} else if !w.sched.stalling {
		stage{w}.Complain("fault %q: goroutines stall only in code that lab has instrumented, "+
			"and in scenarios that set Stalls", f)
	} else {
		w.sched.director.AddFault(f)
	}
}

// waitOutStalls sleeps until done reports true, as long as brief stalls may be why it does not.
func (a *Actor) waitOutStalls(done func() bool) {
	for limit := a.Now() + time.Second; a.sched.free && !done() && a.Now() < limit; {
		a.Sleep(2 * briefStall)
	}
	for limit := a.Now() + 20*briefStall; !done() && a.sched.stalling; {
		end, ok := a.sched.director.NextEnd()
		if !ok || end > min(limit, a.Now()+briefStall) {
			return
		}
		a.Sleep(end - a.Now())
	}
}

// directed is the World as its director sees it.
type directed struct{ *World }

func (w directed) At(at time.Duration, key string, f func()) { w.scheduleAt(at, key, f) }
func (w directed) Done() <-chan struct{}                     { return w.ending.done }

func (w directed) Deadlocked(e stalls.Explanation) {
	w.fail(checkNoDeadlock, Breach{Course: true, What: e.Text, Server: e.Quote.Node,
		Quotes: []contract.Quote{e.Quote}})
}

func (w directed) Faulty() bool {
	return len(w.faults.active.List()) > 0 ||
		slices.ContainsFunc(w.Machines(), func(m *Machine) bool { return !m.Up() })
}

func (w directed) Overdue(op *stalls.Operation) {
	w.FailCheck(CheckNoRequestWaits, "An operation has not returned within %v.",
		w.Now()-op.At)
}

func (w directed) Stalled(s *stalls.Stall) {
	w.Count(fault.HitCounter(fault.Stall))
	// The history has no line numbers: see stalls.Site.
	w.Record(Event{Kind: fault.Stall, Node: s.Node}.Described(
		contract.Say("at %s for %v", s.Site.Key, s.For)))
	if w.Traced() {
		words := s.Summary()
		w.Record(Event{Kind: trace.Shown, Node: s.Node, Text: trace.Stalled, N: uint64(s.For),
			State: words.String(), Words: &words})
	}
}
