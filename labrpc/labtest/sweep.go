package labtest

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"unicode/utf8"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/curve"
)

// If a setting of -lab.inject has a range or a list, each seed runs once for each value. To the
// rest of the kit and to lab, those runs are one, whose figures have a sample for each value.

// runPoints is [runner.run] for settings that may have a sweep. It returns the result of the first
// value that fails, or else the sum of all.
func (r *runner) runPoints(verifyDeterminism bool) *result {
	if r.addedFaults.Swept == "" {
		return r.run(verifyDeterminism)
	}
	points, _ := r.addedFaults.Points() // The flag has reported the error.
	var sum *result
	for i, point := range points {
		one := *r
		one.addedFaults, one.isPoint = point.Added, true
		res := one.run(verifyDeterminism && i == len(points)-1)
		if !res.OK {
			return res
		}
		sample := res.Figures.Sample(i, point.Value)
		sample.Lasted = res.Virtual()
		res.Figures = contract.Figures{Sweep: []contract.Sample{sample}}
		if sum == nil {
			sum = res
		} else {
			sum.Add(&res.Result)
			sum.networkBytes += res.networkBytes
		}
	}
	return sum
}

// validateSweepFlags returns an error if a flag needs a sweep, or does not go with one.
func validateSweepFlags() error {
	hasSweep, hasFiles := addedFaults.Swept != "", *flags.csv != "" || *flags.pageDir != ""
	isForPerson := printsReports() && os.Getenv(isolatedVariable) == ""
	switch {
	case !hasSweep && *flags.csv != "":
		return errors.New("-lab.csv needs a sweep, such as -lab.inject=drop=0%..50%")
	case isSameFile(*flags.csv, addedFaults.File) || isSameFile(*flags.csv, *flags.faults):
		return errors.New("-lab.csv names a file of faults")
	case hasSweep && hasFiles && *flags.isolate:
		return errors.New("the files of a sweep need all scenarios in one process, not -lab.apart")
	case hasSweep && isForPerson && *flags.traceDir != *flags.pageDir:
		return errors.New("a sweep writes no traces: for -lab.trace, choose one of its values")
	}
	return nil
}

// printSweep prints the table of a sweep, given the figures of each suite, and writes its files.
func printSweep(figures map[string]contract.Figures) error {
	sweep := curve.Sweep{Variable: addedFaults.Variable()}
	for _, suite := range slices.Sorted(maps.Keys(figures)) {
		if samples := figures[suite].Sweep; samples != nil {
			sweep.Series = append(sweep.Series, curve.Series{Name: suite, Samples: samples})
		}
	}
	if sweep.Series == nil {
		return nil
	}
	fmt.Print(sweep.Table(utf8.RuneCountInString))
	page, err := sweep.Save(*flags.csv, *flags.pageDir)
	if page != "" && err == nil {
		fmt.Println("page:", page)
	}
	return err
}
