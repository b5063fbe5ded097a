package mr

import (
	"bufio"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"6.824/mr/store"
)

// Sequential runs a job in this process and writes its output to out, sorted by key. It defines
// the correct output of a job, so it shares nothing with workers but the app, and does not
// combine. It keeps one file and all emitted pairs in memory; equal consecutive values are stored
// once.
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
	if err := checkFits(f.Size()); err != nil {
		return "", fmt.Errorf("can't read the input %s: %w", name, err)
	}
	var b strings.Builder
	b.Grow(int(f.Size()))
	if _, err := io.Copy(&b, io.NewSectionReader(f, 0, f.Size())); err != nil {
		return "", fmt.Errorf("can't read the input %s: %w", name, err)
	}
	return b.String(), nil
}
