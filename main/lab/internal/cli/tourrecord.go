package cli

import (
	"context"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"

	"6.824/labrpc/labtest/trace"
	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/explain/triage"
	"6.824/main/lab/internal/learn/site"
	"6.824/main/lab/internal/learn/tour"
	"6.824/main/lab/internal/workspace"
)

// recordTour executes the example runs of a lab's tour (its tutorial), and stores their traces in
// labTour. It reports its progress to status.
func recordTour(ctx context.Context, ws *workspace.Workspace, lab suites.Suite,
	labTour *tour.Tour, status *site.Progress) error {
	if err := addExerciseHints(ws.Catalog, labTour); err != nil {
		return err
	}

	recorder := &tourRecorder{
		ws:         ws,
		moduleRoot: lab.Root,
		mutants:    map[string][]string{},
		suites:     map[string]*workspace.BuiltSuite{},
	}
	for _, run := range labTour.Runs {
		recorder.mutants[run.Package] = append(recorder.mutants[run.Package], run.Mutant)
	}

	var finished atomic.Int64
	total := len(labTour.Runs)
	status.Set(site.Step{Activity: site.Recording, Total: total})
	return labTour.RecordRuns(defaultJobs(), func(caseText []byte) (*trace.Trace, error) {
		run, err := recorder.record(ctx, caseText)
		done := int(finished.Add(1))
		status.Set(site.Step{Activity: site.Recording, Done: done, Total: total})
		return run, err
	})
}

// addExerciseHints gives each exercise of a tour a hint. An exercise shows the run of a mutant,
// which is a solution with a deliberate bug, and asks the reader to find the bug. The hint says
// what went wrong and which rule was violated, but does not reveal the bug.
func addExerciseHints(catalog *suites.Catalog, labTour *tour.Tour) error {
	guides := map[string]*triage.Guide{} // keyed by suite name
	for _, run := range labTour.Runs {
		if run.Mutant == "" || guides[run.Suite] != nil {
			continue
		}

		suite := labTour.Lab
		if labTour.Dir == agreementDir {
			suite = run.Suite // This tour covers several suites.
		}
		guide, err := triage.LoadGuide(words.English, catalog, suite)
		if err != nil {
			return err
		}
		guides[run.Suite] = guide
	}

	labTour.InsertHints(func(run *tour.Run) string {
		hint := guides[run.Suite].Book.HintFor(run.Check)
		if hint == nil {
			return "The check is: " + run.Check + "."
		}
		return hint.Explanation + " " + hint.Rule
	})
	return nil
}

// A tourRecorder records the runs of one tour. It is safe for concurrent use. Its maps are keyed
// by package directory, relative to moduleRoot.
type tourRecorder struct {
	ws         *workspace.Workspace
	moduleRoot string
	mutants    map[string][]string // names of the mutants that the tour uses

	mu     sync.Mutex                       // guards suites
	suites map[string]*workspace.BuiltSuite // the suites that have been built so far
}

// record executes one run, given as the content of a case file, and returns its trace.
func (r *tourRecorder) record(ctx context.Context, caseText []byte) (*trace.Trace, error) {
	dir, err := os.MkdirTemp(r.ws.Scratch, "run-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)

	path := filepath.Join(dir, "run.case")
	if err := os.WriteFile(path, caseText, 0o644); err != nil {
		return nil, err
	}
	saved, err := readCaseFile(path)
	if err != nil {
		return nil, err
	}

	suite, err := r.buildSuite(ctx, saved.header.Package)
	if err != nil {
		return nil, err
	}
	binary, err := saved.testBinary(ctx, r.ws, suite)
	if err != nil {
		return nil, err
	}

	result, outcome, err := saved.replay(ctx, binary, dir, r.ws.Out)
	if err != nil {
		return nil, err
	}
	// Replayed is empty if the test process exited without running the case.
	if result.Replayed == "" {
		return nil, saved.notRunError(outcome.Output)
	}
	return triage.ReadTraceIn(dir)
}

// buildSuite returns the test suite of a package. On first use, it builds one binary that contains
// the correct solution and all of the tour's mutants for that package.
func (r *tourRecorder) buildSuite(ctx context.Context, pkg string) (*workspace.BuiltSuite, error) {
	r.mu.Lock()
	defer r.mu.Unlock()

	if suite, ok := r.suites[pkg]; ok {
		return suite, nil
	}
	suite, err := r.ws.OpenWithMutants(ctx, filepath.Join(r.moduleRoot, pkg), r.mutants[pkg])
	if err != nil {
		return nil, err
	}
	r.suites[pkg] = suite
	return suite, nil
}
