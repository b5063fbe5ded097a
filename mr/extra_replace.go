package mr

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"6.824/labgob/wal"
	"6.824/mr/store"
	"6.824/mr/tasks"
)

// The output of an earlier job stays until this job's is whole. While the store has such output,
// accepted reduce attempts are not committed. After the last one, the coordinator renames the
// earlier files aside, commits all outputs, and removes the earlier files once the job has
// succeeded. So the files mr-out-* are never a mix of two jobs, and no crash loses both results.

// asideFile returns the name that an earlier output file has while this job replaces it.
func (c *Coordinator) asideFile(name string) string {
	return "mr-" + c.job.ID + ".earlier-" + strings.TrimPrefix(name, "mr-out-")
}

// listOutputs returns the names of the output files in the store.
func (c *Coordinator) listOutputs() ([]string, error) {
	names, err := c.cfg.Store.List("mr-out-")
	return slices.DeleteFunc(names, func(name string) bool { return !IsOutputFile(name) }), err
}

// replaceEarlier puts this job's output in the place of an earlier job's, if all of it is there.
// After an error the earlier output is in place, and the next call tries again.
func (c *Coordinator) replaceEarlier() {
	if c.readers > 0 {
		return // the end of the last check brings another call
	}
	if len(c.earlier) > 0 && c.table.Over() && c.table.Err() == nil || c.replaceFailed {
		c.tryToReplace()
	}
	if len(c.aside) > 0 && c.table.Over() && c.table.Err() == nil {
		for _, name := range c.aside {
			if err := wal.Await(0, func() error { return c.cfg.Store.Remove(name) }); err != nil {
				c.cfg.Log.Warn("can't remove an earlier output", "err", err)
			}
		}
		c.aside, c.replaced = nil, nil
	}
}

// tryToReplace sets the earlier files aside and commits this job's outputs. If it can't, it keeps
// the job from ending by a hold on the first reduce task.
func (c *Coordinator) tryToReplace() {
	first := output{id: tasks.ID{Phase: tasks.Reduce}}
	c.replaceFailed = false
	outputs, err := c.waitingOutputs()
	if errors.Is(err, errUnverified) {
		c.hold(first, err)
		c.replaceFailed = true
		return
	}
	clear(c.checks)
	if err == nil {
		err = c.setAside()
	}
	if err != nil && !isLost(err) {
		c.cfg.Log.Warn("can't replace the earlier output", "err", err)
		c.hold(first, err)
		c.replaceFailed = c.table.Err() == nil
		return
	}
	c.table.Release(first.id)
	delete(c.failing, first)
	if err != nil { // tasks are re-executed
		return
	}
	// Rename all files before the first sync, which is slow. commit repeats a rename that fails.
	for _, o := range outputs {
		c.rename(c.fileOf(o), OutputFile(o.id.N))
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
		if c.committed[r] == o.attempt || slices.Contains(c.uncommitted, o) {
			continue
		}
		outputs = append(outputs, o)
		_ = c.verify(o, c.fileOf(o)) // starts all checks before any result is used
	}
	if c.readers > 0 {
		return nil, errUnverified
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

// setAside renames all earlier output files, or after an error none.
func (c *Coordinator) setAside() error {
	for _, name := range c.earlier {
		switch err := c.rename(name, c.asideFile(name)); {
		case err == nil:
			c.replaced = append(c.replaced, name)
		case !errors.Is(err, store.ErrNotExist): // the user may have moved it meanwhile
			return errors.Join(err, c.putBack())
		}
	}
	for _, name := range c.replaced {
		c.aside = append(c.aside, c.asideFile(name))
	}
	c.earlier = nil
	return nil
}

// putBack undoes setAside.
func (c *Coordinator) putBack() error {
	var errs error
	c.replaced = slices.DeleteFunc(c.replaced, func(name string) bool {
		err := c.rename(c.asideFile(name), name)
		if err != nil {
			errs = errors.Join(errs,
				fmt.Errorf("the earlier %s is now %s: %w", name, c.asideFile(name), err))
		} else if !slices.Contains(c.earlier, name) {
			c.earlier = append(c.earlier, name)
		}
		return err == nil
	})
	return errs
}

// removePartialOutput removes the output of a job that has not succeeded, which could pass for the
// whole, and leaves the earlier output in place.
func (c *Coordinator) removePartialOutput() error {
	names, err := c.listOutputs()
	for _, name := range names {
		if !slices.Contains(c.earlier, name) {
			err = errors.Join(err, c.cfg.Store.Remove(name))
		}
	}
	return errors.Join(err, c.putBack())
}

// rename renames a file. It gives up if the disk hangs.
func (c *Coordinator) rename(from, to string) error {
	return wal.Await(0, func() error { return c.cfg.Store.Rename(from, to) })
}

// Which files of a folder belong to jobs. A job touches no others, and never one of its inputs.

var (
	outputName = regexp.MustCompile(`^mr-out-[0-9]+$`)
	// temporaryName matches [MapFile], [ReduceFile], and the files from which workers make those.
	temporaryName = regexp.MustCompile(
		`^mr-([A-Za-z0-9]+)-[mr][0-9]+-[0-9]+\.[0-9]+` +
			`(\.(tmp|marker|idle|spill[0-9]+|merge[.0-9]*))*$`)
	asideName = regexp.MustCompile(`^mr-[A-Za-z0-9]+\.earlier-[0-9]+$`)
)

// IsOutputFile reports whether a file's name is that of a job's output, as from [OutputFile]. A
// job that succeeds replaces all such files in its folder.
func IsOutputFile(name string) bool { return outputName.MatchString(name) }

// IsWorkFile reports whether a file's name is that of an intermediate or temporary file of a job.
// A job removes such files from its folder.
func IsWorkFile(name string) bool {
	return temporaryName.MatchString(name) || asideName.MatchString(name)
}

// localStore is a store.Dir, or a store that embeds one.
type localStore interface {
	CheckInputs(paths []string, replaced func(name string) bool) error
}

// checkFolder returns an error if the job would remove or overwrite one of its inputs, or its
// journal. It can tell only for a store and a journal that are on this machine.
func (cfg *Config) checkFolder() error {
	inputs := filesOf(cfg.Splits)
	if j, ok := cfg.Journal.(*JournalFile); ok {
		if err := j.checkInputs(inputs); err != nil {
			return err
		}
		inputs = append(inputs, j.path)
	}
	dir, ok := cfg.Store.(localStore)
	if !ok {
		return nil
	}
	return dir.CheckInputs(inputs,
		func(name string) bool { return IsOutputFile(name) || IsWorkFile(name) })
}

// checkInputs returns an error if writing the journal would overwrite one of the inputs.
func (j *JournalFile) checkInputs(inputs []string) error {
	for _, path := range []string{j.path, j.tempPath()} {
		written, err := os.Stat(path)
		if err != nil {
			continue
		}
		for _, name := range inputs {
			if input, err := os.Stat(name); err == nil && os.SameFile(input, written) {
				return fmt.Errorf("the journal %s would overwrite the input %s", j.path, name)
			}
		}
	}
	return nil
}
