package mr

import (
	"errors"
	"fmt"
	"slices"

	"6.824/labrpc/loop"
	"6.824/mr/internal/fingerprint"
	"6.824/mr/store"
)

// All pieces of a file, and all attempts at a piece, must see the same version of the file. So the
// order for a map task has a fingerprint for each piece, which the worker checks before and after
// it reads the piece. The coordinator takes the fingerprints when it starts. For a file that it
// can't see, the first task that is accepted sets the fingerprint.

// takeFingerprints takes the first fingerprint of each input file.
func (c *Coordinator) takeFingerprints() {
	for _, p := range slices.Concat(c.cfg.Splits...) {
		c.inputs[p.File] = fingerprint.Fingerprint{Size: max(p.To, c.inputs[p.File].Size)}
	}
	if c.cfg.Machine != loop.Real { // a simulation must not depend on this machine's files
		return
	}
	for name := range c.inputs {
		f, err := store.OpenFile(name)
		if err != nil {
			continue
		}
		first, err := fingerprint.Take(f, f.Size())
		f.Close()
		if err == nil {
			first.Origin = fingerprint.Coordinator
			c.inputs[name] = first
		}
	}
}

// fingerprintsOf returns the fingerprints for the pieces of a map task.
func (c *Coordinator) fingerprintsOf(m int) (prints []fingerprint.Fingerprint) {
	if earlier := c.mapped[m]; earlier != nil {
		return earlier
	}
	for _, p := range c.cfg.Splits[m] {
		prints = append(prints, c.inputs[p.File])
	}
	return prints
}

// addFingerprints records what a map task has read. It returns an error if another task has read a
// piece of another version of the same file.
func (c *Coordinator) addFingerprints(m int, prints []fingerprint.Fingerprint) error {
	if len(prints) != len(c.cfg.Splits[m]) {
		return nil // a user's own worker takes none
	}
	for i, p := range c.cfg.Splits[m] {
		if p.whole() {
			continue
		}
		seen := fingerprint.Fingerprint{Size: prints[i].Size, Sum: prints[i].Sum,
			Origin: fingerprint.OtherTask}
		if first := c.inputs[p.File]; first.Origin == fingerprint.OtherTask && first != seen {
			return fmt.Errorf("%s: %w", p.File, fingerprint.ErrChanged)
		}
		c.inputs[p.File] = seen
	}
	c.mapped[m] = prints
	return nil
}

// checkInput compares the open file of a piece with the fingerprint in the order. It returns the
// fingerprint to report, whose field Mapped says how much of the file this attempt may read.
func (w *worker) checkInput(p Piece, f store.Source,
	want fingerprint.Fingerprint) (seen fingerprint.Fingerprint, err error) {
	size := f.Size()
	if p.From > size {
		return seen, fmt.Errorf("%w: it has only %d bytes", fingerprint.ErrChanged, size)
	}
	known := want.Origin != fingerprint.Nobody
	if known {
		err = want.Check(f)
	}
	if errors.Is(err, fingerprint.ErrChanged) && w.readsOtherFile(p.File, want) {
		known = false
	}
	switch {
	case want.Origin == fingerprint.ThisTask:
		return want, err // reduce tasks may have read the lost output, so ignore any growth
	case known:
		seen = want
	case p.whole():
		seen, err = fingerprint.Take(f, size)
	default:
		seen, err = fingerprint.Take(f, min(size, want.Size)) // the same part for all pieces
	}
	seen.Origin, seen.Mapped = fingerprint.ThisTask, max(size, seen.Size)
	return seen, err
}

// readsOtherFile reports whether an input differs from its fingerprint only because the user's
// [WorkerConfig].Input does not return this machine's file of that name. It may decrypt that file,
// for example, or find the name in another folder.
func (w *worker) readsOtherFile(name string, want fingerprint.Fingerprint) bool {
	if !w.ownInput || want.Origin != fingerprint.Coordinator {
		return false
	}
	local, err := w.disk.Open(store.OpenFile, name)
	if err != nil {
		return true
	}
	defer local.Close()
	return want.Check(local) == nil
}
