package mr

import (
	"context"
	"errors"
	"fmt"

	"6.824/mr/internal/limits"
)

// RunWorkerWithFanIn is RunWorker for a worker that merges fanIn files at a time; 0 keeps the
// default. Before it returns, it calls then with an error if the worker, whose goroutines have
// ended, still counts a file operation as in progress.
func RunWorkerWithFanIn(ctx context.Context, cfg WorkerConfig, fanIn int,
	then func(miscounted error)) error {
	w := newWorker(ctx, cfg)
	if fanIn > 0 {
		w.Store = limits.Store{Store: w.Store, FanIn: fanIn}
	}
	err := w.run()
	w.watch.Blocked() // an operation counts as blocked when two calls have seen it
	if blocked, _ := w.watch.Blocked(); blocked {
		then(errors.New("a file operation counts as in progress"))
	} else {
		then(nil)
	}
	return err
}

// Miscounted returns an error if a coordinator whose job has succeeded still counts work as
// unfinished. Only the coordinator's loop may call it.
func (c *Coordinator) Miscounted() error {
	s := c.table.Stats()
	switch {
	case s.Done != s.Total, s.Running != [2]int{}:
		return fmt.Errorf("of %v tasks, %v are done and %v are running", s.Total, s.Done, s.Running)
	case len(c.committed) != c.cfg.Reduces, len(c.postponed.outputs) > 0:
		return fmt.Errorf("%d outputs are committed, and %d wait", len(c.committed),
			len(c.postponed.outputs))
	case c.verifier.Len() > 0, c.verifier.Busy():
		return fmt.Errorf("%d checks are left, or one is running", c.verifier.Len())
	}
	return nil
}

// ID returns the job's ID. A resumed job has that of its first coordinator.
func (c *Coordinator) ID() string { return c.job.ID }
