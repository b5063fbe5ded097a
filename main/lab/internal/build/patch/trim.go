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

// Trim returns the patch's text with the least context that makes the code of each hunk unique in
// its file below root. git apply accepts such a patch only with --unidiff-zero.
func (p *Patch) Trim(root string) (string, error) {
	out := p.Preamble
	err := p.each(root, func(_ string, f *gitdiff.File, t target) error {
		name := filepath.ToSlash(stripPrefix(f))
		before := "a/" + name
		after := "b/" + name
		hunks := f.TextFragments
		switch {
		case f.IsNew:
			before = "/dev/null"
		case f.IsDelete:
			after = "/dev/null"
		default:
			edits, err := t.edits(hunks)
			if err != nil {
				return err
			}
			hunks = t.index().hunks(edits)
		}
		out += fmt.Sprintf("--- %s\n+++ %s\n", before, after)
		for _, hunk := range hunks {
			out += hunk.String()
		}
		return nil
	})
	return out, err
}

// CheckTrimmed returns an error if the patch needs [Patch.Trim]: the code of a hunk is not unique,
// or its context ends in a line without code, or it has context on both sides and could do with
// less. Spare context on one side, which an unrelated edit can leave, is accepted.
func (p *Patch) CheckTrimmed(root string) error {
	return p.each(root, func(_ string, f *gitdiff.File, t target) error {
		if f.IsNew || f.IsDelete {
			return nil
		}
		x := t.index()
		for i, hunk := range f.TextFragments {
			old := oldLines(hunk)
			if !x.unique(old) {
				return hunkError(i, hunk, errors.New("its code does not identify one place"))
			}
			places := x.find(old, 0)[0]
			last := len(old) - 1
			leads := hunk.LeadingContext > 0
			trails := hunk.TrailingContext > 0
			if (leads && places[0] == ignored) || (trails && places[last] == ignored) ||
				(leads && trails && (x.unique(old[1:]) || x.unique(old[:last]))) {
				return hunkError(i, hunk, errors.New("it has more context than it needs"))
			}
		}
		return nil
	})
}

func (x index) unique(old []string) bool { return len(x.find(old, 0)) == 1 }

// hunks returns a hunk for each edit. Edits whose contexts would touch share one.
func (x index) hunks(edits []edit) (hunks []*gitdiff.TextFragment) {
	type span struct{ first, last, from, to int } // edits, and lines with the context
	var spans []span
	for i, e := range edits {
		s := span{first: i, last: i}
		for {
			s.from, s.to = x.widen(edits[s.first].from, e.to)
			n := len(spans) - 1
			if n < 0 || spans[n].to < s.from {
				break
			}
			s.first, spans = spans[n].first, spans[:n]
		}
		spans = append(spans, s)
	}
	var grown int64
	for _, s := range spans {
		h := &gitdiff.TextFragment{OldPosition: int64(s.from + 1), OldLines: int64(s.to - s.from)}
		add := func(op gitdiff.LineOp, lines []string) {
			for _, line := range lines {
				h.Lines = append(h.Lines, gitdiff.Line{Op: op, Line: line})
			}
			if op != gitdiff.OpDelete {
				h.NewLines += int64(len(lines))
			}
		}
		done := s.from
		for _, e := range edits[s.first : s.last+1] {
			add(gitdiff.OpContext, x.lines[done:e.from])
			add(gitdiff.OpDelete, x.lines[e.from:e.to])
			add(gitdiff.OpAdd, e.fresh)
			done = e.to
		}
		add(gitdiff.OpContext, x.lines[done:s.to])
		h.NewPosition = h.OldPosition + grown
		if h.NewLines == 0 {
			h.NewPosition-- // an empty range is named by the line before it
		}
		grown += h.NewLines - h.OldLines
		hunks = append(hunks, h)
	}
	return hunks
}

// widen returns the cheapest unique range of lines that includes the given one. In a tie it
// prefers leading context, which tends to say where the change is.
func (x index) widen(from, to int) (int, int) {
	least := math.MaxInt
	bestFrom := 0
	bestTo := len(x.lines)
	for lo, before := from, 0; lo >= 0 && before <= least; lo-- {
		for hi, cost := to, before; hi <= len(x.lines) && cost <= least; hi++ {
			if x.unique(x.lines[lo:hi]) {
				least = cost
				bestFrom = lo
				bestTo = hi
				break
			}
			cost += x.cost(hi)
		}
		before += x.cost(lo - 1)
	}
	return bestFrom, bestTo
}

// cost rates a line as context. Comments go stale, and a lone brace is unique only by chance.
func (x index) cost(i int) int {
	if i < 0 || i >= len(x.lines) {
		return 0
	}
	words := strings.Fields(x.lines[i])
	n, hasCode := slices.BinarySearch(x.at, i)
	switch {
	case len(strings.Join(words, "")) <= len("})"):
		return 3
	case !hasCode || !slices.Equal(words, strings.Fields(x.codes[n])):
		return 7
	}
	return 2
}
