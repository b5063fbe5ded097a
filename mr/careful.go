package mr

import (
	"errors"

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
	if err = w.mark(at); err == nil {
		err = use()
	}
	return errors.Join(err, w.unmark(at))
}

const markerSuffix = ".marker"

// mark creates the attempt's marker, if the attempt is careful. unmark removes it.
func (w *worker) mark(at *attempt) error {
	if !at.order.Careful {
		return nil
	}
	f, err := w.Store.Create(at.file() + markerSuffix)
	if err != nil {
		return err
	}
	return f.Close()
}

func (w *worker) unmark(at *attempt) error {
	if !at.order.Careful {
		return nil
	}
	return w.Store.Remove(at.file() + markerSuffix)
}

// hasMarker reports whether an attempt's marker is known to exist.
func (c *Coordinator) hasMarker(id tasks.ID, a tasks.Attempt) bool {
	return wal.Await(0, func() error {
		_, err := store.ReadFile(c.cfg.Store, attemptFile(c.job.ID, id, a)+markerSuffix)
		return err
	}) == nil
}
