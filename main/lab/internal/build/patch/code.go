package patch

import (
	"go/scanner"
	"go/token"
	"slices"
	"strings"
)

// ignored is the index of a hunk's line that need not be in the file: a comment or a blank line.
const ignored = -1

// index finds lines in a file by their code.
type index struct {
	target
	codes []string // of the lines that have code
	at    []int    // the indexes of those lines
}

func (t target) index() index {
	x := index{target: t}
	x.codes, x.at = t.code(t.lines)
	return x
}

// find returns each place at or after from that has the code of the old lines, as the index of
// each of them. Lines without any code are found nowhere.
func (x index) find(old []string, from int) (found [][]int) {
	codes, at := x.code(old)
	if len(codes) == 0 {
		return nil
	}
	from, _ = slices.BinarySearch(x.at, from)
	for _, first := range find(x.codes, codes, from) {
		places := slices.Repeat([]int{ignored}, len(old))
		for i := range codes {
			places[at[i]] = x.at[first+i]
		}
		found = append(found, places)
	}
	return found
}

// code returns the code of the lines that have any, and their indexes. In a Go file, that excludes
// comments and the spaces that align columns, which gofmt changes along with comments.
func (t target) code(lines []string) (codes []string, at []int) {
	if t.isGo {
		lines = strings.Split(blankComments(strings.Join(lines, "")), "\n")
	}
	for i, line := range lines {
		if t.isGo && strings.TrimSpace(line) == "" {
			continue
		} else if t.isGo {
			indent := line[:len(line)-len(strings.TrimLeft(line, "\t"))]
			line = indent + strings.Join(strings.Fields(line), " ")
		}
		codes = append(codes, line)
		at = append(at, i)
	}
	return codes, at
}

// blankComments replaces the comments in a piece of Go with spaces, except for //go: directives.
func blankComments(text string) string {
	out := []byte(text)
	file := token.NewFileSet().AddFile("", -1, len(text))
	var s scanner.Scanner
	s.Init(file, []byte(text), nil, scanner.ScanComments)
	for pos, tok, lit := s.Scan(); tok != token.EOF; pos, tok, lit = s.Scan() {
		if tok != token.COMMENT || strings.HasPrefix(lit, "//go:") {
			continue
		}
		for i := range len(lit) {
			if lit[i] != '\n' {
				out[file.Offset(pos)+i] = ' '
			}
		}
	}
	return string(out)
}
