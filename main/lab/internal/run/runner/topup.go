package runner

import (
	"cmp"
	"context"
)

// A Refill says which scenarios get further seeds, and how many.
type Refill struct {
	Needed func(*Tally) bool // reports whether too little has happened in the seeds so far
	Rounds int               // how often seeds are added at most
	Seeds  int               // per round; 0 means the scenario's default number
}

// TopUp runs further seeds of the scenarios that have passed but are vacuous, and adds them to
// their tallies. An event that a scenario needs may just not have happened in a few seeds. It
// uses only the options Workers and FailFast.
func TopUp(ctx context.Context, tallies []*Tally, opt Options) error {
	vacuous := func(t *Tally) bool { return t.Vacuous() != "" }
	return Refill{Needed: vacuous, Rounds: 10}.Run(ctx, tallies,
		Options{Workers: opt.Workers, FailFast: opt.FailFast})
}

// Run runs the further seeds, and adds them to the tallies.
func (r Refill) Run(ctx context.Context, tallies []*Tally, opt Options) error {
	for _, t := range tallies {
		for n := 0; n < r.Rounds && r.Needed(t); n++ {
			t.Cut = opt.FailFast && AnyFailed(tallies)
			if t.Cut {
				break
			}
			more := Job{Binary: t.Job.Binary, Scenario: t.Job.Scenario,
				First: t.Job.First + int64(t.Job.Seeds),
				Seeds: cmp.Or(r.Seeds, max(t.Job.Scenario.Seeds, 1))}
			added, err := Run(ctx, []Job{more}, opt)
			t.Add(added[0].Sums)
			t.Job.Seeds += more.Seeds
			if err != nil {
				return err
			}
		}
	}
	return nil
}
