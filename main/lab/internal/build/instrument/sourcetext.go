package instrument

import (
	"fmt"
	"go/ast"
	"go/scanner"
	"go/token"
	"os"
	"path/filepath"
	"strings"
)

// This file extracts the source text that failure reports show.

// A place is a position in the source, with a label for what happens there, such as "Lock".
type place struct {
	label string
	pos   token.Pos
}

// placeLiteral returns Go source for a stall.Place literal. The literal contains p's label, file
// and line, and code, truncated to maxRunes.
func (f *file) placeLiteral(p place, code string, maxRunes int) string {
	position := f.fset.Position(p.pos)
	return fmt.Sprintf("labstall.Place{What: %q, File: %q, Line: %d, Code: %.*q}", p.label,
		filepath.Base(position.Filename), position.Line, maxRunes, code)
}

// loadOriginalLines sets f.originalLines. If a //line directive names another file, and that file
// is readable, the lines come from there.
func (f *file) loadOriginalLines() {
	original := f.text
	if name := f.fset.Position(f.Package).Filename; name != f.path {
		if text, err := os.ReadFile(name); err == nil {
			original = text
			f.isCopy = true
		}
	}
	f.originalLines = strings.Split(string(original), "\n")
}

// lineOf returns the 1-based line number of pos in f.originalLines.
func (f *file) lineOf(pos token.Pos) int { return f.fset.PositionFor(pos, f.isCopy).Line }

// quotableEnd returns the end of a node that is short enough to be quoted whole, and contains no
// block. For any other node, it returns token.NoPos.
func (f *file) quotableEnd(n ast.Node) token.Pos {
	const maxLines = 3
	lines := f.lineOf(n.End()) - f.lineOf(n.Pos()) + 1
	if lines > maxLines || containsNode(n, is[*ast.BlockStmt]) {
		return token.NoPos
	}
	return n.End()
}

// joinLines returns the original lines between two positions as one line, without line comments.
func (f *file) joinLines(from, to token.Pos) string {
	var parts []string
	last := min(f.lineOf(to), len(f.originalLines))
	for n := f.lineOf(from); n <= last; n++ {
		if part := strings.TrimSpace(withoutComment(f.originalLines[n-1])); part != "" {
			parts = append(parts, part)
		}
	}
	return strings.Join(parts, " ")
}

// withoutComment removes a trailing line comment. It ignores "//" inside a string literal.
func withoutComment(line string) string {
	if !strings.Contains(line, "//") {
		return line
	}
	var s scanner.Scanner
	file := token.NewFileSet().AddFile("", -1, len(line))
	s.Init(file, []byte(line), nil, scanner.ScanComments)
	for {
		pos, kind, text := s.Scan()
		if kind == token.EOF {
			return line
		}
		if kind == token.COMMENT && strings.HasPrefix(text, "//") {
			return line[:file.Offset(pos)]
		}
	}
}
