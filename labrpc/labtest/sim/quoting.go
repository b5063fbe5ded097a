package sim

import (
	"cmp"
	"slices"

	"6.824/labrpc"
	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/internal/quote"
	"6.824/labrpc/labtest/internal/stalls"
	"6.824/labrpc/labtest/trace"
)

// A quoter is the part of a [World] that holds what the suite has declared for package quote,
// which picks the lines of the code under test that a report shows.
type quoter struct {
	acts      []map[string]Act                          // see [World.DeclareActs]
	routine   []func(request, reply *labrpc.Event) bool // see [World.DeclareRoutine]
	shards    quote.Shards                              // see [World.DeclareShards]
	backlogs  []func(server string) contract.Message    // see [World.DeclareBacklog]
	onlyWaits bool                                      // see [World.QuoteOnlyWaits]
}

// DeclareActs gives checks their acts, by name, in place of [Check.Act]. The name "" stands for
// all checks that have no act otherwise.
func (w *World) DeclareActs(acts map[string]Act) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.quoter.acts = append(w.quoter.acts, acts)
}

// actOf returns the act that a check has in this run: the one that [World.DeclareActs] has given
// its name, or else its own, or else the default.
func (q *quoter) actOf(check Check) Act {
	if act, ok := q.declaredAct(check.Name); ok {
		return act
	}
	if check.Act != nil {
		return *check.Act
	}
	act, _ := q.declaredAct("")
	return act
}

// declaredAct returns the first act that [World.DeclareActs] has given a name.
func (q *quoter) declaredAct(name string) (Act, bool) {
	for _, acts := range q.acts {
		if act, ok := acts[name]; ok {
			return act, true
		}
	}
	return Act{}, false
}

// DeclareRoutine says which calls a healthy system repeats for ever, such as heartbeats. A report
// on a lack of progress does not quote them. is must not call the world's methods.
func (w *World) DeclareRoutine(is func(request, reply *labrpc.Event) bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.quoter.routine = append(w.quoter.routine, is)
}

// DeclareShards lets a report on an operation say what has happened to the shard of its key. Call
// assign for each configuration that becomes known, with the group of each shard.
func (w *World) DeclareShards(of func(key string) int) (assign func(num int, groups []int)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.quoter.shards = quote.Shards{Of: of, Configs: map[int][]int{}}
	return func(num int, groups []int) {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.quoter.shards.Configs[num] = groups
	}
}

// DeclareBacklog lets a report on a standstill name the entries that a server has logged but not
// committed. of returns the zero message if it knows none. It must not block, nor call a method
// of the world other than Now.
func (w *World) DeclareBacklog(of func(server string) contract.Message) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.quoter.backlogs = append(w.quoter.backlogs, of)
}

// mark returns the present moment of the run's journal, as the calling goroutine sees it.
func (w *World) mark() (m stalls.Mark) {
	if w.sched.director != nil && w.Traced() {
		m = w.sched.director.Mark()
	}
	return m
}

// unquoted are the checks about which the last steps of the code say nothing.
var unquoted = []string{NoDeadlock, TimeGoesOn, NothingLeft}

// addQuotes adds to a violation the lines behind it at a moment, if any are known. b has what else
// is known about it. w.mu is held, or the run is over.
func (w *World) addQuotes(v *Violation, check Check, m stalls.Mark, b Breach) {
	v.Failure.Code = b.Quotes
	panicked := v.Check == NoPanic
	suiteHasAllQuotes := b.Quotes != nil && !panicked && !w.quoter.onlyWaits
	isQuotable := v.Failure.Kind != contract.Setup && !slices.Contains(unquoted, v.Check)
	if w.sched.director == nil || suiteHasAllQuotes || !isQuotable {
		return
	}

	steps, task := w.sched.director.Steps(m)
	f := quote.Failure{
		Kind:      v.Failure.Kind,
		What:      v.Failure.What,
		At:        v.At,
		Task:      task,
		Panic:     panicked,
		Act:       quote.Act(w.quoter.actOf(check)),
		Known:     b.Quotes,
		Server:    b.Server,
		Method:    b.Method,
		Sent:      b.Sent,
		Since:     b.Since,
		Until:     b.Until,
		Item:      b.Item,
		Routine:   w.quoter.routine,
		OnlyWaits: w.quoter.onlyWaits,
		Shards:    w.quoter.shards,
		Backlogs:  w.quoter.backlogs,
	}
	f.Func = cmp.Or(b.Func, f.Func)
	if b.Fields != nil {
		f.Fields = b.Fields
	}
	if len(v.Blamed) > 0 && v.Blamed[0].Answered {
		f.Blamed = v.Blamed[0].Return.At
	}
	for _, e := range v.Last {
		if e.Kind == trace.KindReport && e.At == v.At {
			f.Reporter = e.machine()
		}
	}
	if quote.Linked {
		v.Failure.Code = quote.Lines(steps, f)
	}
}

// QuoteOnlyWaits is for code that is no replicated service, so that its last decisions say nothing
// about a failure. Unless a [Breach] has Code, reports then quote only goroutines that are stuck.
// Call it before any machine starts.
func (w *World) QuoteOnlyWaits() { w.quoter.onlyWaits = true }

// explain adds to a violation the locks and stalls that have to do with it, and completes it.
func (w *World) explain(v *Violation) {
	defer v.complete()
	director := w.sched.director
	if director == nil {
		return
	}
	f := &v.Failure
	matters := func(node string) bool {
		return f.Kind != contract.Liveness || quote.Reaches(f.Code, node)
	}
	if stuck := director.ExplainLockWait(v.At, matters); v.Check != NoDeadlock && !stuck.IsZero() {
		f.Locks = stuck.Text
		f.Code = quote.WithLocks(f.Code, stuck.Quote, f.Kind)
		if f.Kind == contract.Liveness { // blame the node that is quoted first
			f.Nodes = []string{stuck.Quote.Node}
		}
	}
	f.Stalled = len(director.Faults())
	f.Stalls = director.Report(v.At, f.Code)
}
