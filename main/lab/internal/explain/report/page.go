package report

import (
	"cmp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/learn/playpage"
	"6.824/main/lab/internal/run/runner"
)

// ForPage returns a failure's report as its page shows it. t is the trace of the run.
func ForPage(out screen.Screen, f *runner.Failure, t *trace.Trace) *playpage.Failure {
	r := f.Report()
	p := &playpage.Failure{Headline: cmp.Or(f.Headline, out.Words.Of(f.Rule())), Nodes: r.Nodes,
		Event: breakingEvent(r, t), Story: storyOf(out, r, t)}
	unwrapped := map[contract.Label]string{seenField: f.Seen.In(out.Words), harmField: f.Harm}
	alone := *f
	alone.HintsHaveSeen = false // the page has no hints
	for _, x := range fieldsOf(out, &alone) {
		field := playpage.Field{Label: out.Words.Of(string(x.Label)),
			Text: cmp.Or(unwrapped[x.Label], x.Text(out.Words))}
		switch x.Label {
		case contract.WhatField, contract.ErrorField, seenField, harmField:
			p.Fields = append(p.Fields, field)
		case contract.CodeField, contract.StoryField, contract.EventsField, contract.PageField:
		default:
			p.Further = append(p.Further, field)
		}
	}
	for _, q := range r.Code {
		quote := playpage.Quote{Node: q.Node, Heading: q.Heading.In(out.Words),
			Lines: []playpage.Line{}}
		for _, l := range q.Lines {
			quote.Lines = append(quote.Lines, playpage.Line{File: l.File, Number: l.Line,
				Func: l.Func, Code: l.Code, Remark: l.Remark.In(out.Words)})
		}
		p.Code = append(p.Code, quote)
	}
	return p
}

// breakingEvent returns the number of the event that broke a report's rule, or -1 if none did.
func breakingEvent(r *contract.Report, t *trace.Trace) int {
	first := cmp.Or(t.Footer, &trace.Footer{}).Failure
	if first == nil || first.Check != r.Check || (r.Kind != "" && r.Kind != contract.Safety) {
		return -1
	} else if first.Check != t.Footer.Check { // the run went on
		return first.Event
	}
	for _, e := range t.Events {
		// A wrong answer is noticed at once, or when the whole history is checked.
		if t.Unexplained(e) && (e.At == t.Footer.At || r.Check == "linearizability") {
			return e.Seq
		}
	}
	for _, e := range slices.Backward(t.Events) {
		if e.Seq <= first.Event && e.Kind != trace.Shown {
			// A check that follows an event, but blames no node or answer, may have found old
			// damage.
			if e.At < t.Footer.At || (r.Nodes == nil && e.Kind != trace.KindReturn) {
				break
			}
			return e.Seq
		}
	}
	return -1
}

// storyOf returns the lines of a trace's story. Only the report has them in other languages, so if
// that has a story, they are those that it has kept.
func storyOf(out screen.Screen, r *contract.Report, t *trace.Trace) (story []playpage.Told) {
	stalls := map[string]bool{} // a run that was not shrunk has thousands
	for _, e := range t.Events {
		if e.Text == trace.Stalled && e.Words != nil {
			stalls[e.Words.String()] = true
		}
	}
	lines := trace.Lines(slices.DeleteFunc(slices.Clone(t.Story),
		func(l trace.Told) bool { return l.Minor && stalls[l.Text] }), len(t.Story))
	isTimed := func(l contract.Line) bool { return l.At > 0 } // none is in earlier releases
	if i := slices.IndexFunc(r.More, has(contract.StoryField)); i >= 0 &&
		slices.ContainsFunc(r.More[i].Lines, isTimed) {
		lines = r.More[i].Lines
	}
	for _, l := range lines {
		if len(l.Args) == 3 { // time, who and what: see [trace.Lines]
			story = append(story, playpage.Told{At: l.At, Text: l.Args[2].In(out.Words),
				Who: strings.TrimSpace(l.Args[1].In(out.Words)), Fault: l.Fault})
		}
	}
	slices.SortStableFunc(story, func(a, b playpage.Told) int { return cmp.Compare(a.At, b.At) })
	const most = 400
	return story[max(0, len(story)-most):]
}
