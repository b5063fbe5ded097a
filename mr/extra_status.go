package mr

import (
	"context"
	"fmt"
	"html/template"
	"net"
	"net/http"
	"sync"
	"time"

	"6.824/labrpc/tcp/sameuser"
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

// nameOf describes a task in errors.
func (c *Coordinator) nameOf(id tasks.ID) string {
	if id.Phase == tasks.Map && id.N >= 0 && id.N < len(c.cfg.Splits) {
		return fmt.Sprintf("%v (%v)", id, c.cfg.Splits[id.N])
	}
	return id.String()
}

// snapshot is what goroutines other than the loop's see of the job.
type snapshot struct {
	Over    bool
	Err     error
	Stats   tasks.Stats
	Workers []tasks.WorkerView
	Result  Result
	tick    time.Duration // the coordinator's nextTick when Workers was listed
}

func (c *Coordinator) snapshot() snapshot {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.published
}

// publish updates the snapshot.
func (c *Coordinator) publish() {
	c.mu.Lock()
	c.published.Stats = c.table.Stats()
	// Listing all workers after each of their calls is quadratic, so many are listed once a tick.
	if len(c.published.Workers) < 32 || c.published.tick != c.nextTick {
		c.published.Workers, c.published.tick = c.table.Workers(), c.nextTick
	}
	ended := c.table.Over() && !c.published.Over
	if ended {
		c.published.Over, c.published.Err = true, c.table.Err()
		c.published.Result = *c.finalResult()
	}
	c.mu.Unlock()
	if ended { // without the lock, since observers may call the accessors
		c.observe(Change{What: "over"})
	}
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
		view := statusView{c.snapshot(), c.job, time.Since(c.started)}
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
		statusPage.Execute(w, view)
	})
}

type statusView struct {
	snapshot
	Job Job
	Now time.Duration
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
