package mr

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"6.824/labgob/wal"
	"6.824/mr/store"
	"6.824/mr/tasks"
)

// How a record that kills its worker is found (§4.6). The paper's "last gasp" from a signal
// handler is impossible in Go, and silence proves nothing: the worker may be cut off, or may have
// died between two records. So a careful attempt tells the coordinator each record's number, and
// keeps a marker file for as long as Map or Reduce runs. A deadly record leaves the marker behind.

// useRecord calls use, which passes a record to Map or Reduce. Records are counted from 0.
func (w *worker) useRecord(at *attempt, record int64, use func() error) error {
	if !at.order.Careful {
		return use()
	}
	// Until the coordinator has this number, it would blame the previous record.
	err := w.retry(func() (answered bool, err error) {
		w.Gate("worker")
		return w.sendHeartbeat(at, HeartbeatArgs{Record: record + 1})
	})
	if err != nil {
		return err
	}
	if at.ctx.Err() != nil {
		return errVoid
	}
	if err = w.mark(at, true); err == nil {
		err = use()
	}
	return errors.Join(err, w.mark(at, false))
}

const markerSuffix = ".marker"

// marker is the state of a careful attempt's marker file.
type marker struct {
	inRecord atomic.Bool
	lock     chan struct{} // guards exists; waiting for a mutex would stop a simulation's clock
	exists   bool
}

// startMarker keeps the marker up to date, even while Map, Reduce or a heartbeat blocks.
func (w *worker) startMarker(at *attempt) (stop func()) {
	at.marker = &marker{lock: make(chan struct{}, 1)}
	ctx, stop := context.WithCancel(w.ctx)
	w.group.Go(func() error {
		for sleep(ctx, at.job.Heartbeat/2) == nil {
			w.Gate("marker")
			_ = w.updateMarker(at) // mark tries again, and reports the error
		}
		return nil
	})
	return stop
}

// mark records whether Map or Reduce is running, if the attempt is careful.
func (w *worker) mark(at *attempt, inRecord bool) error {
	if at.marker == nil {
		return nil
	}
	at.marker.inRecord.Store(inRecord)
	return w.updateMarker(at)
}

// updateMarker creates or removes the file. A worker that is cut off passes for dead after five
// heartbeats, although its record has not killed it. So it has no marker after three.
func (w *worker) updateMarker(at *attempt) error {
	m, name := at.marker, at.file()+markerSuffix
	m.lock <- struct{}{}
	defer func() { <-m.lock }()
	w.mu.Lock()
	want := m.inRecord.Load() && time.Since(w.heard) < 3*at.job.Heartbeat
	w.mu.Unlock()
	if want == m.exists {
		return nil
	}
	if !want {
		err := w.Store.Remove(name)
		m.exists = err != nil
		return err
	}
	f, err := w.Store.Create(name)
	if err != nil {
		return err
	}
	m.exists = true
	return f.Close()
}

// hasMarker reports whether an attempt's marker is known to exist.
func (c *Coordinator) hasMarker(id tasks.ID, a tasks.Attempt) bool {
	return wal.Await(0, func() error {
		_, err := store.ReadFile(c.cfg.Store, attemptFile(c.job.ID, id, a)+markerSuffix)
		return err
	}) == nil
}
