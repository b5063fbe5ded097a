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

// A quoter is the part of a [World] that holds the suite's hints for package quote, which selects
// the source lines that a failure report shows.
type quoter struct {
	act       Act                                       // for checks that have none
	routine   []func(request, reply *labrpc.Event) bool // each recognizes RPCs like heartbeats
	shards    quote.Shards                              // keys' shards, and shards' owners
	backlogs  []func(server string) contract.Message    // each lists uncommitted log entries
	onlyWaits bool                                      // whether to quote only blocked code
}

// DeclareAct sets the [Act] of those checks that have none.
func (w *World) DeclareAct(act Act) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.quoter.act = act
}

// actOf returns the [Act] of check in this run.
func (q *quoter) actOf(check Check) Act { return *cmp.Or(check.Act, &q.act) }

// DeclareRoutine identifies the RPCs that a healthy system repeats forever, such as heartbeats. A
// report on a lack of progress does not quote them. isRoutine must not call the world's methods.
func (w *World) DeclareRoutine(isRoutine func(request, reply *labrpc.Event) bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.quoter.routine = append(w.quoter.routine, isRoutine)
}

// DeclareShards lets the report on a failed operation show how the shard of the operation's key
// moved between replica groups. A group's name is prefix and its number, and shardOf maps a key to
// its shard. Call assign for each new configuration, with its number and the owner of each shard.
func (w *World) DeclareShards(prefix string, shardOf func(key string) int) (
	assign func(num int, groups []int),
) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.quoter.shards = quote.Shards{Prefix: prefix, ShardOfKey: shardOf, Configs: map[int][]int{}}
	return func(num int, groups []int) {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.quoter.shards.Configs[num] = groups
	}
}

// DeclareBacklog lets a report on a lack of progress list the entries that a server has logged but
// not committed. describe returns that list, or an empty message if there are none. describe must
// not block, or call any method of the world except Now.
func (w *World) DeclareBacklog(describe func(server string) contract.Message) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.quoter.backlogs = append(w.quoter.backlogs, describe)
}

// journalMark returns the calling goroutine's current position in the journal, which is the log of
// executed source lines. It returns the zero mark if the run keeps no journal.
func (w *World) journalMark() (m stalls.Mark) {
	if w.sched.director != nil && w.Traced() {
		m = w.sched.director.Mark()
	}
	return m
}

// unquotedChecks lists the checks whose failures are not explained by the most recently executed
// lines.
var unquotedChecks = []string{NoDeadlock, TimeGoesOn, NothingLeft}

// addQuotes sets v.Failure.Code to the source lines that led to v, if they are known. It searches
// the journal up to the position m. b narrows the search, for example to one server. The caller
// must hold w.mu, unless the run is over.
func (w *World) addQuotes(v *Violation, check Check, m stalls.Mark, b Breach) {
	v.Failure.Code = b.Quotes
	panicked := v.Check == NoPanic
	suiteHasAllQuotes := b.Quotes != nil && !panicked
	isQuotable := v.Failure.Kind != contract.Setup && !slices.Contains(unquotedChecks, v.Check)
	if w.sched.director == nil && b.Leads == nil || suiteHasAllQuotes || !isQuotable {
		return
	}

	var steps []stalls.Step
	var task int32
	if w.sched.director != nil {
		steps, task = w.sched.director.Steps(m)
	}
	failure := quote.Failure{
		Kind:        v.Failure.Kind,
		Description: v.Failure.What,
		At:          v.At,
		Task:        task,
		IsPanic:     panicked,
		Act:         quote.Act(w.quoter.actOf(check)),
		KnownQuotes: b.Quotes,
		Leads:       leadsToQuote(b.Leads),
		Server:      b.Server,
		Method:      b.Method,
		SentRequest: b.Sent,
		Since:       b.Since,
		Until:       b.Until,
		Item:        b.Item,
		Routine:     w.quoter.routine,
		OnlyWaits:   w.quoter.onlyWaits,
		Shards:      w.quoter.shards,
		Backlogs:    w.quoter.backlogs,
	}
	failure.Func = cmp.Or(b.Func, failure.Func)
	if b.Fields != nil {
		failure.Fields = b.Fields
		failure.Save = false // It applies only to the check's own fields.
	}
	if len(v.Blamed) > 0 && v.Blamed[0].Answered {
		failure.BlamedReturnAt = v.Blamed[0].Return.At
	}
	// Find the last machine that reported its state at the instant of the failure.
	for _, e := range v.Last {
		if e.Kind == trace.KindReport && e.At == v.At {
			failure.Reporter = e.machine()
		}
	}
	if quote.Linked { // Some builds omit the code that selects the lines.
		v.Failure.Code = quote.Lines(steps, failure)
	}
}

// QuoteOnlyWaits restricts reports to quoting blocked goroutines, and what the leads of a [Breach]
// point to. Use it if the code under test is not a replicated service, because the most recent
// branches of such code say little about a failure. Call it before any machine starts.
func (w *World) QuoteOnlyWaits() { w.quoter.onlyWaits = true }

// addLocksAndStalls adds the relevant lock waits and goroutine delays to v, and so completes its
// failure.
func (w *World) addLocksAndStalls(v *Violation) {
	v.fillFailure()
	director := w.sched.director
	if director == nil {
		return
	}
	failure := &v.Failure
	isRelevant := func(node string) bool {
		return failure.Kind != contract.Liveness || quote.LocksMatterOn(failure.Code, node)
	}
	stuck := director.ExplainLockWait(v.At, isRelevant)
	// The description of a deadlock already explains its lock waits.
	if v.Check != NoDeadlock && !stuck.IsZero() {
		failure.Locks = stuck.Text
		failure.Code = quote.WithLocks(failure.Code, stuck.Quote, failure.Kind)
		if failure.Kind == contract.Liveness { // Blame the node that is quoted first.
			failure.Nodes = []string{stuck.Quote.Node}
		}
	}
	failure.Stalled = len(director.Faults())
	failure.Stalls = director.Report(v.At, failure.Code)
}
