// Soak runs every scenario of every reference with many seeds. A failure is a bug in the
// reference, or a false alarm of its suite. Run it in the root of a clone:
//
//	go run ./main/lab/soak [flags] [SOLUTION...]
//
// Each scenario gets fixed seeds, which begin at 1, and fresh seeds with the added faults of
// swarm. Added faults excuse some checks, such as quotas, so -plain runs fresh seeds without them.
// The fresh seeds are drawn from the commit. A costly scenario gets fewer of each kind: see -each.
//
// A solution is named as for lab run: raft/rsm, a pattern such as shard*, or a package's path.
// Without any, all references run.
//
// The exit status is 0 if all seeds that ran have passed, 1 if one has failed, and 2 if the soak
// could not run.
package main

import (
	"context"
	"flag"
	"fmt"
	"hash/crc32"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"time"

	"6.824/main/internal/interrupt"
	"6.824/main/internal/screen"
)

func main() {
	s := &soak{out: screen.Of(os.Stdout)}
	flag.IntVar(&s.fixed, "fixed", 100, "run seeds 1 to `N` without added faults")
	flag.IntVar(&s.fresh, "fresh", 100, "run `N` fresh seeds with swarm")
	flag.IntVar(&s.plain, "plain", 0, "also run `N` fresh seeds without added faults")
	flag.IntVar(&s.settings, "settings", 0, "also run `N` fresh seeds per solution, the small "+
		"ones included, each with random added faults and another scenario")
	flag.Int64Var(&s.firstFresh, "first", 0, "the first fresh `seed` (default: from the commit)")
	flag.TextVar(&s.scenarios, "run", regexp.MustCompile(""),
		"run only the scenarios that match this `regexp`")
	flag.BoolVar(&s.stalls, "stalls", true,
		"run the scenarios with stalls, which need instrumented code")
	flag.DurationVar(&s.timeLimit, "for", 0,
		"take the scenarios in an order drawn from the first fresh seed, and start none once "+
			"the seeds have used this much CPU `time`")
	flag.DurationVar(&s.budget, "each", 15*time.Second,
		"end each range of a scenario's seeds after about this much CPU `time`; 0 runs all")
	flag.IntVar(&s.jobs, "jobs", runtime.NumCPU(), "run `N` processes at a time")
	flag.Parse()

	ctx := interrupt.Context()
	err := s.run(ctx, flag.Args())
	switch {
	case ctx.Err() != nil:
		os.Exit(interrupt.Status)
	case err != nil:
		fmt.Fprintln(os.Stderr, "soak:", err)
		os.Exit(2)
	case len(s.failures) > 0:
		os.Exit(1)
	}
}

// seedOfCommit returns a seed that is drawn from the commit, and lies far above the fixed seeds.
func seedOfCommit(ctx context.Context) (int64, error) {
	commit, err := exec.CommandContext(ctx, "git", "rev-parse", "HEAD").Output()
	if err != nil {
		return 0, fmt.Errorf("git rev-parse HEAD: %w; -first chooses the seeds without git", err)
	}
	return 1_000_000 + int64(crc32.ChecksumIEEE(commit)%1_000_000_000), nil
}
