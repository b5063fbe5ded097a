package roster

import "strings"

// noColumn is the index of a column that the table does not have.
const noColumn = -1

// A row is a non-blank record of a CSV file.
type row struct {
	line     int      // line number at which the record begins
	cells    []string // trimmed values, without spreadsheet escapes like ="007"
	rawCells []string // values exactly as in the file, for writing them back
}

// cell returns the value in column, or "" if the row has no such column.
func (r row) cell(column int) string { return cellAt(r.cells, column) }

// rawCell is like [row.cell], but returns the value exactly as in the file.
func (r row) rawCell(column int) string { return cellAt(r.rawCells, column) }

func cellAt(cells []string, column int) string {
	if column < 0 || column >= len(cells) {
		return ""
	}
	return cells[column]
}

// columns treats r as a header row, and returns the indexes of the columns with any of the given
// headers. Cells are compared after [normalize], so headers must be in that form too. The result
// follows the order of headers.
func (r row) columns(headers ...string) []int {
	var columns []int
	for _, header := range headers {
		for i, cell := range r.cells {
			if normalize(cell) == header {
				columns = append(columns, i)
			}
		}
	}
	return columns
}

// column returns the first result of [row.columns], or [noColumn].
func (r row) column(headers ...string) int {
	columns := r.columns(headers...)
	if len(columns) == 0 {
		return noColumn
	}
	return columns[0]
}

// hasAny reports whether the row contains one of headers.
func (r row) hasAny(headers ...string) bool { return r.column(headers...) != noColumn }

// withCell returns a copy of the raw cells, padded or truncated to width cells, in which the given
// column is set to text.
func (r row) withCell(width, column int, text string) []string {
	cells := make([]string, width)
	copy(cells, r.rawCells)
	cells[column] = text
	return cells
}

// allEmpty reports whether every cell is "".
func allEmpty(cells []string) bool { return strings.Join(cells, "") == "" }
