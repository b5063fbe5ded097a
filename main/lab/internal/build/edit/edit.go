// Package edit changes the text of a parsed Go file. Unlike a printed syntax tree, the result
// keeps the author's layout, and therefore the original line numbers.
package edit

import (
	"cmp"
	"go/ast"
	"go/token"
	"slices"
)

// An Edit replaces Length bytes, starting at position At, with Text.
type Edit struct {
	At     token.Pos
	Length int
	Text   string
}

// Insert returns an edit that inserts text at the given position.
func Insert(at token.Pos, text string) Edit {
	return Edit{At: at, Text: text}
}

// Replace returns an edit that replaces length bytes at the given position with text.
func Replace(at token.Pos, length int, text string) Edit {
	return Edit{At: at, Length: length, Text: text}
}

// Apply returns a copy of src, the source text of file, with the edits applied. The edits must not
// overlap. Edits at the same position are applied in the order given.
func Apply(edits []Edit, file *ast.File, src []byte) []byte {
	return ApplyRange(edits, file, src, file.FileStart, file.FileEnd)
}

// ApplyRange is like [Apply], but returns only the text from start to end. It ignores edits that
// begin before start or after end.
func ApplyRange(edits []Edit, file *ast.File, src []byte, start, end token.Pos) []byte {
	offset := func(pos token.Pos) int { return int(pos - file.FileStart) }

	var out []byte
	next := offset(start) // the first byte of src that is not yet copied or replaced
	for _, e := range Sorted(edits) {
		if e.At < start || e.At > end {
			continue
		}
		out = append(out, src[next:offset(e.At)]...)
		out = append(out, e.Text...)
		next = offset(e.At) + e.Length
	}
	return append(out, src[next:offset(end)]...)
}

// Sorted returns a copy of edits in the order in which [Apply] applies them.
func Sorted(edits []Edit) []Edit {
	return slices.SortedStableFunc(slices.Values(edits),
		func(a, b Edit) int { return cmp.Compare(a.At, b.At) })
}
