package cli

import (
	"fmt"
	"slices"
	"time"

	"6.824/main/internal/number"
	"6.824/main/internal/screen"
	"6.824/main/internal/table"
)

// checkBudget returns an error unless the budget is positive.
func checkBudget(command string, budget time.Duration) error {
	if budget <= 0 {
		return fmt.Errorf("%s: -budget must be positive", command)
	}
	return nil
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
		faults = append(faults, s.Faults)
		ops = append(ops, s.Ops)
		took = append(took, s.Took)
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
