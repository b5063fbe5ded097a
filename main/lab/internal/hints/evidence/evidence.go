// Package evidence searches the trace of a failed run for behavior that points to a common
// mistake.
//
// It decides no verdict: the suites' rules do that during the run. This package collects the
// rules' findings from the trace. For Raft's own suite, it adds what the rules don't know: facts
// that distinguish the causes of one broken rule, or explain a lack of progress. The hints for a
// store rest on its report instead.
//
// It uses only what any implementation shows: messages, crashes, and the servers' fields. It finds
// fields by their usual names, and reports nothing about those that it can't read. A finding
// states what the trace shows. It never draws a conclusion from a delay, a missing field or a
// field's initial value. Each suite's hints map the facts to mistakes.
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
	Fact string           // names the behavior, such as "voted-twice"
	Text contract.Message // says who did what
	At   time.Duration
	// Breach says that the behavior breaks a rule. Otherwise it is only a sign of a mistake, which
	// correct code may show, too.
	Breach bool
	// Moment is the step of the node that did it. It has no Node if no single step shows the fact.
	Moment contract.Moment

	event int
}

// Find returns the findings of a run, the earliest first.
func Find(t *trace.Trace) []Finding {
	r := &run{Trace: t}
	for _, s := range r.rafts() {
		for _, examine := range []func(){s.votes, s.elections, s.roles, s.timers, s.silence,
			s.appends, s.leads, s.backsUp, s.snapshots, s.restarts} {
			examine()
		}
	}
	for i, e := range r.Events {
		if e.Finding != "" && e.Words != nil {
			r.add(Finding{Fact: e.Finding, Breach: factNamed(e.Finding).BreaksRule, event: i,
				At: time.Duration(e.N), Text: *e.Words})
		}
	}
	slices.SortStableFunc(r.found, func(a, b Finding) int { return cmp.Compare(a.event, b.event) })
	return r.found
}

// note records that the event with the given index shows a fact.
func (r *run) note(fact contract.Fact, event int, format string, args ...any) {
	text := contract.Say(format, args...)
	r.add(Finding{Fact: fact.Name, Breach: fact.BreaksRule, event: event, Text: text})
}

// add adds a finding, unless its fact was seen earlier.
func (r *run) add(f Finding) {
	same := func(x Finding) bool { return x.Fact == f.Fact }
	if i := slices.IndexFunc(r.found, same); i < 0 || f.event < r.found[i].event {
		f.At, f.Moment, f.Text = cmp.Or(f.At, r.at(f.event)), r.moment(f.event), printable(f.Text)
		r.found = append(slices.DeleteFunc(r.found, same), f)
	}
}

// moment returns the node that acted in an event, and when. There is none for the last event,
// which stands for the whole run, nor for a stall, which names its own line.
func (r *run) moment(event int) contract.Moment {
	e := &r.Events[event]
	node, _, _ := strings.Cut(e.Node, " ")
	switch {
	case event == r.end(), e.Text == trace.Stalled:
		return contract.Moment{}
	case e.Kind == trace.KindDelivered, e.Kind == trace.KindReplied:
		node = e.To
	}
	return contract.Moment{Node: node, At: e.At, Raft: true}
}

// printable applies [trace.Printable] to the texts in m, which come from the code under test.
func printable(m contract.Message) contract.Message {
	m.Text = trace.Printable(m.Text)
	m.Args = slices.Clone(m.Args)
	for i, arg := range m.Args {
		m.Args[i] = printable(arg)
	}
	return m
}
