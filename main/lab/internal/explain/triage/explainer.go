// Package triage investigates the failures of a test run. It shrinks each failure to a minimal
// case, checks that the failure is reproducible, and looks for the programming mistake behind it.
// The results are stored in the [runner.Failure], and package report prints them.
package triage

import (
	"context"
	"slices"
	"sync"

	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/hints"
	"6.824/main/lab/internal/run/runner"
)

// An Explainer annotates failures with hints, the explanations that each suite keeps in its file
// hints.txt. It is safe for concurrent use.
type Explainer struct {
	// Catalog locates the suites.
	Catalog *suites.Catalog
	// Lang is the language of the hints.
	Lang words.Language
	// HintLevel is the value of the -hints flag. A higher level reveals more, and 0 adds no hints.
	HintLevel int
	// OmitLocalPaths omits local directories from the hints, for reports read on another machine.
	OmitLocalPaths bool

	mu     sync.Mutex        // guards guides, and the lazy loading of Catalog
	guides map[string]*Guide // cache, keyed by suite name
}

// guideFor returns the hints of a suite, and loads them on first use. If loading fails, it returns
// an empty guide together with the error.
func (e *Explainer) guideFor(ctx context.Context, suite string) (*Guide, error) {
	e.mu.Lock()
	defer e.mu.Unlock()

	if guide, ok := e.guides[suite]; ok {
		return guide, nil
	}

	// The labs of the newer course years are in a nested module, which is loaded on demand. If
	// loading fails, these labs get only the shared hints.
	if !slices.ContainsFunc(e.Catalog.Labs, func(s suites.Suite) bool { return s.Name == suite }) {
		_ = e.Catalog.LoadNestedModule(ctx)
	}
	guide, err := LoadGuide(e.Lang, e.Catalog, suite)
	if err != nil {
		return emptyGuide(), err
	}
	if e.OmitLocalPaths {
		guide.courseMutants = nil // The commands that run these mutants name a local directory.
	}

	if e.guides == nil {
		e.guides = map[string]*Guide{}
	}
	e.guides[suite] = guide
	return guide, nil
}

// Hint returns a suite's hint for the named check, or an empty hint if there is none.
func (e *Explainer) Hint(ctx context.Context, suite, checkName string) *hints.Hint {
	guide, _ := e.guideFor(ctx, suite) // After an error, the guide is empty.
	if hint := guide.Book.HintFor(checkName); hint != nil {
		return hint
	}
	return &hints.Hint{}
}

// HasHints reports whether the -hints flag would explain any of the failures. There are no hints
// for checks that the user has written.
func (e *Explainer) HasHints(ctx context.Context, groups []runner.Group) bool {
	return slices.ContainsFunc(slices.Concat(groups...), func(f runner.FailedSeed) bool {
		return e.Hint(ctx, f.Tally.Job.Scenario.Suite, f.FirstCheck()).Explanation != ""
	})
}

// Diagnose sets the headline (a short description) of each failure, and returns the failures
// grouped by cause.
func (e *Explainer) Diagnose(ctx context.Context, tallies []*runner.Tally) []runner.Group {
	for _, f := range runner.RankFailures(tallies) {
		runRecovering(f, func() { e.addHeadline(ctx, f.Tally.Job.Scenario.Suite, f.Failure) })
	}
	return runner.GroupByCause(tallies)
}

// addHeadline sets a failure's short description, and the harm that the bug could do in
// production.
func (e *Explainer) addHeadline(ctx context.Context, suite string, f *runner.Failure) {
	hint := e.Hint(ctx, suite, f.FirstCheck())
	f.Headline = hint.Headline
	f.Impact = hint.Impact
}
