package mr

import (
	"context"
	"errors"
	"io/fs"
	"sync/atomic"
	"time"

	"6.824/labgob/wal"
	"6.824/mr/store"
	"6.824/mr/tasks"
)

// How a record that kills its worker is found (§4.6). The paper's "last gasp" from a signal
// handler is impossible in Go, and silence proves nothing: the worker may be cut off, or may have
// died between two records. So a careful attempt tells the coordinator each record's number, and
// keeps a marker file, whose name says whether Map or Reduce is running.
//
// A marker can only prove a record innocent. The store may refuse the file or lose it with the
// worker, and a user's own worker may keep none. The last announced record is then to blame.

// useRecord calls use, which passes a record to Map or Reduce. Records are counted from 0.
func (w *worker) useRecord(at *attempt, record int64, use func() error) error {
	w.disk.Advance()
	if !at.order.Careful {
		return use()
	}
	w.mark(at, false)
	// Until the coordinator has this number, it would blame the previous record.
	err := w.retry(func() (answered bool, err error) {
		w.waitIfPaused()
		return w.sendHeartbeat(at, HeartbeatArgs{Record: record + 1})
	})
	if err != nil {
		return err
	}
	if at.ctx.Err() != nil {
		return errVoid
	}
	w.mark(at, true)
	err = use()
	w.mark(at, false)
	return err
}

// The endings of a marker's name, during a call of Map or Reduce and at other times.
const (
	busySuffix = ".marker"
	idleSuffix = ".marker.idle"
)

// marker is the state of a careful attempt's marker file.
type marker struct {
	inRecord atomic.Bool
	lock     chan struct{} // guards name; waiting for a mutex would stop a simulation's clock
	name     string        // the file's current name; "" if there is no file
}

// startMarker keeps the marker up to date, even while Map, Reduce or a heartbeat blocks.
func (w *worker) startMarker(at *attempt) (stop func()) {
	at.marker = &marker{lock: make(chan struct{}, 1)}
	ctx, stop := context.WithCancel(w.ctx)
	w.group.Go(func() error {
		for sleep(ctx, at.job.Heartbeat/2) == nil {
			w.updateMarker(at)
		}
		return nil
	})
	return stop
}

// mark records whether Map or Reduce is running, if the attempt is careful.
func (w *worker) mark(at *attempt, inRecord bool) {
	if at.marker != nil {
		at.marker.inRecord.Store(inRecord)
		w.updateMarker(at)
	}
}

// updateMarker gives the file the right name. A worker that is cut off passes for dead after five
// heartbeats, although its record has not killed it. So its marker is idle after three.
//
// An error does not fail the attempt, and the next call tries again. The file outlasts the attempt,
// since the coordinator may look at it again after later deaths.
func (w *worker) updateMarker(at *attempt) {
	m := at.marker
	m.lock <- struct{}{}
	defer func() { <-m.lock }()
	w.mu.Lock()
	connected := time.Since(w.heard) < 3*at.job.Heartbeat
	w.mu.Unlock()
	name := at.file() + idleSuffix
	if m.inRecord.Load() && connected {
		name = at.file() + busySuffix
	}
	if name == m.name {
		return
	}
	var err error
	if m.name == "" {
		err = w.createMarker(name)
	} else {
		err = w.Store.Rename(m.name, name)
	}
	switch {
	case err == nil, m.name == "" && errors.Is(err, fs.ErrExist):
		m.name = name
	case errors.Is(err, store.ErrNotExist):
		m.name = ""
	}
}

// createMarker creates an empty file.
func (w *worker) createMarker(name string) error {
	f, err := w.Store.Create(name)
	if err != nil {
		return err
	}
	_ = f.Close() // the file may exist all the same, so its name must be kept up to date
	return nil
}

// mayBeInRecord reports whether an attempt is known to have no idle marker.
func (c *Coordinator) mayBeInRecord(id tasks.ID, a tasks.Attempt) bool {
	err := wal.Await(0, func() error {
		_, err := store.ReadFile(c.cfg.Store, attemptFile(c.job.ID, id, a)+idleSuffix)
		return err
	})
	return errors.Is(err, store.ErrNotExist)
}
