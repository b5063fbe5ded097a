package mr

import (
	"fmt"
	"iter"
	"slices"
	"strings"
)

// Other engines can run an App through these calls, which work as in our own workers.

// CallMap calls Map for a file, or for each of its lines if the app wants that. It passes what Map
// emits to emit, and returns a panic as an error.
func (app App) CallMap(file, contents string,
	emit func(key, value string)) (counters map[string]int64, err error) {
	t := &Task{emit: emit, counters: map[string]int64{}}
	text, err := app.decode(t, file, strings.NewReader(contents))
	if err != nil {
		return nil, fmt.Errorf("can't read the input %s: %w", file, err)
	}
	records := app.records(contents, true)
	if text != nil {
		records = app.streamRecords(text)
	}
	n := int64(0)
	for record, err := range records {
		if err != nil {
			return nil, fmt.Errorf("can't read the input %s: %w", file, err)
		}
		err = guard(n, func() { app.Map(t, file, record) }, "Map of %s, record %d,", file, n)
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
	t := &Task{counters: map[string]int64{}}
	err = guard(0, func() { value = app.Reduce(t, key, values) }, "Reduce of the key %q", key)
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
