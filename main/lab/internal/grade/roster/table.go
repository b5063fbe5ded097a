package roster

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/simplifiedchinese"

	"6.824/labrpc/labtest/textfile"
	"6.824/main/lab/internal/grade/handin"
)

const maxBytes = 64 << 20

// A row is a record of a table that is not blank.
type row struct {
	line  int
	cells []string // without spaces around them, and without what marks them as text
	given []string // as the file has them
}

// cell returns a cell, "" if the row is shorter or the column is -1.
func (r row) cell(column int) string {
	if column < 0 || column >= len(r.cells) {
		return ""
	}
	return r.cells[column]
}

// asGiven is [row.cell] for a cell as the file has it.
func (r row) asGiven(column int) string { return row{cells: r.given}.cell(column) }

// readText returns the text of a file in any encoding in which Excel saves tables.
func readText(path string) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(textfile.Decode(f), maxBytes+1))
	switch {
	case err != nil:
		return "", err
	case len(data) > maxBytes:
		return "", fmt.Errorf("it has more than %d MB", maxBytes>>20)
	case textfile.Binary(data) != "" || bytes.IndexByte(data, 0) >= 0:
		return "", errors.New("it is not text; save it as CSV")
	case !utf8.Valid(data):
		data = fromLegacy(data)
	}
	return strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(string(data)), nil
}

// fromLegacy decodes GBK or Windows-1252.
func fromLegacy(data []byte) []byte {
	var page encoding.Encoding = charmap.Windows1252
	if handin.IsGBK(string(data)) {
		page = simplifiedchinese.GB18030
	}
	text, _ := page.NewDecoder().Bytes(data) // replaces what is invalid
	return text
}

// asText matches the ways to keep a number's leading zeros, and a whole number written as a float.
var asText = regexp.MustCompile(`^(?:'(\d+)|="(.*)"|(\d+)\.0)$`)

// split returns the rows of a table. It accepts a quote within a cell, as in Robert "Bob" Li, but
// no quote that is left open, which would swallow the rows after it.
func split(text string, separator rune) ([]row, error) {
	rows, err := splitQuoted(text, separator, false)
	if !errors.Is(err, csv.ErrBareQuote) {
		return rows, err
	}
	lenient, _ := splitQuoted(text, separator, true) // nothing is an error then
	spansLines := func(r row) bool { return strings.Contains(strings.Join(r.cells, ""), "\n") }
	if slices.ContainsFunc(lenient, spansLines) {
		return rows, err
	}
	return lenient, nil
}

func splitQuoted(text string, separator rune, lazily bool) (rows []row, err error) {
	reader := func(text string, trim bool) *csv.Reader {
		r := csv.NewReader(strings.NewReader(text))
		r.Comma = separator
		r.FieldsPerRecord = -1
		r.LazyQuotes = lazily
		r.TrimLeadingSpace = trim
		return r
	}
	for r := reader(text, separator != '\t'); ; {
		start := r.InputOffset()
		cells, err := r.Read()
		if err == io.EOF {
			return rows, nil
		} else if err != nil {
			return rows, err
		}
		// A space that begins a cell is part of it, unless a quoted cell follows one.
		given, err := reader(text[start:r.InputOffset()], false).Read()
		if err != nil || !slices.EqualFunc(given, cells, func(a, b string) bool {
			return strings.TrimSpace(a) == strings.TrimSpace(b)
		}) {
			given = slices.Clone(cells)
		}
		for i, cell := range cells {
			cells[i] = asText.ReplaceAllString(strings.TrimSpace(cell), "$1$2$3")
		}
		if line, _ := r.FieldPos(0); strings.Join(cells, "") != "" {
			rows = append(rows, row{line, cells, given})
		}
	}
}
