package mr

import (
	"bufio"
	"fmt"
	"io"
	"iter"
	"maps"
	"slices"
	"strings"

	"6.824/mr/internal/records"
	"6.824/mr/store"
)

// Sequential runs a job in this process (§4.7) and writes its output to out, sorted by key. It
// defines the correct output of a job, so it uses neither the table of tasks nor the shuffle, and
// does not call Combine. It keeps one file and all emitted pairs in memory; equal consecutive
// values are stored once.
func Sequential(app App, files []string, input func(name string) (store.Source, error),
	out io.Writer) (counters map[string]int64, err error) {
	counters = map[string]int64{}
	count := func(more map[string]int64) {
		for name, n := range more {
			counters[name] += n
		}
	}
	all := map[string]*emitted{}
	for _, name := range files {
		contents, err := readAll(name, input)
		if err != nil {
			return nil, err
		}
		counted, err := app.CallMap(name, contents, func(key, value string) {
			values, ok := all[key]
			if !ok {
				values = &emitted{}
				all[strings.Clone(key)] = values // a substring would keep the whole file in memory
			}
			values.add(value)
		})
		if err != nil {
			return nil, err
		}
		count(counted)
	}
	w := bufio.NewWriter(out)
	for _, key := range slices.Sorted(maps.Keys(all)) {
		value, counted, err := app.CallReduce(key, all[key].each)
		if err != nil {
			return nil, err
		}
		count(counted)
		fmt.Fprintf(w, "%v %v\n", key, value)
	}
	return counters, w.Flush()
}

// Sequential and other engines, such as Apache Beam, run an App through the following calls. They
// divide the input and handle panics as a worker does.

// CallMap calls Map for a file, or for each of its lines if the app wants that. It passes what Map
// emits to emit, and returns a panic as an error.
func (app App) CallMap(file, contents string,
	emit func(key, value string)) (counters map[string]int64, err error) {
	t := newTask()
	t.emit = emit
	text, err := app.decode(t, file, strings.NewReader(contents))
	if err != nil {
		return nil, fmt.Errorf("can't read the input %s: %w", file, err)
	}
	input := app.recordFormat().OfString(contents)
	if text != nil {
		input = app.recordFormat().OfStream(text)
	}
	n := int64(0)
	for record, err := range input {
		if err != nil {
			return nil, fmt.Errorf("can't read the input %s: %w", file, err)
		}
		err = catchPanic(n, func() { app.Map(t, file, record) }, "Map of %s, record %d,", file, n)
		if err != nil {
			return nil, err
		}
		n++
	}
	return t.counters, nil
}

// CallReduce calls Reduce for a key. It returns a panic as an error.
func (app App) CallReduce(key string, values iter.Seq[string]) (value string,
	counters map[string]int64, err error) {
	t := newTask()
	err = catchPanic(0, func() { value = app.Reduce(t, key, values) }, "Reduce of the key %q", key)
	return value, t.counters, err
}

// Functions returns the app's Map and Reduce with the course's signatures. They drop counters, and
// panic when the app does.
func (app App) Functions() (mapf func(file, contents string) []KeyValue,
	reducef func(key string, values []string) string) {
	mapf = func(file, contents string) (all []KeyValue) {
		if _, err := app.CallMap(file, contents,
			func(key, value string) { all = append(all, KeyValue{key, value}) }); err != nil {
			panic(err)
		}
		return all
	}
	reducef = func(key string, values []string) string {
		value, _, err := app.CallReduce(key, slices.Values(values))
		if err != nil {
			panic(err)
		}
		return value
	}
	return mapf, reducef
}

// emitted is the values of a key, in order.
type emitted struct {
	values []string
	times  []int // how often each value occurs in a row
}

func (e *emitted) add(value string) {
	if n := len(e.values); n > 0 && e.values[n-1] == value {
		e.times[n-1]++
		return
	}
	e.values = append(e.values, strings.Clone(value))
	e.times = append(e.times, 1)
}

func (e *emitted) each(yield func(string) bool) {
	for i, value := range e.values {
		for range e.times[i] {
			if !yield(value) {
				return
			}
		}
	}
}

func readAll(name string, input func(name string) (store.Source, error)) (string, error) {
	f, err := input(name)
	if err != nil {
		return "", fmt.Errorf("can't open the input %s: %w", name, err)
	}
	defer f.Close()
	contents, err := records.ReadAll(f)
	if err != nil {
		return "", fmt.Errorf("can't read the input %s: %w", name, err)
	}
	return contents, nil
}
