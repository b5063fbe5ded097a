package cli

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/sweep"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/workspace"
)

// plan decides which seeds to run, and opens the result file. It returns an error if no scenario
// can run.
func (r *runCommand) plan(ctx context.Context) error {
	if err := r.configureBinaries(); err != nil {
		return err
	}
	if err := r.inspectCourseRepo(ctx); err != nil {
		return err
	}

	jobs, skipped := planJobs(r.suites, r.seeds)
	r.skipped = skipped
	if len(jobs) == 0 {
		if missing := report.MissingTests(skipped); len(missing) > 0 {
			return errors.New(report.DescribeMissingTests(missing).String())
		}
		reasons := report.SummarizeSkips(r.allSkipped())
		return errors.New("no verdict: skipped " + strings.Join(reasons, "; "))
	}

	shard, err := r.openShard(ctx, jobs)
	if errors.Is(err, sweep.ErrBusy) {
		// Another process is writing the same results, so the result file is not stale. Accept
		// removes the file's stale marker.
		return errors.Join(err, r.resultMarker.Accept())
	}
	if err != nil {
		return err
	}
	r.shard = shard
	if err := r.resultMarker.Accept(); err != nil {
		return err
	}

	if r.assignment != nil {
		r.planAssignmentSteps()
	}
	return nil
}

// configureBinaries sets the timeouts, trace directories and test names of the test binaries.
func (r *runCommand) configureBinaries() error {
	r.setHangTimeouts()

	hasResultFile := r.resultFile != ""
	if hasResultFile {
		// On a cluster, a node's temporary directory may be deleted when the job ends.
		if err := r.ws.SetTraceDir(sweep.TracesDir(r.resultFile), r.suites); err != nil {
			return err
		}
	}

	for _, suite := range r.suites {
		// Tests are normally renamed to match the user's year of the course, such as 2B to 3B.
		// Programs read the result file, so it keeps the original names.
		if hasResultFile {
			suite.Binary.LabNumber = ""
		}
		suite.Renumber()

		// By default, a seed continues after failing a check that the MIT course's test lacks, to
		// find out whether that test would fail too. This is irrelevant in a module created by
		// "lab new", so stop at the first failed check.
		if r.moduleLab() != "" && !hasResultFile {
			suite.Binary.Env = append(slices.Clip(suite.Binary.Env),
				contract.FirstRuleVariable+"=1")
		}
	}
	return nil
}

// allSkipped returns the skipped scenarios, followed by the labs that were skipped entirely.
func (r *runCommand) allSkipped() []testbin.Skip {
	return slices.Concat(r.skipped, r.ws.SkipReasons)
}

// describeUntested describes the labs and features of the course that the run leaves out.
func (r *runCommand) describeUntested() []contract.Message {
	untested := workspace.DescribeSkipped(r.suites, r.ws.SkippedLabs)
	if withoutFlag := testbin.FormatWithoutFlag(r.subject.DisabledParts); withoutFlag != "" {
		untested = append(untested, contract.Verbatim(strings.TrimSpace(withoutFlag)))
	}
	return untested
}

// A seedRange holds the values of the flags -seed and -seeds. Zero means that a flag is not set.
type seedRange struct {
	first int64
	count int
}

// withDefaults fills in the values that are not set. first defaults to 1. count defaults to 1 if
// first was set, and to defaultCount otherwise.
func (s seedRange) withDefaults(defaultCount int) seedRange {
	if s.first != 0 {
		defaultCount = 1
	}
	return seedRange{first: cmp.Or(s.first, 1), count: cmp.Or(s.count, defaultCount)}
}

// planJobs returns a job for each scenario that can run, and the scenarios that cannot run.
func planJobs(built []*workspace.BuiltSuite, requested seedRange) ([]runner.Job, []testbin.Skip) {
	var jobs []runner.Job
	var skipped []testbin.Skip
	for _, suite := range built {
		for _, scenario := range suite.Scenarios {
			if reason := suite.SkipReason(scenario); reason != "" {
				skipped = append(skipped, testbin.Skip{Scenario: scenario.Name, Reason: reason,
					IsOptional: testbin.IsOptional(scenario)})
				continue
			}

			seeds := requested.withDefaults(max(scenario.Seeds, 1))
			jobs = append(jobs, runner.Job{
				Binary:    suite.Binary,
				Scenario:  scenario,
				FirstSeed: seeds.first,
				Seeds:     seeds.count,
			})
		}
	}
	return jobs, skipped
}
