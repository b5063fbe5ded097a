package compat

import (
	"math"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func isOverload(name string) bool { return strings.HasPrefix(name, "overload/") }
func isScaling(name string) bool  { return strings.HasPrefix(name, "scaling/") }

// best returns the most answers and the shortest time of any result that is not a failure.
func best(results []result) result {
	b := result{Took: math.MaxInt64}
	for _, r := range results {
		if r.Failure == "" {
			b.Answered, b.Took = max(b.Answered, r.Answered), min(b.Took, r.Took)
		}
	}
	return b
}

const (
	// minShare is the part of the best release's answers that the tree must give in each cell.
	minShare = 0.9
	// recoverySlack allows for two of the slowest writes, which may be under way at the end.
	recoverySlack = 110 * time.Millisecond
)

// givenUp has the cells that only another bound on the backlog wins, each with the share that must
// remain. A fast link needs a backlog that is larger than the log may be, and a slow disk needs one
// that is too small for any long link.
var givenUp = map[string]float64{
	"overload/fast-link/burst-0.5x-1s/950x1x64KiB/wan": 0.25,
	"overload/slow-disk/steady-3x-1s/180x20x64KiB/lan": 0.5,
	"overload/slow-disk/steady-3x-0s/180x20x64KiB/lan": 0.5,
}

// TestLoadOnService runs the grid of programs/overload.go. In each cell, the tree must answer
// about as many writes in time as the best release, and then serve light traffic again as soon.
func TestLoadOnService(t *testing.T) {
	compareRuns(t, isOverload, func(t *testing.T, name string, now result, released []result) {
		require.Empty(t, now.Failure)
		then := best(released)
		require.Positive(t, then.Answered)
		share := float64(now.Answered) / float64(then.Answered)
		if least, excepted := givenUp[name]; excepted {
			assert.GreaterOrEqual(t, share, least, "the share of answers")
			assert.Less(t, share, minShare, "the cell needs no exception")
		} else {
			assert.GreaterOrEqual(t, share, minShare, "the share of answers")
		}
		assert.LessOrEqual(t, now.Took, then.Took+recoverySlack, "the time to recover")
	})
}

// verification is the time that the coordinator may add to the job. It reads each output twice,
// which takes up to 0.7 s for the last ones. Releases 6 and 7 read none.
const verification = time.Second

// TestLoadOnJob runs a MapReduce job with 2, 8 and 32 workers. The tree must gain as much from more
// workers as the best release.
func TestLoadOnJob(t *testing.T) {
	compareRuns(t, isScaling, func(t *testing.T, _ string, now result, released []result) {
		require.Empty(t, now.Failure)
		assert.LessOrEqual(t, now.Took, best(released).Took+verification)
	})
}
