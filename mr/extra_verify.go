package mr

import (
	"cmp"
	"errors"
	"slices"

	"6.824/labgob/wal"
	"6.824/mr/internal/verify"
	"6.824/mr/store"
)

// An output is compared with its checksum twice. The check before its rename keeps a damaged file
// from being published. The check after the rename finds damage that was done in between, before
// the job can end. A commit that has to wait for a check, or that meets an error, is postponed.

// verifyAndMove gives an output its final name, and verifies its checksum before and after. It
// returns [verify.ErrPending] while a check runs. The next call goes on from there.
func (c *Coordinator) verifyAndMove(o output) (err error) {
	defer func() {
		if !errors.Is(err, verify.ErrPending) {
			c.verifier.Forget(o)
		}
	}()
	from, to := c.fileOf(o), OutputFile(o.id.N)
	if moved := c.verifier.Has(o, to); !moved {
		err := c.verify(o, from)
		if err != nil && !errors.Is(err, store.ErrNotExist) { // the file may have been renamed
			return err
		}
		if err := c.move(o); err != nil {
			return err
		}
	}
	err = c.verify(o, to)
	if errors.Is(err, verify.ErrCorrupt) {
		return errors.Join(err, wal.Await(0, func() error { return c.cfg.Store.Remove(to) }))
	}
	return err
}

// verify compares the named file with the checksum of an output.
func (c *Coordinator) verify(o output, name string) error {
	return c.verifier.Verify(o, name, c.checksums[o.id.N])
}

// move is moveIntoPlace, but gives up if the disk hangs, which would freeze the coordinator's loop.
func (c *Coordinator) move(o output) error {
	return wal.Await(int(c.checksums[o.id.N].Bytes), func() error { return c.moveIntoPlace(o) })
}

// isLost reports whether err says that an output must be written again.
func isLost(err error) bool {
	return errors.Is(err, store.ErrNotExist) || errors.Is(err, verify.ErrCorrupt)
}

// postponedCommits is the commits that have to be tried again.
type postponedCommits struct {
	outputs []output
	failing map[output]bool // the outputs whose commit has met an error
}

func (p *postponedCommits) has(o output) bool { return slices.Contains(p.outputs, o) }

// postpone has a commit tried again at each tick, and when its check has ended.
func (c *Coordinator) postpone(o output, err error) {
	c.hold(o, err)
	c.postponed.outputs = append(c.postponed.outputs, o)
}

// hold keeps the job from ending while an output is not in place. The job fails if that lasts for
// too long, but the time of a verification counts only after an error.
func (c *Coordinator) hold(o output, err error) {
	verifying := errors.Is(err, verify.ErrPending)
	switch {
	case !c.postponed.failing[o]:
		c.table.Release(o.id) // restarts the time
		c.postponed.failing[o] = !verifying
	case verifying:
		return // the hold of the error is still in effect
	}
	c.table.Hold(c.now, o.id, err.Error())
}

// retryCommits commits outputs that could not be moved before, unless the job has failed.
func (c *Coordinator) retryCommits() {
	if c.table.Err() != nil {
		return
	}
	outputs := c.postponed.outputs
	c.postponed.outputs = nil
	for _, o := range outputs {
		c.commit(o, "")
	}
}

// retryCommit continues the commit of an output, if one is in progress.
func (c *Coordinator) retryCommit(o output) {
	if i := slices.Index(c.postponed.outputs, o); i >= 0 {
		c.postponed.outputs = slices.Delete(c.postponed.outputs, i, i+1)
		c.commit(o, "")
	}
}

// continueCommits continues the commits whose checks have ended in a batch, and starts queued
// checks.
func (c *Coordinator) continueCommits(batch []event) {
	var ended []output
	for _, e := range batch {
		if e, ok := e.(verify.Ended[output]); ok {
			ended = append(ended, c.verifier.End(e))
		}
	}
	// Checks that end at the same time are posted in any order.
	slices.SortFunc(ended, func(a, b output) int { return cmp.Compare(a.id.N, b.id.N) })
	for _, o := range ended {
		c.retryCommit(o)
	}
	for o := range c.verifier.StartQueued {
		c.retryCommit(o)
	}
}
