package mr

import (
	"errors"
	"slices"

	"6.824/labgob/wal"
	"6.824/mr/store"
	"6.824/mr/tasks"
)

// output identifies the file that an attempt at a reduce task has written.
type output struct {
	id      tasks.ID
	attempt tasks.Attempt
}

// otherDirectory ends the reason why an output's file is missing.
const otherDirectory = "; do all workers use the coordinator's directory?"

// commit renames the output of an accepted reduce attempt to its final name, atomically (§3.3). In
// the paper the worker does that. Here only the coordinator does, so that a late worker can never
// replace an output. worker names the sender of the report, if any, in the [Change].
//
// commit reports whether the attempt still counts. If its file is gone or corrupt, the task is
// re-executed. After any other error, each tick tries again.
func (c *Coordinator) commit(o output, worker string) bool {
	r := o.id.N
	if c.committed[r] == o.attempt || slices.Contains(c.uncommitted, o) {
		return true // a duplicate report
	}
	ch := Change{What: "committed", ID: o.id, Attempt: o.attempt, Worker: worker}
	err := c.verifyAndMove(o)
	if err == nil {
		c.committed[r] = o.attempt
		c.table.Release(o.id)
		c.observe(ch)
		return true
	}
	if !errors.Is(err, errUnverified) {
		c.cfg.Log.Warn("can't move an output into place", "task", c.nameOf(o.id), "err", err)
		ch.What, ch.Text = "not committed", err.Error()
		c.observe(ch)
	}
	if isLost(err) {
		c.redo(o, err)
		return false
	}
	c.hold(o, err)
	c.uncommitted = append(c.uncommitted, o)
	return true
}

// verifyAndMove gives an output its final name, and verifies it before and after: see verify.go.
func (c *Coordinator) verifyAndMove(o output) error {
	from, to := c.fileOf(o), OutputFile(o.id.N)
	err := c.verify(o, from)
	if err != nil && !errors.Is(err, store.ErrNotExist) { // a missing file may have been renamed
		return err
	}
	delete(c.verified, from)
	// Await gives up if the disk hangs, which would otherwise freeze the coordinator's loop.
	err = wal.Await(int(c.checksums[o.id.N].Bytes), func() error {
		return c.moveIntoPlace(from, to)
	})
	if err != nil {
		delete(c.verified, to)
		return err
	}
	err = c.verify(o, to)
	if err == nil {
		delete(c.verified, to)
	}
	if errors.Is(err, errCorrupt) {
		return errors.Join(err, wal.Await(0, func() error { return c.cfg.Store.Remove(to) }))
	}
	return err
}

// fileOf returns the name that an output has until it is committed.
func (c *Coordinator) fileOf(o output) string { return ReduceFile(c.job.ID, o.id.N, o.attempt) }

// isLost reports whether err says that an output must be written again.
func isLost(err error) bool {
	return errors.Is(err, store.ErrNotExist) || errors.Is(err, errCorrupt)
}

// redo has the task of a lost output re-executed.
func (c *Coordinator) redo(o output, err error) {
	reason := err.Error()
	if errors.Is(err, store.ErrNotExist) {
		reason += otherDirectory
	}
	c.table.Redo(o.id, o.attempt, reason)
}

// hold keeps the job from ending while an output is not in place. The job fails if that lasts for
// too long, but the time of a verification counts only after an error.
func (c *Coordinator) hold(o output, err error) {
	switch {
	case !errors.Is(err, errUnverified):
		c.failing[o] = true
	case c.failing[o]:
		return // the hold of that error is still in effect
	default:
		c.table.Release(o.id)
	}
	c.table.Hold(c.now, o.id, err.Error())
}

// moveIntoPlace renames a file and makes its new name durable. It also succeeds if only the new
// name exists: an earlier call, or an earlier coordinator, may have done the rename and no more.
func (c *Coordinator) moveIntoPlace(from, to string) error {
	err := c.cfg.Store.Rename(from, to)
	if err != nil && !errors.Is(err, store.ErrNotExist) {
		return err
	}
	syncErr := c.cfg.Store.Sync(to)
	if err != nil && errors.Is(syncErr, store.ErrNotExist) {
		return err // the file is under neither name
	}
	return syncErr
}

// retryCommits commits outputs that could not be moved before.
func (c *Coordinator) retryCommits() {
	outputs := c.uncommitted
	c.uncommitted = nil
	for _, o := range outputs {
		c.commit(o, "")
	}
}
