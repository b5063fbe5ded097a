package mr

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"slices"

	"6.824/mr/shuffle"
	"6.824/mr/store"
	"6.824/mr/tasks"
)

// errVoid ends an attempt that can no longer be accepted.
var errVoid = errors.New("the attempt is void")

// execute writes the output of an attempt. Whatever happens, a file that has the name of an output
// is complete.
func (w *worker) execute(at *attempt) (counters map[string]int64, err error) {
	t := &Task{counters: map[string]int64{}}
	if at.order.ID.Phase == tasks.Map {
		err = w.mapTask(at, t)
	} else {
		err = w.reduceTask(at, t)
	}
	return t.counters, err
}

// removeOutput removes the output of an attempt that was not accepted.
func (w *worker) removeOutput(at *attempt) {
	name := MapFile(at.job.ID, at.order.ID.N, at.order.Attempt)
	if at.order.ID.Phase == tasks.Reduce {
		name = ReduceFile(at.job.ID, at.order.ID.N, at.order.Attempt)
	}
	w.Gate("worker")
	if err := w.Store.Remove(name); err != nil {
		w.Log.Warn("can't remove an unused file", "file", name, "err", err)
	}
}

// emitsPerCheck is how many pairs Map may emit between checks that the attempt is not void.
const emitsPerCheck = 1 << 10

// mapTask calls Map for the records of the input and writes what it emits.
func (w *worker) mapTask(at *attempt, t *Task) (err error) {
	name := MapFile(at.job.ID, at.order.ID.N, at.order.Attempt)
	c := shuffle.NewCollector(w.Store, name, shuffle.Config{
		Reduces: at.job.Reduces, Memory: w.Memory,
		Partition: w.App.partition(), Combine: w.App.combine(),
	})
	defer func() {
		if errors.Is(err, shuffle.ErrPartition) {
			err = failed(tasks.Function, err)
		}
	}()
	emitted := int64(0)
	t.emit = func(key, value string) {
		if emitted++; emitted%emitsPerCheck == 0 && at.ctx.Err() != nil {
			panic(unwind{errVoid})
		}
		if err := c.Add(key, value); err != nil {
			panic(unwind{err})
		}
	}
	first := int64(0) // number of the piece's first record
	for _, piece := range at.input {
		n, err := w.mapPiece(at, t, piece, first)
		if err == nil && at.ctx.Err() != nil {
			err = errVoid
		}
		if err != nil {
			return errors.Join(err, c.Discard())
		}
		first += n
	}
	t.Count("map output pairs", emitted)
	w.Gate("worker")
	if at.ctx.Err() != nil {
		return errors.Join(errVoid, c.Discard())
	}
	var commitErr error
	err = guard(-1, func() { commitErr = c.Commit(name) }, "the output of %v", at.input)
	if err != nil {
		return err
	}
	if commitErr == nil && at.job.Durable {
		commitErr = w.Store.Sync(name)
	}
	t.Count("intermediate bytes", c.Bytes)
	t.Count("spills", int64(c.Spills))
	return commitErr
}

// mapPiece calls Map for the n records of a piece, which are numbered from first.
func (w *worker) mapPiece(at *attempt, t *Task, piece Piece, first int64) (n int64, err error) {
	w.Gate("worker")
	f, err := w.Input(piece.File)
	if err != nil {
		return 0, failed(tasks.Function,
			fmt.Errorf("can't open the input %s: %w", piece.File, err))
	}
	defer f.Close()
	unreadable := func(err error) error {
		return failed(tasks.Function, fmt.Errorf("can't read the input %v: %w", piece, err))
	}
	records, err := w.App.pieceRecords(t, piece, f)
	if err != nil {
		return 0, unreadable(err)
	}
	size := 0
	for record, err := range records {
		if err != nil {
			return n, unreadable(err)
		}
		i := n
		n++
		size += len(record)
		if slices.Contains(at.order.Skip, first+i) {
			t.Count("records skipped", 1)
			continue
		}
		w.announce(at, first+i)
		err := guard(first+i, func() { w.App.Map(t, piece.File, record) }, "Map of %v, record %d,",
			piece, i)
		if err != nil {
			return n, err
		}
	}
	t.Count("map input bytes", int64(size))
	return n, nil
}

// reduceTask merges the outputs of the map tasks, calls Reduce for each key and writes what it
// returns. If there is no error, the output is durable.
func (w *worker) reduceTask(at *attempt, t *Task) (err error) {
	id, r := at.job.ID, at.order.ID.N
	out := ReduceFile(id, r, at.order.Attempt)
	names := make([]string, len(at.order.Inputs))
	for m, a := range at.order.Inputs {
		names[m] = MapFile(id, m, a)
	}
	w.Gate("worker")
	m, err := shuffle.Merge(w.Store, out+".merge", names, r)
	if err != nil {
		return w.lostInputs(at, names, err)
	}
	defer func() { err = errors.Join(err, m.Close()) }()
	temp := out + ".tmp"
	f, err := w.Store.Create(temp)
	if err != nil {
		return err
	}
	at.output = Checksum{}
	err = w.reduce(at, t, m, io.MultiWriter(f, &at.output))
	if err == nil {
		w.Gate("worker")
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
	n := int64(-1)
	for m.Next() {
		n++
		if at.ctx.Err() != nil {
			return errVoid
		}
		if slices.Contains(at.order.Skip, n) {
			t.Count("records skipped", 1)
			continue
		}
		w.announce(at, n)
		var value string
		err := guard(n, func() { value = w.App.Reduce(t, m.Key(), m.Values()) },
			"Reduce of the key %q", m.Key())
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

// lostInputs adds to an error which map outputs are lost, if that is its cause. It checks all
// inputs, so that everything that was lost together is redone together.
func (w *worker) lostInputs(at *attempt, names []string, err error) error {
	bad := new(shuffle.BadFile)
	if !errors.As(err, &bad) {
		return err
	}
	i := slices.Index(names, bad.Name)
	if i < 0 {
		return err // one of our own temporary files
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
	return &failure{Failure: tasks.Failure{Kind: tasks.Lost, Record: -1, Lost: lost}, err: err}
}
