// Package mutate makes mechanical mutants of Go code: small changes that follow fixed rules, so
// that nobody chooses them. The rules are in the file operators.go. No change adds a line or leaves
// a name unused, so a mutant compiles, and reports on it have the author's line numbers.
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

// Mutant is one change to a function.
type Mutant struct {
	Name     string // file/function/operator/ordinal; changes to other functions don't affect it
	Operator string // one of [Operators]
	Change   string // in a few words
	Line     int

	fn      *function
	edits   []edit.Edit
	reached token.Pos // where the statement with the change begins
}

// The halves into which the names divide all mutants. Whoever improves a suite looks at the
// survivors of the first only, so that the second stays a fair measure.
const (
	Tune = "tune"
	Test = "test"
)

// Half returns [Tune] or [Test].
func (m *Mutant) Half() string { return [...]string{Tune, Test}[m.hash()[0]%2] }

func (m *Mutant) hash() []byte {
	sum := sha256.Sum256([]byte(m.Name))
	return sum[:]
}

// Shuffle sorts mutants by the hashes of their names, so that the first n are a random sample, and
// always the same one.
func Shuffle(all []*Mutant) {
	slices.SortFunc(all,
		func(a, b *Mutant) int { return bytes.Compare(a.hash()[1:], b.hash()[1:]) })
}

// Compare orders mutants by their places in the source.
func Compare(a, b *Mutant) int {
	return cmp.Or(cmp.Compare(a.fn.name, b.fn.name), cmp.Compare(a.Line, b.Line),
		cmp.Compare(a.Name, b.Name))
}

// Source returns the changed line as its author wrote it.
func (m *Mutant) Source() string { return strings.TrimSpace(m.fn.lines[m.Line-1]) }

// Diff returns the mutant as a patch for the directory root, in the format of a suite's mutants.
func (m *Mutant) Diff(root string) string {
	f := m.fn.file
	changed := slices.Clone(f.lines)
	first := len(changed)
	last := 0
	for _, e := range slices.Backward(edit.Sorted(m.edits)) {
		line, column := f.locate(e.At)
		changed[line] = changed[line][:column] + e.Text +
			changed[line][min(column+e.Length, len(changed[line])):]
		first = min(first, line)
		last = max(last, line)
	}
	name, err := filepath.Rel(root, f.original)
	if err != nil {
		name = f.original
	}
	const context = 3
	from := max(0, first-context)
	to := min(len(changed), last+1+context)
	text := fmt.Sprintf("Name: %s\nBreaks: %s\n--- a/%s\n+++ b/%[3]s\n@@ -%d,%d +%[4]d,%[5]d @@\n",
		m.Name, m.Change, filepath.ToSlash(name), from+1, to-from)
	for i := from; i < to; i++ {
		if changed[i] == f.lines[i] {
			text += " " + f.lines[i] + "\n"
		} else {
			text += "-" + f.lines[i] + "\n+" + changed[i] + "\n"
		}
	}
	return text
}

// QuotedIn reports whether one of a report's quotes has a line of the changed function.
func (m *Mutant) QuotedIn(code []contract.Quote) bool {
	return slices.ContainsFunc(code, func(q contract.Quote) bool {
		return slices.ContainsFunc(q.Lines, func(l contract.SourceLine) bool {
			return l.Func == m.fn.decl.Name.Name && m.fn.has("", l.File, l.Line)
		})
	})
}
