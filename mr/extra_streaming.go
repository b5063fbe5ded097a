package mr

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"6.824/mr/internal/records"
)

// In Hadoop Streaming, mapper and reducer are programs. A pair is a line: the key, a tab and the
// value. The engine sorts the lines that mappers write, so a reducer reads all lines of a key in a
// row. These functions let an app run on every engine with that interface.

// ErrNotALine is the error for a key or value that can't be part of such a line.
var ErrNotALine = errors.New("a key with a tab or newline, or a value with a newline, " +
	"can't be streamed")

// StreamMap calls Map with in as the contents of file, and writes what it emits to out. It writes
// counters in the form that Hadoop reads from a program's standard error.
//
// Map gets each line if the app wants Lines, batches of lines if it allows Pieces, and otherwise
// everything. Such a record may have 512 MiB, or a third of [MemoryLimit] if there is one.
func StreamMap(app App, file string, in io.Reader, out, counters io.Writer) error {
	w := bufio.NewWriter(out)
	t := newTask()
	t.emit = func(key, value string) {
		if err := writePair(w, key, value); err != nil {
			panic(unwind{err})
		}
	}
	r, err := app.decodeStream(t, file, in)
	if err != nil {
		return err
	}
	n := int64(-1)
	for record, err := range app.recordFormat().OfStream(r) {
		n++
		if err == nil {
			err = catchPanic(n, func() { app.Map(t, file, record) }, "Map of record %d", n)
		}
		if err != nil {
			return errors.Join(err, w.Flush())
		}
	}
	return errors.Join(w.Flush(), writeCounters(counters, app, t))
}

// decodeStream returns the text of a stream, converted or not.
func (app App) decodeStream(t *Task, file string, in io.Reader) (io.Reader, error) {
	r := bufio.NewReader(in) // the bytes that Decode peeks at stay in r, for Map
	if app.Decode != nil {
		if text, err := app.Decode(t, file, r); text != nil || err != nil {
			return text, err
		}
	}
	return r, nil
}

// StreamReduce reads pairs sorted by key, calls Reduce for each key and writes what it returns to
// out. Unsorted input is an error. If the app decodes text, CRLF and blank lines are accepted.
// Decode itself is not called: mappers have decoded what they read.
func StreamReduce(app App, in io.Reader, out, counters io.Writer) error {
	w := bufio.NewWriter(out)
	t := newTask()
	p := &pairs{r: bufio.NewReader(in), text: app.Decode != nil}
	p.next()
	direction := 0 // how each key compares with the next; 0 until two keys have been read
	for p.err == nil {
		key := p.key
		values := func(yield func(string) bool) {
			for p.err == nil && p.key == key {
				if !yield(p.value) {
					break
				}
				p.next()
			}
			if p.err != nil && p.err != io.EOF {
				panic(unwind{p.err}) // Reduce must not return a result for only some values
			}
		}
		value, err := app.reduceOnce(t, 0, key, &singleUse{values: values})
		for p.err == nil && p.key == key { // values that Reduce did not read
			p.next()
		}
		if err == nil {
			err = writePair(w, key, value)
		}
		if p.err == nil && err == nil {
			// Engines may sort in either direction.
			switch step := strings.Compare(key, p.key); {
			case direction == 0:
				direction = step
			case direction != step:
				err = fmt.Errorf("the key %q after %q is out of order: "+
					"sort the input with LC_ALL=C", p.key, key)
			}
		}
		if err != nil {
			return errors.Join(err, w.Flush())
		}
	}
	if p.err != io.EOF {
		return errors.Join(p.err, w.Flush())
	}
	return errors.Join(w.Flush(), writeCounters(counters, app, t))
}

// pairs reads lines of pairs.
type pairs struct {
	r          *bufio.Reader
	text       bool // accept a byte order mark, CRLF and blank lines
	key, value string
	err        error // io.EOF after the last pair
}

func (p *pairs) next() {
	for {
		var line string
		if line, p.err = records.ReadLine(p.r); p.err != nil {
			return
		}
		line = strings.TrimSuffix(line, "\n")
		if p.text {
			line = strings.TrimSuffix(strings.TrimPrefix(line, records.BOM), "\r")
			if line == "" {
				continue
			}
		}
		p.key, p.value, _ = strings.Cut(line, "\t")
		return
	}
}

func writePair(w *bufio.Writer, key, value string) error {
	if strings.ContainsAny(key, "\t\n") || strings.Contains(value, "\n") {
		return fmt.Errorf("%w: %.100q, %.100q", ErrNotALine, key, value)
	}
	w.WriteString(key)
	w.WriteByte('\t')
	w.WriteString(value)
	return w.WriteByte('\n') // a bufio.Writer keeps its first error
}

func writeCounters(w io.Writer, app App, t *Task) error {
	for _, name := range slices.Sorted(maps.Keys(t.counters)) {
		if _, err := fmt.Fprintf(w, "reporter:counter:%s,%s,%d\n", app.Name, name,
			t.counters[name]); err != nil {
			return err
		}
	}
	return nil
}
