package mr

import (
	"errors"

	"6.824/mr/store"
	"6.824/mr/tasks"
)

// output identifies the file that an attempt at a reduce task has written.
type output struct {
	id      tasks.ID
	attempt tasks.Attempt
}

// fileOf returns the name that an output has until it is committed.
func (c *Coordinator) fileOf(o output) string { return ReduceFile(c.job.ID, o.id.N, o.attempt) }

// commitOutputs commits the outputs of the reduce tasks among the accepted reports.
func (c *Coordinator) commitOutputs(accepted []*reportCall) {
	for _, e := range accepted {
		if e.args.ID.Phase == tasks.Reduce {
			e.reply.Accepted = c.commit(output{e.args.ID, e.args.Attempt}, e.args.Worker)
		}
	}
}

// commit renames the output of an accepted reduce attempt to its final name, atomically (§3.3). In
// the paper the worker does that. Here only the coordinator does, so that a late worker can never
// replace an output. worker names the sender of the report, if any, in the [Change].
//
// commit reports whether the attempt still counts. If its file is gone or corrupt, the task is
// re-executed. After any other error, commit is called again later.
func (c *Coordinator) commit(o output, worker string) bool {
	if c.committed[o.id.N] == o.attempt || c.postponed.has(o) {
		return true // a duplicate report
	}
	err := c.verifyAndMove(o) // moveIntoPlace, between two checks of the file
	c.observeCommit(o, worker, err)
	switch {
	case err == nil:
		c.markCommitted(o)
	case isLost(err):
		c.redo(o, err)
		return false
	default:
		c.postpone(o, err)
	}
	return true
}

// moveIntoPlace gives an output its final name, durably. It also succeeds if only the final
// name exists: an earlier call, or an earlier coordinator, may have done the rename and no more.
func (c *Coordinator) moveIntoPlace(o output) error {
	from, to := c.fileOf(o), OutputFile(o.id.N)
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

// markCommitted records that an output is in place, so that the job can end.
func (c *Coordinator) markCommitted(o output) {
	c.committed[o.id.N] = o.attempt
	c.table.Release(o.id)
}

// redo has the task of a lost output re-executed.
func (c *Coordinator) redo(o output, err error) {
	reason := err.Error()
	if errors.Is(err, store.ErrNotExist) {
		reason += otherDirectory
	}
	c.table.Redo(o.id, o.attempt, reason)
}

// otherDirectory ends the reason why an output's file is missing.
const otherDirectory = "; do all workers use the coordinator's directory?"
