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
// re-executed. After any other error, each tick tries again. A commit that has to wait for a check
// goes on when the check has ended.
func (c *Coordinator) commit(o output, worker string) bool {
	if c.committed[o.id.N] == o.attempt || slices.Contains(c.uncommitted, o) {
		return true // a duplicate report
	}
	return c.settle(o, worker, c.verifyAndMove(o))
}

// settle acts on the result of a try to commit an output. See commit for worker and the result.
func (c *Coordinator) settle(o output, worker string, err error) bool {
	if !errors.Is(err, errUnverified) {
		delete(c.checks, o)
	}
	ch := Change{What: "committed", ID: o.id, Attempt: o.attempt, Worker: worker}
	if err == nil {
		c.committed[o.id.N] = o.attempt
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

// verifyAndMove gives an output its final name, and verifies its checksum before and after.
func (c *Coordinator) verifyAndMove(o output) error {
	from, to := c.fileOf(o), OutputFile(o.id.N)
	if moved := c.isChecking(o, to); !moved {
		err := c.verify(o, from)
		if err != nil && !errors.Is(err, store.ErrNotExist) { // the file may have been renamed
			return err
		}
		if err := c.move(o); err != nil {
			return err
		}
	}
	err := c.verify(o, to)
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
	verifying := errors.Is(err, errUnverified)
	switch {
	case !c.failing[o]:
		c.table.Release(o.id) // restarts the time
		c.failing[o] = !verifying
	case verifying:
		return // the hold of the error is still in effect
	}
	c.table.Hold(c.now, o.id, err.Error())
}

// move gives an output its final name. It gives up if the disk hangs, which would otherwise freeze
// the coordinator's loop.
func (c *Coordinator) move(o output) error {
	return wal.Await(int(c.checksums[o.id.N].Bytes), func() error {
		return c.moveIntoPlace(c.fileOf(o), OutputFile(o.id.N))
	})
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

// retryCommits commits outputs that could not be moved before, unless the job has failed.
func (c *Coordinator) retryCommits() {
	if c.table.Err() != nil {
		return
	}
	outputs := c.uncommitted
	c.uncommitted = nil
	for _, o := range outputs {
		c.commit(o, "")
	}
}

// retryCommit continues the commit of an output, if one is in progress.
func (c *Coordinator) retryCommit(o output) {
	if i := slices.Index(c.uncommitted, o); i >= 0 {
		c.uncommitted = slices.Delete(c.uncommitted, i, i+1)
		c.commit(o, "")
	}
}
