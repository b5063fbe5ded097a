package testbin

import (
	"cmp"
	"context"
	"math"
	"os"
	"slices"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/killed"
)

// A RealTimeTest is a test whose subtests start real processes, and have no seeds.
type RealTimeTest struct {
	Name     string
	Limit    time.Duration // on the wall time of each try; 0 means none
	FailFast bool
	OnResult func(Result) // if not nil, is called as each subtest ends, in each try
}

// RunInRealTime is like [Binary.Run], and returns the results in the order of their ends. A
// subtest that fails with the class [contract.Killed] may have slowed the others down, so all of
// them get a second try.
func (b Binary) RunInRealTime(ctx context.Context, test RealTimeTest) ([]Result, Outcome, error) {
	// The processes inherit the environment, and must behave as under the course's script.
	b.Env = append(slices.Clip(b.Env),
		"GOMAXPROCS="+os.Getenv("GOMAXPROCS"), "GORACE="+os.Getenv("GORACE"))
	// The subtests are mostly idle. If they can run side by side, their timeouts expire together.
	b = b.withFlag("-test.parallel=8")

	isKilled := func(result Result) bool { return result.Class == contract.Killed }
	failsFast := func(result Result) bool { return test.FailFast && !result.OK }
	results, outcome, err := b.tryInRealTime(ctx, test, func(result Result) bool {
		return isKilled(result) || failsFast(result)
	})
	if !slices.ContainsFunc(results, isKilled) {
		return results, outcome, err
	}
	if err := killed.Pause(ctx, killed.Attempts-1); err != nil {
		return nil, outcome, err
	}
	return b.tryInRealTime(ctx, test, failsFast)
}

// tryInRealTime runs the test once. It stops after a result that isLast accepts.
func (b Binary) tryInRealTime(ctx context.Context, test RealTimeTest, isLast func(Result) bool) (
	results []Result, outcome Outcome, err error) {
	ctx, stop := context.WithTimeout(ctx, cmp.Or(test.Limit, math.MaxInt64))
	defer stop()
	isStopped := false
	outcome, err = b.Run(ctx, Batch{Tests: []string{test.Name}}, func(result Result) {
		if isStopped {
			return // We have killed its processes.
		}
		results = append(results, result)
		if test.OnResult != nil {
			test.OnResult(result)
		}
		if isStopped = isLast(result); isStopped {
			stop()
		}
	})
	if isStopped {
		err = nil
	}
	return results, outcome, err
}
