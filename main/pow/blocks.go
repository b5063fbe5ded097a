package main

import (
	"cmp"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"6.824/labrpc/labtest/textfile"
	"6.824/main/pow/internal/blockfile"
	"6.824/pow/consensus"
	"6.824/pow/headers"
)

// verifyBlocks verifies the blocks in all files together, since a node stores them in the order of
// their arrival.
func (v *verification) verifyBlocks(
	first *input, stdin io.Reader, stdout io.Writer, bar *readProgress,
) error {
	began := time.Now()
	chains := blockfile.NewChains(v.params, v.now, v.start)
	var skipped int64
	var err error
	for i, name := range v.files {
		f := first
		if i > 0 {
			if f, err = openInput(name, stdin, bar.track); err != nil {
				break
			}
		}
		var junk int64
		junk, err = v.readBlocks(f, chains)
		skipped += junk
		f.close()
		if err != nil {
			break
		}
	}
	s, end := chains.Finish()
	err = cmp.Or(err, v.checkGaps(s.Gaps, first.format, skipped), end)
	if errors.Is(err, blockfile.ErrNoPlace) {
		err = fmt.Errorf("%w; give that of the first block in the file by -from HEIGHT", err)
	}
	bar.stop()
	v.reportBlocks(stdout, s, err)
	if skipped > 0 {
		fmt.Fprintf(stdout, "skipped      %d bytes between blocks\n", skipped)
	}
	if err == nil {
		fmt.Fprintf(stdout, "not checked  scripts, signatures, amounts\ntook         %v\n",
			time.Since(began).Round(time.Millisecond))
	}
	return err
}

// checkGaps returns an error for a gap whose blocks can't be in pruned or omitted files.
func (v *verification) checkGaps(gaps []blockfile.Gap, f format, skipped int64) error {
	for _, g := range gaps {
		switch {
		case skipped > 0:
			return fmt.Errorf("%w; the skipped bytes may be damaged blocks", g.Err())
		case f != blockFrames:
			return g.Err()
		case !g.AtStart && !v.isExcerpt():
			return fmt.Errorf("%w; the files are damaged, or the node is still downloading",
				g.Err())
		}
	}
	return nil
}

// isExcerpt reports whether a node may have later block files than those of the input: the input
// is a single file, or there is a later one beside its last.
func (v *verification) isExcerpt() bool {
	last := slices.Max(v.files)
	beside, _ := os.ReadDir(filepath.Dir(last)) // none, if it can't be listed
	later := slices.ContainsFunc(beside, func(e os.DirEntry) bool {
		return isNamed("blk", e.Name()) && e.Name() > filepath.Base(last)
	})
	return !v.folder && (len(v.files) == 1 || later)
}

// readBlocks adds the blocks of one file. It returns the number of bytes that were neither blocks
// nor padding.
func (v *verification) readBlocks(f *input, chains *blockfile.Chains) (skipped int64, err error) {
	if f.net != "" && f.net != v.net {
		return 0, fmt.Errorf("%s: these are blocks of %s, not of %s", f.name, f.net, v.net)
	}
	add := func(b []byte, where string) error {
		block, err := blockfile.Decode(b)
		if err != nil {
			if isNamed("rev", f.name) {
				return fmt.Errorf("%s: this file contains undo data; blocks are in blk*.dat",
					f.name)
			}
			if h, no := consensus.DecodeHeader(b[:min(len(b), consensus.HeaderSize)]); no == nil {
				err = consensus.Locate(err, chains.HeightOn(h.Prev), h.Hash())
			}
			return fmt.Errorf("%s: %w", where, err)
		}
		block.Where = where
		return chains.Add(block)
	}
	switch f.format {
	case blockFrames:
		file := blockfile.NewFile(f.in, v.params.Magic, f.key)
		for {
			b, offset, err := file.Next()
			where := fmt.Sprintf("%s: offset %d", f.name, offset)
			switch {
			case err == io.EOF:
				return file.Skipped(), nil
			case err != nil:
				return file.Skipped(), fmt.Errorf("%s: %w", where, err)
			}
			if err := add(b, where); err != nil {
				if endsUnwritten(b, offset, f.key) {
					err = fmt.Errorf("%w; the block ends in zeros: a running node may still be "+
						"writing it", err)
				}
				return file.Skipped(), err
			}
		}
	case blockText:
		lines := textfile.NewScanner(f.in, textfile.Limits{Line: 2 * blockfile.MaxBlock})
		for lines.Scan() {
			where := fmt.Sprintf("%s: line %d", f.name, lines.Line())
			b, err := hex.AppendDecode(nil, lines.Bytes())
			if err != nil {
				return 0, fmt.Errorf("%s: %w", where, err)
			}
			if err := add(b, where); err != nil {
				return 0, err
			}
		}
		if err := lines.Err(); err != nil {
			return 0, fmt.Errorf("%s: %w", f.name, err)
		}
		return 0, nil
	}
	return 0, errors.New(f.name + ": headers can't be combined with blocks")
}

// endsUnwritten reports whether the last bytes of a block are zeros on the disk, like the space
// that a node allocates in advance.
func endsUnwritten(block []byte, offset int64, key blockfile.Key) bool {
	for i := len(block) - 16; i < len(block); i++ {
		if block[i] != key[(offset+int64(i))%int64(len(key))] {
			return false
		}
	}
	return true
}

// reportBlocks describes one chain, and calls no block outside it valid.
func (v *verification) reportBlocks(w io.Writer, s blockfile.Summary, err error) {
	if len(s.Lines) == 0 {
		if err == nil {
			fmt.Fprintf(w, "network      %s\nblocks       none\n", v.net)
		}
		return
	}
	if errors.Is(err, headers.ErrCheckpoint) {
		return // this may be another chain altogether
	}
	main := slices.MaxFunc(s.Lines, func(a, b *blockfile.Line) int { return a.Blocks - b.Blocks })
	count, outcome := s.Blocks, verdict(err)
	if err != nil {
		main = s.Lines[0]
		count = main.Blocks
	} else if len(s.Lines) > 1 || s.NoPlace > 0 {
		outcome = fmt.Sprintf("of which %d are connected and valid", main.Blocks)
	}
	fmt.Fprintf(w, "network      %s\nblocks       %d, %s\n", v.net, count, outcome)
	v.report(w, &main.Best)
	stale := main.Blocks - (main.Best.Height() - main.Best.From() + 1)
	fmt.Fprintf(w, "stale        %d\n", stale)
	if err != nil && !errors.Is(err, blockfile.ErrMissing) {
		return // the rest of the input was not read
	}
	for _, l := range s.Lines {
		if l != main {
			fmt.Fprintf(w, "separate     heights %d to %d: not connected to this chain\n",
				l.Best.From(), l.Best.Height())
		}
	}
	for _, g := range s.Gaps {
		fmt.Fprintf(w, "missing      %v\n", g)
	}
	if s.Again > 0 {
		fmt.Fprintf(w, "duplicates   %d\n", s.Again)
	}
	if s.NoPlace > 0 {
		fmt.Fprintf(w, "unconnected  %d: only work and Merkle roots were checked\n", s.NoPlace)
	}
}
