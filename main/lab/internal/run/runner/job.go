package runner

import (
	"cmp"
	"slices"

	"6.824/main/lab/internal/run/testbin"
)

// A Job is a range of consecutive seeds to run for one scenario.
type Job struct {
	Binary       testbin.Binary
	Scenario     testbin.Scenario
	FirstSeed    int64
	Seeds        int           // number of seeds
	PriorResults []BatchResult // results of an earlier run, whose seeds do not run again
}

// BatchResult is the result of one batch of a job. It covers a range of consecutive seeds, whose
// length is [Sums.Done].
type BatchResult struct {
	FirstSeed int64 `json:"from"` // start of the range
	Sums
}

// RemainingSeeds returns the number of seeds that still have to run.
func (j Job) RemainingSeeds() int { return countSeeds(j.remainingRanges()) }

// remainingRanges returns the gaps between the ranges in [Job.PriorResults], in ascending order.
func (j Job) remainingRanges() []seedRange {
	finished := slices.Clone(j.PriorResults)
	slices.SortFunc(finished,
		func(a, b BatchResult) int { return cmp.Compare(a.FirstSeed, b.FirstSeed) })

	var gaps []seedRange
	next := j.FirstSeed
	for _, result := range finished {
		if result.FirstSeed > next {
			gaps = append(gaps, seedRange{first: next, count: int(result.FirstSeed - next)})
		}
		next = result.FirstSeed + int64(result.Done)
	}
	if count := j.Seeds - int(next-j.FirstSeed); count > 0 {
		gaps = append(gaps, seedRange{first: next, count: count})
	}
	return gaps
}

// A seedRange is a range of consecutive seeds. It is empty unless count is positive.
type seedRange struct {
	first int64
	count int
}

// end returns the first seed after the range.
func (r seedRange) end() int64 { return r.first + int64(r.count) }

// skip returns the range without its first n seeds.
func (r seedRange) skip(n int) seedRange {
	return seedRange{first: r.first + int64(n), count: r.count - n}
}

// countSeeds returns the total number of seeds in ranges.
func countSeeds(ranges []seedRange) int {
	total := 0
	for _, r := range ranges {
		total += r.count
	}
	return total
}
