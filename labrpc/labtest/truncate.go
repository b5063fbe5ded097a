package labtest

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
)

// Limits on the size of printed output.
const (
	maxFieldLines = 40  // lines per field of a report, such as a stack trace
	maxColumns    = 400 // characters per line
	maxLogLines   = 8   // lines per test's log; also the total of lines from package log
)

// truncate drops the end of a text that has too many lines, and the middle of each long line.
func truncate(text string) string {
	lines := slices.Collect(strings.Lines(text))
	excess := len(lines) - maxFieldLines
	// Replacing a single line with a one-line notice would save nothing.
	if excess > 1 {
		notice := fmt.Sprintf("%*s(%d more lines)\n", contract.Margin, "", excess)
		lines = append(lines[:maxFieldLines], notice)
	}
	for i, line := range lines {
		runes := []rune(line)
		if len(runes) > maxColumns {
			lines[i] = string(runes[:maxColumns/2]) + "…" + string(runes[len(runes)-maxColumns/2:])
		}
	}
	return strings.Join(lines, "")
}

// logLinePattern matches the date with which package log begins a line, such as "2009/01/23 ".
var logLinePattern = regexp.MustCompile(`^\d{4}/\d\d/\d\d `)

// shortenTestOutput shortens the output of a test binary. It keeps the first maxLogLines lines of
// each test's log. A test's log is the indented text below a header such as "--- FAIL: TestX". The
// same limit applies to the lines written by the standard package log. Other output, such as a
// panic or a data race, keeps all its lines.
func shortenTestOutput(output string) string {
	var short strings.Builder
	writeLogLine := func(line string, number int) {
		if number <= maxLogLines {
			short.WriteString(truncate(line))
		} else if number == maxLogLines+1 {
			short.WriteString("        (-run or -v shows the rest)\n")
		}
	}

	var testLogLines, processLogLines int
	inTestLog := false
	for line := range strings.Lines(output) {
		isHeader := strings.HasPrefix(strings.TrimLeft(line, " "), "--- ")
		isIndented := strings.HasPrefix(line, " ")
		switch {
		case logLinePattern.MatchString(line):
			processLogLines++
			writeLogLine(line, processLogLines)
		case inTestLog && !isHeader && isIndented:
			testLogLines++
			writeLogLine(line, testLogLines)
		default:
			inTestLog = isHeader
			testLogLines = 0
			short.WriteString(truncate(line))
		}
	}
	return short.String()
}
