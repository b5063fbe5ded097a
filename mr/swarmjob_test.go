package mr_test

import (
	"bufio"
	"bytes"
	"encoding/hex"
	"fmt"
	"io"
	"iter"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/sim"
	"6.824/mr"
	"6.824/mr/shuffle"
	"6.824/mr/store"
)

// A flaw is what is wrong with a job in every attempt.
type flaw string

// Skip gets a job past these flaws.
const (
	flawless flaw = ""
	panics   flaw = "bad records cause panics"
	kills    flaw = "bad records kill workers"
)

// These flaws fail a job. Each is a part of the error.
const (
	unskipped    flaw = "a bad record"
	secondLoop   flaw = "a second loop"
	badPartition flaw = "bad Partition"
	missingInput flaw = "can't open the input"
	changedInput flaw = "has changed during the job"
)

// Map fails at a line with badWord, and Reduce at badKey.
const badWord, badKey = "xyzzy", "plugh"

// jobSettings is what a seed draws for a job, apart from its input.
type jobSettings struct {
	Name                 string
	Reduces, MaxFailures int
	Journal, Skip        bool

	Lines, Pieces, Decode, Combine, Partition bool // which of these the app has

	FirstValue  bool   // Reduce reads only one value of each key
	Grows       bool   // blank lines are appended to the input while the job runs
	Constructor string // of the app: "Typed", "Course" or none
	Flaw        flaw
	Flaky       string // the function that panics or hangs at times

	LineTime, BadTime time.Duration // how long a line and a bad record take
	Spills            bool          // every worker, after every pair

	HangTime  time.Duration // how long Flaky hangs at most; 0 is until the job has ended
	FlakyOdds int           // one in this many calls of Flaky panics or hangs, while any are left
	LongOdds  int           // one in this many values is longer than any block or buffer
}

// swarmJob is a job, with its model. Its input has lines of a value and some keys. Its output has,
// for each key, the values in the order of the input.
type swarmJob struct {
	jobSettings
	files []mr.File
	texts map[string]string
	lines int64 // of the input

	output   map[string]string // the model's files
	counters map[string]int64  // the model's counters

	panicsLeft, hangsLeft int
	rotsLeft              int             // how many more work files get a wrong bit
	panicked              map[string]bool // the records at which Flaky has panicked
	hangsAt               map[string]bool // the records at which it hangs again
	opens                 int             // of input files
	diskErrors            atomic.Int64

	// What can make a good record look deadly, if it happens twice.
	badMarkers  atomic.Int64 // failed or late changes of marker files
	mu          sync.Mutex
	interrupted map[string]int // by record, the calls in which a worker has died or was frozen
}

func oneOf[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }

func drawJob(w *sim.World, name string) *swarmJob {
	r := w.Rand(name)
	coin := func() bool { return r.IntN(2) == 0 }
	j := &swarmJob{texts: map[string]string{}, panicked: map[string]bool{},
		hangsAt: map[string]bool{}, interrupted: map[string]int{}, hangsLeft: r.IntN(3)}
	j.jobSettings = jobSettings{
		Name: name, Reduces: w.Size("reduces of "+name, oneOf(r, 1, 1, 2, 2, 3, 3, 5, 70)),
		MaxFailures: oneOf(r, 1, 1, 2, 3), Journal: r.IntN(3) > 0, Skip: coin(),
		Lines: r.IntN(3) > 0, Pieces: coin(), Decode: coin(), Combine: coin(), Partition: coin(),
		FirstValue: r.IntN(4) == 0, Grows: coin(), Spills: r.IntN(3) == 0,
		Constructor: oneOf(r, "", "", "Typed", "Course"),
		Flaw: oneOf(r, flawless, flawless, flawless, panics, panics, panics, kills,
			oneOf(r, unskipped, secondLoop, badPartition, missingInput, changedInput)),
		Flaky:    oneOf(r, "Map", "Map", "Reduce", "Combine", "Partition", "Decode"),
		LineTime: oneOf[time.Duration](r, 2, 50, 100) * time.Millisecond,
		BadTime:  oneOf(r, 0, 2*time.Second, 2*time.Second),
	}
	extremes := w.Rand("extremes of " + name)
	j.HangTime = oneOf(extremes, 20*time.Second, 5*time.Minute, 0, 0)
	j.FlakyOdds, j.LongOdds = oneOf(extremes, 1, 6, 6), oneOf(extremes, 5, 150, 150, 150, 150)
	if j.rotsLeft = oneOf(extremes, 0, 0, 1, 4); j.LongOdds < 150 {
		j.rotsLeft = 8 // large files rot more
	}
	j.panicsLeft = j.MaxFailures - 1
	switch {
	case j.doomed():
		j.panicsLeft = 0
		j.Skip = j.Skip && j.Flaw != unskipped
		j.Pieces = j.Pieces || j.Flaw == changedInput
	case j.Flaw != flawless:
		j.Skip = true
		j.Lines = j.Lines || j.Pieces // the model can't know what else a record would be
		j.MaxFailures++               // a bad record's first panic counts until its second
	}
	files := w.Size("files of "+name, oneOf(r, 1, 2, 4, 6))
	for i := range files { // the last one has the flaw
		j.addFile(r, fmt.Sprint(name, "-in", i), i == files-1 && j.Flaw != flawless)
	}
	return j
}

// doomed reports whether the job must fail.
func (j *swarmJob) doomed() bool {
	return !slices.Contains([]flaw{flawless, panics, kills}, j.Flaw)
}

func (j *swarmJob) hasBadRecords() bool {
	return slices.Contains([]flaw{panics, kills, unskipped}, j.Flaw)
}

// addFile draws an input file. A flawed file has enough lines for the job's flaw to show.
func (j *swarmJob) addFile(r *rand.Rand, name string, flawed bool) {
	n := oneOf(r, 0, 1, 5, 20)
	if flawed {
		n = 30
	}
	var lines []string
	for i := range n {
		value := oneOf(r, "", "same", "same", fmt.Sprint(name, ":", i), fmt.Sprint("é", i))
		if r.IntN(j.LongOdds) == 0 {
			value = strings.Repeat("long", 20_000)
		}
		line := value + "|" + oneOf(r, "", "a", "a|a", "a b|東京", fmt.Sprint("k", r.IntN(9)))
		if flawed && j.hasBadRecords() && i%6 == 5 {
			line += "|" + oneOf(r, badWord, badWord, badWord, badKey)
		}
		lines = append(lines, line)
	}
	j.lines += int64(n)
	text := strings.Join(lines, "\n")
	if n > 0 {
		text += oneOf(r, "\n", "")
	}
	if j.Decode && n > 0 {
		text = oneOf(r, "", "\ufeff") + text
		text = oneOf(r, text, "#"+hex.EncodeToString([]byte(text)))
	}
	j.files = append(j.files, mr.File{Name: name, Size: int64(len(text))})
	if !flawed || j.Flaw != missingInput {
		j.texts[name] = text
	}
}

// open opens an input file, which may have changed since the last call.
func (j *swarmJob) open(name string) (store.Source, error) {
	j.opens++
	text, ok := j.texts[name]
	switch {
	case !ok:
		return nil, store.ErrNotExist
	case j.Flaw == changedInput:
		text = fmt.Sprint(j.opens, "|\n", text)
	case j.Grows && !strings.HasPrefix(text, "#"):
		text += strings.Repeat("\n", min(j.opens/4, 10))
	}
	return bytesSource{bytes.NewReader([]byte(text))}, nil
}

// drawSplits divides the input among map tasks.
func (j *swarmJob) drawSplits(r *rand.Rand) []mr.Split {
	size := int64(0)
	if j.Pieces {
		for _, f := range j.files {
			size += f.Size
		}
		size /= oneOf[int64](r, 1, 3, 3, 8, 8, 8, 1+200/int64(j.Reduces*j.Reduces))
	}
	if j.Flaw == changedInput { // only the pieces of a file have to agree
		size = j.files[len(j.files)-1].Size / 2
	}
	var splits []mr.Split
	for group := range slices.Chunk(mr.Splits(j.files, size), oneOf(r, 1, 3)) {
		splits = append(splits, slices.Concat(group...))
	}
	return splits
}

// app returns the job's functions. Each begins with a call of enter, which gets the function's
// name and its record or key. Map ignores the record if enter returns false.
func (j *swarmJob) app(atWorker bool, enter func(function, record string) bool) mr.App {
	fold := func(values iter.Seq[string]) string {
		var all []string
		for v := range values {
			all = append(all, v)
			if j.FirstValue {
				break
			}
		}
		return strings.Join(all, ",")
	}
	mapf := func(t *mr.Task, _, record string, emit func(key, value string)) {
		if atWorker && isBad("Map", record) { // it may spill, and its output must not count
			emit("partial", "0")
		}
		if !enter("Map", record) {
			return
		}
		for line := range strings.Lines(record) {
			fields := strings.Split(strings.TrimSuffix(line, "\n"), "|")
			if len(fields) > 1 {
				t.Count("lines", 1)
			}
			for _, key := range fields[1:] {
				emit(key, fields[0])
			}
		}
	}
	reducef := func(t *mr.Task, key string, values iter.Seq[string]) string {
		if enter("Reduce", key) {
			t.Count("keys", 1)
		}
		return j.Name + "=" + fold(values)
	}
	app := mr.App{Name: j.Name, Reduce: reducef,
		Map: func(t *mr.Task, file, record string) { mapf(t, file, record, t.Emit) }}
	switch j.Constructor {
	case "Typed":
		app = mr.Typed(j.Name, strings.ToUpper, strings.ToLower, mapf, reducef)
	case "Course":
		courseMap, courseReduce := app.Functions()
		app = mr.Course(j.Name, courseMap, courseReduce)
	}
	app.Lines, app.Pieces = j.Lines, j.Pieces
	if j.Flaw == secondLoop {
		app.Reduce = func(_ *mr.Task, _ string, v iter.Seq[string]) string {
			return fold(v) + fold(v)
		}
	}
	if j.Combine {
		app.Combine = func(key string, values iter.Seq[string]) string {
			enter("Combine", key)
			return fold(values)
		}
	}
	if j.Partition || j.Flaw == badPartition {
		app.Partition = func(key string, n int) int {
			enter("Partition", key)
			return j.partition(key, n)
		}
	}
	if j.Decode {
		app.Decode = func(_ *mr.Task, file string, r *bufio.Reader) (io.Reader, error) {
			if !enter("Decode", file) {
				return nil, io.ErrUnexpectedEOF
			}
			if first, _ := r.Peek(1); string(first) != "#" {
				return nil, nil
			}
			_, err := r.Discard(1)
			return hex.NewDecoder(r), err
		}
	}
	return app
}

func (j *swarmJob) partition(key string, n int) int {
	switch {
	case j.Flaw == badPartition:
		return n
	case j.Partition:
		return len(key) % n
	}
	return shuffle.Hash(key, n)
}

func isBad(function, record string) bool {
	return function == "Map" && strings.Contains(record, badWord) ||
		function == "Reduce" && record == badKey
}

// runModel derives the output and the counters from a sequential run without the bad records. It
// requires the same of the streaming engine.
func (j *swarmJob) runModel(w *sim.World) {
	skipped := int64(0)
	app := j.app(false, func(function, record string) bool {
		if isBad(function, record) {
			skipped++
		}
		return !isBad(function, record)
	})
	out, counters := j.sequential(w, app)
	if j.Flaw == flawless && j.Constructor != "Course" { // which has no counters
		require.Equal(w, j.lines, counters["lines"])
	}
	j.counters = map[string]int64{"lines": counters["lines"], "keys": counters["keys"],
		"records skipped": skipped}
	j.output = map[string]string{}
	for r := range j.Reduces {
		j.output[mr.OutputFile(r)] = ""
	}
	for line := range strings.Lines(out) {
		if key, _, _ := strings.Cut(line, " "+j.Name+"="); key != badKey {
			j.output[mr.OutputFile(j.partition(key, j.Reduces))] += line
		}
	}
	require.Equal(w, out, j.stream(w, app), "the output of streaming")
}

// sequential runs an app on the job's input, and returns the output and the counters.
func (j *swarmJob) sequential(w *sim.World, app mr.App) (string, map[string]int64) {
	var names []string
	for _, f := range j.files {
		names = append(names, f.Name)
	}
	var out strings.Builder
	counters, err := mr.Sequential(app, names, func(name string) (store.Source, error) {
		return bytesSource{bytes.NewReader([]byte(j.texts[name]))}, nil
	}, &out)
	require.NoError(w, err)
	return out.String(), counters
}

// stream runs the job as Hadoop Streaming does, and returns the output in Sequential's format.
func (j *swarmJob) stream(w *sim.World, app mr.App) string {
	var pairs, out strings.Builder
	for _, f := range j.files {
		text := strings.NewReader(j.texts[f.Name])
		require.NoError(w, mr.StreamMap(app, f.Name, text, &pairs, io.Discard))
	}
	sorted := slices.SortedStableFunc(strings.Lines(pairs.String()), func(a, b string) int {
		return strings.Compare(a[:strings.Index(a, "\t")], b[:strings.Index(b, "\t")])
	})
	in := strings.NewReader(strings.Join(sorted, ""))
	require.NoError(w, mr.StreamReduce(app, in, &out, io.Discard))
	return strings.ReplaceAll(out.String(), "\t", " ")
}
