package patch

import (
	"go/scanner"
	"go/token"
	"path/filepath"
	"slices"
	"strings"
)

// A lineMatch is a place in a file at which a sequence of lines was found.
type lineMatch struct {
	start, end int   // the match covers lines[start:end] of the file
	indexes    []int // for each line of the sequence, its index in the file, or ignoredLine
}

// ignoredLine is the index recorded for a comment or a blank line, which need not be in the file.
const ignoredLine = -1

// contiguousMatch returns a match of count consecutive lines.
func contiguousMatch(start, count int) lineMatch {
	match := lineMatch{start: start, end: start + count}
	for i := range count {
		match.indexes = append(match.indexes, start+i)
	}
	return match
}

// A matcher searches a file for sequences of lines. In Go files it ignores comments, blank lines
// and alignment, so that a patch still applies after comments have been edited.
type matcher struct {
	file        targetFile
	codeLines   []string // the normalized lines of the file that contain code
	fileIndexes []int    // fileIndexes[i] is the index of codeLines[i] in the file
}

func newMatcher(file targetFile) matcher {
	m := matcher{file: file}
	m.codeLines, m.fileIndexes = m.normalize(file.lines)
	return m
}

// find returns all matches of lines that start at or after the file index searchFrom. A sequence
// that contains no code has no matches.
func (m matcher) find(lines []string, searchFrom int) []lineMatch {
	wantCode, wantIndexes := m.normalize(lines)
	if len(wantCode) == 0 {
		return nil
	}

	var matches []lineMatch
	firstCodeLine, _ := slices.BinarySearch(m.fileIndexes, searchFrom)
	for _, start := range findAll(m.codeLines, wantCode, firstCodeLine) {
		found := m.fileIndexes[start : start+len(wantCode)]
		match := lineMatch{
			start:   found[0],
			end:     found[len(found)-1] + 1,
			indexes: slices.Repeat([]int{ignoredLine}, len(lines)),
		}
		for i, fileIndex := range found {
			match.indexes[wantIndexes[i]] = fileIndex
		}
		matches = append(matches, match)
	}
	return matches
}

// isUnique reports whether lines match exactly one place in the file.
func (m matcher) isUnique(lines []string) bool { return len(m.find(lines, 0)) == 1 }

// normalize returns the lines that take part in a comparison, and their indexes in lines.
//
// For a Go file, it removes comments and blank lines. It also collapses runs of spaces, because
// gofmt realigns code when comments change. For other files, it returns all lines unchanged.
func (m matcher) normalize(lines []string) (code []string, indexes []int) {
	if filepath.Ext(m.file.path) != ".go" {
		for i := range lines {
			indexes = append(indexes, i)
		}
		return lines, indexes
	}

	text := blankComments(strings.Join(lines, ""))
	for i, line := range strings.Split(text, "\n") {
		words := strings.Fields(line)
		if len(words) == 0 {
			continue
		}
		indent := len(line) - len(strings.TrimLeft(line, "\t"))
		code = append(code, line[:indent]+strings.Join(words, " "))
		indexes = append(indexes, i)
	}
	return code, indexes
}

// blankComments overwrites the comments in a fragment of Go source with spaces. It keeps newlines
// and //go: directives.
func blankComments(src string) string {
	file := token.NewFileSet().AddFile("", -1, len(src))
	var lexer scanner.Scanner
	lexer.Init(file, []byte(src), nil, scanner.ScanComments)

	out := []byte(src)
	for {
		pos, tok, text := lexer.Scan()
		if tok == token.EOF {
			return string(out)
		}
		if tok != token.COMMENT || strings.HasPrefix(text, "//go:") {
			continue
		}
		for i := range len(text) {
			if text[i] != '\n' {
				out[file.Offset(pos)+i] = ' '
			}
		}
	}
}

// findAll returns every index, from searchFrom on, at which the sequence want occurs in lines.
func findAll(lines, want []string, searchFrom int) []int {
	var starts []int
	for start := searchFrom; start+len(want) <= len(lines); start++ {
		if slices.Equal(lines[start:start+len(want)], want) {
			starts = append(starts, start)
		}
	}
	return starts
}
