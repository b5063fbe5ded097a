package mr

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"6.824/labgob/wal"
	"6.824/mr/internal/verify"
	"6.824/mr/store"
	"6.824/mr/tasks"
)

// The output of an earlier job stays until this job's is whole. While the store has such output,
// accepted reduce attempts are not committed. After the last one, the coordinator renames the
// earlier files aside, commits all outputs, and removes the earlier files once the job has
// succeeded. So the files mr-out-* are never a mix of two jobs, and no crash loses both results.

// earlierFiles is the output of earlier jobs in the store.
type earlierFiles struct {
	store store.Store
	job   string // the ID of the job that replaces them

	names    []string // the files that are still in place
	replaced []string // the former names of those that this coordinator has set aside
	aside    []string // the files to remove once the job has succeeded
	tryAgain bool     // the last try to replace them has failed, or has run out of time
}

// find takes all output files in the store for earlier ones.
func (e *earlierFiles) find() (err error) {
	e.names, err = listOutputs(e.store)
	return err
}

// exclude notes that an output file is this job's own.
func (e *earlierFiles) exclude(name string) {
	e.names = slices.DeleteFunc(e.names, func(other string) bool { return other == name })
}

// inPlace reports whether earlier files have the names of output files.
func (e *earlierFiles) inPlace() bool { return len(e.names) > 0 }

// asideFile returns the name that an earlier output file has while this job replaces it.
func (e *earlierFiles) asideFile(name string) string {
	return "mr-" + e.job + ".earlier-" + strings.TrimPrefix(name, "mr-out-")
}

// setAside renames all earlier output files, or after an error none.
func (e *earlierFiles) setAside() error {
	for _, name := range e.names {
		switch err := rename(e.store, name, e.asideFile(name)); {
		case err == nil:
			e.replaced = append(e.replaced, name)
		case !errors.Is(err, store.ErrNotExist): // the user may have moved it meanwhile
			return errors.Join(err, e.putBack())
		}
	}
	for _, name := range e.replaced {
		e.aside = append(e.aside, e.asideFile(name))
	}
	e.names = nil
	return nil
}

// putBack undoes setAside.
func (e *earlierFiles) putBack() error {
	var errs error
	e.replaced = slices.DeleteFunc(e.replaced, func(name string) bool {
		err := rename(e.store, e.asideFile(name), name)
		if err != nil {
			errs = errors.Join(errs,
				fmt.Errorf("the earlier %s is now %s: %w", name, e.asideFile(name), err))
		} else if !slices.Contains(e.names, name) {
			e.names = append(e.names, name)
		}
		return err == nil
	})
	return errs
}

// removeAside removes the files that were set aside, for good.
func (e *earlierFiles) removeAside(log *slog.Logger) {
	for _, name := range e.aside {
		if err := wal.Await(0, func() error { return e.store.Remove(name) }); err != nil {
			log.Warn("can't remove an earlier output", "err", err)
		}
	}
	e.aside, e.replaced = nil, nil
}

// replaceEarlier puts this job's output in the place of an earlier job's, if all of it is there.
// After an error the earlier output is in place, and the next call tries again.
func (c *Coordinator) replaceEarlier() {
	if c.verifier.Busy() {
		return // the end of the last check brings another call
	}
	succeeded := func() bool { return c.table.Over() && c.table.Err() == nil }
	if c.earlier.inPlace() && succeeded() || c.earlier.tryAgain {
		c.tryToReplace()
	}
	if succeeded() {
		c.earlier.removeAside(c.cfg.Log)
	}
}

// tryToReplace sets the earlier files aside and commits this job's outputs. If it can't, it keeps
// the job from ending by a hold on the first reduce task.
func (c *Coordinator) tryToReplace() {
	first := output{id: tasks.ID{Phase: tasks.Reduce}}
	c.earlier.tryAgain = false
	outputs, err := c.waitingOutputs()
	if errors.Is(err, verify.ErrPending) {
		c.hold(first, err)
		c.earlier.tryAgain = true
		return
	}
	c.verifier.ForgetAll()
	if err == nil {
		err = c.earlier.setAside()
	}
	if err != nil && !isLost(err) {
		c.cfg.Log.Warn("can't replace the earlier output", "err", err)
		c.hold(first, err)
		c.earlier.tryAgain = c.table.Err() == nil
		return
	}
	c.table.Release(first.id)
	delete(c.postponed.failing, first)
	if err != nil { // tasks are re-executed
		return
	}
	// Rename all files before the first sync, which is slow. commit repeats a rename that fails.
	for _, o := range outputs {
		rename(c.cfg.Store, c.fileOf(o), OutputFile(o.id.N))
	}
	for _, o := range outputs {
		c.commit(o, "")
	}
}

// waitingOutputs returns the accepted outputs that are not committed, after it has verified them.
// If files of theirs are lost, it has their tasks re-executed, and returns such a loss.
func (c *Coordinator) waitingOutputs() (outputs []output, loss error) {
	for r := range c.cfg.Reduces {
		id := tasks.ID{Phase: tasks.Reduce, N: r}
		o := output{id, c.table.Done(id)}
		if c.committed[r] == o.attempt || c.postponed.has(o) {
			continue
		}
		outputs = append(outputs, o)
		_ = c.verify(o, c.fileOf(o)) // starts all checks before any result is used
	}
	if c.verifier.Busy() {
		return nil, verify.ErrPending
	}
	for _, o := range outputs {
		err := c.checkWaiting(o)
		switch {
		case isLost(err):
			c.redo(o, err)
			loss = err
		case err != nil:
			return nil, cmp.Or(loss, err)
		}
	}
	return outputs, loss
}

// checkWaiting returns an error if the file of an output is missing or not verified.
func (c *Coordinator) checkWaiting(o output) error {
	if c.checksums[o.id.N] != (Checksum{}) {
		return c.verify(o, c.fileOf(o))
	}
	return wal.Await(0, func() error {
		f, err := c.cfg.Store.Open(c.fileOf(o))
		if err != nil {
			return err
		}
		return f.Close()
	})
}

// rename renames a file. It gives up if the disk hangs.
func rename(s store.Store, from, to string) error {
	return wal.Await(0, func() error { return s.Rename(from, to) })
}
