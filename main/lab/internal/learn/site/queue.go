package site

import (
	"sync"
	"sync/atomic"
)

// A Queue makes jobs run one at a time. Concurrent builds would waste time, because each would
// compile the packages that they have in common. The zero value is ready to use.
type Queue struct {
	mu        sync.Mutex               // held while a job runs
	activeJob atomic.Pointer[Progress] // progress of the running job, or nil
}

// Enter blocks until no other job is running. progress belongs to the caller's job, and reports
// the activity [Waiting] while Enter blocks. The caller must call leave when its job has finished.
func (q *Queue) Enter(progress *Progress) (leave func()) {
	progress.queue.Store(q)
	q.mu.Lock()
	progress.queue.Store(nil)
	q.activeJob.Store(progress)

	return func() {
		q.activeJob.Store(nil)
		q.mu.Unlock()
	}
}
