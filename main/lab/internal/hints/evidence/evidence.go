// Package evidence searches the trace of a failed run for facts that point to a common mistake. A
// fact is a named kind of behavior, such as "voted-twice". Each suite's hints map facts to
// mistakes.
//
// The package does not decide whether a run fails. The suites' checks do that during the run, and
// record facts of their own in the trace, which [Find] collects. For the Raft suite, Find also
// reconstructs the history of each server, and adds facts that narrow down the cause of a
// violation or explain a lack of progress.
//
// The analysis uses only what is observable in any implementation: messages, crashes, and the
// servers' struct fields. It recognizes fields by their conventional names, and ignores those that
// it cannot read. A finding is never based on a delay injected by the simulator, on a missing
// field, or on a field's initial value.
package evidence

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
)

// A Finding is the first occurrence of a fact in a run.
type Finding struct {
	Fact string           // the name of the fact
	Text contract.Message // a sentence that says which server did what
	At   time.Duration    // the virtual time of the occurrence
	// BreaksRule is true if the behavior violates the protocol. Otherwise the behavior is only a
	// symptom, which can also occur in correct code.
	BreaksRule bool

	event int // the index of the occurrence in the trace's events
}

// Find returns the findings of a run, the earliest first.
func Find(t *trace.Trace) []Finding {
	a := &analysis{Trace: t}
	for _, s := range a.readRaftHistories() {
		s.examineVotes()
		s.examineCandidacies()
		s.examineRoleChanges()
		s.examineElectionTimeouts()
		s.examineLastCandidacy()
		s.examineAppends()
		s.examineLeaderships()
		s.examineBacktracking()
		s.examineSnapshots()
		s.examineRestarts()
	}
	a.collectSuiteFindings()

	slices.SortStableFunc(a.findings, func(x, y Finding) int {
		return cmp.Compare(x.event, y.event)
	})
	return a.findings
}

// An analysis is the state of the search in one trace. Throughout this package, an event is
// identified by its index in Trace.Events.
type analysis struct {
	*trace.Trace
	findings []Finding

	// The remaining fields are set only for the Raft suite.
	nodes       []*serverHistory // all servers and clients, in the order of their first events
	clusterSize int
	// firstSampledEvent is the event at which a long trace switches from recording every change of
	// the servers' fields to sampling them. It is len(Events) if the trace never switches.
	firstSampledEvent int
	// hasUnknownRPCs is true if some request could not be classified. It may have been a vote, a
	// heartbeat or an acknowledgment, so the absence of such a message proves nothing.
	hasUnknownRPCs bool
}

// collectSuiteFindings adds the facts that the suite recorded during the run. In such an event,
// Finding is the fact's name and Words is its description.
func (a *analysis) collectSuiteFindings() {
	for i, e := range a.Events {
		if e.Finding == "" || e.Words == nil {
			continue
		}
		f := a.newFinding(lookupFact(e.Finding), i, *e.Words)
		// If the suite recorded the fact late, N holds the time at which it occurred.
		if e.N != 0 {
			f.At = time.Duration(e.N)
		}
		a.keepIfEarliest(f)
	}
}

// addFinding records an occurrence of fact at event, with a description given by format and args.
func (a *analysis) addFinding(fact contract.Fact, event int, format string, args ...any) {
	a.keepIfEarliest(a.newFinding(fact, event, contract.Say(format, args...)))
}

func (a *analysis) newFinding(fact contract.Fact, event int, text contract.Message) Finding {
	return Finding{
		Fact:       fact.Name,
		Text:       makePrintable(text),
		At:         a.timeOf(event),
		BreaksRule: fact.BreaksRule,
		event:      event,
	}
}

// keepIfEarliest stores a finding if it is the earliest occurrence of its fact so far.
func (a *analysis) keepIfEarliest(f Finding) {
	i := slices.IndexFunc(a.findings, func(other Finding) bool { return other.Fact == f.Fact })
	if i >= 0 {
		if a.findings[i].event <= f.event {
			return
		}
		a.findings = slices.Delete(a.findings, i, i+1)
	}
	a.findings = append(a.findings, f)
}

// machineName returns the machine of an event's node: "raft/0" for "raft/0 service".
func machineName(node string) string {
	name, _, _ := strings.Cut(node, " ")
	return name
}

// makePrintable applies [trace.Printable] to the texts in m, which come from the code under test.
func makePrintable(m contract.Message) contract.Message {
	m.Text = trace.Printable(m.Text)
	m.Args = slices.Clone(m.Args)
	for i, arg := range m.Args {
		m.Args[i] = makePrintable(arg)
	}
	return m
}
