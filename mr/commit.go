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
// commit reports whether the attempt still counts. If its file is gone, the task is re-executed.
// After any other error, each tick tries the rename again.
func (c *Coordinator) commit(o output, worker string) bool {
	r := o.id.N
	if c.committed[r] == o.attempt || slices.Contains(c.uncommitted, o) {
		return true // a duplicate report
	}
	ch := Change{What: "committed", ID: o.id, Attempt: o.attempt, Worker: worker}
	// Await gives up if the disk hangs, which would otherwise freeze the coordinator's loop.
	err := wal.Await(int(c.checksums[r].Bytes), func() error {
		return c.moveIntoPlace(ReduceFile(c.job.ID, r, o.attempt), OutputFile(r))
	})
	if err == nil {
		c.committed[r] = o.attempt
		c.table.Release(o.id)
		c.observe(ch)
		return true
	}
	c.cfg.Log.Warn("can't move an output into place", "task", c.nameOf(o.id), "err", err)
	ch.What, ch.Text = "not committed", err.Error()
	c.observe(ch)
	if errors.Is(err, store.ErrNotExist) {
		c.table.Redo(o.id, o.attempt, err.Error()+otherDirectory)
		return false
	}
	c.table.Hold(c.now, o.id, err.Error())
	c.uncommitted = append(c.uncommitted, o)
	return true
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
