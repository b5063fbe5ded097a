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
func (w *worker) reduceTask(at *attempt, t *Task) (err error) {
	id, r := at.job.ID, at.order.ID.N
	out := ReduceFile(id, r, at.order.Attempt)
	names := make([]string, len(at.order.Inputs))
	for m, a := range at.order.Inputs {
		names[m] = MapFile(id, m, a)
	}
	w.waitIfPaused()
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
	at.output = Checksum{}
	err = w.reduce(at, t, merged, io.MultiWriter(f, &at.output))
	if err == nil {
		w.waitIfPaused()
	}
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
func (w *worker) reduce(at *attempt, t *Task, m *shuffle.Merger, out io.Writer) error {
	buf := bufio.NewWriterSize(out, 64<<10)
	n := int64(-1) // the number of the key, from 0: a reduce task's records are its keys
	for m.Next() {
		n++
		if at.ctx.Err() != nil {
			return errVoid
		}
		if slices.Contains(at.order.Skip, n) {
			t.Count("records skipped", 1)
			continue
		}
		var value string
		err := w.useRecord(at, n, func() (err error) {
			value, err = w.App.reduceOnce(t, n, m.Key(), &singleUse{values: m.Values()})
			return err
		})
		if err != nil {
			return err
		}
		buf.WriteString(m.Key())
		buf.WriteByte(' ')
		buf.WriteString(value)
		if err := buf.WriteByte('\n'); err != nil {
			return err
		}
	}
	t.Count("reduce keys", n+1)
	return errors.Join(m.Err(), buf.Flush())
}

// lostInputs returns err unchanged, unless err says that an intermediate file is missing or
// corrupt. In that case it returns a failure that names the file's map task, so that the
// coordinator re-executes the task (§3.3). The failure also names all other inputs that are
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
	cause := tasks.Failure{Kind: tasks.Lost, Record: noRecord, Lost: lost}
	return &failure{Failure: cause, err: err}
}
