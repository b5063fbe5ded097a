package cli

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"6.824/main/internal/number"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/sweep"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/workspace"
)

// A shard is the portion of a run's seeds that this process executes. Without -shard, that is all
// of the seeds. With -result, the shard saves its results as they arrive, so that an interrupted
// run can resume, and "lab merge" can combine the shards.
type shard struct {
	share sweep.Share // the shard's index, and the total number of shards
	jobs  []runner.Job

	path         string      // path of the result file, or "" without -result
	file         *sweep.File // the open result file, or the zero File without -result
	resumedSeeds int         // number of seeds that an earlier process had already finished

	// Why the run ended before all seeds had run. At most one of these is set.
	stoppedByFailFast bool
	stoppedByHangs    bool
}

// openShard selects this process's share of allJobs. With -result, it creates the result file, or
// resumes an unfinished one.
func (r *runCommand) openShard(ctx context.Context, allJobs []runner.Job) (*shard, error) {
	header, err := r.newResultHeader(ctx, allJobs)
	if err != nil {
		return nil, err
	}
	binaries := map[string]testbin.Binary{}
	for _, suite := range r.suites {
		binaries[suite.Binary.Package] = suite.Binary
	}
	if r.resultFile == "" {
		return &shard{share: r.share, jobs: header.Jobs(binaries), file: &sweep.File{}}, nil
	}

	file, err := sweep.Open(r.resultFile, header)
	if err != nil {
		return nil, fmt.Errorf("run: -result: %w", err)
	}
	s := &shard{share: r.share, jobs: file.Jobs(binaries), path: r.resultFile, file: file}
	for _, job := range s.jobs {
		s.resumedSeeds += job.Seeds - job.RemainingSeeds()
	}
	return s, nil
}

// newResultHeader returns the header of the result file, which describes the whole run.
func (r *runCommand) newResultHeader(
	ctx context.Context, jobs []runner.Job,
) (sweep.Header, error) {
	header := sweep.Header{
		Share:      r.share,
		Race:       r.race,
		Skipped:    r.allSkipped(),
		BrokenLabs: r.ws.BrokenLabs,
		StartTime:  time.Now().UTC().Truncate(time.Second),
	}
	for _, untested := range r.describeUntested() {
		header.Gaps = append(header.Gaps, untested.String())
	}

	for _, suite := range r.suites {
		checksum, err := r.sourceChecksum(ctx, suite)
		if err != nil {
			return sweep.Header{}, err
		}
		header.Suites = append(header.Suites, sweep.Suite{
			Package:  suite.Binary.Package,
			CodeHash: checksum,
			Dir:      cmp.Or(suite.Binary.CodeDir, suite.Dir),
			Stalls:   suite.Binary.Stalls,
		})
	}

	for _, job := range jobs {
		header.Scenarios = append(header.Scenarios, sweep.Scenario{
			Scenario: job.Scenario,
			Package:  job.Binary.Package,
			First:    job.FirstSeed,
			Total:    job.Seeds,
			Without:  job.Binary.DisabledFeatures,
			Added:    job.Binary.ExtraFaults,
		})
	}
	return header, nil
}

// sourceChecksum returns the checksum of a suite's source code, with which "lab merge" verifies
// that all shards tested the same code. Without -result, it returns "".
func (r *runCommand) sourceChecksum(
	ctx context.Context, suite *workspace.BuiltSuite,
) (string, error) {
	if r.resultFile == "" {
		return "", nil
	}
	checksum, err := r.ws.ToolOf(suite.Suite).SourceSum(ctx, suite.ImportPath)
	if err != nil {
		return "", err
	}

	// The user may have edited the code during the build, unless lab built a private copy.
	builtFromCopy := suite.Binary.CodeDir != ""
	if !builtFromCopy && suite.SourceSum != "" && suite.SourceSum != checksum {
		return "", fmt.Errorf("run: the code of %s changed while it was built", suite.Name)
	}
	return checksum, nil
}

// record appends the results of a range of seeds to the result file, if there is a file.
func (s *shard) record(jobIndex int, results runner.BatchResult) error {
	if s.path == "" {
		return nil
	}
	return s.file.Record(jobIndex, results)
}

// recordEarlyStop sets s.stoppedByFailFast or s.stoppedByHangs if the run ended early. failFast is
// the value of the -failfast flag.
func (s *shard) recordEarlyStop(tallies []*runner.Tally, failFast bool) {
	wasCanceled := func(t *runner.Tally) bool { return t.Aborted }
	isIncomplete := func(t *runner.Tally) bool { return t.Aborted || t.Done < t.Job.Seeds }
	switch {
	case failFast && runner.AnyFailed(tallies) && slices.ContainsFunc(tallies, isIncomplete):
		s.stoppedByFailFast = true
	case slices.ContainsFunc(tallies, wasCanceled):
		s.stoppedByHangs = true
	}
}

// finish marks the result file as complete. If the run ended early, the file stays resumable.
func (s *shard) finish(tallies []*runner.Tally) error {
	if s.path == "" || s.stoppedByFailFast || s.stoppedByHangs {
		return nil
	}

	var stoppedJobs []int // indices of the jobs that stopped early because they failed
	for i, tally := range tallies {
		if tally.Stopped {
			stoppedJobs = append(stoppedJobs, i)
		}
	}
	return s.file.Finish(stoppedJobs)
}

// describe returns a line such as "share 2/4; results in 2.jsonl\n". It returns "" for a run that
// is not sharded and has no result file.
func (s *shard) describe() string {
	if s.share.Count == 1 && s.path == "" {
		return ""
	}

	text := "share " + s.share.String()
	if s.resumedSeeds > 0 {
		text += fmt.Sprintf(", of which %s ran earlier", number.Plural(s.resumedSeeds, "seed"))
	}
	if s.path != "" {
		text += "; " + s.describeFile()
	}
	return text + "\n"
}

// describeFile says where the results are, or how to resume the run.
func (s *shard) describeFile() string {
	switch {
	case s.file.Complete:
		return "results in " + s.path
	case s.stoppedByFailFast:
		return "the same command without -failfast continues " + s.path + sweep.UnfinishedSuffix
	default:
		return "the same command continues " + s.path + sweep.UnfinishedSuffix
	}
}
