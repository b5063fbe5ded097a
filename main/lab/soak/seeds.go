package main

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// minSeeds is the number of seeds of each kind that a scenario gets, however costly it is.
const minSeeds = 4

// swarm mixes all kinds of fault that a suite takes.
var swarm = fault.Added{Generators: "swarm"}

// A kind is a range of seeds that each scenario of a solution gets, and their verdict.
type kind struct {
	name    string
	first   int64
	seeds   int
	faults  fault.Added
	verdict report.Verdict
}

// A task is a job, and the kind of its seeds.
type task struct {
	runner.Job
	kind *kind
}

// runSolution builds a solution's tests, runs its seeds, and prints a verdict for each kind.
func (s *soak) runSolution(ctx context.Context, sol solution) error {
	binary, err := sol.build(ctx, false)
	if err != nil {
		return err
	}
	var kinds []*kind
	if s.soaksScenarios(sol) {
		kinds = slices.DeleteFunc([]*kind{
			{name: "fixed seeds", first: 1, seeds: s.fixed},
			{name: "fresh seeds with swarm", first: s.firstFresh, seeds: s.fresh, faults: swarm},
			{name: "fresh seeds", first: s.firstFresh, seeds: s.plain},
		}, func(k *kind) bool { return k.seeds == 0 })
	}
	tasks, err := s.scenarioTasks(ctx, sol, binary, kinds)
	if err != nil {
		return err
	}
	if s.drawsSettings(sol) {
		jobs, err := settingJobs(ctx, sol, binary, s.firstFresh, s.settings)
		if err != nil {
			return err
		}
		drawn := &kind{name: "random added faults"}
		kinds = append(kinds, drawn)
		for _, job := range slices.DeleteFunc(jobs, s.leavesOut) {
			tasks = append(tasks, task{job, drawn})
		}
	}

	err = s.runTasks(ctx, inOrder(s, tasks))
	for _, k := range kinds {
		fmt.Fprintf(s.out, "\n== %s: %s\n", sol.Name, k.name)
		k.verdict.Print(s.out)
		for _, failed := range runner.RankFailures(k.verdict.Tallies) {
			s.failures = append(s.failures, failed.Command)
		}
	}
	return err
}

func (s *soak) leavesOut(job runner.Job) bool {
	return !s.scenarios.MatchString(job.Scenario.Test)
}

// scenarioTasks returns a task for each kind and each scenario that can run. The kind's verdict
// lists the others.
func (s *soak) scenarioTasks(ctx context.Context, sol solution, binary testbin.Binary,
	kinds []*kind) (tasks []task, _ error) {
	stalling := sync.OnceValues(func() (testbin.Binary, error) { return sol.build(ctx, true) })
	for _, k := range kinds {
		scenarios, err := sol.list(ctx, binary, k.faults)
		if err != nil {
			return nil, err
		}
		for _, sc := range scenarios {
			job := runner.Job{Binary: binary, Scenario: sc, FirstSeed: k.first, Seeds: k.seeds}
			switch {
			case s.leavesOut(job):
				continue
			case sc.Cause == contract.NoStalls && s.stalls:
				if job.Binary, err = stalling(); err != nil {
					return nil, err
				}
			case sc.Skip != "":
				skip := testbin.Skip{Scenario: sc.Name, Reason: sc.Skip}
				k.verdict.Skipped = append(k.verdict.Skipped, skip)
				continue
			}
			job.Binary = job.Binary.WithFaults(k.faults)
			tasks = append(tasks, task{job, k})
		}
	}
	return tasks, nil
}

// runTasks runs seeds as lab run does, and adds their tallies to the verdicts of their kinds.
func (s *soak) runTasks(ctx context.Context, tasks []task) error {
	var jobs []runner.Job
	for _, t := range tasks {
		jobs = append(jobs, t.Job)
	}
	tallies, err := runner.Run(ctx, jobs, runner.Options{
		Workers:      s.jobs,
		UntriedFails: true,
		BatchTime:    s.budget / 3,
		Record: func(_ int, result runner.BatchResult) error {
			s.seeds += result.Done
			s.spent += result.CPU
			return nil
		},
		IsEnough: func(tally *runner.Tally) bool {
			isOverBudget := s.budget > 0 && tally.CPU >= s.budget && tally.Done >= minSeeds
			return isOverBudget || s.timeIsUp()
		},
	})
	for i, tally := range tallies {
		clear(tally.MinCounters) // Quotas over all seeds hold only for the default seeds.
		verdict := &tasks[i].kind.verdict
		verdict.Tallies = append(verdict.Tallies, tally)
		verdict.Partial = verdict.Partial || tally.Done < tally.Job.Seeds
	}
	return err
}
