package cli

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"6.824/main/internal/screen"
	"6.824/main/lab/internal/explain/report"
)

var (
	// longOutputFlag matches the flags that ask for more than one screen.
	longOutputFlag = regexp.MustCompile(`^--?(v|hints|debug|compare)(=|$)`)
	// reportField matches a field of a report with its continuation rows, and captures the label.
	reportField = regexp.MustCompile(`(?m)^  (\w+) .*\n(?: {10}.*\n)*`)
	// optionalField matches a field that a report shows only if it has rows to spare.
	optionalField = regexp.MustCompile(`\n  paper `)
	// beforeReport matches the output up to the title of the report, which no table may precede.
	beforeReport = regexp.MustCompile(`^(\S.*\n)*?FAIL .*\n( {5}.*\n)*  \w`)
)

// checkRedScreen checks the order and the height of what a failed run or replay has printed.
// [labIn] calls it for every failed command of every test.
func checkRedScreen(t *testing.T, args []string, out string) {
	t.Helper()
	isRun := len(args) > 0 && (args[0] == "run" || args[0] == "replay")
	hasReport := strings.Contains(out, "\n  check ") && strings.Contains(out, "\n  again ")
	if !isRun || !hasReport || slices.ContainsFunc(args, longOutputFlag.MatchString) {
		return
	}
	assert.Regexp(t, beforeReport, out, "the report comes first")
	assert.Equal(t, 1, strings.Count(out, "\n  check "), "there is one report:\n%s", out)

	// A report never shortens stalls, locks, deadlocks and races, since a part of them would be
	// useless. The fields "then" and "later" may be about a second bug.
	uncounted := []string{"stall", "locks", "then", "later"}
	if strings.Contains(out, "deadlock\n") || strings.Contains(out, "data race") {
		uncounted = append(uncounted, "what")
	}

	order := []string{"check", "what", "code", "story", "again"}
	var positions []int
	pipe := screen.Plain(nil)
	rows := report.CountRows(pipe, out)
	for _, field := range reportField.FindAllStringSubmatch(out, -1) {
		text, label := field[0], field[1]
		if i := slices.Index(order, label); i >= 0 {
			positions = append(positions, i)
		}
		if slices.Contains(uncounted, label) {
			rows -= report.CountRows(pipe, text)
		}
	}
	assert.IsNonDecreasing(t, positions, "the order is %v:\n%s", order, out)
	maxRows := 35
	if optionalField.MatchString(out) {
		maxRows = 25
	}
	assert.LessOrEqual(t, rows, maxRows, "too many rows:\n%s", out)
}
