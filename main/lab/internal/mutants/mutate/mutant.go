// Package mutate generates mutants of Go code. A mutant is a small change that probably adds a
// bug, and that a good test suite should therefore detect. The changes follow fixed rules, the
// [Operators], which avoids a bias toward bugs that a suite is known to find.
//
// No change adds a line or leaves an identifier unused. So mutants compile, and failure reports
// show the line numbers of the original code.
package mutate

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"fmt"
	"go/token"
	"path/filepath"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/build/edit"
)

// A Mutant is one change to one function.
type Mutant struct {
	// Name has the form file/function/operator/number, as in "raft.go/Raft.Start/compare/2". Edits
	// to other functions do not affect it.
	Name     string
	Operator string // one of [Operators]
	Change   string // short description, such as "drops the call"
	Line     int

	fn       *function
	edits    []edit.Edit
	probePos token.Pos // where to insert the call that records coverage of the change
}

// All mutants are split at random into a tuning set and a held-out test set. Suites are improved
// using only the undetected mutants of the tuning set, so that the test set remains an unbiased
// measure.
const (
	TuningSet = "tune"
	TestSet   = "test"
)

// Subset returns the set that the mutant belongs to, [TuningSet] or [TestSet].
func (m *Mutant) Subset() string {
	if m.nameHash()[0]%2 == 0 {
		return TuningSet
	}
	return TestSet
}

func (m *Mutant) nameHash() []byte {
	sum := sha256.Sum256([]byte(m.Name))
	return sum[:]
}

// Shuffle puts mutants into a pseudo-random order that is always the same, so that any prefix is a
// reproducible sample.
func Shuffle(mutants []*Mutant) {
	// The first byte of the hash is skipped, because it determines the mutant's set.
	slices.SortFunc(mutants, func(a, b *Mutant) int {
		return bytes.Compare(a.nameHash()[1:], b.nameHash()[1:])
	})
}

// Compare orders mutants by file, line and name.
func Compare(a, b *Mutant) int {
	return cmp.Or(
		cmp.Compare(a.fn.relativePath, b.fn.relativePath),
		cmp.Compare(a.Line, b.Line),
		cmp.Compare(a.Name, b.Name),
	)
}

// Source returns the original text of the mutated line.
func (m *Mutant) Source() string { return strings.TrimSpace(m.fn.originalLines[m.Line-1]) }

// Diff returns the mutant as a patch file, in the format that package mutants loads. The path in
// the patch is relative to root.
func (m *Mutant) Diff(root string) string {
	const contextLines = 3

	path, err := filepath.Rel(root, m.fn.originalPath)
	if err != nil {
		path = m.fn.originalPath
	}
	path = filepath.ToSlash(path)

	original := m.fn.originalLines
	mutated, firstChanged, lastChanged := m.mutatedLines()
	start := max(0, firstChanged-contextLines)
	end := min(len(mutated), lastChanged+1+contextLines)
	lineRange := fmt.Sprintf("%d,%d", start+1, end-start)

	var diff strings.Builder
	fmt.Fprintf(&diff, "Name: %s\nBreaks: %s\n", m.Name, m.Change)
	fmt.Fprintf(&diff, "--- a/%s\n+++ b/%s\n", path, path)
	fmt.Fprintf(&diff, "@@ -%s +%s @@\n", lineRange, lineRange)
	for i := start; i < end; i++ {
		if mutated[i] == original[i] {
			fmt.Fprintf(&diff, " %s\n", original[i])
		} else {
			fmt.Fprintf(&diff, "-%s\n+%s\n", original[i], mutated[i])
		}
	}
	return diff.String()
}

// mutatedLines applies the change to the lines of the original source file. It also returns the
// indexes of the first and the last changed line.
func (m *Mutant) mutatedLines() (lines []string, first, last int) {
	lines = slices.Clone(m.fn.originalLines)
	first = len(lines)
	// Going backward keeps the columns of the remaining edits valid.
	for _, change := range slices.Backward(edit.Sorted(m.edits)) {
		i, start := m.fn.originalPosition(change.At)
		end := min(start+change.Length, len(lines[i]))
		lines[i] = lines[i][:start] + change.Text + lines[i][end:]
		first = min(first, i)
		last = max(last, i)
	}
	return lines, first, last
}

// QuotedIn reports whether quotes, the source excerpts in a failure report, include a line of the
// mutated function.
func (m *Mutant) QuotedIn(quotes []contract.Quote) bool {
	for _, quote := range quotes {
		for _, quoted := range quote.Lines {
			line := sourceLine{file: quoted.File, number: quoted.Line}
			if quoted.Func == m.fn.decl.Name.Name && m.fn.containsLine(line) {
				return true
			}
		}
	}
	return false
}
