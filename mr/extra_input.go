package mr

import (
	"errors"
	"fmt"
	"slices"

	"6.824/labgob/wal"
	"6.824/labrpc/loop"
	"6.824/mr/internal/fingerprint"
	"6.824/mr/store"
	"6.824/mr/tasks"
)

// All pieces of a file, and all attempts at a piece, must see the same version of the file. So the
// order for a map task has a fingerprint for each piece, which the worker checks before and after
// it reads the piece. The coordinator takes the fingerprints when it starts. For a file that it
// can't see, the first task that is accepted sets the fingerprint.
//
// A fingerprint covers only the ends of a file. So for a file of its own machine, the coordinator
// also checks a stamp (extra_stamps.go) before it accepts a map task, and the job's last task.

// takeFingerprints takes the first fingerprint and the stamp of each input file.
func (c *Coordinator) takeFingerprints() {
	for _, p := range slices.Concat(c.cfg.Splits...) {
		c.inputs[p.File] = fingerprint.Fingerprint{Size: max(p.To, c.inputs[p.File].Size)}
	}
	if c.cfg.Machine != loop.Real { // a simulation must not depend on this machine's files
		return
	}
	c.stamps = Stamp(filesOf(c.cfg.Splits))
	for name, s := range c.stamps.byPath {
		c.inputs[name] = s.print
	}
}

// fingerprintsOf returns the fingerprints for the pieces of a map task.
func (c *Coordinator) fingerprintsOf(m int) (prints []fingerprint.Fingerprint) {
	for i, p := range c.cfg.Splits[m] {
		version := c.inputs[p.File]
		if earlier := c.mapped[m]; earlier != nil {
			version = earlier[i]
		}
		version.Undecoded = c.undecoded[p.File]
		prints = append(prints, version)
	}
	return prints
}

// checkVersions returns a report unchanged, or turned into a failure of the job if an input has
// changed. Only a report that is about to be accepted is checked, and recorded.
func (c *Coordinator) checkVersions(r *ReportArgs) *ReportArgs {
	holder := c.table.Holder(r.ID, r.Attempt)
	valid := r.Job == c.job.ID && holder != "" && holder == r.Worker
	if !valid || !r.OK {
		return r
	}
	var err error
	if r.ID.Phase == tasks.Map {
		if err = c.checkStamps(c.cfg.Splits[r.ID.N]); err == nil {
			err = c.addFingerprints(r.ID.N, r.Fingerprints)
		}
	} else if isLast := c.table.Stats().Done[tasks.Reduce] == c.cfg.Reduces-1; isLast {
		err = c.checkStamps(c.cfg.Splits...)
	}
	if err == nil {
		return r
	}
	refused := *r
	refused.OK = false
	refused.Failure = tasks.Failure{Kind: tasks.Fatal, Record: noRecord, Reason: err.Error()}
	return &refused
}

// checkStamps returns an error if a file of the splits has changed, or if its disk hangs.
func (c *Coordinator) checkStamps(splits ...Split) error {
	if len(c.stamps.byPath) == 0 {
		return nil
	}
	return wal.Await(0, func() error { return c.stamps.check(filesOf(splits)) })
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
