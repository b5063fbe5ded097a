package play

import "fmt"

// A Panel is a box on the page that shows a table, a chart, or both.
type Panel struct {
	Title   *Text    `json:"title,omitempty"`
	Note    *Text    `json:"note,omitempty"`
	Columns []*Text  `json:"columns,omitempty"`
	Rows    [][]Cell `json:"rows,omitempty"`
	Chart   *Chart   `json:"chart,omitempty"`
}

// A Cell is a cell of a table. Either Literal or Text is set.
type Cell struct {
	Literal string `json:"text,omitempty"` // content that is shown as is
	*Text          // content that is translated
	Tone    Tone   `json:"tone,omitempty"` // ToneGood, ToneBad, or "" for no color
}

// A Chart is a line chart.
type Chart struct {
	XLabel *Text    `json:"x"`
	YLabel *Text    `json:"y"`
	Series []Series `json:"series"`
}

// A Series is one line of a chart. Each point is a pair of x and y.
type Series struct {
	Name   *Text        `json:"name"`
	Points [][2]float64 `json:"points"`
}

// NewTable returns a panel with an empty table. Its title, note and column headers are the
// localized texts with the keys keyPrefix+".title", keyPrefix+".note" and keyPrefix+"."+column.
func NewTable(keyPrefix string, columns ...string) Panel {
	panel := Panel{Title: NewText(keyPrefix + ".title"), Note: NewText(keyPrefix + ".note")}
	for _, column := range columns {
		panel.Columns = append(panel.Columns, NewText(keyPrefix+"."+column))
	}
	return panel
}

// LiteralCells returns an untranslated cell for each value.
func LiteralCells(values ...any) []Cell {
	var cells []Cell
	for _, value := range values {
		cells = append(cells, Cell{Literal: fmt.Sprint(value)})
	}
	return cells
}
