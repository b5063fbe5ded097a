// Package evidence looks in the trace of a failed run for behaviour that points to a usual
// mistake.
//
// It decides no verdict: the suites' rules do that during the run. This package takes their
// findings, and adds what tells the causes of one broken rule apart, or explains a lack of
// progress.
//
// It sees only what any implementation shows: messages, clients' operations, crashes, and the
// servers' fields. It knows fields by the names of the papers and their usual variations, and says
// nothing where it can't read them. A finding says what the trace shows, never what a delay, a
// missing field or the first value of a field suggests. The hints of each suite map its facts to
// mistakes.
package evidence

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"6.824/labrpc/labtest/trace"
)

// A Finding is the first time that a run has shown a fact.
type Finding struct {
	Fact string // names the behaviour, such as "voted-twice"
	Text string // says who did what
	At   time.Duration
	// Breach says that the behaviour breaks a rule. Otherwise it is only a sign, which correct
	// code may show, too.
	Breach bool

	event int
}

// A fact is a kind of behaviour.
type fact struct {
	name   string
	breach bool
}

var facts = map[string]fact{}

func breach(name string) fact { return declare(fact{name, true}) }
func sign(name string) fact   { return declare(fact{name, false}) }

func declare(f fact) fact {
	facts[f.name] = f
	return f
}

// Facts returns the names of all facts.
func Facts() []string { return slices.Sorted(maps.Keys(facts)) }

// Find returns what a run has shown, the earliest first.
func Find(t *trace.Trace) []Finding {
	first := slices.IndexFunc(t.Events, func(e trace.Event) bool { return e.Kind == "sent" })
	if first >= 0 && len(t.Contents) > 0 && t.Contents[t.Events[first].Seq] == nil {
		return nil // the trace of a very long run lacks what the early messages said
	}
	r := newRun(t)
	for _, s := range r.rafts() {
		for _, examine := range []func(){s.votes, s.elections, s.terms, s.roles, s.timers,
			s.appends, s.leads, s.snapshots, s.restarts} {
			examine()
		}
	}
	r.breaches()
	r.requests()
	r.versions()
	r.shards()
	r.replicas()
	r.files()
	slices.SortStableFunc(r.found, func(a, b Finding) int { return cmp.Compare(a.event, b.event) })
	return r.found
}

// note records that a fact was seen at an event, unless it was seen earlier.
func (r *run) note(f fact, event int, format string, args ...any) {
	i := slices.IndexFunc(r.found, func(x Finding) bool { return x.Fact == f.name })
	if i >= 0 && r.found[i].event <= event {
		return
	}
	if i >= 0 {
		r.found = slices.Delete(r.found, i, i+1)
	}
	r.found = append(r.found, Finding{Fact: f.name, Breach: f.breach, At: r.at(event),
		event: event,
		Text:  trace.Printable(fmt.Sprintf(format, args...))})
}
