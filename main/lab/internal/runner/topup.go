package runner

import "context"

// mostTopUps is how often [TopUp] adds a scenario's default number of seeds.
const mostTopUps = 10

// TopUp runs further seeds of the scenarios that have passed but are vacuous, and adds them to
// their tallies. What a scenario leaves to chance may be missing in any few seeds.
func TopUp(ctx context.Context, tallies []*Tally, workers int) error {
	for _, t := range tallies {
		for n := 0; n < mostTopUps && t.Failed == 0 && t.Vacuous() != ""; n++ {
			more := Job{Binary: t.Job.Binary, Scenario: t.Job.Scenario,
				First: t.Job.First + int64(t.Job.Seeds), Seeds: max(t.Job.Scenario.Seeds, 1)}
			added, err := Run(ctx, []Job{more}, Options{Workers: workers})
			t.Add(added[0].Sums)
			t.Job.Seeds += more.Seeds
			if err != nil {
				return err
			}
		}
	}
	return nil
}
