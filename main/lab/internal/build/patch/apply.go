package patch

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/bluekeyes/go-gitdiff/gitdiff"
)

// A targetFile is a file to which a patch is applied.
type targetFile struct {
	path  string
	lines []string // each line includes its newline
}

// A lineEdit replaces lines[start:end] of a file with newLines.
type lineEdit struct {
	start, end int
	newLines   []string
}

// apply returns the text of the file with the hunks applied.
func (t targetFile) apply(hunks []*gitdiff.TextFragment) (string, error) {
	edits, err := t.resolveHunks(hunks)
	if err != nil {
		return "", err
	}

	var out []string
	next := 0 // the first line that is not yet copied or replaced
	for _, edit := range edits {
		out = append(out, t.lines[next:edit.start]...)
		out = append(out, edit.newLines...)
		next = edit.end
	}
	out = append(out, t.lines[next:]...)
	return strings.Join(out, ""), nil
}

// resolveHunks locates the hunks in the file, and returns their changes as edits in file order.
// The file may have changed since the patch was made; see [targetFile.locate].
func (t targetFile) resolveHunks(hunks []*gitdiff.TextFragment) ([]lineEdit, error) {
	var edits []lineEdit
	searchFrom := 0 // the first line after the previous hunk
	offset := 0     // how far the previous hunk was from the line in its header
	for i, hunk := range hunks {
		old := oldLines(hunk)
		headerStart := max(0, int(hunk.OldPosition)-1)
		if len(old) == 0 && hunk.OldPosition > 0 {
			headerStart++ // the header of a pure insertion names the preceding line
		}

		match, err := t.locate(old, searchFrom, headerStart+offset)
		if err != nil {
			return nil, hunkError(i, hunk, err)
		}
		edits = append(edits, hunkEdits(hunk, match)...)
		offset = match.start - headerStart
		searchFrom = match.end
	}
	return edits, nil
}

// hunkEdits returns one edit for each run of added and deleted lines in a hunk that has been
// located at match.
func hunkEdits(hunk *gitdiff.TextFragment, match lineMatch) []lineEdit {
	var edits []lineEdit
	indexes := match.indexes // where the hunk's remaining old lines are in the file
	next := match.start      // the line of the file before which an added line goes
	inRun := false           // whether the previous line was added or deleted
	for _, line := range hunk.Lines {
		var edit lineEdit
		if line.Op == gitdiff.OpAdd {
			edit = lineEdit{start: next, end: next, newLines: []string{line.Line}}
		} else {
			index := indexes[0]
			indexes = indexes[1:]
			if index == ignoredLine {
				continue
			}
			edit = lineEdit{start: index, end: index + 1}
		}
		next = edit.end

		switch {
		case line.Op == gitdiff.OpContext:
			inRun = false
		case inRun:
			run := &edits[len(edits)-1]
			run.end = edit.end
			run.newLines = append(run.newLines, edit.newLines...)
		default:
			edits = append(edits, edit)
			inRun = true
		}
	}
	return edits
}

// locate finds a hunk's old lines in the file, at or after the index searchFrom. It accepts an
// exact match that is unique or starts at expectedStart. Failing that, it accepts a unique match
// that ignores comments and blank lines.
func (t targetFile) locate(old []string, searchFrom, expectedStart int) (lineMatch, error) {
	exactStarts := findAll(t.lines, old, searchFrom)
	if len(old) > 0 && len(exactStarts) == 1 {
		return contiguousMatch(exactStarts[0], len(old)), nil
	}
	if slices.Contains(exactStarts, expectedStart) {
		return contiguousMatch(expectedStart, len(old)), nil
	}

	matches := newMatcher(t).find(old, searchFrom)
	if len(matches) == 1 {
		return matches[0], nil
	}
	count := max(len(matches), len(exactStarts))
	if count == 0 || len(old) == 0 {
		return lineMatch{}, errors.New("does not apply: the file lacks the lines that it changes")
	}
	return lineMatch{}, fmt.Errorf("does not apply: the lines that it changes occur %d times, "+
		"none at the given line", count)
}

// oldLines returns the lines that a hunk expects in the file: its context and its deleted lines.
func oldLines(hunk *gitdiff.TextFragment) []string {
	var lines []string
	for _, line := range hunk.Lines {
		if line.Old() {
			lines = append(lines, line.Line)
		}
	}
	return lines
}

// hunkError wraps err with the hunk's number, its line number and the first line that it changes.
func hunkError(index int, hunk *gitdiff.TextFragment, err error) error {
	firstChange := strings.TrimSpace(hunk.Lines[hunk.LeadingContext].Line)
	return fmt.Errorf("hunk %d (line %d, %q): %w", index+1, hunk.OldPosition, firstChange, err)
}
