package mr

import (
	"errors"
	"fmt"
	"iter"
	"runtime/debug"

	"6.824/mr/internal/memlimit"
	"6.824/mr/shuffle"
	"6.824/mr/tasks"
)

// How a worker turns an error, or a panic of the user's functions, into a report from which the
// coordinator can tell what to do: retry the task, re-execute a map task, or skip a record (§4.6).

// failure is the error of an attempt, together with the cause that the worker reports.
type failure struct {
	tasks.Failure
	err   error
	stack []byte // of a panic
}

func (f *failure) Error() string { return f.err.Error() }
func (f *failure) Unwrap() error { return f.err }

// noRecord is the Record of a [tasks.Failure] for which no record is to blame.
const noRecord = -1

// failed returns a failure of the given kind for which no record is to blame.
func failed(kind tasks.FailureKind, err error) error {
	return &failure{Failure: tasks.Failure{Kind: kind, Record: noRecord}, err: err}
}

// Fail ends the calling function, and fails the job with err. Unlike after a panic, the task is
// not repeated and the record is not skipped.
func (t *Task) Fail(err error) { panic(unwind{failed(tasks.Fatal, err)}) }

// diagnose logs why an attempt has failed, and returns the cause to report.
func (w *worker) diagnose(at *attempt, err error) tasks.Failure {
	id := at.order.ID
	w.Log.Warn("an attempt has failed", "task", id, "attempt", at.order.Attempt, "err", err)
	if f, ok := errors.AsType[*failure](err); ok && f.stack != nil {
		w.Log.Error("a function of the job panicked", "task", id, "stack", string(f.stack))
	}
	return failureOf(err)
}

// failureOf returns the cause to report for an error. An error of no known type comes from the
// store, and means that the worker could not write.
func failureOf(err error) tasks.Failure {
	if lost, ok := errors.AsType[*lostError](err); ok {
		return tasks.Failure{Kind: tasks.Lost, Reason: lost.Error(), Record: noRecord,
			Lost: lost.inputs}
	}
	if f, ok := errors.AsType[*failure](err); ok {
		f.Reason, f.TooLarge = f.err.Error(), errors.Is(err, memlimit.ErrTooLarge)
		return f.Failure
	}
	kind := tasks.Storage
	if errors.Is(err, shuffle.ErrPartition) {
		kind = tasks.Function
	}
	return tasks.Failure{Kind: kind, Reason: err.Error(), Record: noRecord}
}

// backOff pauses a worker whose attempt could not write, twice as long each time, so that workers
// with sound disks get the tasks.
func (w *worker) backOff(r *ReportArgs) error {
	switch {
	case r.OK:
		w.writeFailures = 0
	case r.Failure.Kind == tasks.Storage:
		w.writeFailures = min(w.writeFailures+1, 6)
		return sleep(w.ctx, pollInterval<<w.writeFailures)
	}
	return nil
}

// unwind is the value of a panic that leaves a user's function early, for example when Emit can't
// write. catchPanic returns err as it is, and does not blame the function.
type unwind struct{ err error }

// catchUnwind calls f, and returns its error or that of an [unwind]. So a task survives a panic of
// Combine or Partition after its last record.
func catchUnwind(f func() error) (err error) {
	defer func() {
		switch p := recover().(type) {
		case nil:
		case unwind:
			err = p.err
		default:
			panic(p)
		}
	}()
	return f()
}

// catchPanic calls f, which runs a user's function on a record, and turns a panic into a failure
// that blames the record. what and args describe the call for the error's text, as for
// fmt.Sprintf.
func catchPanic(record int64, f func(), what string, args ...any) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = panicked(p, record, what, args...)
		}
	}()
	f()
	return nil
}

// panicked turns the value p of a panic into an error.
func panicked(p any, record int64, what string, args ...any) error {
	switch p := p.(type) {
	case unwind:
		return p.err
	case *shuffle.BadFile: // Reduce's iterator over the values met an unreadable file
		return p
	}
	// The stack is logged but not reported: its addresses would make equal runs send unequal
	// bytes.
	err := fmt.Errorf("%s panicked: %v", fmt.Sprintf(what, args...), p)
	return &failure{tasks.Failure{Kind: tasks.Function, Record: record}, err, debug.Stack()}
}

// combine returns the app's Combine, or nil if it has none. Combine may run inside Map, when Emit
// spills the buffer. The returned function makes sure that a panic of Combine is not blamed on Map
// and its record.
func (app App) combine() func(string, iter.Seq[string]) string {
	if app.Combine == nil {
		return nil
	}
	return func(key string, values iter.Seq[string]) string {
		value, err := app.combineOnce(key, values)
		if err != nil {
			panic(unwind{err})
		}
		return value
	}
}

// partition returns the app's Partition, or nil if it has none, wrapped as in [App.combine].
func (app App) partition() func(string, int) int {
	if app.Partition == nil {
		return nil
	}
	return func(key string, n int) int {
		defer blame("Partition", key)
		return app.Partition(key, n)
	}
}

// blame must be deferred around a call of the named user's function. If that function panics,
// blame panics again with a failure that names the function and the key, and no record.
func blame(function, key string) {
	if p := recover(); p != nil {
		panic(unwind{panicked(p, noRecord, "%s of the key %q", function, key)})
	}
}
