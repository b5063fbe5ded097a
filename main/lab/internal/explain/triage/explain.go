// Package triage investigates the failures of a run: it shrinks them, checks that they come back,
// and looks for their mistakes. It fills in fields of the failures, which package report prints.
package triage

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
	"6.824/labrpc/labtest/words"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/hints"
	"6.824/main/lab/internal/lang/zh"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// An Explainer adds to failures what the hints of their suites say. It is safe for concurrent use.
type Explainer struct {
	Catalog *suites.Catalog
	Lang    words.Language
	Steps   int // of -hints
	// Elsewhere means that the hints are read on another machine, which lacks our folders.
	Elsewhere bool

	mu     sync.Mutex        // guards guides, and the loading of Catalog
	guides map[string]*Guide // by suite
}

// guide returns the guide of a suite. With an error, that is empty.
func (e *Explainer) guide(ctx context.Context, suite string) (*Guide, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if g := e.guides[suite]; g != nil {
		return g, nil
	}
	if !slices.ContainsFunc(e.Catalog.Labs, func(s suites.Suite) bool { return s.Name == suite }) {
		_ = e.Catalog.LoadNewer(ctx) // if that fails, hints on the newer labs are missing
	}
	g, err := LoadGuide(e.Lang, e.Catalog, suite)
	if err != nil {
		return &Guide{Book: &hints.Book{}}, err
	}
	if e.Elsewhere {
		g.courseMutants = nil
	}
	if e.guides == nil {
		e.guides = map[string]*Guide{}
	}
	e.guides[suite] = g
	return g, nil
}

// Hint returns the hint on a rule of a suite. It is empty if there is none.
func (e *Explainer) Hint(ctx context.Context, suite, rule string) *hints.Hint {
	g, _ := e.guide(ctx, suite)
	return cmp.Or(g.Book.On(rule), &hints.Hint{})
}

// addHeadline sets the headline and the harm of a failure.
func (e *Explainer) addHeadline(ctx context.Context, suite string, f *runner.Failure) {
	h := e.Hint(ctx, suite, f.Rule())
	f.Headline, f.Harm = h.Headline, h.Harm
}

// Diagnose sets the headline and the harm of each failure, and returns the failures in groups.
func (e *Explainer) Diagnose(ctx context.Context, tallies []*runner.Tally) []runner.Group {
	for _, f := range runner.MostTelling(tallies) {
		attempt(f, func() { e.addHeadline(ctx, f.Tally.Job.Scenario.Suite, f.Failure) })
	}
	return runner.Groups(tallies)
}

func seen(m hints.Guess) contract.Message {
	return contract.Say("at %s: %s", trace.Stamp(m.Seen.At), m.Seen.Text)
}

// HasHints reports whether -hints would add anything to one of the failures. It has nothing on a
// check that the user has written.
func (e *Explainer) HasHints(ctx context.Context, groups []runner.Group) bool {
	return slices.ContainsFunc(slices.Concat(groups...), func(f runner.FailedSeed) bool {
		return e.Hint(ctx, f.Tally.Job.Scenario.Suite, f.Rule()).What != ""
	})
}

// addHints adds the steps of -hints to a failure of a scenario.
func (e *Explainer) addHints(ctx context.Context, sc testbin.Scenario, f *runner.Failure) {
	if e.Steps == 0 {
		return
	}
	say := func(key string, pairs ...any) string { return hints.Texts.Say(e.Lang, key, pairs...) }
	add := func(key string, text any) {
		f.Hints = append(f.Hints,
			contract.NewField(contract.Label(say(key)), contract.Say("%s", text)))
	}
	g, err := e.guide(ctx, sc.Suite)
	if err != nil {
		add("hint.hint", err)
	}
	hint := g.Book.On(f.Rule())
	if hint == nil {
		return
	}
	add("hint.broke", hint.What)
	if e.Steps > 1 {
		add("hint.rule", hint.Rule)
	}
	if e.Steps > 2 {
		likely := g.Likely(f)
		if len(likely) == 0 {
			add("hint.hint", say("hint.none"))
		}
		for i, m := range likely {
			add([]string{"hint.usually", "hint.or"}[min(i, 1)], m.Text)
			if m.Seen != nil {
				add("hint.seen", seen(m))
			} else {
				const most = 70 // columns: the report has all of it
				text := screen.Cut(trace.Printable(m.Reported.In(zh.For(e.Lang))), most)
				add("hint.seen", say("hint.reported", "text", text))
			}
			if command := g.example(m.Mistake, sc.Suite, sc.Name); i == 0 && command != "" {
				f.Hints = append(f.Hints,
					contract.NewField(runner.SeeField, contract.Verbatim(command)))
			}
		}
	}
	if e.Lang == words.Chinese {
		add("hint.note", words.ModelMade(e.Lang))
	}
}
