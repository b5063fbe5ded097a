package main

import (
	"context"
	"time"
)

// A runner runs all seeds of a batch.
type runner func(context.Context, batch) (outcome, error)

const (
	// minPart is the least number of seeds in each of the first two parts of a batch.
	minPart = 2
	// maxGrowth bounds the size of a part by the seeds before it, which may have been cheap ones.
	maxGrowth = 8
)

// runWithin runs the seeds of a batch in their order, until they have used about the CPU time of
// the budget. A budget of 0 is no limit.
//
// No seed is interrupted, since a slow seed may be a red one. Instead the batch runs in parts, and
// the speed of one part decides the size of the next. The first part does not count toward the
// budget, because it may include a build.
func runWithin(ctx context.Context, budget time.Duration, b batch, run runner) (outcome, error) {
	if budget == 0 {
		return run(ctx, b)
	}
	var total outcome
	done := 0
	for size := minPart; size > 0 && done < b.seeds; {
		part := b.without(done)
		part.seeds = min(part.seeds, size)
		o, err := run(ctx, part)
		if err != nil {
			return total, err
		}
		total.failures = append(total.failures, o.failures...)
		total.cpu += o.cpu

		perSeed := max(o.cpu/time.Duration(part.seeds), time.Millisecond)
		if done == 0 {
			size = max(int(budget/perSeed), minPart)
		} else {
			budget -= o.cpu
			size = int(budget / perSeed)
		}
		done += part.seeds
		size = min(size, maxGrowth*done)
	}
	total.notRun = b.seeds - done
	return total, nil
}
