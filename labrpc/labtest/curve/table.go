package curve

import (
	"encoding/csv"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"6.824/labrpc/labtest/contract"
)

// Table returns a heading, and a table with a row for each value and series. width says how many
// columns of the screen a text takes.
func (s Sweep) Table(width func(string) int) string {
	if s.columns() == nil {
		return contract.Say("%s: the suite reports no figures to draw a curve of",
			s.Series[0].Name).In(s.Words) + "\n"
	}
	rows := s.rows()
	widths := make([]int, len(rows[0]))
	for _, row := range rows {
		for i, cell := range row {
			widths[i] = max(widths[i], width(cell))
		}
	}
	var text strings.Builder
	text.WriteString(s.heading() + "\n")
	for _, row := range rows {
		for i, cell := range row {
			text.WriteString(strings.Repeat(" ", 2+widths[i]-width(cell)) + cell)
		}
		text.WriteString("\n")
	}
	return text.String()
}

// heading says what was varied, and what the numbers are.
func (s Sweep) heading() string {
	name := s.Variable
	if len(s.Series) == 1 {
		name = s.Series[0].Name + ", " + name
	}
	if runs := s.Series[0].runsWith(s.values()[0]); runs > 1 {
		return contract.Say("%s: the median of %d runs, and their range", name, runs).In(s.Words)
	}
	return contract.Say("%s: one run for each value", name).In(s.Words)
}

// rows returns the cells of the table, with its header.
func (s Sweep) rows() [][]string {
	columns := s.columns()
	header := []string{"X"}
	if len(s.Series) > 1 {
		header = append(header, "")
	}
	for _, c := range columns {
		header = append(header, c.title.In(s.Words))
	}
	rows := [][]string{header}
	for _, value := range s.values() {
		for _, series := range s.Series {
			row := []string{value}
			if len(s.Series) > 1 {
				row = append(row, series.Name)
			}
			for _, c := range columns {
				row = append(row, series.spreadOf(c, value).String())
			}
			rows = append(rows, row)
		}
	}
	return rows
}

// String returns a cell such as "4.4 (3.9–5.1)".
func (s spread) String() string {
	switch {
	case s.runs == 0:
		return "-"
	case s.low == s.high:
		return format(s.median)
	}
	return fmt.Sprintf("%s (%s–%s)", format(s.median), format(s.low), format(s.high))
}

func format(figure float64) string { return strconv.FormatFloat(figure, 'f', -1, 64) }

// WriteCSV writes the table in English, with three columns for each figure. The unit of the values
// is in the header, so that a spreadsheet reads them as numbers.
func (s Sweep) WriteCSV(w io.Writer) error {
	columns, values := s.columns(), s.values()
	_, unit := numberOf(values[len(values)-1])
	header := []string{"code", "setting", strings.TrimSpace("X " + unit), "runs"}
	for _, c := range columns {
		header = append(header, c.name, c.name+" min", c.name+" max")
	}
	rows := [][]string{header}
	for _, series := range s.Series {
		for _, value := range values {
			x, _ := numberOf(value)
			row := []string{series.Name, s.Variable, x, strconv.Itoa(series.runsWith(value))}
			for _, c := range columns {
				if of := series.spreadOf(c, value); of.runs > 0 {
					row = append(row, format(of.median), format(of.low), format(of.high))
				} else {
					row = append(row, "", "", "")
				}
			}
			rows = append(rows, row)
		}
	}
	return csv.NewWriter(w).WriteAll(rows)
}

// numberOf splits a value into its number and its unit. Times become milliseconds.
func numberOf(value string) (number, unit string) {
	if d, err := time.ParseDuration(value); err == nil && value != "0" {
		return format(float64(d) / float64(time.Millisecond)), "ms"
	}
	if number, isShare := strings.CutSuffix(value, "%"); isShare {
		return number, "%"
	}
	return value, ""
}
