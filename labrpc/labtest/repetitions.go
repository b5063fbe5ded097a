package labtest

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strconv"
	"sync"
	"testing"
)

// Go programmers look for a rare failure with go test -count=N. A seed always gives the same run,
// so each repetition after the first takes new seeds, unless the user has named a seed.

// A testRun is one call of a test function, or of a subtest.
type testRun struct {
	t          *testing.T
	repetition int // from 0 to N-1 under -count=N
}

// latestRuns maps the name of each test that has run a scenario to its latest testRun.
var latestRuns sync.Map

// countRepetition determines which repetition t is. Package testing does not say so, but it gives
// each repetition a new T. A test may call countRepetition once for each scenario that it runs.
func countRepetition(t *testing.T) {
	run := testRun{t: t}
	previous, hasRun := latestRuns.Load(t.Name())
	switch {
	case !hasRun:
		// Under -lab.apart, the parent process counts. Without it, the variable is empty.
		run.repetition, _ = strconv.Atoi(os.Getenv(isolatedVariable))
	case previous.(testRun).t == t:
		return
	default:
		// Begin again for each value of -cpu, so that all of them run the same seeds.
		count := flag.Lookup("test.count").Value.(flag.Getter).Get().(uint)
		run.repetition = (previous.(testRun).repetition + 1) % int(count)
	}
	latestRuns.Store(t.Name(), run)
}

// repetitionOf returns the number of the named test's current repetition. It is 0 for the first,
// and for all of them if the user has named a seed.
func repetitionOf(test string) int {
	run, hasRun := latestRuns.Load(test)
	if !hasRun || *flags.seed != 0 {
		return 0
	}
	return run.(testRun).repetition
}

// newTrials returns the seeds of a repetition after the first, given the first one's selected and
// spare seeds. They are as many as the selected ones, and lie above all seeds that an earlier
// repetition may have run. So they are not default seeds, and no quota applies to them.
func newTrials(t *testing.T, repetition int, selected, spare []trial) []trial {
	var highest int64
	for _, tr := range slices.Concat(selected, spare) {
		highest = max(highest, tr.seed)
	}
	first := highest + 1 + int64((repetition-1)*len(selected))

	trials := slices.Clone(selected)
	for i := range trials {
		trials[i].seed = first + int64(i)
	}
	announceRepetition(t, repetition, first)
	return trials
}

// announceRepetition says under -v with which seed a repetition after the first begins.
func announceRepetition(t *testing.T, repetition int, first int64) {
	if repetition > 0 && testing.Verbose() {
		fmt.Fprintf(t.Output(), "repetition %d of -count takes new seeds, beginning with %d\n",
			repetition+1, first)
	}
}
