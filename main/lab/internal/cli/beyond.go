package cli

import (
	"context"
	"slices"

	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/workspace"
)

// checkEdited returns a note if the repository in code has edited labrpc or labgob. In such a
// repository, if a lab's first scenario fails, its other scenarios are skipped: they would fail in
// the same way.
func checkEdited(ctx context.Context, repo *course.Repo, all []*workspace.Built) ([]string,
	error) {
	all = slices.DeleteFunc(slices.Clone(all), func(o *workspace.Built) bool {
		return o.Name == "mr" // which uses neither
	})
	if repo == nil || len(all) == 0 {
		return nil, nil
	}
	note := repo.Edited()
	if note == "" {
		return nil, nil
	}
	for _, o := range all {
		first := slices.IndexFunc(o.Scenarios, func(sc testbin.Scenario) bool {
			return sc.Skip == "" && sc.Course
		})
		if first < 0 || first == len(o.Scenarios)-1 {
			continue
		}
		probe := runner.Job{Binary: o.Binary, Scenario: o.Scenarios[first], First: 1, Seeds: 3}
		tallies, err := runner.Run(ctx, []runner.Job{probe}, runner.Options{Workers: 1})
		if err != nil {
			return nil, err
		}
		if t := tallies[0]; t.Counted() < t.Done {
			continue
		}
		for i := range o.Scenarios {
			if sc := &o.Scenarios[i]; i != first && sc.Skip == "" {
				sc.Skip = "even " + probe.Scenario.Name + " fails; see the note below"
			}
		}
	}
	return []string{note}, nil
}
