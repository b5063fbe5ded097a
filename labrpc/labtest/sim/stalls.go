package sim

import (
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/stalls"
	"6.824/labrpc/labtest/trace"
)

// Stalls selects how a run delays goroutines to expose concurrency bugs. A stall suspends one
// goroutine for some virtual time at a site, which is a place in the source code, such as a call
// of Lock. Stalls require code instrumented by the lab command.
type Stalls int

const (
	// NoStalls delays no goroutines, so executing code takes no virtual time.
	NoStalls Stalls = iota
	// BriefStalls are long enough to make calls overlap, but too short to trigger timeouts. They
	// occur until [World.Heal], and only with odd seeds. Tracking stalls synchronizes goroutines,
	// which could hide data races, so the even seeds run without stalls.
	BriefStalls
	// LongStalls happen when the scenario calls [World.Stall].
	LongStalls
	// FreeRun is for finding data races. Goroutines run in no fixed order, and stall briefly if
	// the code is instrumented. Runs of one seed may therefore differ, and the scenario must lock
	// its own data. No events are recorded, so the callbacks of [World.OnEvent] and
	// [World.OnMessage] are never called. [Actor.Sleep] does not wait for other goroutines to
	// block, and pauses don't stop a process. Only the scenario's safety checks count; any other
	// failure ends the run as inconclusive.
	FreeRun
)

// The maximum durations of stalls. A long stall can outlast most election timeouts.
const (
	maxBriefStall = time.Millisecond
	maxLongStall  = 820 * time.Millisecond
)

// possibleDeadlock returns a violation if the finished run could have deadlocked under another
// interleaving, or nil. The MIT course's tests don't check this, so in one of those tests the
// violation also sets the counter [contract.BeyondCourse].
func (w *World) possibleDeadlock() *Violation {
	if !w.sched.stalling {
		return nil
	}
	e := w.sched.director.PossibleDeadlock()
	if e.IsZero() {
		return nil
	}
	if w.grading.isCourseTest {
		w.Count(contract.BeyondCourse)
	}
	v := w.newViolation(checkNoPossibleDeadlock, e.Text)
	v.Failure.Code, v.Failure.Nodes = []contract.Quote{e.Quote}, []string{e.Quote.Node}
	v.At = w.ending.at
	v.Seq = w.rec.seq - 1
	v.fillFailure()
	return v
}

// Stall enables random stalls for the duration span, and returns immediately. All stalls end
// within span. Until then any call may block, so only safety can be checked. If nodes are given,
// only their goroutines stall.
func (w *World) Stall(span time.Duration, nodes ...string) {
	if w.sched.freeRun {
		return
	}
	r := w.Rand("stalls")
	w.AtLeast(fault.HitCounter(fault.Stall), 1)
	if w.sched.stalling {
		w.sched.director.SetStallDeadline(w.Now() + span)
	}
	// Vary the rate and the length: frequent stalls prevent progress, and rare ones miss bugs.
	visitsPerStall := 16 << r.IntN(3)                       // 16, 32 or 64
	longest := maxLongStall >> []int{0, 0, 2, 4}[r.IntN(4)] // the maximum, 1/4 or 1/16 of it
	w.Inject(fault.Schedule{{At: time.Nanosecond, For: span - time.Nanosecond, Kind: fault.Stalls,
		N: visitsPerStall, Nodes: nodes, Longest: longest}})
}

// waiveQuotaOfStalls drops the quota of [World.Stall] if the code had no place to stall. Stalls
// can't harm such code, so the run has tested all that there is.
func (w *World) waiveQuotaOfStalls() {
	if w.config.MayNeverStall && w.sched.stalling && !w.sched.director.HasVisits() {
		w.counters.quotas = slices.DeleteFunc(w.counters.quotas,
			func(q Quota) bool { return q.Counter == fault.HitCounter(fault.Stall) })
	}
}

// StallAtOneSite is like [World.Stall], but uses a single site. On each of the nodes, the next one
// to three goroutines that reach the site are suspended until span has passed. All other
// goroutines run normally, so the state can change a lot in the meantime.
//
// Successive calls and seeds rotate through the sites that the run has visited. Sites between two
// critical sections are chosen more often than the other sites. If all the given nodes are down,
// the stall targets their next boot instead: the site is the first line of a goroutine that is
// started during the boot.
func (w *World) StallAtOneSite(span time.Duration, nodes ...string) {
	if !w.sched.stalling {
		return
	}
	w.sched.director.SetStallDeadline(w.Now() + span)
	r := w.Rand("stalls at one site")
	stallCount := 1 + r.IntN(3)
	site, ok := w.sched.director.NextSite()
	isUp := func(node string) bool { m := w.Machine(node); return m == nil || m.Up() }
	if sites := w.sched.director.BootSites(); len(sites) > 0 && !slices.ContainsFunc(nodes, isUp) {
		site = sites[r.IntN(len(sites))]
	}
	if ok {
		f := fault.Fault{At: time.Nanosecond, For: span - time.Nanosecond, Kind: fault.Stall,
			Nodes: nodes, Site: site}
		w.Inject(slices.Repeat(fault.Schedule{f}, stallCount))
	}
}

// Stalling reports whether goroutines may stall in this run, so that a call may take time.
func (w *World) Stalling() bool { return w.sched.stalling }

// Stalled reports whether any goroutine is currently stalled, possibly in the middle of an update.
func (w *World) Stalled() bool {
	if !w.sched.stalling {
		return false
	}
	_, anyStalled := w.sched.director.NextEnd()
	return anyStalled
}

// setUpDirector creates the [stalls.Director], which carries out stalls, and starts any brief
// stalls. A traced run gets a director even without stalls, to track locks and log the executed
// lines.
func (w *World) setUpDirector(mode Stalls) {
	if !stalls.Instrumented.Load() || w.sched.freeRun {
		return
	}
	brief := mode == BriefStalls && w.config.Seed%2 == 1
	w.sched.stalling = brief || mode == LongStalls ||
		slices.ContainsFunc(w.faults.override, fault.IsStall)
	if w.sched.stalling || w.Traced() {
		w.sched.director = stalls.NewDirector(directorHost{w}, w.config.Seed, w.sched.stalling)
	}
	if w.Traced() {
		w.sched.director.KeepJournal()
	}
	replaysRequests := w.config.Plan != nil && w.config.Plan.Played
	if mode == LongStalls && !replaysRequests {
		// Forbid stalls until the scenario asks for them. An edited schedule shifts the scenario's
		// timing, and could otherwise stall a goroutine while the scenario expects progress.
		w.sched.director.SetStallDeadline(0)
	}
	if brief {
		const visitsPerStall = 8
		w.Inject(fault.Schedule{{At: time.Nanosecond, Kind: fault.Stalls, N: visitsPerStall,
			Longest: maxBriefStall}})
	}
}

// addStall passes the stall fault f to the director. It fails the run if f is invalid or stalls
// are disabled.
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

// waitOutStalls sleeps until done returns true. It gives up once brief stalls can no longer
// explain the delay.
func (a *Actor) waitOutStalls(done func() bool) {
	// A free run does not track its stalls, so poll.
	for limit := a.Now() + time.Second; a.sched.freeRun && !done() && a.Now() < limit; {
		a.Sleep(2 * maxBriefStall)
	}
	// Sleep through consecutive brief stalls. Stop if no stall is in progress, if the next one to
	// end is not brief, or if the total wait would exceed the limit.
	for limit := a.Now() + 20*maxBriefStall; !done() && a.sched.stalling; {
		end, ok := a.sched.director.NextEnd()
		if !ok || end > min(limit, a.Now()+maxBriefStall) {
			return
		}
		a.Sleep(end - a.Now())
	}
}

// directorHost adapts a World to the interface that a [stalls.Director] needs.
type directorHost struct{ *World }

func (w directorHost) At(at time.Duration, key string, f func()) { w.scheduleAt(at, key, f) }
func (w directorHost) Done() <-chan struct{}                     { return w.ending.done }

// Deadlocked fails the run with the deadlock that e describes.
func (w directorHost) Deadlocked(e stalls.Explanation) {
	w.fail(checkNoDeadlock, Breach{Course: true, What: e.Text, Server: e.Quote.Node,
		Quotes: []contract.Quote{e.Quote}})
}

// Faulty reports whether a fault is active or a machine is down.
func (w directorHost) Faulty() bool {
	return len(w.faults.active.List()) > 0 ||
		slices.ContainsFunc(w.Machines(), func(m *Machine) bool { return !m.Up() })
}

// Overdue fails the run because a client has waited too long for op.
func (w directorHost) Overdue(op *stalls.Operation) {
	w.FailCheck(CheckNoRequestWaits, "An operation has not returned within %v.",
		w.Now()-op.At)
}

// Stalled counts and records a stall.
func (w directorHost) Stalled(s *stalls.Stall) {
	w.Count(fault.HitCounter(fault.Stall))
	// Record the site's key instead of its line number, so that moving code does not change the
	// hash of the run's events.
	w.Record(Event{Kind: fault.Stall, Node: s.Node}.Described(
		contract.Say("at %s for %v", s.Site.Key, s.For)))
	if w.Traced() {
		words := s.Summary()
		w.Record(Event{Kind: trace.Shown, Node: s.Node, Text: trace.Stalled, N: uint64(s.For),
			State: words.String(), Words: &words})
	}
}
