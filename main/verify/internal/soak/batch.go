package main

import (
	"fmt"
	"strings"
	"time"

	"6.824/labrpc/labtest/shell"
)

// A batch is a range of seeds of one scenario.
type batch struct {
	dir    string // the folder of the solution
	test   string // the full name of the scenario's test
	first  int64
	seeds  int
	faults string // the value of -lab.inject; "" adds none
	stalls bool   // whether the scenario needs instrumented code
	skip   string // why the batch can't run; "" if it can
}

// An outcome is what became of a batch.
type outcome struct {
	failures []failure
	cpu      time.Duration
	notRun   int // the number of seeds, at the end of the batch, for which no time was left
}

// A failure is a seed that has not passed, or a process that has failed apart from its seeds.
type failure struct {
	command string // repeats the failure, in the root of the clone
	report  string
}

func (b batch) String() string {
	if b.faults == "" {
		return b.dir + " " + b.test
	}
	return b.dir + " " + b.test + " with " + b.faults
}

// only returns the batch of a single seed.
func (b batch) only(seed int64) batch {
	b.first, b.seeds = seed, 1
	return b
}

// without returns the batch without its first n seeds.
func (b batch) without(n int) batch {
	b.first += int64(n)
	b.seeds -= n
	return b
}

// testFlags returns the flags that make a test binary or go test run the batch.
func (b batch) testFlags() []string {
	flags := []string{"-test.run=^" + strings.ReplaceAll(b.test, "/", "$/^") + "$",
		fmt.Sprint("-lab.seed=", b.first)}
	if b.seeds > 1 {
		flags = append(flags, fmt.Sprint("-lab.seeds=", b.seeds))
	}
	if b.faults != "" {
		flags = append(flags, "-lab.inject="+b.faults)
	}
	return flags
}

// failure returns a failure that go test repeats by running the batch.
func (b batch) failure(report string) failure {
	return failure{"go test -C " + b.dir + " " + shell.Join(b.testFlags()...), report}
}
