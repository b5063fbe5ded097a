// Package table prints tables with aligned columns that fit the terminal.
package table

import (
	"fmt"
	"slices"
	"strings"

	"6.824/main/internal/screen"
)

// Column describes a column.
type Column struct {
	Header     string
	AlignRight bool // aligned to the right, for numbers
	// MinWidth is the width to which the column may shrink in a narrow terminal. 0 means never.
	MinWidth int
	Optional bool // omitted if the terminal is still too narrow, beginning with the last column
}

// Cell is a text with a style.
type Cell struct {
	Text  string
	Style screen.Style
}

// Table collects rows.
type Table struct {
	columns []Column
	rows    [][]Cell
}

// New returns an empty table.
func New(columns ...Column) *Table { return &Table{columns: columns} }

// AddRow adds a row. A cell is a [Cell], or a value to print as plain text. Missing cells are
// empty.
func (t *Table) AddRow(cells ...any) {
	row := make([]Cell, len(t.columns))
	for i, cell := range cells[:min(len(cells), len(row))] {
		switch c := cell.(type) {
		case Cell:
			row[i] = c
		default:
			row[i].Text = fmt.Sprint(c)
		}
	}
	t.rows = append(t.rows, row)
}

// gap separates columns.
const gap = "  "

// Print prints the table.
func (t *Table) Print(s screen.Screen) {
	t = t.fitting(s.Width())
	widths := t.widths(s.Width())
	head := make([]Cell, len(t.columns))
	for i, c := range t.columns {
		head[i] = Cell{c.Header, screen.Faint}
	}
	t.line(s, widths, head)
	for _, row := range t.rows {
		t.line(s, widths, row)
	}
}

// fitting returns the table without the spare columns that don't fit.
func (t *Table) fitting(limit int) *Table {
	for i := len(t.columns) - 1; limit > 0 && i >= 0; i-- {
		total := (len(t.columns) - 1) * len(gap)
		for _, w := range t.widths(limit) {
			total += w
		}
		if total <= limit {
			break
		}
		if t.columns[i].Optional {
			t = t.without(i)
		}
	}
	return t
}

func (t *Table) without(i int) *Table {
	less := New(slices.Delete(slices.Clone(t.columns), i, i+1)...)
	for _, row := range t.rows {
		less.rows = append(less.rows, slices.Delete(slices.Clone(row), i, i+1))
	}
	return less
}

func (t *Table) line(s screen.Screen, widths []int, row []Cell) {
	var b strings.Builder
	space := ""
	for i, cell := range row {
		text := screen.Truncate(cell.Text, widths[i])
		pad := strings.Repeat(" ", widths[i]-screen.Columns(text))
		painted := s.Paint(cell.Style, text)
		if t.columns[i].AlignRight {
			painted, pad = pad+painted, ""
		}
		b.WriteString(space + painted)
		space = pad + gap
	}
	fmt.Fprintln(s, strings.TrimRight(b.String(), " "))
}

// widths returns the widths of the columns, so that the table is at most limit wide if possible; 0
// means no limit.
func (t *Table) widths(limit int) []int {
	widths := make([]int, len(t.columns))
	total := (len(widths) - 1) * len(gap)
	for i, c := range t.columns {
		widths[i] = screen.Columns(c.Header)
		for _, row := range t.rows {
			widths[i] = max(widths[i], screen.Columns(row[i].Text))
		}
		total += widths[i]
	}
	for ; limit > 0 && total > limit; total-- { // shrink the widest column that may shrink
		widest := -1
		for i, c := range t.columns {
			if c.MinWidth > 0 && widths[i] > c.MinWidth &&
				(widest < 0 || widths[i] > widths[widest]) {
				widest = i
			}
		}
		if widest < 0 {
			break
		}
		widths[widest]--
	}
	return widths
}
