package mutants

import (
	"cmp"
	"slices"
)

// A [Campaign] saves time by first running the jobs that are most likely to kill a mutant cheaply.
// It learns which jobs those are from the mutants that have already been killed.

const (
	// killWeight is what each earlier kill adds to a job's score.
	killWeight = 2
	// sameOperatorWeight is added to that if the same mutation operator made the killed mutant.
	sameOperatorWeight = 8
	// processStartCost is the cost of starting a process. Costs are measured in simulated messages,
	// because unlike times, their numbers are reproducible.
	processStartCost = 500
)

// rankJobs returns the baselines of the jobs that reach the trial's mutant, the best first.
func (c *Campaign) rankJobs(trial *Trial) []baseline {
	var reaching []baseline
	for _, base := range c.baselines {
		if base.reaches[trial.index] {
			reaching = append(reaching, base)
		}
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	slices.SortStableFunc(reaching, func(a, b baseline) int {
		return cmp.Compare(b.priority(trial.Operator), a.priority(trial.Operator))
	})
	return reaching
}

// priority returns the job's score for a mutant of operator, divided by the cost of one seed. The
// caller holds Campaign.mu.
func (b baseline) priority(operator string) float64 {
	score := 1 + sameOperatorWeight*b.kills[operator]
	for _, kills := range b.kills {
		score += killWeight * kills
	}
	messagesPerSeed := b.tally.Messages / int64(b.tally.Done)
	return float64(score) / float64(processStartCost+messagesPerSeed)
}

// countKill records that the job of base has killed a mutant of operator.
func (c *Campaign) countKill(base baseline, operator string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	base.kills[operator]++
}
