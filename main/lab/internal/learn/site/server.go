package site

import (
	"encoding/json"
	"errors"
	"net/http"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"6.824/main/lab/internal/build/gotool"
)

// statusDelay is how long a request waits for a job before the server replies with a [Status].
const statusDelay = 500 * time.Millisecond

// A Job generates files of the website that take a long time to build.
type Job struct {
	Name  string   // the name to show in the terminal
	Paths []string // paths of the files that Make returns
	Make  func(*Progress) (Files, error)
}

// A Status is the reply to a request for a file whose job is unfinished or has failed.
type Status struct {
	Step           // the job's current progress
	Seconds int    `json:"seconds"`           // time since the job started
	Failure string `json:"failure,omitempty"` // the error message, if the job has failed
}

// A Server serves a website, and starts each job on the first GET request for one of its files.
//
// While a job is running, two kinds of requests get the response 202 Accepted with a [Status]:
// requests for HTML pages, and requests with the header "Prefer: respond-async" (RFC 7240). Other
// requests block until the job ends. If the job fails, the response is 500 with a Status, and the
// next GET request starts the job again.
type Server struct {
	StaticFiles Files // the files that need no job
	Jobs        []*Job

	// RenderPlaceholder renders a Status as the placeholder for an HTML page. For other files,
	// the Status is sent as JSON.
	RenderPlaceholder func(Status) ([]byte, error)

	mu         sync.Mutex // guards runs and closed
	runs       map[*Job]*jobRun
	closed     bool
	activeRuns sync.WaitGroup
}

// A jobRun is one execution of a job.
type jobRun struct {
	progress  Progress
	startTime time.Time
	done      chan struct{} // closed after files and err are set
	files     Files
	err       error
}

// Start starts job in the background, unless it is already started or the server is closed.
func (s *Server) Start(job *Job) { s.findOrStartRun(job, true) }

// Close prevents further jobs from starting, and waits for the running jobs to end.
func (s *Server) Close() {
	s.mu.Lock()
	s.closed = true
	s.mu.Unlock()
	s.activeRuns.Wait()
}

// findOrStartRun returns the current run of job, and starts a run if there is none. It returns nil
// instead of starting a run if mayStart is false or the server is closed.
func (s *Server) findOrStartRun(job *Job, mayStart bool) *jobRun {
	s.mu.Lock()
	defer s.mu.Unlock()
	if run := s.runs[job]; run != nil {
		return run
	}
	if !mayStart || s.closed {
		return nil
	}

	run := &jobRun{startTime: time.Now(), done: make(chan struct{})}
	if s.runs == nil {
		s.runs = map[*Job]*jobRun{}
	}
	s.runs[job] = run
	s.activeRuns.Go(func() {
		defer close(run.done)
		run.files, run.err = job.Make(&run.progress)
	})
	return run
}

// discardRun removes a failed run, so that the job can be retried. It leaves a newer run in place.
func (s *Server) discardRun(job *Job, run *jobRun) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.runs[job] == run {
		delete(s.runs, job)
	}
}

// ServeHTTP implements [http.Handler].
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	name := strings.TrimPrefix(r.URL.Path, "/")
	for _, job := range s.Jobs {
		if slices.Contains(job.Paths, name) {
			s.serveJobFile(w, r, job)
			return
		}
	}
	s.StaticFiles.ServeHTTP(w, r)
}

// serveJobFile handles a request for one of the files that job generates.
func (s *Server) serveJobFile(w http.ResponseWriter, r *http.Request, job *Job) {
	isGet := r.Method == http.MethodGet
	isPage := path.Ext(r.URL.Path) == ".html"
	run := s.findOrStartRun(job, isGet)
	if run == nil { // the job has not started, and this request cannot start it
		s.writeStatus(w, Status{Step: Step{Activity: Preparing}}, isPage)
		return
	}

	var timeout <-chan time.Time // a nil channel never fires
	if isPage || r.Header.Get("Prefer") == "respond-async" {
		timeout = time.After(statusDelay)
	}
	select {
	case <-r.Context().Done():
		return
	case <-timeout:
		seconds := int(time.Since(run.startTime).Seconds())
		s.writeStatus(w, Status{Step: run.progress.Step(), Seconds: seconds}, isPage)
		return
	case <-run.done:
	}

	if run.err != nil {
		if isGet { // a HEAD request must not consume the error before a GET can show it
			s.discardRun(job, run)
		}
		s.writeStatus(w, Status{Failure: FormatError(run.err)}, isPage)
		return
	}
	run.files.ServeHTTP(w, r)
}

// writeStatus sends status as an HTML page or as JSON. The page of an unfinished job reloads
// itself every second.
func (s *Server) writeStatus(w http.ResponseWriter, status Status, asPage bool) {
	var contentType string
	var body []byte
	var err error
	if asPage {
		contentType = "text/html; charset=utf-8"
		body, err = s.RenderPlaceholder(status)
	} else {
		contentType = "application/json"
		body, err = json.Marshal(status)
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}

	code := http.StatusAccepted
	if status.Failure != "" {
		code = http.StatusInternalServerError
	} else if asPage {
		w.Header().Set("Refresh", "1")
	}
	w.Header().Set("Content-Type", contentType)
	w.Header().Set("Cache-Control", "no-store")
	w.WriteHeader(code)
	_, _ = w.Write(body) // nothing can be done if the browser has disconnected
}

// FormatError returns the message of a job's error, followed by any output of the compiler.
func FormatError(err error) string {
	if buildErr, ok := errors.AsType[*gotool.BuildError](err); ok {
		return err.Error() + "\n" + buildErr.Output
	}
	return err.Error()
}
