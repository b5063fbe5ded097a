package sim

import (
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/linear"
	"6.824/labrpc/labtest/trace"
)

// Outcome is the result of a run.
type Outcome struct {
	// Frozen says why virtual time stopped for good. If it is set, only the next four fields
	// may be, too.
	Frozen string
	// FrozenBy is Frozen in a form that can be translated.
	FrozenBy contract.Message
	// FrozenAt has the lines that Frozen blames, such as an endless loop.
	FrozenAt []contract.Quote
	// OverBudget says that the run was stopped at [Config.MaxCPU] or [Config.MaxMemory].
	OverBudget bool
	// Unmodelled says that Frozen is a limit of the simulator: see [contract.Modelled].
	Unmodelled bool

	Violation *Violation // nil if all is well

	Digest   string // the hash of the whole history
	Events   int
	Bytes    int64            // the total size of all requests and delivered replies
	Ended    time.Duration    // the virtual time at which the run has ended
	Counters map[string]int64 // see World.Count
	Hits     map[string]int64 // per kind of fault, the messages and writes that it affected
	Quotas   []Quota          // conditions on the counters
	Overall  map[string]int64 // conditions on their sums over the default seeds
	Machines []string         // the machines' names, without clients
	Sizes    map[string]int   // see World.Size
	Varied   bool             // the seed decided the setup: see World.Varies
	Injected fault.Schedule   // the injected faults, in absolute times
	Stalls   fault.Schedule   // each stall that happened, as a fault that causes only it
	Gaps     fault.Schedule   // where a goroutine stalled or waited while others could go on

	replay    replayLog
	histories []*History
}

// Script returns the run's faults and its clients' requests. With apart, things that
// happened one after the other at one instant are a nanosecond apart.
func (o *Outcome) Script(apart bool) Script { return o.replay.toScript(apart) }

// Orders returns linearizations of the run's histories: see [linear.Orders].
func (o *Outcome) Orders() (orders []trace.Order) {
	for _, h := range o.histories {
		if !h.undecided { // a second search would run out of time, too
			orders = append(orders, linear.Orders(h.model, h.ops)...)
		}
	}
	return orders
}

// outcome judges a run that has ended. leaked describes the goroutines that are still blocked.
func (w *World) outcome(leaked string) *Outcome {
	if !w.Failed() {
		w.logMistakes()
	}
	var stalled, gaps fault.Schedule
	if w.sched.director != nil {
		stalled, gaps = w.sched.director.Faults(), w.sched.director.Gaps()
	}
	if len(w.grading.unwritten) > 0 || w.added != nil {
		// The quotas apply only to the scenario as it is written.
		clear(w.counters.overall)
	}
	w.countLateHits()
	violation := w.judge(leaked)
	// The course's code has no Process, so it can't be asked to use a machine's facilities.
	foundNoBug := violation == nil || violation.Check == NotVacuous
	if foundNoBug && !w.config.Learners {
		w.countUnreached()
	}
	if w.added != nil {
		w.countAdded(violation)
	}
	return &Outcome{
		Violation: violation,
		Digest:    w.rec.digest(),
		Events:    w.rec.seq,
		Ended:     w.ending.at,
		Bytes:     w.ending.bytes,
		Counters:  w.counters.clone(),
		Hits:      w.counters.hits(),
		Quotas:    w.counters.atLeast,
		Overall:   w.counters.overall,
		Machines:  slices.DeleteFunc(slices.Clone(w.cluster.order), fault.IsClient),
		Sizes:     w.replay.sizes,
		Injected:  w.replay.injected,
		Stalls:    stalled,
		Gaps:      gaps,
		Varied:    w.replay.varied,
		replay:    w.replay,
		histories: w.checker.histories,
	}
}
