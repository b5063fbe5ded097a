package mr

import (
	"context"
	"errors"
	"fmt"
	"html/template"
	"net"
	"net/http"
	"slices"
	"sync"
	"time"

	"6.824/labrpc/tcp/sameuser"
	"6.824/mr/internal/verify"
	"6.824/mr/tasks"
)

// The state of a job, for observers and people (§4.8).

// Change is something that happened to a task or, for "resumed" and "over", to the whole job.
type Change struct {
	// What is "handed out", "finished", "refused", "failed", "committed", "not committed",
	// "resumed" or "over".
	What    string
	ID      tasks.ID
	Attempt tasks.Attempt
	Worker  string
	Text    string // details
}

// observe logs a change and passes it to [Config].Observe.
func (c *Coordinator) observe(ch Change) {
	c.cfg.Log.Debug(ch.What, "task", ch.ID, "attempt", ch.Attempt, "worker", ch.Worker, "text",
		ch.Text)
	if c.cfg.Observe != nil {
		c.cfg.Observe(ch)
	}
}

// observeReport observes what the table has made of a report.
func (c *Coordinator) observeReport(r *ReportArgs, accepted bool) {
	ch := Change{What: "refused", ID: r.ID, Attempt: r.Attempt, Worker: r.Worker}
	if accepted {
		ch.What = "finished"
	} else if !r.OK {
		ch.What, ch.Text = "failed", r.Failure.Reason
	}
	c.observe(ch)
}

// observeCommit observes the result of a try to commit an output.
func (c *Coordinator) observeCommit(o output, worker string, err error) {
	if errors.Is(err, verify.ErrPending) {
		return
	}
	ch := Change{What: "committed", ID: o.id, Attempt: o.attempt, Worker: worker}
	if err != nil {
		c.cfg.Log.Warn("can't move an output into place", "task", c.nameOf(o.id), "err", err)
		ch.What, ch.Text = "not committed", err.Error()
	}
	c.observe(ch)
}

// nameOf describes a task in errors.
func (c *Coordinator) nameOf(id tasks.ID) string {
	if id.Phase == tasks.Map && id.N >= 0 && id.N < len(c.cfg.Splits) {
		return fmt.Sprintf("%v (%v)", id, c.cfg.Splits[id.N])
	}
	return id.String()
}

// statusBoard shows the table of tasks to goroutines other than the loop's.
type statusBoard struct {
	mu   sync.Mutex
	last snapshot
	tick time.Duration // the coordinator's nextTick when the workers were listed
}

type snapshot struct {
	Stats   tasks.Stats
	Workers []tasks.WorkerView
}

func (b *statusBoard) get() snapshot {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.last
}

func (b *statusBoard) update(t *tasks.Table, tick time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.last.Stats = t.Stats()
	// Listing all workers after each of their calls is quadratic, so many are listed once a tick.
	if len(b.last.Workers) < 32 || b.tick != tick {
		b.last.Workers, b.tick = t.Workers(), tick
	}
}

// publish updates the status board and then, if the job is over, sets its outcome. A caller that
// sees the end then also sees the final statistics.
func (c *Coordinator) publish() {
	c.status.update(c.table, c.nextTick)
	if c.table.Over() && !c.Done() {
		c.outcome.Store(&outcome{*c.finalResult(), c.table.Err()})
		c.observe(Change{What: "over"})
	}
}

// Stats returns the state of the job.
func (c *Coordinator) Stats() tasks.Stats { return c.status.get().Stats }

// Idle reports whether no worker has been heard from for a while. A program whose job is over can
// then exit: no worker is left that still has to be told so.
func (c *Coordinator) Idle() bool {
	silence := 2 * max(c.job.Heartbeat, maxPollInterval)
	return !slices.ContainsFunc(c.status.get().Workers, func(w tasks.WorkerView) bool {
		return time.Since(c.started)-w.Seen < silence
	})
}

// ServeStatus serves the status page on a port of the loopback interface until stop is called. It
// refuses a request for a host name other than localhost and this machine's own. On Linux, it
// refuses other users than root and those in the environment variable LAB_TRUST.
func ServeStatus(port string, c *Coordinator) (stop func(), err error) {
	l, err := sameuser.Listen(net.JoinHostPort("127.0.0.1", port))
	if err != nil {
		return nil, fmt.Errorf("status page: %w", err)
	}
	s := &http.Server{Handler: onlyLocalNames(c.StatusPage()), ReadTimeout: 5 * time.Second,
		WriteTimeout: 10 * time.Second, MaxHeaderBytes: 16 << 10}
	var serving sync.WaitGroup
	serving.Go(func() { s.Serve(l) })
	c.cfg.Log.Info("status page", "at", "http://"+l.Addr().String())
	return func() {
		s.Shutdown(context.Background())
		serving.Wait()
	}, nil
}

// StatusPage returns a handler for a page that shows the state of the job.
func (c *Coordinator) StatusPage() http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		view := statusView{Over: c.Done(), Err: c.Err(), Result: c.Result(),
			snapshot: c.status.get(), Job: c.job, Now: time.Since(c.started)}
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
		statusPage.Execute(w, view)
	})
}

type statusView struct {
	snapshot
	Over   bool
	Err    error
	Result Result
	Job    Job
	Now    time.Duration
}

// Silent returns how long ago a worker was last heard from.
func (v statusView) Silent(w tasks.WorkerView) time.Duration {
	return (v.Now - w.Seen).Round(time.Millisecond)
}

var statusPage = template.Must(template.New("status").Parse(`<!doctype html>
<title>MapReduce job {{.Job.ID}}</title><meta http-equiv="refresh" content="2">
<style>body{font:15px sans-serif;margin:2em}td,th{padding:.2em 1em;text-align:left}</style>
<h1>Job {{.Job.ID}} {{.Job.App}}</h1>
<p>{{if .Err}}failed: {{.Err}}{{else if .Over}}over{{else}}running for {{.Now}}{{end}}
<table><tr><th><th>done<th>running<th>total
<tr><td>map<td>{{index .Stats.Done 0}}<td>{{index .Stats.Running 0}}<td>{{index .Stats.Total 0}}
<tr><td>reduce<td>{{index .Stats.Done 1}}<td>{{index .Stats.Running 1}}<td>{{index .Stats.Total 1}}</table>
<p>{{with .Stats}}{{.Attempts}} attempts, {{.Backups}} backups ({{.BackupsWon}} finished first), {{.Failed}} failed, {{.Expired}} lost with their workers, {{.Redone}} map tasks redone{{end}}
<table><tr><th>worker<th>task<th>attempt<th>last heard from
{{range .Workers}}<tr><td>{{.Name}}<td>{{if .Busy}}{{.ID}}<td>{{.Attempt}}{{else}}idle<td>{{end}}<td>{{$.Silent .}} ago
{{end}}</table>
{{with .Result.Counters}}<table><tr><th>counter<th>sum{{range $name, $n := .}}<tr><td>{{$name}}<td>{{$n}}{{end}}</table>{{end}}
`))
