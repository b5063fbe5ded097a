package mr

import (
	"errors"
	"fmt"
	"slices"

	"6.824/labgob/wal"
	"6.824/labrpc/loop"
	"6.824/mr/internal/fingerprint"
	"6.824/mr/store"
)

// All pieces of a file, and all attempts at a piece, must see the same version of the file. So the
// order for a map task has a fingerprint for each piece, which the worker checks before and after
// it reads the piece. The coordinator takes the fingerprints when it starts. For a file that it
// can't see, the first task that is accepted sets the fingerprint.
//
// A fingerprint covers only the ends of a file. So for a file of its own machine, the coordinator
// also checks a stamp (extra_stamps.go) before it accepts a map task, and the job's last task.

// inputVersions is the coordinator's knowledge of the versions of the input files.
type inputVersions struct {
	splits []Split
	files  map[string]fingerprint.Fingerprint // by name
	mapped map[int][]fingerprint.Fingerprint  // by map task: what its accepted attempt has read
	stamps Stamps                             // the stamps of the inputs on this machine

	undecoded map[string]bool // the cut files of which an earlier release has mapped plain bytes
}

// newInputVersions takes the first fingerprint and the stamp of each input file.
func newInputVersions(splits []Split, host loop.Host) *inputVersions {
	v := &inputVersions{splits: splits, files: map[string]fingerprint.Fingerprint{},
		mapped: map[int][]fingerprint.Fingerprint{}, undecoded: map[string]bool{}}
	for _, p := range slices.Concat(splits...) {
		v.files[p.File] = fingerprint.Fingerprint{Size: max(p.To, v.files[p.File].Size)}
	}
	if host == loop.Real { // a simulation must not depend on this machine's files
		v.stamps = Stamp(filesOf(splits))
	}
	for name, s := range v.stamps.byPath {
		v.files[name] = s.print
	}
	return v
}

// fingerprintsOf returns the fingerprints for the pieces of a map task.
func (v *inputVersions) fingerprintsOf(m int) (prints []fingerprint.Fingerprint) {
	for i, p := range v.splits[m] {
		version := v.files[p.File]
		if earlier := v.mapped[m]; earlier != nil {
			version = earlier[i]
		}
		version.Undecoded = v.undecoded[p.File]
		prints = append(prints, version)
	}
	return prints
}

// checkMapped records what a map task has read. It returns an error if an input has changed.
func (v *inputVersions) checkMapped(m int, prints []fingerprint.Fingerprint) error {
	if err := v.checkStamps(v.splits[m]); err != nil {
		return err
	}
	return v.addFingerprints(m, prints)
}

// checkStamps returns an error if a file of the splits has changed, or if its disk hangs.
func (v *inputVersions) checkStamps(splits ...Split) error {
	if len(v.stamps.byPath) == 0 {
		return nil
	}
	return wal.Await(0, func() error { return v.stamps.check(filesOf(splits)) })
}

// addFingerprints records what a map task has read. It returns an error if another task has read a
// piece of another version of the same file.
func (v *inputVersions) addFingerprints(m int, prints []fingerprint.Fingerprint) error {
	if len(prints) != len(v.splits[m]) {
		return nil // a user's own worker takes none
	}
	for i, p := range v.splits[m] {
		if p.whole() {
			continue
		}
		seen := fingerprint.Fingerprint{Size: prints[i].Size, Sum: prints[i].Sum,
			Origin: fingerprint.OtherTask}
		if first := v.files[p.File]; first.Origin == fingerprint.OtherTask && first != seen {
			return fmt.Errorf("%s: %w", p.File, fingerprint.ErrChanged)
		}
		v.files[p.File] = seen
	}
	v.mapped[m] = prints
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
	local, err := w.watch.Open(store.OpenFile, name)
	if err != nil {
		return true
	}
	defer local.Close()
	return want.Check(local) == nil
}
