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
	// sameOperatorWeight is the extra score for each earlier kill of a mutant that has the same
	// mutation operator as the current one.
	sameOperatorWeight = 8
	// processStartCost is the cost of starting a process. Costs are measured in simulated
	// messages, because message counts are reproducible and running times are not.
	processStartCost = 500
)

// rankJobs returns the jobs that execute the trial's mutated statement, by decreasing priority.
// Each job is represented by its [baseline], which holds its coverage, cost and kills.
func (c *Campaign) rankJobs(trial *Trial) []baseline {
	var reaching []baseline
	for _, base := range c.baselines {
		if base.reachesMutant[trial.index] {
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

// priority returns the job's score for a mutant made by the given operator, divided by the cost of
// one seed. The caller holds Campaign.mu.
func (b baseline) priority(operator string) float64 {
	score := 1 + sameOperatorWeight*b.kills[operator]
	for _, kills := range b.kills {
		score += killWeight * kills
	}
	messagesPerSeed := b.tally.Messages / int64(b.tally.Done)
	return float64(score) / float64(processStartCost+messagesPerSeed)
}

// countKill records that base.job killed a mutant made by the given operator.
func (c *Campaign) countKill(base baseline, operator string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	base.kills[operator]++
}
