package cli

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"6.824/main/internal/number"
	"6.824/main/internal/progress"
	"6.824/main/internal/screen"
	"6.824/main/internal/table"
	"6.824/main/lab/internal/runner"
	"6.824/main/lab/internal/testbin"
)

// checkBudget returns an error unless the budget is positive.
func checkBudget(command string, budget time.Duration) error {
	if budget <= 0 {
		return fmt.Errorf("%s: -budget must be positive", command)
	}
	return nil
}

// shrinkGrace is how long a process that shrinks may outlive its budget. The kit ends its runs in
// time, but not one whose virtual time stands still, nor a slow check of linearizability.
const shrinkGrace = 10 * time.Second

// shrink shrinks the first failure of a scenario. Some can't be shrunk, such as the death of a
// process; they stay as they are.
func shrink(ctx context.Context, t *runner.Tally, opt testbin.ShrinkOptions, out screen.Screen) {
	if t.First.Frozen() || ctx.Err() != nil {
		return
	}
	if t.Wall > time.Duration(t.Done)*opt.Budget && !t.First.Died() {
		t.First.Text = fmt.Sprintf("%s\n  shrunk  no: one run takes longer than -budget %v",
			strings.TrimSpace(t.First.Text), opt.Budget)
		return
	}
	start := time.Now()
	meter := progress.Start(out, func(int) string {
		return fmt.Sprintf("shrinking %s/%s seed=%d · %s of at most %s",
			t.Job.Scenario.Suite, t.Job.Scenario.Name, t.First.Seed,
			number.Clock(time.Since(start)), number.Clock(opt.Budget))
	})
	defer meter.Stop()
	b := t.Job.Binary
	if b.Code == "" { // in code for the course, runs share a source of random numbers
		b.Cores = cores()
	}
	limited, cancel := context.WithTimeout(ctx, opt.Budget+shrinkGrace)
	defer cancel()
	res, err := b.Shrink(limited, t.Job.Scenario.Test, t.First.Seed, opt)
	if limited.Err() != nil && ctx.Err() == nil {
		t.First.Text = fmt.Sprintf("%s\n  shrunk  no: the time ran out (a budget of %v)",
			strings.TrimSpace(t.First.Text), opt.Budget)
	}
	if err != nil || res.Failure == "" || res.Shrunk == nil && res.Check != t.First.Check {
		return
	}
	t.First.Text, t.First.Page = res.Failure, res.Page // which the first run did not draw
	if res.Shrunk != nil {
		t.First.Shrunk = res.Shrunk
		t.First.Steps = max(1, res.Shrunk.Faults+res.Shrunk.Ops)
	}
}

// printShrunk prints the sizes of the mutants' failures before and after shrinking.
func (r *mutantReport) printShrunk(out screen.Screen) {
	right := func(heads ...string) (all []table.Column) {
		for _, head := range heads {
			all = append(all, table.Column{Head: head, Right: true})
		}
		return all
	}
	t := table.New(append([]table.Column{{Head: "shrunk", Gives: 16}, {Head: "replays"}},
		right("faults", "to", "operations", "to", "runs", "time")...)...)
	var faults, ops []int
	var took []time.Duration
	for _, v := range r.verdicts {
		if v == nil || v.Shrunk == nil {
			continue
		}
		s := v.Shrunk
		what := table.Cell{Text: "faults and operations"}
		switch {
		case v.Unsound:
			what = table.Cell{Text: "THE REFERENCE FAILS TOO", Style: screen.Bad}
		case v.Unsteady:
			what.Text = "runs differ"
		case !s.Played:
			what.Text = "faults only"
		}
		t.Row(v.Mutant.Name, what, number.Count(s.FaultsBefore), number.Count(s.Faults),
			number.Count(s.OpsBefore), number.Count(s.Ops), number.Count(s.Runs),
			number.Seconds(s.Took))
		faults, ops, took = append(faults, s.Faults), append(ops, s.Ops), append(took, s.Took)
	}
	if len(faults) == 0 {
		return
	}
	fmt.Fprintln(out)
	t.Print(out)
	fmt.Fprintf(out, "\nshrunk %s; median: %s, %s, %s\n", number.Plural(len(faults), "failure"),
		number.Plural(median(faults), "fault"), number.Plural(median(ops), "operation"),
		number.Seconds(median(took)))
}

// median returns the upper median.
func median[T int | time.Duration](all []T) T {
	all = slices.Sorted(slices.Values(all))
	return all[len(all)/2]
}
