package patch

import (
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"strings"

	"github.com/bluekeyes/go-gitdiff/gitdiff"
)

// Trim returns the text of the patch with as little context as possible, so that unrelated edits
// rarely break it. Each hunk keeps just enough context to match a single place in its file below
// root. "git apply" accepts such a patch only with --unidiff-zero.
func (p *Patch) Trim(root string) (string, error) {
	var out strings.Builder
	out.WriteString(p.Preamble)
	err := p.forEachFile(root, func(diff *gitdiff.File, target targetFile) error {
		name := filepath.ToSlash(fileName(diff))
		oldName := "a/" + name
		newName := "b/" + name
		hunks := diff.TextFragments
		switch {
		case diff.IsNew:
			oldName = "/dev/null"
		case diff.IsDelete:
			newName = "/dev/null"
		default:
			edits, err := target.resolveHunks(hunks)
			if err != nil {
				return err
			}
			hunks = newMatcher(target).minimalHunks(edits)
		}

		fmt.Fprintf(&out, "--- %s\n+++ %s\n", oldName, newName)
		for _, hunk := range hunks {
			out.WriteString(hunk.String())
		}
		return nil
	})
	return out.String(), err
}

// CheckTrimmed returns an error if the patch needs [Patch.Trim], because a hunk does not match
// exactly one place or has too much context.
func (p *Patch) CheckTrimmed(root string) error {
	return p.forEachFile(root, func(diff *gitdiff.File, target targetFile) error {
		if diff.IsNew || diff.IsDelete {
			return nil
		}
		matcher := newMatcher(target)
		for i, hunk := range diff.TextFragments {
			matches := matcher.find(oldLines(hunk), 0)
			if len(matches) != 1 {
				return hunkError(i, hunk, errors.New("its code does not identify one place"))
			}
			if matcher.hasExcessContext(hunk, matches[0]) {
				return hunkError(i, hunk, errors.New("it has more context than it needs"))
			}
		}
		return nil
	})
}

// hasExcessContext reports whether a hunk, which was found at match, should have less context.
func (m matcher) hasExcessContext(hunk *gitdiff.TextFragment, match lineMatch) bool {
	old := oldLines(hunk)
	last := len(old) - 1
	hasLeading := hunk.LeadingContext > 0
	hasTrailing := hunk.TrailingContext > 0

	// A comment or a blank line at either end does not help to locate the hunk.
	if hasLeading && match.indexes[0] == ignoredLine {
		return true
	}
	if hasTrailing && match.indexes[last] == ignoredLine {
		return true
	}

	// Always accept a hunk with context on only one side. An unrelated edit to the file can make
	// that context unnecessary, and should not force the patch to be trimmed again.
	if !hasLeading || !hasTrailing {
		return false
	}
	return m.isUnique(old[1:]) || m.isUnique(old[:last])
}

// An editGroup is a sequence of edits that share one hunk.
type editGroup struct {
	edits      []lineEdit
	start, end int // the hunk covers lines[start:end] of the file, including its context
}

// minimalHunks converts edits to hunks with minimal context.
func (m matcher) minimalHunks(edits []lineEdit) []*gitdiff.TextFragment {
	var hunks []*gitdiff.TextFragment
	var lineDelta int64 // the net number of lines that the preceding hunks add
	for _, group := range m.groupEdits(edits) {
		hunk := newHunk(m.file.lines, group, lineDelta)
		lineDelta += hunk.NewLines - hunk.OldLines
		hunks = append(hunks, hunk)
	}
	return hunks
}

// groupEdits puts each edit into its own group, except that edits whose contexts would touch or
// overlap share a group.
func (m matcher) groupEdits(edits []lineEdit) []editGroup {
	var groups []editGroup
	for _, edit := range edits {
		group := editGroup{edits: []lineEdit{edit}}
		group.start, group.end = m.addContext(edit.start, edit.end)
		for len(groups) > 0 && groups[len(groups)-1].end >= group.start {
			previous := groups[len(groups)-1]
			groups = groups[:len(groups)-1]
			group.edits = slices.Concat(previous.edits, group.edits)
			group.start, group.end = m.addContext(group.edits[0].start, edit.end)
		}
		groups = append(groups, group)
	}
	return groups
}

// newHunk returns the hunk for a group of edits. lineDelta is the net number of lines that the
// preceding hunks add to the file.
func newHunk(fileLines []string, group editGroup, lineDelta int64) *gitdiff.TextFragment {
	hunk := &gitdiff.TextFragment{
		OldPosition: int64(group.start + 1),
		OldLines:    int64(group.end - group.start),
	}
	addLines := func(op gitdiff.LineOp, lines []string) {
		for _, line := range lines {
			hunk.Lines = append(hunk.Lines, gitdiff.Line{Op: op, Line: line})
		}
		if op != gitdiff.OpDelete {
			hunk.NewLines += int64(len(lines))
		}
	}

	next := group.start
	for _, edit := range group.edits {
		addLines(gitdiff.OpContext, fileLines[next:edit.start])
		addLines(gitdiff.OpDelete, fileLines[edit.start:edit.end])
		addLines(gitdiff.OpAdd, edit.newLines)
		next = edit.end
	}
	addLines(gitdiff.OpContext, fileLines[next:group.end])

	hunk.NewPosition = hunk.OldPosition + lineDelta
	if hunk.NewLines == 0 {
		hunk.NewPosition-- // a diff identifies an empty range by the preceding line
	}
	return hunk
}

// addContext widens the range lines[start:end] until it is unique in the file, at the lowest total
// [matcher.contextCost]. In a tie it prefers leading context, which usually shows a reader where
// the change is.
func (m matcher) addContext(start, end int) (bestStart, bestEnd int) {
	lines := m.file.lines
	bestEnd = len(lines) // fall back to the whole file
	bestCost := math.MaxInt

	leadingCost := 0
	for lo := start; lo >= 0 && leadingCost <= bestCost; lo-- {
		cost := leadingCost
		for hi := end; hi <= len(lines) && cost <= bestCost; hi++ {
			if m.isUnique(lines[lo:hi]) {
				bestStart, bestEnd = lo, hi
				bestCost = cost
				break
			}
			cost += m.contextCost(hi)
		}
		leadingCost += m.contextCost(lo - 1)
	}
	return bestStart, bestEnd
}

// The relative costs of using a line as context.
const (
	codeLineCost    = 2
	trivialLineCost = 3 // a blank line or a lone brace makes a hunk unique only by chance
	commentLineCost = 7 // a comment that is quoted in a patch soon goes out of date
)

// contextCost returns the cost of using the line at index as context, or 0 if index is out of
// range.
func (m matcher) contextCost(index int) int {
	if index < 0 || index >= len(m.file.lines) {
		return 0
	}
	words := strings.Fields(m.file.lines[index])
	if len(strings.Join(words, "")) <= len("})") {
		return trivialLineCost
	}

	codeIndex, hasCode := slices.BinarySearch(m.fileIndexes, index)
	isOnlyCode := hasCode && slices.Equal(words, strings.Fields(m.codeLines[codeIndex]))
	if !isOnlyCode {
		return commentLineCost
	}
	return codeLineCost
}
