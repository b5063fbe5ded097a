package runner

import "context"

// A scenario is vacuous if its seeds pass without producing the events that it is meant to test.
// With few seeds, that can happen by chance. Topping up runs extra seeds until the events occur.

// defaultTopUpRounds is the number of times that [TopUp] adds seeds before it gives up.
const defaultTopUpRounds = 10

// TopUp runs extra seeds of each vacuous scenario, and adds the results to its tally. It uses only
// the options Workers and FailFast.
func TopUp(ctx context.Context, tallies []*Tally, options Options) error {
	policy := TopUpPolicy{
		NeedsMoreSeeds: func(tally *Tally) bool { return tally.VacuityText() != "" },
		MaxRounds:      defaultTopUpRounds,
	}
	return policy.Run(ctx, tallies, Options{Workers: options.Workers, FailFast: options.FailFast})
}

// RetryUnchecked runs extra seeds of each scenario that could not check its subject, since a few
// seeds may all miss it by chance. It uses the same options as [TopUp].
func RetryUnchecked(ctx context.Context, tallies []*Tally, options Options) error {
	if AnyFailed(tallies) {
		return nil // The verdict is certain.
	}
	policy := TopUpPolicy{NeedsMoreSeeds: (*Tally).CouldNotCheck, MaxRounds: 5, SeedsPerRound: 4}
	return policy.Run(ctx, tallies, Options{Workers: options.Workers, FailFast: options.FailFast})
}

// A TopUpPolicy decides which scenarios get extra seeds, and how many.
type TopUpPolicy struct {
	NeedsMoreSeeds func(*Tally) bool // reports whether the scenario needs another round
	MaxRounds      int               // maximum number of rounds per scenario
	SeedsPerRound  int               // seeds per round, or 0 for the scenario's default number
}

// Run runs extra seeds according to the policy, and adds the results to tallies.
func (p TopUpPolicy) Run(ctx context.Context, tallies []*Tally, options Options) error {
	for _, tally := range tallies {
		for round := 0; round < p.MaxRounds && p.NeedsMoreSeeds(tally); round++ {
			// With FailFast, a failure in any scenario leaves this one without a verdict.
			tally.Aborted = options.FailFast && AnyFailed(tallies)
			if tally.Aborted {
				break
			}

			extra := p.nextJob(tally.Job)
			results, err := Run(ctx, []Job{extra}, options)
			tally.Add(results[0].Sums)
			tally.Job.Seeds += extra.Seeds
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// nextJob returns the job for one round, whose seeds directly follow those of previous.
func (p TopUpPolicy) nextJob(previous Job) Job {
	seeds := p.SeedsPerRound
	if seeds == 0 {
		seeds = max(previous.Scenario.Seeds, 1)
	}
	return Job{
		Binary:    previous.Binary,
		Scenario:  previous.Scenario,
		FirstSeed: previous.FirstSeed + int64(previous.Seeds),
		Seeds:     seeds,
	}
}
