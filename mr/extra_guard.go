package mr

import (
	"context"
	"iter"
	"slices"

	"6.824/mr/internal/marker"
	"6.824/mr/tasks"
)

// A guard stands between an attempt and the user's Map or Reduce. It turns their panics into
// failures, ends a void attempt early, and finds and skips bad records (§4.6).
//
// A record may also kill its worker. The paper's "last gasp" from a signal handler is impossible in
// Go, and silence proves nothing: the worker may be cut off, or may have died between two records.
// So a careful attempt tells the coordinator each record's number, and keeps a [marker.Marker].
// Without a marker, the last announced record is to blame.
type guard struct {
	worker  *worker
	attempt *attempt
	marker  *marker.Marker // nil unless the attempt is careful
	emits   uint
}

// newGuard returns the guard of an attempt that begins now, and runs until ctx ends.
func (w *worker) newGuard(ctx context.Context, at *attempt) *guard {
	w.watch.Advance()
	g := &guard{worker: w, attempt: at}
	if !at.order.Careful {
		return g
	}
	// A worker that is cut off passes for dead after five heartbeats. Its marker is idle after
	// three, even while Map, Reduce or a heartbeat blocks.
	g.marker = marker.New(w.Store, at.file(),
		func() bool { return w.lease.renewedWithin(3 * at.job.Heartbeat) })
	w.goroutines.Go(func() {
		for sleep(ctx, at.job.Heartbeat/2) == nil {
			g.marker.Update()
		}
	})
	return g
}

// callMap makes a call of Map for a record, unless the coordinator says to skip it.
func (g *guard) callMap(r *record, call func()) error {
	if g.skips(r.stable, r.running) {
		return nil
	}
	return g.use(r.stable, func() error {
		return catchPanic(r.stable, call, "Map of %v, record %d,", r.piece,
			r.stable%recordsPerPiece)
	})
}

// callReduce calls Reduce for the n-th key, from 0, unless the coordinator says to skip it.
func (g *guard) callReduce(n int64, key string,
	values iter.Seq[string]) (value string, skipped bool, err error) {
	if g.skips(n) {
		return "", true, nil
	}
	err = g.use(n, func() (err error) {
		value, err = g.worker.App.reduceOnce(g.attempt.task, n, key, &singleUse{values: values})
		return err
	})
	return value, false, err
}

// skips reports whether the record with these numbers is to be left out, and counts it if so.
func (g *guard) skips(numbers ...int64) bool {
	for _, bad := range g.attempt.order.Skip {
		if slices.Contains(numbers, bad) {
			g.attempt.task.Count("records skipped", 1)
			return true
		}
	}
	return false
}

// use calls f, which passes a record to Map or Reduce. Records are counted from 0.
func (g *guard) use(record int64, f func() error) error {
	if g.attempt.ctx.Err() != nil {
		return errVoid
	}
	g.worker.watch.Advance()
	if g.marker == nil {
		return f()
	}
	if err := g.announce(record); err != nil {
		return err
	}
	g.marker.Set(true)
	err := f()
	g.marker.Set(false)
	return err
}

// announce tells the coordinator which record comes next. Until it has this number, it would blame
// the previous record.
func (g *guard) announce(record int64) error {
	g.marker.Set(false)
	err := g.worker.retry(func() (answered bool, err error) {
		return g.worker.sendHeartbeat(g.attempt, &HeartbeatArgs{Record: record + 1})
	})
	if err == nil && g.attempt.ctx.Err() != nil {
		return errVoid
	}
	return err
}

// outsideRecord calls spill from within Map. A death in Combine or Partition, or in a write, is not
// the fault of Map's record.
func (g *guard) outsideRecord(spill func() error) error {
	if g.marker == nil {
		return spill()
	}
	g.marker.Set(false)
	err := spill()
	g.marker.Set(true)
	return err
}

// emitsPerCheck is how many pairs Map may emit between checks that the attempt is not void.
const emitsPerCheck = 1 << 10

// leaveMapIf follows each emitted pair. It ends the running call of Map, by a panic that callMap
// turns back into the error, if err is not nil or the attempt is void.
func (g *guard) leaveMapIf(err error) {
	g.worker.watch.Advance()
	g.emits++
	if err == nil && g.emits%emitsPerCheck == 0 && g.attempt.ctx.Err() != nil {
		err = errVoid
	}
	if err != nil {
		panic(unwind{err})
	}
}

// mayBeInRecord is the coordinator's side; see [tasks.Config].InRecord.
func (c *Coordinator) mayBeInRecord(id tasks.ID, a tasks.Attempt) bool {
	return marker.MayBeInRecord(c.cfg.Store, attemptFile(c.job.ID, id, a))
}
