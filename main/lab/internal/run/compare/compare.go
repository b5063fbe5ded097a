// Package compare shows the performance of a student's code next to that of our two solutions: a
// small one for study, and the full reference implementation.
package compare

import (
	"fmt"
	"math"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/figure"
	"6.824/main/internal/number"
	"6.824/main/internal/screen"
	"6.824/main/internal/table"
)

// Counters holds the counters of one implementation, summed over all measured runs.
type Counters = map[string]int64

// A Result holds the measurements of the three implementations of a lab, on the same seeds.
type Result struct {
	Lab     Lab
	Student Counters // the student's code
	Small   Counters // our small solution
	Full    Counters // our reference implementation
}

// A figure is a performance metric, such as the time to elect a leader; lower is better. Its gap
// is the student's value divided by the value of the worse of our two solutions.
const (
	// largeGap is the smallest gap that is pointed out to the student. It is above 2, so that
	// twice our election timeout, or a second round of messages per command, is still acceptable.
	largeGap = 2.5
	// sameCauseFactor decides whether two large gaps have one cause. They do if the gap of a
	// dependent figure is at most this multiple of the gap of the figure that it depends on.
	sameCauseFactor = 1.5
)

// gap returns the gap in metric, or 0 if a measurement is missing.
func (r *Result) gap(metric figure.Figure) float64 {
	student, _ := metric.Mean(r.Student)
	small, _ := metric.Mean(r.Small)
	full, _ := metric.Mean(r.Full)
	if small == 0 || full == 0 {
		return 0
	}
	return student / max(small, full)
}

// Print prints a table with a row for each figure. Below it comes the usual cause of each large
// gap, wrapped to width.
func (r *Result) Print(out screen.Screen, width int) {
	figures := table.New(
		table.Column{Header: out.Say("mean; less is better")},
		table.Column{Header: out.Say("yours"), AlignRight: true},
		table.Column{Header: out.Say("our small"), AlignRight: true},
		table.Column{Header: out.Say("our full"), AlignRight: true},
	)
	var remarks []string
	for _, row := range r.Lab.rows {
		label := row.label.In(out.Words)
		student := table.Cell{Text: formatMean(out, row.figure, r.Student)}
		if gap := r.gap(row.figure); gap >= largeGap {
			student.Style = screen.Bold
			remarks = append(remarks, out.Say("%s: %s times the worse of ours. A usual cause: %s",
				label, formatNumber(gap), r.likelyCause(row)))
		}
		small := formatMean(out, row.figure, r.Small)
		full := formatMean(out, row.figure, r.Full)
		figures.AddRow(label, student, small, full)
	}
	figures.Print(out)

	if len(remarks) == 0 {
		remarks = append(remarks, out.Say(
			"No large gap: each of your figures is below %s times the worse of ours.",
			formatNumber(largeGap)))
	}
	fmt.Fprintln(out)
	for _, remark := range remarks {
		fmt.Fprintln(out, screen.Wrap(remark, width, "\n  "))
	}
}

// likelyCause explains a large gap in row. If the figure that row depends on has a similar gap,
// the explanation refers to that figure.
func (r *Result) likelyCause(row row) contract.Message {
	relatedGap := r.gap(row.dependsOn)
	if relatedGap >= largeGap && r.gap(row.figure) <= sameCauseFactor*relatedGap {
		return contract.Say("that of the gap in “%s”.", r.Lab.label(row.dependsOn))
	}
	return row.cause
}

// formatMean formats the mean of metric. Times are shown in milliseconds.
func formatMean(out screen.Screen, metric figure.Figure, counters Counters) string {
	mean, ok := metric.Mean(counters)
	sawNoWrites := metric == figure.Written && mean == 0
	if !ok || sawNoWrites {
		return out.Say("not seen")
	}
	switch metric {
	case figure.Messages, figure.Sent, figure.Written:
		return formatNumber(mean)
	default:
		return formatNumber(mean/float64(time.Millisecond)) + " ms"
	}
}

// formatNumber formats x with one decimal if it is below 10, and otherwise as a whole number.
func formatNumber(x float64) string {
	const roundsToTen = 9.95
	if x < roundsToTen {
		return fmt.Sprintf("%.1f", x)
	}
	return number.Count(int64(math.Round(x)))
}
