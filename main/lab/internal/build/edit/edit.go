// Package edit changes the text of a parsed Go file. Unlike a printed syntax tree, the result
// keeps the author's layout, and so its line numbers.
package edit

import (
	"cmp"
	"go/ast"
	"go/token"
	"slices"
)

// An Edit replaces Length bytes at a position with a text.
type Edit struct {
	At     token.Pos
	Length int
	Text   string
}

// Insert returns the edit that inserts a text.
func Insert(at token.Pos, text string) Edit { return Edit{at, 0, text} }

// Replace returns the edit that replaces a number of bytes with a text.
func Replace(at token.Pos, length int, text string) Edit { return Edit{at, length, text} }

// Apply returns the text of a file with edits. Those at one position keep their order.
func Apply(edits []Edit, file *ast.File, text []byte) []byte {
	return Between(edits, file, text, file.FileStart, file.FileEnd)
}

// Between is [Apply] for the text between two positions.
func Between(edits []Edit, file *ast.File, text []byte, from, to token.Pos) (out []byte) {
	begin := from
	for _, e := range Sorted(edits) {
		if e.At >= begin && e.At <= to {
			out = append(append(out, text[from-file.FileStart:e.At-file.FileStart]...), e.Text...)
			from = e.At + token.Pos(e.Length)
		}
	}
	return append(out, text[from-file.FileStart:to-file.FileStart]...)
}

// Sorted returns edits in the order in which they apply.
func Sorted(edits []Edit) []Edit {
	return slices.SortedStableFunc(slices.Values(edits),
		func(a, b Edit) int { return cmp.Compare(a.At, b.At) })
}
