package report

import (
	"encoding/csv"
	"fmt"
	"io"
	"strconv"

	"6.824/main/agreement/internal/trial"
	"6.824/main/internal/screen"
	"6.824/main/internal/table"
)

// A Report shows some columns of results in a language.
type Report struct {
	Language
	Columns []Column
	Seeds   int // per experiment
	Results []trial.Result
	Runs    []Run // for the page
}

// Print prints a table for each part of the columns, with a row for each protocol and number of
// replicas, and below it what the columns mean.
func (r Report) Print(s screen.Screen) {
	for part, title := range parts {
		if some := of(part, r.Columns); len(some) > 0 {
			fmt.Fprintln(s, s.Paint(screen.Bold, r.in(title)))
			r.printColumns(s, some)
			fmt.Fprintln(s)
		}
	}
	if odds := r.odds(); odds != nil {
		fmt.Fprintln(s, s.Paint(screen.Bold, r.in(oddsTitle)))
		odds.Print(s)
		fmt.Fprintln(s, "\n"+fold(s, r.in(oddsAbout))+"\n")
	}
	fmt.Fprintln(s, fold(s, r.in(protocolsNote)))
	for _, note := range notes {
		fmt.Fprintln(s, fold(s, r.in(note)))
	}
}

func (r Report) printColumns(s screen.Screen, columns []Column) {
	heads := []table.Column{{Header: r.in(text{"protocol", "协议"})},
		{Header: "n", AlignRight: true}}
	for _, c := range columns {
		heads = append(heads, table.Column{Header: r.in(c.head), AlignRight: true})
	}
	t := table.New(heads...)
	last := ""
	for _, result := range r.Results {
		row := []any{"", result.N}
		if result.Protocol != last {
			row[0] = table.Cell{Text: result.Protocol, Style: screen.Bold}
		}
		last = result.Protocol
		for _, c := range columns {
			row = append(row, c.cell(r.Language, result))
		}
		t.AddRow(row...)
	}
	t.Print(s)
	fmt.Fprintln(s)
	for _, c := range columns {
		fmt.Fprintln(s, fold(s, r.in(c.head)+": "+r.in(c.about)))
	}
}

// CSV writes one line per protocol and number of replicas.
func (r Report) CSV(w io.Writer) error {
	out := csv.NewWriter(w)
	head := []string{"protocol", "n"}
	for _, c := range r.Columns {
		head = append(head, c.name)
	}
	lines := [][]string{head}
	for _, result := range r.Results {
		line := []string{result.Protocol, strconv.Itoa(result.N)}
		for _, c := range r.Columns {
			value := ""
			if c.has(result) {
				value = strconv.FormatFloat(c.value(result), 'g', -1, 64)
			}
			line = append(line, value)
		}
		lines = append(lines, line)
	}
	return out.WriteAll(lines)
}
