package sim

import (
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/quote"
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

// NoDeadlock is the check that fails when goroutines wait for each other's locks, or for the lock
// of a goroutine whose send nobody receives.
const NoDeadlock = "no deadlock"

// NoPossibleDeadlock is the check that fails when goroutines take locks and use channels in an
// order that deadlocks in another schedule. It is made in runs with stalls.
const NoPossibleDeadlock = "no possible deadlock"

// possibleDeadlock returns the violation of that check in a run that has ended, or nil. The
// course's tests don't ask for it.
func (w *World) possibleDeadlock() *Violation {
	if !w.stalling {
		return nil
	}
	e := w.director.PossibleDeadlock()
	if e.IsZero() {
		return nil
	}
	if w.course {
		w.Count(contract.BeyondCourse)
	}
	v := newViolation(NoPossibleDeadlock, "", e.Text)
	v.Failure.Code, v.Failure.Nodes = []contract.Quote{e.Quote}, []string{e.Quote.Node}
	v.At = w.endedAt
	v.Seq = w.rec.seq - 1
	return w.complete(v)
}

// Stall lets goroutines stall during the next span of time, and returns at once. All stalls are
// over by its end. Until then, only safety can be judged: no call need return. With nodes, only
// these stall, and the others get ahead at full speed.
func (w *World) Stall(span time.Duration, nodes ...string) {
	if w.free {
		return
	}
	r := w.Rand("stalls")
	w.AtLeast("hit:"+fault.Stall, 1)
	if w.stalling {
		w.director.Allow(w.Now() + span)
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
	if !w.stalling {
		return
	}
	w.director.Allow(w.Now() + span)
	r := w.Rand("stalls at one site")
	held := 1 + r.IntN(3)
	site, ok := w.director.NextSite()
	up := func(node string) bool { m := w.Machine(node); return m == nil || m.Up() }
	if sites := w.director.BootSites(); len(sites) > 0 && !slices.ContainsFunc(nodes, up) {
		site = sites[r.IntN(len(sites))]
	}
	if ok {
		f := fault.Fault{At: 1, For: span - 1, Kind: fault.Stall, Nodes: nodes, Site: site}
		w.Inject(slices.Repeat(fault.Schedule{f}, held))
	}
}

// Stalling reports whether goroutines may stall in this run, so that a call may take time.
func (w *World) Stalling() bool { return w.stalling }

// Stalled reports whether a goroutine stands still right now, perhaps in the middle of a change.
func (w *World) Stalled() bool {
	if !w.stalling {
		return false
	}
	_, some := w.director.NextEnd()
	return some
}

// direct prepares a new world for stalls. A traced run follows the locks in any case, and
// keeps a journal of the lines that it passes.
func (w *World) direct(mode Stalls) {
	if !stalls.Instrumented.Load() || w.free {
		return
	}
	brief := mode == BriefStalls && w.seed%2 == 1
	w.stalling = brief || mode == LongStalls || slices.ContainsFunc(w.override, fault.IsStall)
	if w.stalling || w.Traced() {
		w.director = stalls.NewDirector(directed{w}, w.seed, w.stalling)
	}
	if w.Traced() {
		w.director.KeepJournal()
	}
	if mode == LongStalls && (w.plan == nil || !w.plan.Played) {
		// With other stalls the scenario's phases shift. None may fall where it expects progress.
		w.director.Allow(0)
	}
	if brief {
		w.Inject(fault.Schedule{{At: 1, Kind: fault.Stalls, N: 8, Longest: briefStall}})
	}
}

// addStall hands a fault of goroutines to the director.
func (w *World) addStall(f fault.Fault) {
	if err := f.Check(); err != nil {
		stage{w}.Complain("fault %q: %v", f, err)
	} else if !w.stalling {
		stage{w}.Complain("fault %q: goroutines stall only in code that lab has instrumented, "+
			"and in scenarios that set Stalls", f)
	} else {
		w.director.Add(f)
	}
}

// outwait sleeps until done reports true, as long as brief stalls may be why it does not.
func (a *Actor) outwait(done func() bool) {
	for limit := a.Now() + time.Second; a.free && !done() && a.Now() < limit; {
		a.Sleep(2 * briefStall)
	}
	for limit := a.Now() + 20*briefStall; !done() && a.stalling; {
		end, ok := a.director.NextEnd()
		if !ok || end > min(limit, a.Now()+briefStall) {
			return
		}
		a.Sleep(end - a.Now())
	}
}

// explain adds to a violation what the goroutines have to do with it, and completes it.
func (w *World) explain(v *Violation) *Violation {
	if c := &v.Failure; w.director != nil {
		matters := func(node string) bool {
			return w.kindOf(v.Check) != contract.Liveness || quote.Reaches(c.Code, node)
		}
		if e := w.director.Stuck(v.At, matters); v.Check != NoDeadlock && !e.IsZero() {
			c.Locks, c.Code = e.Text, quote.WithLocks(c.Code, e.Quote, w.kindOf(v.Check))
			if w.kindOf(v.Check) == contract.Liveness { // blame the node that is quoted first
				c.Nodes = []string{e.Quote.Node}
			}
		}
		c.Stalled, c.Stalls = len(w.director.Faults()), w.director.Report(v.At, c.Code)
	}
	return w.complete(v)
}

// directed is the World as its director sees it.
type directed struct{ *World }

func (w directed) At(at time.Duration, key string, f func()) { w.after(at, key, f) }
func (w directed) Done() <-chan struct{}                     { return w.done }

func (w directed) Deadlocked(e stalls.Explanation) {
	w.breached(Breach{Check: NoDeadlock, What: e.Text, Server: e.Quote.Node,
		Quotes: []contract.Quote{e.Quote}}, false)
}

func (w directed) Faulty() bool {
	return len(w.faults.List()) > 0 ||
		slices.ContainsFunc(w.Machines(), func(m *Machine) bool { return !m.Up() })
}

func (w directed) Overdue(op *stalls.Operation) {
	w.Violate("no request is left waiting", "", "An operation has not returned within %v.",
		w.Now()-op.At)
}

func (w directed) Stalled(s *stalls.Stall) {
	w.Count("hit:" + fault.Stall)
	// The history has no line numbers: see stalls.Site.
	w.Record(Event{Kind: fault.Stall, Node: s.Node}.Described(
		contract.Say("at %s for %v", s.Site.Key, s.For)))
	if w.Traced() {
		words := s.Brief()
		w.Record(Event{Kind: trace.Shown, Node: s.Node, Text: trace.Stalled, N: uint64(s.For),
			State: words.String(), Words: &words})
	}
}
