package runner

import "context"

// mostTopUps is how often [TopUp] adds a scenario's default number of seeds.
const mostTopUps = 10

// TopUp runs further seeds of the scenarios that have passed but are vacuous, and adds them to
// their tallies. What a scenario leaves to chance may be missing in any few seeds. Of the options
// it uses Workers and FailFast.
func TopUp(ctx context.Context, tallies []*Tally, opt Options) error {
	opt = Options{Workers: opt.Workers, FailFast: opt.FailFast}
	for _, t := range tallies {
		for n := 0; n < mostTopUps && t.Failed == 0 && t.Vacuous() != ""; n++ {
			if t.Cut = opt.FailFast && AnyFailed(tallies); t.Cut {
				break
			}
			more := Job{Binary: t.Job.Binary, Scenario: t.Job.Scenario,
				First: t.Job.First + int64(t.Job.Seeds), Seeds: max(t.Job.Scenario.Seeds, 1)}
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
