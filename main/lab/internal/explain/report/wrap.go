package report

import (
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/screen"
)

// Width is the terminal width, in columns, for which reports are laid out.
const Width = 100

// textWidth is the number of columns that remain for a field's text, to the right of its label.
const textWidth = Width - contract.Margin

// CountRows returns the number of rows that text occupies on a terminal with [Width] columns.
func CountRows(text string) int {
	rows := 0
	for line := range strings.Lines(text) {
		columns := screen.Columns(strings.TrimSuffix(line, "\n"))
		rows += max(1, (columns+Width-1)/Width)
	}
	return rows
}

// wrapLine breaks line into rows of at most width columns. A very long line, such as the dump of a
// large value, is truncated first.
func wrapLine(line string, width int) string {
	const maxRows = 8 // enough for a few sentences
	line = screen.Truncate(line, maxRows*width)

	var rows []string
	for row := range strings.SplitSeq(screen.Wrap(line, width, "\n"), "\n") {
		rows = append(rows, splitLongWord(row, width)...)
	}
	return strings.Join(rows, "\n")
}

// splitLongWord splits a word into chunks of at most width columns. A source position such as
// "raft.go:42" is never split, so that the user can copy it.
func splitLongWord(word string, width int) []string {
	var chunks []string
	for screen.Columns(word) > width && !strings.Contains(word, ".go:") {
		// Truncate cuts by display width, and appends an ellipsis that is not wanted here.
		chunk := strings.TrimSuffix(screen.Truncate(word, width), "…")
		rest, ok := strings.CutPrefix(word, chunk)
		if !ok || chunk == "" {
			break
		}
		chunks = append(chunks, chunk)
		word = rest
	}
	return append(chunks, word)
}
