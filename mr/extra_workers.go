package mr

import (
	"cmp"
	"errors"
	"fmt"

	"6.824/mr/internal/journal"
	"6.824/mr/tasks"
)

// All workers of a job must compute the same functions of the same text. So the first worker that
// asks for work fixes the job's app and its encoding. The journal has both in each entry.

// encoding returns the name by which a worker tells how its app reads the input.
func (app App) encoding() string {
	if app.Decode == nil {
		return "raw"
	}
	return cmp.Or(app.Encoding, "auto")
}

// checkWorker returns an error if the worker that asks for work can't work for this job.
func (c *Coordinator) checkWorker(a *AskArgs) error {
	switch {
	case a.Version != Version:
		return fmt.Errorf("this worker speaks version %d, the coordinator version %d", a.Version,
			Version)
	case a.Spec != "" && a.Spec != c.job.Spec:
		// The worker was started for another job, perhaps with other functions or another folder.
		return errors.New("the coordinator at this worker's address now has another job, with " +
			"other input files or reduce tasks; start a new worker for that")
	case c.job.App != "" && a.App != c.job.App:
		return fmt.Errorf("this worker has the app %q, the job needs %q", a.App, c.job.App)
	}
	return c.checkApp(a)
}

// checkApp returns an error unless a worker has the app and the encoding of the job. The first
// worker for which it is called fixes those.
func (c *Coordinator) checkApp(a *AskArgs) error {
	app := journal.App{Name: a.App, Encoding: cmp.Or(a.Encoding, "raw")}
	c.app = cmp.Or(c.app, app)
	var err error
	switch {
	case app.Name != c.app.Name:
		err = fmt.Errorf("this worker has the app %q, but the job's first worker had %q; "+
			"a coordinator's -app says which one it waits for", app.Name, c.app.Name)
	case app.Encoding != c.app.Encoding:
		err = fmt.Errorf("this worker has -encoding %s, but the job's first worker had "+
			"-encoding %s", app.Encoding, c.app.Encoding)
	default:
		return nil
	}
	if c.cfg.Journal != nil {
		err = fmt.Errorf("%w. To start over, remove the journal", err)
	}
	c.cfg.Log.Warn("a worker is refused", "worker", a.Worker, "err", err)
	return err
}

// checkReport reports whether a report is of this job, and from the worker of its attempt. If so,
// it returns the report to act on: r itself, or a failure of the job if an input file has changed.
func (c *Coordinator) checkReport(r *ReportArgs) (checked *ReportArgs, belongs bool) {
	refusal := Change{What: "refused", ID: r.ID, Attempt: r.Attempt, Worker: r.Worker}
	switch holder := c.table.Holder(r.ID, r.Attempt); {
	case r.Job != c.job.ID:
		refusal.Text = "it belongs to another job"
	case holder != "" && holder != r.Worker:
		refusal.Text = "it was given to " + holder
	case holder != "" && r.OK:
		return c.checkResult(r), true
	default: // it is late, a duplicate or a failure
		return r, true
	}
	c.observe(refusal)
	return nil, false
}

// checkResult records what an attempt that is about to be accepted has read or written. It returns
// the report unchanged, or turned into a failure of the job if an input has changed.
func (c *Coordinator) checkResult(r *ReportArgs) *ReportArgs {
	var err error
	if r.ID.Phase == tasks.Map {
		err = c.inputs.checkMapped(r.ID.N, r.Fingerprints)
	} else if isLast := c.table.Stats().Done[tasks.Reduce] == c.cfg.Reduces-1; isLast {
		err = c.inputs.checkStamps(c.cfg.Splits...)
	}
	if err != nil {
		refused := *r
		refused.OK = false
		refused.Failure = tasks.Failure{Kind: tasks.Fatal, Record: noRecord, Reason: err.Error()}
		return &refused
	}
	if r.ID.Phase == tasks.Reduce {
		c.checksums[r.ID.N] = r.Output
	}
	return r
}
