package sim

import (
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/bubble"
	"6.824/labrpc/labtest/linear"
	"6.824/labrpc/labtest/trace"
)

// Outcome is the result of a run.
type Outcome struct {
	// Frozen, if not empty, says why the run was abandoned, usually because virtual time stopped
	// advancing. Violation and all fields below it are then unset.
	Frozen string
	// FrozenBy is Frozen in a form that can be translated.
	FrozenBy contract.Message
	// FrozenAt quotes the source lines that caused the freeze, such as an endless loop.
	FrozenAt []contract.Quote
	// OverBudget is true if the run was abandoned for exceeding [Config.MaxCPU] or
	// [Config.MaxMemory].
	OverBudget bool
	// Unmodelled is true if the run was abandoned because the code did something that the
	// simulator does not support, or because the simulator does not work with this Go.
	Unmodelled bool

	Violation *Violation // the failure, or nil if the run passed

	Digest   string           // a hash of all events
	Events   int              // the number of events
	Bytes    int64            // the total size of all requests and delivered replies
	Ended    time.Duration    // the virtual time at which the run ended
	Counters map[string]int64 // the final values of the counters, by name
	Hits     map[string]int64 // the number of affected messages and writes, by kind of fault
	Struck   map[string]int64 // the number of faults that a person would count, by kind
	Figures  contract.Figures // how the system has fared; set only under added faults
	Quotas   []Quota          // the required minimums of counters in this run
	Overall  map[string]int64 // the required minimums of counters' totals over all seeds
	Machines []string         // the machines' names, without clients
	Sizes    map[string]int   // the scenario's size parameters, such as the number of files
	Varied   bool             // whether the scenario chose its setup at random
	Injected fault.Schedule   // the injected faults, in absolute times
	Stalls   fault.Schedule   // the simulator's delays of goroutines, as replayable faults
	Gaps     fault.Schedule   // the periods in which a goroutine waited while others could run

	replay    replayLog
	histories []*History
}

// Script returns the run's faults and its clients' requests. If spread is true, consecutive
// actions at the same instant get times a nanosecond apart, which preserves their order.
func (o *Outcome) Script(spread bool) Script { return o.replay.toScript(spread) }

// Orders returns linearizations of the clients' operations. A linearization is a sequential order
// of the operations that explains their answers.
func (o *Outcome) Orders() (orders []trace.Order) {
	for _, h := range o.histories {
		if !h.undecided { // If checking linearizability timed out, this search would too.
			orders = append(orders, linear.Orders(h.model, h.ops)...)
		}
	}
	return orders
}

// outcome makes the final checks of a run that has ended, and collects its results. end
// describes the goroutines that are still blocked.
func (w *World) outcome(end bubble.Outcome) *Outcome {
	if !w.Failed() {
		w.logMistakes()
	}
	var stalled, gaps fault.Schedule
	if w.sched.director != nil {
		stalled, gaps = w.sched.director.Faults(), w.sched.director.Gaps()
	}
	if len(w.grading.unwritten) > 0 || w.added != nil {
		// The minimums do not apply if steps may have been skipped or faults were added.
		clear(w.counters.overallQuotas)
	}
	w.countPendingHits()
	violation := w.finalVerdict(end)
	// Warn about faults that had no effect because the code ignores the simulated clock or disk.
	// Code written for the MIT course is exempt, since it has no access to a Process.
	foundNoBug := violation == nil || violation.Check == NotVacuous
	if foundNoBug && !w.config.Learners {
		w.countUnusedFacilities()
	}
	if violation == nil {
		w.countSettings()
	}
	if w.added != nil {
		w.countRecovery(violation)
	}
	return &Outcome{
		Violation: violation,
		Digest:    w.rec.digest(),
		Events:    w.rec.seq,
		Ended:     w.ending.at,
		Bytes:     w.ending.bytes,
		Counters:  w.counters.clone(),
		Hits:      w.counters.hits(),
		Struck:    w.countStruck(),
		Figures:   w.collectFigures(),
		Quotas:    w.counters.quotas,
		Overall:   w.counters.overallQuotas,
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
