package mr

import (
	"log/slog"
	"sync"
	"time"

	"6.824/mr/internal/watchdog"
	"6.824/mr/store"
)

// watchForHangs has the worker's heartbeats say when its task or its disk hangs. It wraps the store
// and the input, to see the file operations, and the connection, to add what it has seen.
func (w *worker) watchForHangs() {
	open := w.Input
	w.Input = func(name string) (store.Source, error) { return w.watch.Open(open, name) }
	w.Store = w.watch.Store(w.Store)
	w.Coordinator = watchedCaller{w.Coordinator, &w.watch, &w.lease, w.Log}
}

// watchedCaller adds the attempt's progress to heartbeats, and notes those that renew the lease.
type watchedCaller struct {
	Caller
	watch *watchdog.Watch
	lease *leaseRenewals
	log   *slog.Logger
}

func (c watchedCaller) Do(method string, args, reply any) error {
	beat, ok := args.(*HeartbeatArgs)
	if !ok {
		return c.Caller.Do(method, args, reply)
	}
	if isPeriodic(beat) {
		blocked, first := c.watch.Blocked()
		if first {
			c.log.Warn("a file operation is slow or hangs")
		}
		beat.Blocked, beat.Quiet = blocked, c.watch.Quiet()
	}
	sent := time.Now()
	err := c.Caller.Do(method, args, reply)
	if answer := reply.(*HeartbeatReply); err == nil && answer.Known && !answer.Void {
		c.lease.renewed(sent)
	}
	return err
}

// isPeriodic reports whether a heartbeat comes from the timer, and does not announce a record.
func isPeriodic(beat *HeartbeatArgs) bool { return beat.Record == 0 }

// leaseRenewals knows when the latest heartbeat that renewed the worker's lease was sent.
type leaseRenewals struct {
	mu     sync.Mutex
	latest time.Time
}

func (l *leaseRenewals) renewed(sent time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if sent.After(l.latest) {
		l.latest = sent
	}
}

func (l *leaseRenewals) renewedWithin(d time.Duration) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return time.Since(l.latest) < d
}
