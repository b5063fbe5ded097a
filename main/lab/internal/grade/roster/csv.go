package roster

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/textfile"
	"6.824/main/internal/charset"
)

// This file reads CSV as spreadsheets write it, with their encodings and their escapes.

// maxFileBytes limits the size of a roster.
const maxFileBytes = 64 << 20

// readText returns the text of a file in UTF-8, with Unix line endings.
func readText(path string, encoding charset.Encoding) (string, error) {
	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer file.Close()
	data, err := io.ReadAll(io.LimitReader(file, maxFileBytes+1))
	switch {
	case err != nil:
		return "", err
	case len(data) > maxFileBytes:
		return "", fmt.Errorf("it has more than %d MB", maxFileBytes>>20)
	case textfile.Binary(data) != "":
		return "", errors.New("it is not text; save it as CSV")
	}
	text, err := encoding.Of(data).Decode(string(data))
	if err != nil {
		return "", fmt.Errorf("%w; save it as CSV in UTF-8, or name its encoding, as in "+
			"-roster-encoding gbk for a Chinese Windows, or windows-1252 for a Western one", err)
	}
	text = strings.TrimPrefix(text, "\uFEFF")
	return strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text), nil
}

// parseRows parses text as CSV. It tolerates quotes inside a cell, as in Robert "Bob" Li, but not
// an unclosed quote, which would swallow the following rows. After a syntax error, it also returns
// the rows before the error.
func parseRows(text string, separator rune) ([]row, error) {
	strict := dialect{separator: separator}
	rows, err := strict.parse(text)
	if !errors.Is(err, csv.ErrBareQuote) {
		return rows, err
	}

	lenient := dialect{separator: separator, lazyQuotes: true}
	lenientRows, _ := lenient.parse(text) // Every text is valid with lazy quotes.
	spansLines := func(r row) bool { return strings.Contains(strings.Join(r.cells, ""), "\n") }
	if slices.ContainsFunc(lenientRows, spansLines) {
		return rows, err
	}
	return lenientRows, nil
}

// A dialect is a variant of the CSV syntax.
type dialect struct {
	separator  rune
	lazyQuotes bool // see [csv.Reader.LazyQuotes]
}

func (d dialect) newReader(text string) *csv.Reader {
	reader := csv.NewReader(strings.NewReader(text))
	reader.Comma = d.separator
	reader.LazyQuotes = d.lazyQuotes
	reader.FieldsPerRecord = -1 // Rows may differ in length.
	return reader
}

// escapedID matches the three forms that spreadsheets give to numeric IDs: '007, ="007" and 7.0.
// Each alternative captures the bare ID.
var escapedID = regexp.MustCompile(`^(?:'(\d+)|="(.*)"|(\d+)\.0)$`)

// parse returns the non-blank rows of text, up to the first syntax error.
func (d dialect) parse(text string) ([]row, error) {
	reader := d.newReader(text)
	reader.TrimLeadingSpace = d.separator != '\t' // Trimming tabs would drop empty cells.

	var rows []row
	for {
		start := reader.InputOffset()
		cells, err := reader.Read()
		if err == io.EOF {
			return rows, nil
		}
		if err != nil {
			return rows, err
		}

		rawCells := d.untrimmedCells(text[start:reader.InputOffset()], cells)
		for i, cell := range cells {
			cells[i] = escapedID.ReplaceAllString(strings.TrimSpace(cell), "$1$2$3")
		}
		if !allEmpty(cells) {
			line, _ := reader.FieldPos(0)
			rows = append(rows, row{line: line, cells: cells, rawCells: rawCells})
		}
	}
}

// untrimmedCells returns the cells of record with their leading spaces, given the same cells
// without them in trimmed. Parsing without trimming fails if a space precedes a quoted cell, as in
// `1, "Doe, Jane"`. The result is then a copy of trimmed.
func (d dialect) untrimmedCells(record string, trimmed []string) []string {
	equalExceptSpace := func(a, b string) bool {
		return strings.TrimSpace(a) == strings.TrimSpace(b)
	}
	cells, err := d.newReader(record).Read()
	if err != nil || !slices.EqualFunc(cells, trimmed, equalExceptSpace) {
		return slices.Clone(trimmed)
	}
	return cells
}
