package labrpc

import "sync"

// The workers of a network are goroutines that run its handlers. They are reused because their
// stacks have already grown. Their number is not limited: while a handler blocks, other requests
// get other workers.
type workers struct {
	net *Network

	mu      sync.Mutex
	idle    []chan job // a stack
	stopped bool
}

type job struct {
	request *message
	server  *Server
}

// maxIdle limits the number of idle workers.
const maxIdle = 64

// startHandler serves a request on a worker.
func (w *workers) startHandler(m *message, s *Server) {
	w.mu.Lock()
	last := len(w.idle) - 1
	if last < 0 {
		w.mu.Unlock()
		go w.work(job{m, s})
		return
	}
	next := w.idle[last]
	w.idle = w.idle[:last]
	w.mu.Unlock()
	next <- job{m, s}
}

// work serves a job and then those that startHandler passes on.
func (w *workers) work(j job) {
	jobs := make(chan job, 1)
	for ok := true; ok; j, ok = <-jobs {
		w.net.serve(j.request, j.server)
		j = job{}
		w.mu.Lock()
		if w.stopped || len(w.idle) >= maxIdle {
			w.mu.Unlock()
			return
		}
		w.idle = append(w.idle, jobs)
		w.mu.Unlock()
	}
}

// stop ends the idle workers now and the others when their handlers return.
func (w *workers) stop() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.stopped = true
	for _, jobs := range w.idle {
		close(jobs)
	}
	w.idle = nil
}
