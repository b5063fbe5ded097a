package report

import (
	"regexp"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/screen"
)

// Width is the number of columns for which reports are laid out, unless the terminal is narrower.
const Width = 100

// WidthOf returns the number of columns for which a report on out is laid out.
func WidthOf(out screen.Screen) int {
	const minWidth = 60
	if out.Width == nil || out.Width() == 0 {
		return Width
	}
	return min(max(out.Width(), minWidth), Width)
}

// textWidth returns the number of columns for a field's text, to the right of its label.
func textWidth(out screen.Screen) int { return WidthOf(out) - contract.Margin }

// styleSequence matches the escape sequences of [screen.Screen.Paint], which take no room.
var styleSequence = regexp.MustCompile("\x1b\\[[0-9;]*m")

func withoutStyles(text string) string { return styleSequence.ReplaceAllString(text, "") }

// CountRows returns the number of rows that text occupies on out.
func CountRows(out screen.Screen, text string) int {
	width := WidthOf(out)
	rows := 0
	for line := range strings.Lines(text) {
		columns := screen.Columns(withoutStyles(strings.TrimSuffix(line, "\n")))
		rows += max(1, (columns+width-1)/width)
	}
	return rows
}

// wrapParagraph wraps a line that begins in the first column. Only its first word may be colored.
func wrapParagraph(out screen.Screen, line string) string {
	wrapped := wrapIndented(withoutStyles(line), WidthOf(out), "     ")
	firstWord, _, _ := strings.Cut(line, " ")
	return strings.Replace(wrapped, withoutStyles(firstWord), firstWord, 1)
}

// wrapIndented breaks line into rows of at most width columns, and indents all but the first.
func wrapIndented(line string, width int, indent string) string {
	return screen.Wrap(line, width, "\n"+indent)
}

// wrapLines applies [wrapLine] to each line of text.
func wrapLines(text string, width int) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		lines[i] = wrapLine(line, width)
	}
	return strings.Join(lines, "\n")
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
