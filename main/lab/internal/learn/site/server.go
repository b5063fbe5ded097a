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

// patience is how long a request waits for a job, before it is told how far the job is.
const patience = 500 * time.Millisecond

// A Job makes files of a site that take long.
type Job struct {
	Name  string   // for the terminal
	Paths []string // of the files that Make returns
	Make  func(*Progress) (Files, error)
}

// A Status is the answer to a request for a file that is not there yet.
type Status struct {
	Step
	Seconds int    `json:"seconds"`           // since the job has begun
	Failure string `json:"failure,omitempty"` // why it has ended without its files
}

// A Server serves a site, and runs each job when a browser first GETs one of its files. Until the
// job ends, the answer is 202 with a [Status] for a page, and for a request with the header
// "Prefer: respond-async" of RFC 7240. Other requests wait. A failure is answered once, with 500
// and a Status, and the next GET tries again.
type Server struct {
	Ready Files
	Jobs  []*Job
	// Waiting returns the page that stands in for an HTML file. For others, the Status is JSON.
	Waiting func(Status) ([]byte, error)

	mu      sync.Mutex
	runs    map[*Job]*run
	closed  bool
	running sync.WaitGroup
}

// A run is one attempt at a job.
type run struct {
	progress Progress
	began    time.Time
	done     chan struct{}
	files    Files // these two are set when done is closed
	err      error
}

// Begin begins a job before anybody asks for it.
func (s *Server) Begin(job *Job) { s.runOf(job, true) }

// Close waits for the jobs that have begun, and begins no more.
func (s *Server) Close() {
	s.mu.Lock()
	s.closed = true
	s.mu.Unlock()
	s.running.Wait()
}

// runOf returns the run of a job. If there is none, it begins one on request, or returns nil.
func (s *Server) runOf(job *Job, begin bool) *run {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.runs == nil {
		s.runs = map[*Job]*run{}
	}
	if s.runs[job] == nil && begin && !s.closed {
		r := &run{began: time.Now(), done: make(chan struct{})}
		s.runs[job] = r
		s.running.Go(func() {
			defer close(r.done)
			r.files, r.err = job.Make(&r.progress)
		})
	}
	return s.runs[job]
}

func (s *Server) forget(job *Job, r *run) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.runs[job] == r {
		delete(s.runs, job)
	}
}

func (s *Server) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	name := strings.TrimPrefix(request.URL.Path, "/")
	i := slices.IndexFunc(s.Jobs, func(j *Job) bool { return slices.Contains(j.Paths, name) })
	if i < 0 {
		s.Ready.ServeHTTP(w, request)
		return
	}
	get := request.Method == http.MethodGet
	r := s.runOf(s.Jobs[i], get)
	if r == nil {
		s.tell(w, name, Status{Step: Step{Doing: Preparing}})
		return
	}
	var impatient <-chan time.Time
	if path.Ext(name) == ".html" || request.Header.Get("Prefer") == "respond-async" {
		impatient = time.After(patience)
	}
	select {
	case <-r.done:
	case <-request.Context().Done():
		return
	case <-impatient:
		seconds := int(time.Since(r.began).Seconds())
		s.tell(w, name, Status{Step: r.progress.Step(), Seconds: seconds})
		return
	}
	if r.err == nil {
		r.files.ServeHTTP(w, request)
		return
	}
	if get {
		s.forget(s.Jobs[i], r)
	}
	s.tell(w, name, Status{Failure: Explain(r.err)})
}

// tell answers a request for a file with a status.
func (s *Server) tell(w http.ResponseWriter, name string, status Status) {
	code, kind := http.StatusAccepted, "application/json"
	if status.Failure != "" {
		code = http.StatusInternalServerError
	}
	body, err := json.Marshal(status)
	if path.Ext(name) == ".html" {
		kind = "text/html; charset=utf-8"
		body, err = s.Waiting(status)
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	if path.Ext(name) == ".html" && code == http.StatusAccepted {
		w.Header().Set("Refresh", "1")
	}
	w.Header().Set("Content-Type", kind)
	w.Header().Set("Cache-Control", "no-store")
	w.WriteHeader(code)
	_, _ = w.Write(body) // the browser may have left
}

// Explain returns the text of a job's error, with the compiler's messages if it has any.
func Explain(err error) string {
	if broken, ok := errors.AsType[*gotool.BuildError](err); ok {
		return err.Error() + "\n" + broken.Output
	}
	return err.Error()
}
