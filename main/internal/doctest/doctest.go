// Package doctest checks that output quoted in a Markdown file is what its command prints.
//
// A quote is part of a code block, indented or fenced. It follows the line with the command, which
// may begin with "$ " and end with a comment, and lasts until the next "$ " or the end of the
// block:
//
//	$ go run ./main/agreement -n 4    # a comment
//	…
//	raft  4  …  halts
//	…
//
// A line that is only "…" stands for any number of lines, and a "…" within a line for any part of
// that line. All the rest must match, from the first line of the output to the last. Blank lines
// and trailing spaces are ignored.
package doctest

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const ellipsis = "…"

// Check fails the test unless the file quotes the command's output, and all such quotes match.
func Check(t testing.TB, file, command, output string) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err == nil {
		err = check(string(text), command, output)
	}
	if err != nil {
		t.Errorf("%s: %v\n\n$ %s\n%s", file, err, command, output)
	}
}

func check(markdown, command, output string) error {
	all := quotes(markdown, command)
	if len(all) == 0 {
		return fmt.Errorf("no code block quotes the output of %q", command)
	}
	for _, quote := range all {
		if err := match(quote, split(output)); err != nil {
			return err
		}
	}
	return nil
}

type line struct {
	number int
	text   string
}

// split returns the lines that are not blank, without trailing spaces.
func split(text string) (lines []line) {
	for i, s := range strings.Split(text, "\n") {
		if s = strings.TrimRight(s, " \t\r"); s != "" {
			lines = append(lines, line{i + 1, s})
		}
	}
	return lines
}

// quotes returns the quotes of a command's output that are more than an ellipsis.
func quotes(markdown, command string) (all [][]line) {
	prompt := regexp.MustCompile(`^(\s*)(?:\$ )?` + regexp.QuoteMeta(command) + `(?:\s+#.*)?$`)
	isFence := func(l line) bool { return strings.HasPrefix(strings.TrimSpace(l.text), "```") }
	lines, fenced := split(markdown), false
	for i, l := range lines {
		if isFence(l) {
			fenced = !fenced
		}
		m := prompt.FindStringSubmatch(l.text)
		if m == nil || m[1] == "" && !fenced {
			continue
		}
		var quote []line
		for _, next := range lines[i+1:] {
			text, indented := strings.CutPrefix(next.text, m[1])
			if !indented || isFence(next) || strings.HasPrefix(text, "$ ") {
				break
			}
			quote = append(quote, line{next.number, text})
		}
		if slices.ContainsFunc(quote, func(l line) bool { return !l.elides() }) {
			all = append(all, quote)
		}
	}
	return all
}

func (l line) elides() bool { return strings.TrimSpace(l.text) == ellipsis }

// match returns an error that names the first line of the quote that does not fit the output.
func match(quote, output []line) error {
	ends := []int{0} // the numbers of output lines that the quote so far can stand for, ascending
	for _, l := range quote {
		var next []int
		if l.elides() {
			for i := ends[0]; i <= len(output); i++ {
				next = append(next, i)
			}
		} else {
			pattern, err := regexp.Compile(
				"^" + strings.ReplaceAll(regexp.QuoteMeta(l.text), ellipsis, ".*") + "$")
			if err != nil {
				return fmt.Errorf("line %d: %w", l.number, err)
			}
			for _, i := range ends {
				if i < len(output) && pattern.MatchString(output[i].text) {
					next = append(next, i+1)
				}
			}
		}
		if ends = next; len(ends) == 0 {
			return fmt.Errorf("line %d: the command does not print %q here", l.number, l.text)
		}
	}
	if end := slices.Max(ends); end < len(output) {
		return fmt.Errorf("line %d: the quote ends without %q, but the output goes on with %q",
			quote[len(quote)-1].number, ellipsis, output[end].text)
	}
	return nil
}
