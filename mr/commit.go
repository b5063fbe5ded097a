package mr

import (
	"errors"
	"slices"

	"6.824/labgob/wal"
	"6.824/mr/store"
	"6.824/mr/tasks"
)

// output is what an attempt at a reduce task has written.
type output struct {
	id      tasks.ID
	attempt tasks.Attempt
}

// commit moves an accepted output into place (§3.3) and reports whether the attempt still counts.
// If the output can't be moved for now, each tick tries again, so the task need not be redone.
func (c *Coordinator) commit(o output, worker string) bool {
	r := o.id.N
	if o.id.Phase == tasks.Map || c.inPlace[r] == o.attempt || slices.Contains(c.late, o) {
		return true // nothing to move, or a duplicate report
	}
	ch := Change{What: "committed", ID: o.id, Attempt: o.attempt, Worker: worker}
	err := wal.Await(int(c.sums[r].Bytes), func() error {
		return c.moveIntoPlace(ReduceFile(c.job.ID, r, o.attempt), OutputFile(r))
	})
	if err == nil {
		c.inPlace[r] = o.attempt
		c.table.Release(o.id)
		c.observe(ch)
		return true
	}
	c.cfg.Log.Warn("can't move an output into place", "task", c.nameOf(o.id), "err", err)
	ch.What, ch.Text = "not committed", err.Error()
	c.observe(ch)
	if errors.Is(err, store.ErrNotExist) {
		c.table.Redo(o.id, o.attempt,
			err.Error()+"; do all workers use the coordinator's directory?")
		return false
	}
	c.table.Hold(c.now, o.id, err.Error())
	c.late = append(c.late, o)
	return true
}

// moveIntoPlace renames a file, which an earlier attempt may have done already, and makes its new
// name durable.
func (c *Coordinator) moveIntoPlace(from, to string) error {
	err := c.cfg.Store.Rename(from, to)
	if err == nil || errors.Is(err, store.ErrNotExist) {
		if e := c.cfg.Store.Sync(to); e == nil || err == nil {
			return e
		}
	}
	return err
}

// retryCommits commits outputs that could not be moved before.
func (c *Coordinator) retryCommits() {
	late := c.late
	c.late = nil
	for _, o := range late {
		c.commit(o, "")
	}
}
