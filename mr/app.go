package mr

import (
	"bufio"
	"io"
	"iter"
	"slices"
	"strings"
)

// KeyValue is a pair emitted by a map function of the course.
type KeyValue struct {
	Key   string
	Value string
}

// App is the user's functions of a job (§2). Only Map and Reduce are required.
//
// The functions must be deterministic and free of side effects: a task may be attempted any number
// of times, also concurrently, and one attempt counts.
type App struct {
	Name string

	// Map is called with a file's name and contents. It emits pairs through t.
	Map func(t *Task, file, contents string)
	// Reduce is called once per key, in the order of a reduce task's keys, and returns the key's
	// value in the output. The values can be read only once, while it runs: a second loop over them
	// fails the job, even if the first has stopped early. [Sequential] allows one.
	Reduce func(t *Task, key string, values iter.Seq[string]) string

	// Combine merges several values of a key into one before they leave the map task (§4.3). It
	// must not change the result of Reduce. Like Reduce, it may loop over the values only once.
	Combine func(key string, values iter.Seq[string]) string
	// Partition returns which of n reduce tasks gets a key (§4.1), from 0. The default is a hash.
	Partition func(key string, n int) int
	// Lines calls Map for each line of a file. Lines are then the records that can be skipped if
	// Map panics (§4.6). Otherwise the whole file is one record.
	Lines bool
	// Pieces allows a file to be cut between lines and mapped in pieces, by different tasks,
	// without changing the result. A large file then need not fit in memory and is mapped in
	// parallel.
	Pieces bool
	// Decode, if set, converts an input file before it is mapped, for example to unpack it. It
	// returns the file's contents as UTF-8. If the file needs no conversion, Decode returns nil,
	// and must not have done more than peek at r. In both cases, Map gets the text without a byte
	// order mark. One task maps all of a converted file, in batches of lines if the app allows
	// Pieces.
	Decode func(t *Task, file string, r *bufio.Reader) (io.Reader, error)
	// Encoding names what Decode does. All workers of a job must have the same Name and Encoding.
	Encoding string
}

// Task is the context in which an App's functions are called. It must only be used by the
// goroutine that they are called on.
type Task struct {
	emit     func(key, value string)
	counters map[string]int64
}

func newTask() *Task { return &Task{counters: map[string]int64{}} }

// Emit sends a pair to the reduce tasks. Only Map may call it.
func (t *Task) Emit(key, value string) {
	if t.emit == nil {
		panic("only Map may call Emit")
	}
	t.emit(key, value)
}

// Count adds n to a counter (§4.9). The job's counters are sums over its tasks, each counted once
// however often it was attempted.
func (t *Task) Count(counter string, n int64) {
	t.counters[strings.Clone(counter)] += n // a substring would keep its record in memory
}

// Course returns an App made of functions with the course's signatures.
func Course(name string, mapf func(file, contents string) []KeyValue,
	reducef func(key string, values []string) string) App {
	return App{
		Name: name,
		Map: func(t *Task, file, contents string) {
			for _, kv := range mapf(file, contents) {
				t.Emit(kv.Key, kv.Value)
			}
		},
		Reduce: func(_ *Task, key string, values iter.Seq[string]) string {
			return reducef(key, slices.Collect(values))
		},
	}
}

// Typed returns an App made of functions over values of type V, which travel as strings.
func Typed[V any](name string, encode func(V) string, decode func(string) V,
	mapf func(t *Task, file, contents string, emit func(key string, v V)),
	reducef func(t *Task, key string, values iter.Seq[V]) string,
) App {
	return App{
		Name: name,
		Map: func(t *Task, file, contents string) {
			mapf(t, file, contents, func(key string, v V) { t.Emit(key, encode(v)) })
		},
		Reduce: func(t *Task, key string, values iter.Seq[string]) string {
			return reducef(t, key, func(yield func(V) bool) {
				for s := range values {
					if !yield(decode(s)) {
						return
					}
				}
			})
		},
	}
}
