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

	SmallDir, FullDir string // where the source of our two solutions is
}

// A figure is a performance metric, such as the time to elect a leader; lower is better. Its gap
// is the student's value divided by the value of one of our two solutions.
const (
	// largeGap is the smallest gap to the better solution that gets an exercise.
	largeGap = 1.5
	// suspectGap is the smallest gap to the worse solution that suggests a mistake. It is above 2,
	// so that twice our election timeout, or a second round of messages, is still acceptable.
	suspectGap = 2.5
	// sameCauseFactor decides whether two large gaps have one cause. They do if the gap of a
	// dependent figure is at most this multiple of the gap of the figure that it depends on.
	sameCauseFactor = 1.5
)

// gaps returns the gaps in metric to the better and to the worse solution, or zeros if a
// measurement is missing.
func (r *Result) gaps(metric figure.Figure) (toBetter, toWorse float64) {
	student, _ := metric.Mean(r.Student)
	small, _ := metric.Mean(r.Small)
	full, _ := metric.Mean(r.Full)
	if small == 0 || full == 0 {
		return 0, 0
	}
	return student / min(small, full), student / max(small, full)
}

// Print prints a table with a row for each figure. Below it come an exercise for each large gap,
// wrapped to width, and the places of our solutions.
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
		if gap, _ := r.gaps(row.figure); gap >= largeGap {
			student.Style = screen.Bold
			remarks = append(remarks, out.Say("%s: %s times the better of ours. %s",
				label, formatNumber(gap), r.advice(row)))
		}
		small := formatMean(out, row.figure, r.Small)
		full := formatMean(out, row.figure, r.Full)
		figures.AddRow(label, student, small, full)
	}
	figures.Print(out)

	if len(remarks) == 0 {
		remarks = append(remarks, out.Say(
			"No large gap: each of your figures is below %s times the better of ours.",
			formatNumber(largeGap)))
	}
	fmt.Fprintln(out)
	for _, remark := range remarks {
		fmt.Fprintln(out, screen.Wrap(remark, width, "\n  "))
	}
	fmt.Fprintln(out)
	fmt.Fprintln(out, out.Say("Our small solution: %s", r.SmallDir))
	fmt.Fprintln(out, out.Say("Our full solution:  %s", r.FullDir))
}

// advice says what to do about a large gap in row. If the figure that row depends on has a similar
// gap, the advice refers to that figure.
func (r *Result) advice(row row) contract.Message {
	gap, toWorse := r.gaps(row.figure)
	relatedGap, _ := r.gaps(row.dependsOn)
	switch {
	case relatedGap >= largeGap && gap <= sameCauseFactor*relatedGap:
		return contract.Say("It usually closes with the gap in “%s”.", r.Lab.label(row.dependsOn))
	case toWorse >= suspectGap:
		return contract.Say("A usual cause: %s Next exercise: %s", row.cause, row.technique)
	}
	return contract.Say("Next exercise: %s", row.technique)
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
