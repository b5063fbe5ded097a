package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/curve"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/run/compare"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/workspace"
)

// This file shows the figures of "lab run -inject" with a range or a list of values.

// validateSweep checks the flags that need a sweep.
func (o *runOptions) validateSweep() error {
	faults := o.subject.InjectedFaults
	if faults.Swept == "" && o.csvFile != "" {
		return errors.New("run: -csv needs a sweep, such as -inject drop=0%..50%")
	}
	if faults.Swept == "" && o.compare && o.pageDir != "" {
		return errors.New("run: with -compare, -page needs a sweep, such as -inject drop=0%..50%")
	}
	output, _ := os.Stat(o.csvFile)
	for _, input := range []string{faults.File, o.resultFile} {
		other, _ := os.Stat(input)
		hasSameName := input != "" && filepath.Clean(input) == filepath.Clean(o.csvFile)
		if hasSameName || os.SameFile(output, other) {
			return fmt.Errorf("run: -csv would overwrite %s", input)
		}
	}
	return nil
}

// seriesBySuite returns a series for each suite whose runs have been swept.
func seriesBySuite(tallies []*runner.Tally) (all []curve.Series) {
	for _, tally := range tallies {
		suite := tally.Job.Scenario.Suite
		i := slices.IndexFunc(all, func(s curve.Series) bool { return s.Name == suite })
		switch samples := tally.Figures.Sweep; {
		case samples == nil:
		case i < 0:
			all = append(all, curve.Series{Name: suite, Samples: samples})
		default:
			all[i].Samples = slices.Concat(all[i].Samples, samples)
		}
	}
	return all
}

// printSweep prints the table of a sweep, if there are any series, and writes its files.
func (r *runCommand) printSweep(series []curve.Series) error {
	if series == nil {
		return nil
	}
	sweep := curve.Sweep{Variable: r.subject.InjectedFaults.Variable(), Series: series,
		Words: r.out.Words}
	fmt.Fprint(r.out, sweep.Table(screen.Columns))
	page, err := sweep.Save(r.csvFile, r.pageDir)
	if page != "" && err == nil {
		fmt.Fprintln(r.out, r.out.Say("page: %s", page))
	}
	return err
}

// compareUnderFaults runs the selected scenarios of the user's code and of our full solution with
// the added faults, and shows the figures side by side.
func (r *runCommand) compareUnderFaults(ctx context.Context, lab compare.Lab,
	userSuite *workspace.BuiltSuite) error {
	ws, err := workspace.InSourceTree(ctx, r.out)
	if err != nil {
		return err
	}
	defer ws.Close()
	full, err := ws.BuildReference(ctx, lab.Name, r.subject.InjectedFaults)
	if err != nil {
		return err
	}

	var yours, ours []runner.Job
	jobs, _ := planJobs([]*workspace.BuiltSuite{userSuite}, r.seeds)
	for _, job := range jobs {
		i := slices.IndexFunc(full.Scenarios,
			func(s testbin.Scenario) bool { return s.Name == job.Scenario.Name && s.Skip == "" })
		if i >= 0 {
			yours = append(yours, job)
			job.Binary, job.Scenario = full.Binary, full.Scenarios[i]
			ours = append(ours, job)
		}
	}
	tallies, err := r.runWithoutTraces(ctx, slices.Concat(yours, ours))
	if err != nil {
		return err
	}
	series := []curve.Series{{Name: r.out.Say("yours")}, {Name: r.out.Say("ours")}}
	figures := make([]contract.Figures, len(series))
	counters := []map[string]int64{{}, {}}
	for i, tally := range tallies {
		if failure := tally.FirstFailure; failure != nil {
			printParagraph(r.out, contract.Say(
				"No comparison, since %s fails. Make the tests green first.",
				tally.Job.Scenario.Name))
			fmt.Fprint(r.out, r.out.Command(contract.AgainField, failure.Command))
			return errFailed
		}
		side := i / len(yours)
		figures[side].Add(tally.Figures)
		for name, n := range tally.Counters {
			counters[side][name] += n
		}
	}
	if figures[0].Runs == 0 && figures[0].Sweep == nil {
		return r.localizedError(contract.Say(
			"nothing to compare: no selected scenario runs on both solutions with added faults"))
	}
	isSweep, describe := r.subject.InjectedFaults.Swept != "", contract.DescribeFaults
	if isSweep {
		describe = contract.DescribeMisses // A curve is flat, too, if its fault never strikes.
	}
	for side, sums := range counters {
		for _, line := range describe(sums) {
			printParagraph(r.out, contract.Say("%s: %s", series[side].Name, line))
		}
		series[side].Samples = figures[side].Sweep
	}
	if isSweep {
		return r.printSweep(series)
	}
	for side := range series {
		fmt.Fprintln(r.out, figures[side].Line(series[side].Name).In(r.out.Words))
	}
	return nil
}
