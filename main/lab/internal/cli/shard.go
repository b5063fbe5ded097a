package cli

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/number"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/sweep"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/workspace"
)

// shareOf parses -shard. The default is everything.
func shareOf(text string) (sweep.Share, error) {
	switch text {
	case "":
		return sweep.Share{I: 1, N: 1}, nil
	case "env":
		return sweep.ShareFromEnv(os.Getenv)
	}
	return sweep.ParseShare(text)
}

// markResult leaves the mark of a [sweep.Task] for a command line that can't be parsed.
func markResult(ctx context.Context, args []string, failure error) {
	for i, arg := range args {
		name, path, hasValue := strings.Cut(arg, "=")
		if name != "-result" && name != "--result" {
			continue
		}
		if !hasValue && i+1 < len(args) {
			path = args[i+1]
		}
		if task, err := sweep.Begin(path); err == nil {
			task.End(ctx, failure)
		}
	}
}

// shard is this process's share of a run.
type shard struct {
	share  sweep.Share
	plan   []runner.Job
	file   *sweep.File // the zero File if there is no -result
	path   string      // -result
	before int         // seeds that an earlier process finished

	stopped bool // by -failfast, with seeds left
	hung    bool // likewise, by seeds that hang
}

// openShard reduces the plan to a share. With a path, it creates the result file, or continues it.
func openShard(ctx context.Context, ws *workspace.Workspace, share sweep.Share, path string,
	all []*workspace.Built, plan []runner.Job, skipped []testbin.Skip, gaps []contract.Message,
	race bool) (*shard, error) {
	sh := &shard{share: share, path: path, file: &sweep.File{}}
	header := sweep.Header{Share: share, Race: race, Skipped: skipped, Broken: ws.Broken,
		Began: time.Now().UTC().Truncate(time.Second)}
	for _, gap := range gaps {
		header.Gaps = append(header.Gaps, gap.String())
	}
	binaries := map[string]testbin.Binary{}
	for _, o := range all {
		binaries[o.Binary.Package] = o.Binary
		s := sweep.Suite{Package: o.Binary.Package, Dir: cmp.Or(o.Binary.Code, o.Dir),
			Stalls: o.Binary.Stalls}
		if path != "" {
			var err error
			if s.Code, err = ws.ToolOf(o.Suite).SourceSum(ctx, o.ImportPath); err != nil {
				return nil, err
			}
			isCopy := o.Binary.Code != "" // which nobody edits
			if !isCopy && o.SourceSum != "" && o.SourceSum != s.Code {
				return nil, fmt.Errorf("run: the code of %s changed while it was built", o.Name)
			}
		}
		header.Suites = append(header.Suites, s)
	}
	for _, job := range plan {
		header.Scenarios = append(header.Scenarios,
			sweep.Scenario{Scenario: job.Scenario, Package: job.Binary.Package, First: job.First,
				Total: job.Seeds, Without: job.Binary.Without, Added: job.Binary.Added})
	}
	if path == "" {
		sh.plan = header.Jobs(binaries)
		return sh, nil
	}
	file, err := sweep.Open(path, header)
	if err != nil {
		return nil, fmt.Errorf("run: -result: %w", err)
	}
	sh.file, sh.plan = file, file.Jobs(binaries)
	for _, job := range sh.plan {
		sh.before += job.Seeds - job.Left()
	}
	return sh, nil
}

func (sh *shard) record(job int, p runner.Part) error {
	if sh.path == "" {
		return nil
	}
	return sh.file.Record(job, p)
}

// noteEnd notes whether -failfast, or seeds that hang, have ended the run early.
func (sh *shard) noteEnd(tallies []*runner.Tally, failFast bool) {
	sh.stopped = failFast && runner.AnyFailed(tallies) && slices.ContainsFunc(tallies,
		func(t *runner.Tally) bool { return t.Cut || t.Done < t.Job.Seeds })
	sh.hung = !sh.stopped &&
		slices.ContainsFunc(tallies, func(t *runner.Tally) bool { return t.Cut })
}

// finish completes the result file, unless -failfast has left seeds out.
func (sh *shard) finish(tallies []*runner.Tally) error {
	if sh.path == "" || sh.stopped || sh.hung {
		return nil
	}
	var stopped []int
	for i, t := range tallies {
		if t.Stopped {
			stopped = append(stopped, i)
		}
	}
	return sh.file.Finish(stopped)
}

// print prints which share this was and where its results are.
func (sh *shard) print(out screen.Screen) {
	if sh.share.N == 1 && sh.path == "" {
		return
	}
	text := "share " + sh.share.String()
	if sh.before > 0 {
		text += fmt.Sprintf(", of which %s ran earlier", number.Plural(sh.before, "seed"))
	}
	switch {
	case sh.path == "":
	case sh.file.Complete:
		text += "; results in " + sh.path
	case sh.stopped:
		text += "; the same command without -failfast continues " + sh.path + sweep.Unfinished
	default:
		text += "; the same command continues " + sh.path + sweep.Unfinished
	}
	fmt.Fprintln(out, text)
}
