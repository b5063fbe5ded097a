package blockfile

import "fmt"

// Gap is a range of heights at which the chain's blocks are not in the input.
type Gap struct {
	From, To int // inclusive; To is -1 if the blocks after the gap don't state their heights

	// The gap is so near the start or the end of the input that Bitcoin Core may have stored its
	// blocks in an earlier or a later file.
	AtStart, AtEnd bool

	unlinked bool // there is a block at this height, but it is not the parent of the next one
}

func (g Gap) String() string {
	switch {
	case g.unlinked:
		return fmt.Sprintf("height %d: the block there is not the parent of the next one", g.To)
	case g.To < 0:
		return fmt.Sprintf("height %d, and perhaps more", g.From)
	case g.From == g.To:
		return fmt.Sprintf("height %d", g.From)
	}
	return fmt.Sprintf("heights %d to %d", g.From, g.To)
}

// Err returns the gap as an [ErrMissing].
func (g Gap) Err() error {
	if g.To > g.From {
		return fmt.Errorf("%ws at %v", ErrMissing, g)
	}
	return fmt.Errorf("%w at %v", ErrMissing, g)
}

// gaps returns the gaps between the lines, which are sorted.
func (s Summary) gaps() (gaps []Gap) {
	if len(s.Lines) == 0 {
		return nil
	}
	bottom, top := s.Lines[0].Best.From(), s.Main().Best.Height()
	reached := s.Lines[0].Best.Height()
	for _, l := range s.Lines[1:] {
		if l.Best.Height() <= reached {
			continue // a stale fork, whose first blocks a node need not have
		}
		parent := l.Best.From() - 1
		g := Gap{From: min(reached+1, parent), To: parent, unlinked: parent <= reached}
		// No file comes before that of genesis. A file may begin with a stale block.
		g.AtStart = bottom > 0 && g.To <= bottom+window && (!g.unlinked || parent == bottom)
		g.AtEnd = g.From >= top-window && !g.unlinked
		gaps, reached = append(gaps, g), l.Best.Height()
	}
	if s.NoPlace > 0 {
		gaps = append(gaps, Gap{From: top + 1, To: -1, AtEnd: s.NoPlace <= window})
	}
	return gaps
}
