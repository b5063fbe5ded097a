package mr

import (
	"cmp"
	"fmt"

	"6.824/mr/internal/journal"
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
