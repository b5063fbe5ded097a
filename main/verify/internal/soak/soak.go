package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"6.824/labrpc/labtest/contract"
)

// swarm is the value of -lab.inject that mixes all kinds of fault that a suite takes.
const swarm = "swarm"

// A soak is one run of the command. The flags in main describe its settings.
type soak struct {
	root   string // the root of the clone
	report *report

	fixed, fresh, plain, settings int
	firstFresh                    int64
	scenarios                     regexp.Regexp
	stalls                        bool
	timeLimit, budget             time.Duration
	jobs                          int
}

// run soaks the solutions whose folders match the patterns, or all if there are none. Seeds that
// fail go to the report. The error says why seeds could not be run.
func (s *soak) run(ctx context.Context, patterns []string) (err error) {
	if s.jobs < 1 || min(s.fixed, s.fresh, s.plain, s.settings) < 0 {
		return errors.New("-jobs must be positive, and no number of seeds may be negative")
	}
	if s.budget < 0 || s.timeLimit < 0 {
		return errors.New("-each and -for must not be negative")
	}
	if s.firstFresh == 0 {
		s.firstFresh, err = seedOfCommit(ctx)
		if err != nil {
			return err
		}
	}
	solutions, err := findSolutions(s.root, patterns)
	if err != nil {
		return err
	}
	scratch, err := os.MkdirTemp("", "soak")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)

	s.report.begin(s.firstFresh)
	solutions = slices.DeleteFunc(solutions, func(sol solution) bool {
		return !s.soaksScenarios(sol) && !s.drawsSettings(sol)
	})
	var notRun []error // One solution that can't be run must not cost the others their seeds.
	for _, sol := range inOrder(s, solutions) {
		if s.timeIsUp() {
			s.report.notStarted(sol.dir)
			continue
		}
		if err := s.runSolution(ctx, sol, scratch); err != nil {
			notRun = append(notRun, fmt.Errorf("%s: %w", sol.dir, err))
		}
	}
	return errors.Join(append(notRun, s.report.end())...)
}

func (s *soak) soaksScenarios(sol solution) bool {
	return !sol.isSmall() && s.fixed+s.fresh+s.plain > 0
}

func (s *soak) drawsSettings(sol solution) bool { return sol.takesSettings() && s.settings > 0 }

// runSolution builds a solution's tests in a scratch folder, and runs all its batches.
func (s *soak) runSolution(ctx context.Context, sol solution, scratch string) error {
	bin, err := build(ctx, s.root, sol, scratch)
	if err != nil {
		return err
	}
	var batches []batch
	if s.soaksScenarios(sol) {
		batches, err = s.scenarioBatches(ctx, bin)
		if err != nil {
			return err
		}
	}
	if s.drawsSettings(sol) {
		drawn, err := settingBatches(ctx, bin, s.firstFresh, s.settings)
		if err != nil {
			return err
		}
		batches = append(batches, drawn...)
	}
	batches = slices.DeleteFunc(batches, func(b batch) bool {
		return b.seeds == 0 || !s.scenarios.MatchString(b.test)
	})

	workers, ctx := errgroup.WithContext(ctx)
	workers.SetLimit(s.jobs)
	for _, b := range inOrder(s, batches) {
		workers.Go(func() error { return s.runBatch(ctx, bin, b) })
	}
	return workers.Wait()
}

// scenarioBatches returns the fixed and the fresh seeds of each scenario of a reference.
func (s *soak) scenarioBatches(ctx context.Context, bin binary) ([]batch, error) {
	asWritten, err := bin.list(ctx, "")
	if err != nil {
		return nil, err
	}
	underSwarm, err := bin.list(ctx, swarm)
	if err != nil {
		return nil, err
	}
	var batches []batch
	for _, test := range bin.tests {
		fixed := batch{dir: bin.dir, test: test, first: 1, seeds: s.fixed}
		fresh := batch{dir: bin.dir, test: test, first: s.firstFresh, seeds: s.fresh,
			faults: swarm}
		plain := batch{dir: bin.dir, test: test, first: s.firstFresh, seeds: s.plain}
		batches = append(batches, s.asListed(fixed, asWritten), s.asListed(fresh, underSwarm),
			s.asListed(plain, asWritten))
	}
	return batches, nil
}

// asListed completes a batch with what -lab.list says about how its scenario can run.
func (s *soak) asListed(b batch, listed map[string]contract.Scenario) batch {
	sc, isListed := listed[b.test]
	switch {
	case !isListed:
		b.skip = "it needs the race detector"
	case sc.Cause == contract.NoStalls && s.stalls:
		b.stalls = true
	default:
		b.skip = sc.Skip
	}
	return b
}

// runBatch runs a batch and reports it.
func (s *soak) runBatch(ctx context.Context, bin binary, b batch) error {
	if b.skip != "" {
		s.report.skipped(b)
		return nil
	}
	if s.timeIsUp() {
		s.report.notStarted(b.String())
		return nil
	}
	run := bin.run
	if b.stalls {
		run = bin.runWithStalls
	}
	o, err := runWithin(ctx, s.budget, b, run)
	if err != nil {
		return err
	}
	s.report.ran(b, o)
	return nil
}

// timeIsUp counts only the CPU time of seeds, so that a slow build can't crowd them out.
func (s *soak) timeIsUp() bool { return s.timeLimit > 0 && s.report.spent() > s.timeLimit }

// inOrder returns work in the order in which it runs. Under a time limit, that is drawn from the
// first fresh seed, so that each commit gets to other scenarios.
func inOrder[T any](s *soak, work []T) []T {
	if s.timeLimit > 0 {
		r := rand.New(rand.NewPCG(uint64(s.firstFresh), 0))
		r.Shuffle(len(work), func(i, j int) { work[i], work[j] = work[j], work[i] })
	}
	return work
}
