package patch

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/bluekeyes/go-gitdiff/gitdiff"
)

// target is a file that a patch changes.
type target struct {
	lines []string // with their newlines
	isGo  bool
}

// edit replaces the lines from, up to but excluding to.
type edit struct {
	from, to int
	fresh    []string
}

// apply returns the file's text after the hunks.
func (t target) apply(hunks []*gitdiff.TextFragment) (string, error) {
	edits, err := t.edits(hunks)
	if err != nil {
		return "", err
	}
	var out []string
	done := 0
	for _, e := range edits {
		out = append(append(out, t.lines[done:e.from]...), e.fresh...)
		done = e.to
	}
	return strings.Join(append(out, t.lines[done:]...), ""), nil
}

// edits returns what the hunks change, in order. A hunk belongs at its line number, shifted by the
// hunks before it. If the file has changed and its lines are elsewhere, or differ in comments,
// that place must be unique.
func (t target) edits(hunks []*gitdiff.TextFragment) ([]edit, error) {
	var edits []edit
	done := 0    // lines consumed
	shifted := 0 // distance of the last hunk from its line number
	for i, hunk := range hunks {
		old := oldLines(hunk)
		expected := max(0, int(hunk.OldPosition)-1)
		if len(old) == 0 && hunk.OldPosition > 0 {
			expected++ // an insertion without context follows the given line
		}
		at, places, err := t.locate(old, done, expected+shifted)
		if err != nil {
			return nil, hunkError(i, hunk, err)
		}
		shifted = at - expected
		done = at
		add := func(e edit, extend bool) {
			if last := len(edits) - 1; extend {
				edits[last].to, edits[last].fresh = e.to, append(edits[last].fresh, e.fresh...)
			} else {
				edits = append(edits, e)
			}
		}
		changing := false // there was no context since the last change
		for _, line := range hunk.Lines {
			e := edit{from: done, to: done}
			if line.Old() {
				place := places[0]
				places = places[1:]
				if place == ignored {
					continue
				}
				e.from = place
				e.to = place + 1
			} else {
				e.fresh = []string{line.Line}
			}
			if line.Op != gitdiff.OpContext {
				add(e, changing)
			}
			done = e.to
			changing = line.Op != gitdiff.OpContext
		}
	}
	return edits, nil
}

// locate finds the old lines at or after from. It returns where they begin, and the index of each.
func (t target) locate(old []string, from, expected int) (at int, places []int, err error) {
	exact := find(t.lines, old, from)
	if len(old) > 0 && len(exact) == 1 {
		expected = exact[0]
	}
	if slices.Contains(exact, expected) {
		for i := range old {
			places = append(places, expected+i)
		}
		return expected, places, nil
	}
	found := t.index().find(old, from)
	switch n := max(len(found), len(exact)); {
	case len(found) == 1:
		first := slices.IndexFunc(found[0], func(place int) bool { return place != ignored })
		return found[0][first], found[0], nil
	case n == 0 || len(old) == 0:
		return 0, nil, errors.New("does not apply: the file lacks the lines that it changes")
	default:
		return 0, nil, fmt.Errorf("does not apply: the lines that it changes occur %d times, "+
			"none at the given line", n)
	}
}

// find returns the indexes at or after from at which lines contains part.
func find(lines, part []string, from int) (found []int) {
	for at := from; at+len(part) <= len(lines); at++ {
		if slices.Equal(lines[at:at+len(part)], part) {
			found = append(found, at)
		}
	}
	return found
}

// oldLines returns a hunk's context and the lines that it removes.
func oldLines(hunk *gitdiff.TextFragment) (old []string) {
	for _, line := range hunk.Lines {
		if line.Old() {
			old = append(old, line.Line)
		}
	}
	return old
}

// hunkError adds to err the hunk's number, its line number and the first line that it changes.
func hunkError(i int, hunk *gitdiff.TextFragment, err error) error {
	gist := strings.TrimSpace(hunk.Lines[hunk.LeadingContext].Line)
	return fmt.Errorf("hunk %d (line %d, %q): %w", i+1, hunk.OldPosition, gist, err)
}
