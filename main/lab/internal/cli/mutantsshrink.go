package cli

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"6.824/main/internal/number"
	"6.824/main/internal/screen"
	"6.824/main/internal/table"
	"6.824/main/lab/internal/mutants"
)

// printShrinkStats prints the table for "lab mutants -shrink". It shows how many faults and client
// operations each mutant's failing run had before and after shrinking (test case minimization). It
// prints nothing if no failure was shrunk.
func printShrinkStats(out screen.Screen, verdicts []*mutants.Verdict) {
	stats := table.New(
		table.Column{Header: "shrunk", MinWidth: 16},
		table.Column{Header: "replays"},
		table.Column{Header: "faults", AlignRight: true},
		table.Column{Header: "to", AlignRight: true},
		table.Column{Header: "operations", AlignRight: true},
		table.Column{Header: "to", AlignRight: true},
		table.Column{Header: "runs", AlignRight: true},
		table.Column{Header: "time", AlignRight: true},
	)

	var faultCounts, operationCounts []int
	var durations []time.Duration
	for _, verdict := range verdicts {
		shrunk := verdict.Shrunk
		if shrunk == nil {
			continue
		}
		stats.AddRow(
			verdict.Mutant.Name, describeShrunkCase(verdict),
			number.Count(shrunk.FaultsBefore), number.Count(shrunk.Faults),
			number.Count(shrunk.OpsBefore), number.Count(shrunk.Ops),
			number.Count(shrunk.Runs), number.Seconds(shrunk.Took),
		)
		faultCounts = append(faultCounts, shrunk.Faults)
		operationCounts = append(operationCounts, shrunk.Ops)
		durations = append(durations, shrunk.Took)
	}
	if len(durations) == 0 {
		return
	}

	fmt.Fprintln(out)
	stats.Print(out)
	fmt.Fprintf(out, "\nshrunk %s; median: %s, %s, %s\n",
		number.Plural(len(durations), "failure"),
		number.Plural(median(faultCounts), "fault"),
		number.Plural(median(operationCounts), "operation"),
		number.Seconds(median(durations)))
}

// describeShrunkCase returns the cell for the column "replays". It says what the shrunk case
// records, or why the case cannot be trusted.
func describeShrunkCase(verdict *mutants.Verdict) table.Cell {
	switch {
	case verdict.ReferenceFails:
		return table.Cell{Text: "THE REFERENCE FAILS TOO", Style: screen.Bad}
	case verdict.ReplayDiffers:
		return table.Cell{Text: "runs differ"}
	case !verdict.Shrunk.Played:
		// The case stores no client operations; the scenario generates them again on replay.
		return table.Cell{Text: "faults only"}
	}
	return table.Cell{Text: "faults and operations"}
}

// median returns the upper median of values, which must not be empty.
func median[T cmp.Ordered](values []T) T {
	sorted := slices.Sorted(slices.Values(values))
	return sorted[len(sorted)/2]
}
