package mr

import (
	"fmt"
	"iter"
	"sync/atomic"

	"6.824/mr/tasks"
)

// singleUse guards the values of a key, which are a stream: a second loop would get only those that
// the first has left. It gets none, and the caller fails the job. A panic would not do: the user's
// function may recover from it, or loop on another goroutine.
type singleUse struct {
	values iter.Seq[string]
	loops  atomic.Int64
}

// all is the iterator for the user's function.
func (s *singleUse) all(yield func(string) bool) {
	if s.loops.Add(1) == 1 {
		s.values(yield)
	}
}

// check returns a fatal failure if the named function has begun a second loop. Otherwise it returns
// err, the function's own error, which may be a consequence of that loop.
func (s *singleUse) check(function, key string, err error) error {
	if s.loops.Load() < 2 {
		return err
	}
	return failed(tasks.Fatal, fmt.Errorf("%s of the key %q began a second loop over its values, "+
		"which can be read only once: use one loop, or keep them with slices.Collect",
		function, key))
}

// reduceOnce calls Reduce for a key, which is the record with the given number. A panic or a second
// loop over the values is an error.
func (app App) reduceOnce(t *Task, record int64, key string,
	once *singleUse) (value string, err error) {
	err = catchPanic(record, func() { value = app.Reduce(t, key, once.all) },
		"Reduce of the key %q", key)
	return value, once.check("Reduce", key, err)
}

// combineOnce is like reduceOnce, for Combine. No record is to blame for its errors.
func (app App) combineOnce(key string, values iter.Seq[string]) (value string, err error) {
	once := &singleUse{values: values}
	err = catchPanic(noRecord, func() { value = app.Combine(key, once.all) },
		"Combine of the key %q", key)
	return value, once.check("Combine", key, err)
}
