package mr

import (
	"bufio"
	"errors"
	"io"
	"slices"

	"6.824/mr/shuffle"
	"6.824/mr/store"
	"6.824/mr/tasks"
)

// reduceTask executes an attempt at a reduce task (§3.1, steps 5 and 6). It merges the task's
// region of every intermediate file into one stream sorted by key, calls Reduce for each key, and
// writes the results to the attempt's output file. If there is no error, that file is durable.
func (w *worker) reduceTask(at *attempt) (err error) {
	id, r := at.job.ID, at.order.ID.N
	out := at.file()
	names := make([]string, len(at.order.Inputs))
	for m, a := range at.order.Inputs {
		names[m] = MapFile(id, m, a)
	}
	merged, err := shuffle.Merge(w.Store, out+".merge", names, r)
	if err != nil {
		return w.lostInputs(at, names, err)
	}
	defer func() { err = errors.Join(err, merged.Close()) }()
	temp := out + ".tmp"
	f, err := w.Store.Create(temp)
	if err != nil {
		return err
	}
	err = reduce(at, merged, io.MultiWriter(f, &at.output))
	if err = errors.Join(err, f.Close()); err != nil {
		return w.lostInputs(at, names, errors.Join(err, w.Store.Remove(temp)))
	}
	if err := w.Store.Rename(temp, out); err != nil {
		return errors.Join(err, w.Store.Remove(temp))
	}
	if err := w.Store.Sync(out); err != nil {
		return errors.Join(err, w.Store.Remove(out))
	}
	return nil
}

// reduce calls Reduce for each key and writes the lines of the output.
func reduce(at *attempt, m *shuffle.Merger, out io.Writer) error {
	buf := bufio.NewWriterSize(out, 64<<10)
	keys := int64(0)
	for ; m.Next(); keys++ {
		value, skipped, err := at.guard.callReduce(keys, m.Key(), m.Values())
		if err != nil {
			return err
		}
		if skipped { // a bad record (§4.6)
			continue
		}
		buf.WriteString(m.Key())
		buf.WriteByte(' ')
		buf.WriteString(value)
		if err := buf.WriteByte('\n'); err != nil {
			return err
		}
	}
	at.task.Count("reduce keys", keys)
	return errors.Join(m.Err(), buf.Flush())
}

// lostError says that a reduce task has failed because outputs of map tasks are missing or corrupt.
type lostError struct {
	error
	inputs []tasks.Input
}

// lostInputs returns err unchanged, unless err says that an intermediate file is missing or
// corrupt. In that case it returns a *lostError that names the file's map task, so that the
// coordinator re-executes the task (§3.3). That error also names all other inputs that are
// missing, so that map tasks that were lost together are re-executed together.
func (w *worker) lostInputs(at *attempt, names []string, err error) error {
	bad := new(shuffle.BadFile)
	if !errors.As(err, &bad) {
		return err
	}
	i := slices.Index(names, bad.Name)
	if i < 0 {
		return err // not a map task's output, but a temporary file of the merge
	}
	lost := []tasks.Input{{Map: i, Attempt: at.order.Inputs[i]}}
	for m, name := range names {
		if m == i {
			continue
		}
		if f, err := w.Store.Open(name); errors.Is(err, store.ErrNotExist) {
			lost = append(lost, tasks.Input{Map: m, Attempt: at.order.Inputs[m]})
		} else if err == nil {
			f.Close()
		}
	}
	return &lostError{err, lost}
}
