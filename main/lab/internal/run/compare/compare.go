// Package compare puts the figures of a learner's code beside those of our two solutions.
package compare

import (
	"fmt"
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/figure"
	"6.824/main/internal/number"
	"6.824/main/internal/screen"
	"6.824/main/internal/table"
)

// Counters are the sums over the measuring runs of one implementation.
type Counters = map[string]int64

// A Result has the measurements of the three implementations of a lab, on the same seeds.
type Result struct {
	Lab                Lab
	Yours, Small, Full Counters
}

// largeGap is how many times the worse of our two figures is a large gap. It is above 2, so that
// twice our election timeouts, or a second round of messages for each command, get no remark.
const largeGap = 2.5

// alike is how many times another gap a gap may be, to be put down to the same cause.
const alike = 1.5

// gap returns the learner's figure as a multiple of the worse of ours, 0 if one is missing.
func (r *Result) gap(f figure.Figure) float64 {
	yours, _ := f.Mean(r.Yours)
	small, _ := f.Mean(r.Small)
	full, _ := f.Mean(r.Full)
	if small == 0 || full == 0 {
		return 0
	}
	return yours / max(small, full)
}

// Print prints a row for each figure, and below them the usual cause of each large gap.
func (r *Result) Print(out screen.Screen, width int) {
	t := table.New(table.Column{Head: out.Say("mean; less is better")},
		table.Column{Head: out.Say("yours"), Right: true},
		table.Column{Head: out.Say("our small"), Right: true},
		table.Column{Head: out.Say("our full"), Right: true})
	var causes []string
	for _, row := range r.Lab.rows {
		label := row.label.In(out.Words)
		yours := table.Cell{Text: format(out, row.figure, r.Yours)}
		if gap := r.gap(row.figure); gap >= largeGap {
			cause := row.cause
			if other := r.gap(row.follows); other >= largeGap && gap <= alike*other {
				cause = contract.Say("that of the gap in “%s”.", r.Lab.label(row.follows))
			}
			yours.Style = screen.Bold
			causes = append(causes, out.Say("%s: %s times the worse of ours. A usual cause: %s",
				label, rounded(gap), cause))
		}
		t.Row(label, yours, format(out, row.figure, r.Small), format(out, row.figure, r.Full))
	}
	t.Print(out)
	if causes == nil {
		causes = []string{out.Say("No large gap: each of your figures is below %s times the "+
			"worse of ours.", rounded(largeGap))}
	}
	fmt.Fprintln(out)
	for _, line := range causes {
		fmt.Fprintln(out, screen.Wrap(line, width, "\n  "))
	}
}

// format returns a figure with its unit.
func format(out screen.Screen, f figure.Figure, c Counters) string {
	mean, ok := f.Mean(c)
	switch {
	case !ok, f == figure.Written && mean == 0:
		return out.Say("not seen")
	case f == figure.Messages, f == figure.Sent, f == figure.Written:
		return rounded(mean)
	}
	return rounded(mean/float64(time.Millisecond)) + " ms"
}

// rounded has a decimal only for a small number.
func rounded(x float64) string {
	if x < 9.95 {
		return fmt.Sprintf("%.1f", x)
	}
	return number.Count(int64(x + 0.5))
}

// Names lists the labs that have a comparison.
func Names() string {
	var names []string
	for _, l := range labs {
		names = append(names, l.Name)
	}
	return strings.Join(names, ", ")
}
