package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"sync"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/workspace"
)

// swarm mixes all kinds of fault that a suite takes.
var swarm = fault.Added{Generators: "swarm"}

// minSeeds is the number of seeds of each kind that a scenario gets, however costly it is.
const minSeeds = 4

// A soak is one run of the command. The flags in main describe its settings.
type soak struct {
	out screen.Screen

	fixed, fresh, plain, settings int
	firstFresh                    int64
	scenarios                     regexp.Regexp
	stalls                        bool
	timeLimit, budget             time.Duration
	jobs                          int

	seeds    int           // that have run
	spent    time.Duration // their CPU time
	failures []string      // the commands that repeat them
}

// run soaks the solutions that the arguments name, or all if there are none. The error says why
// seeds could not be run.
func (s *soak) run(ctx context.Context, args []string) (err error) {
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
	ws, err := workspace.InSourceTree(ctx, s.out)
	if err != nil {
		return err
	}
	defer ws.Close()
	solutions, err := findSolutions(ctx, ws, args)
	if err != nil {
		return err
	}

	fmt.Fprintf(s.out, "The fresh seeds begin at %d. For the same ones: -first=%[1]d\n",
		s.firstFresh)
	var notRun []error // One solution that can't be run must not cost the others their seeds.
	for _, sol := range inOrder(s, solutions) {
		switch {
		case !s.soaksScenarios(sol) && !s.drawsSettings(sol):
		case s.timeIsUp():
			fmt.Fprintln(s.out, "no time is left for", sol.Name)
		default:
			if err := s.runSolution(ctx, sol); err != nil {
				notRun = append(notRun, fmt.Errorf("%s: %w", sol.Name, err))
			}
		}
	}

	fmt.Fprintf(s.out, "\nseeds: %d; distinct failures: %d; CPU time: %v\n",
		s.seeds, len(s.failures), s.spent.Round(time.Second))
	for _, command := range s.failures {
		fmt.Fprintln(s.out, "FAIL", command)
	}
	if s.seeds == 0 {
		notRun = append(notRun, errors.New("no seed has run"))
	}
	return errors.Join(notRun...)
}

func (s *soak) soaksScenarios(sol solution) bool {
	return !sol.isSmall() && s.fixed+s.fresh+s.plain > 0
}

func (s *soak) drawsSettings(sol solution) bool { return sol.takesSettings() && s.settings > 0 }

// A kind is a range of seeds that each scenario gets.
type kind struct {
	name   string
	first  int64
	seeds  int
	faults fault.Added
}

// runSolution builds a solution's tests, and runs each kind of seed.
func (s *soak) runSolution(ctx context.Context, sol solution) error {
	binary, err := sol.build(ctx, false)
	if err != nil {
		return err
	}
	stalling := sync.OnceValues(func() (testbin.Binary, error) { return sol.build(ctx, true) })
	for _, k := range inOrder(s, []kind{
		{"fixed seeds", 1, s.fixed, fault.Added{}},
		{"fresh seeds with swarm", s.firstFresh, s.fresh, swarm},
		{"fresh seeds", s.firstFresh, s.plain, fault.Added{}},
	}) {
		if k.seeds == 0 || !s.soaksScenarios(sol) {
			continue
		}
		scenarios, err := sol.list(ctx, binary, k.faults)
		if err != nil {
			return err
		}
		var jobs []runner.Job
		for _, scenario := range scenarios {
			job :=
				runner.Job{Binary: binary, Scenario: scenario, FirstSeed: k.first, Seeds: k.seeds}
			if scenario.Cause == contract.NoStalls && s.stalls && s.isChosen(job) {
				job.Scenario.Skip = ""
				if job.Binary, err = stalling(); err != nil {
					return err
				}
			}
			job.Binary = job.Binary.WithFaults(k.faults)
			jobs = append(jobs, job)
		}
		if err := s.runJobs(ctx, sol.Name+": "+k.name, jobs); err != nil {
			return err
		}
	}
	if !s.drawsSettings(sol) {
		return nil
	}
	jobs, err := settingJobs(ctx, sol, binary, s.firstFresh, s.settings)
	if err != nil {
		return err
	}
	return s.runJobs(ctx, sol.Name+": random added faults", jobs)
}

func (s *soak) isChosen(job runner.Job) bool { return s.scenarios.MatchString(job.Scenario.Test) }

// runJobs runs the chosen jobs as lab run does, and prints their verdict under a heading.
func (s *soak) runJobs(ctx context.Context, heading string, jobs []runner.Job) (err error) {
	var verdict report.Verdict
	jobs = slices.DeleteFunc(jobs, func(job runner.Job) bool {
		if sc := job.Scenario; sc.Skip != "" && s.isChosen(job) {
			verdict.Skipped =
				append(verdict.Skipped, testbin.Skip{Scenario: sc.Name, Reason: sc.Skip})
		}
		return job.Scenario.Skip != "" || !s.isChosen(job)
	})
	verdict.Tallies, err = runner.Run(ctx, inOrder(s, jobs), runner.Options{
		Workers:      s.jobs,
		UntriedFails: true,
		BatchTime:    s.budget / 3,
		Record: func(_ int, result runner.BatchResult) error {
			s.seeds += result.Done
			s.spent += result.CPU
			return nil
		},
		IsEnough: func(tally *runner.Tally) bool {
			return s.timeIsUp() ||
				(s.budget > 0 && tally.CPU >= s.budget && tally.Done >= minSeeds)
		},
	})
	for _, tally := range verdict.Tallies {
		clear(tally.MinCounters) // Quotas over all seeds hold only for the default seeds.
		verdict.Partial = verdict.Partial || tally.Done < tally.Job.Seeds
	}
	for _, failed := range runner.RankFailures(verdict.Tallies) {
		s.failures = append(s.failures, failed.Command)
	}
	fmt.Fprintf(s.out, "\n== %s\n", heading)
	verdict.Print(s.out)
	return err
}

// timeIsUp counts only the CPU time of seeds, so that a slow build can't crowd them out.
func (s *soak) timeIsUp() bool { return s.timeLimit > 0 && s.spent > s.timeLimit }

// inOrder returns work in the order in which it runs. Under a time limit, that is drawn from the
// first fresh seed, so that each commit gets to other scenarios.
func inOrder[T any](s *soak, work []T) []T {
	if s.timeLimit > 0 {
		r := rand.New(rand.NewPCG(uint64(s.firstFresh), 0))
		r.Shuffle(len(work), func(i, j int) { work[i], work[j] = work[j], work[i] })
	}
	return work
}
