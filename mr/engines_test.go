package mr

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"iter"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"6.824/mr/internal/records"
)

// engines map a text in each of the ways in which an app can be run.
var engines = map[string]func(t *testing.T, app App, text string) error{
	"sequential": func(_ *testing.T, app App, text string) error {
		_, err := Sequential(app, []string{"in"}, inMemory(text), io.Discard)
		return err
	},
	"streaming": func(_ *testing.T, app App, text string) error {
		return StreamMap(app, "in", strings.NewReader(text), io.Discard, io.Discard)
	},
	"worker": func(t *testing.T, app App, text string) (err error) {
		synctest.Test(t, func(t *testing.T) {
			s := newScript(t, mapOrder())
			s.disk.files["in"], s.cfg.App, s.orders[0].Input = text, app, Split{{File: "in"}}
			if cut := int64(strings.Index(text, "\n") + 1); app.Lines {
				s.orders[0].Input = Split{{"in", 0, cut}, {"in", cut, int64(len(text))}}
			}
			if s.mustRun(); !s.reports[0].OK {
				err = errors.New(s.reports[0].Failure.Reason)
			}
		})
		return err
	},
}

func TestAllEnginesMapTheSameRecords(t *testing.T) {
	const bom = records.BOM
	const text = bom + "a\n" + bom + "b\n"
	decodeAs := func(r func() io.Reader, err error) func(*Task, string,
		*bufio.Reader) (io.Reader, error) {
		return func(_ *Task, _ string, in *bufio.Reader) (io.Reader, error) {
			in.Peek(2)
			return r(), err
		}
	}
	nothing := func() io.Reader { return nil }
	for _, test := range []struct {
		app  App
		want string // what Map gets, or "" for an error
	}{
		{App{}, text},
		{App{Decode: decodeAs(nothing, nil)}, text[len(bom):]},
		{App{Decode: decodeAs(func() io.Reader { return strings.NewReader(bom + "x\ny") }, nil)},
			"x\ny"},
		{App{Decode: decodeAs(nothing, errHiccup)}, ""},
		{App{Decode: decodeAs(func() io.Reader { return iotest.ErrReader(errHiccup) }, nil)}, ""},
	} {
		for name, engine := range engines {
			for _, test.app.Lines = range []bool{false, true} {
				var got []string
				test.app.Map = func(_ *Task, _, record string) { got = append(got, record) }
				test.app.Reduce = counting.Reduce
				switch err := engine(t, test.app, text); {
				case test.want == "":
					require.ErrorContains(t, err, errHiccup.Error(), name)
					require.Empty(t, got, name)
				case test.app.Lines:
					require.NoError(t, err, name)
					require.Equal(t, slices.Collect(strings.Lines(test.want)), got, name)
				default:
					require.NoError(t, err, name)
					require.Equal(t, []string{test.want}, got, name)
				}
			}
		}
	}
}

func TestAllEnginesStopAtAPanicAndNameItsRecord(t *testing.T) {
	for name, engine := range engines {
		calls := 0
		app := App{Lines: true, Reduce: counting.Reduce, Map: func(_ *Task, _, line string) {
			if calls++; line == "bad\n" {
				panic("oh no")
			}
		}}
		require.Regexp(t, `record [12],? panicked: oh no`, engine(t, app, "a\nb\nbad\nc\n"), name)
		require.Equal(t, 3, calls, name)
	}
}

// joining keeps the order of values, and counts in both functions.
var joining = App{
	Name: "join",
	Map: func(t *Task, _, contents string) {
		for pair := range strings.FieldsSeq(contents) {
			t.Emit(pair[:1], pair[1:])
			t.Count("pairs", 1)
		}
	},
	Reduce: func(t *Task, _ string, values iter.Seq[string]) string {
		t.Count("keys", 1)
		t.Count("bytes", 2)
		return strings.Join(slices.Collect(values), ",")
	},
}

type writerFunc func([]byte) (int, error)

func (f writerFunc) Write(b []byte) (int, error) { return f(b) }

var fullDisk = writerFunc(func([]byte) (int, error) { return 0, errHiccup })

func TestSequentialKeepsValuesInOrderAndSumsCounters(t *testing.T) {
	disk := newDisk(map[string]string{"0": "b1 a1 a1 a2", "1": "a2 a1 a"})
	var out strings.Builder
	counters, err := Sequential(joining, []string{"0", "1"}, disk.Open, &out)
	require.NoError(t, err)
	require.Equal(t, "a 1,1,2,2,1,\nb 1\n", out.String())
	require.Equal(t, map[string]int64{"pairs": 7, "keys": 2, "bytes": 4}, counters)
	require.Zero(t, disk.open)
	_, err = Sequential(joining, []string{"0"}, disk.Open, fullDisk)
	require.ErrorIs(t, err, errHiccup)

	_, reduce := App{}.Functions()
	require.Panics(t, func() { reduce("key", nil) })
}

func TestStreamsReportCountersAndFailedWrites(t *testing.T) {
	for want, stream := range map[string]func(out, counters io.Writer) error{
		"a\t1\nreporter:counter:join,pairs,1\n": func(out, counters io.Writer) error {
			return StreamMap(joining, "f", strings.NewReader("a1"), out, counters)
		},
		"a\t1\nreporter:counter:join,bytes,2\nreporter:counter:join,keys,1\n": func(out,
			counters io.Writer) error {
			return StreamReduce(joining, strings.NewReader("a\t1"), out, counters)
		},
	} {
		var both strings.Builder
		require.NoError(t, stream(&both, &both))
		require.Equal(t, want, both.String())
		require.ErrorIs(t, stream(fullDisk, io.Discard), errHiccup)
		require.ErrorIs(t, stream(io.Discard, fullDisk), errHiccup)
	}
}

func TestStreamReduceWritesOnlyWhatIsRight(t *testing.T) {
	plain := joining
	plain.Reduce = func(t *Task, key string, values iter.Seq[string]) string {
		if key == "bad" {
			panic("oh no")
		}
		return strings.ReplaceAll(joining.Reduce(t, key, values), "|", "\n")
	}
	text := plain
	text.Decode = func(*Task, string, *bufio.Reader) (io.Reader, error) { panic("not called") }
	const windows = records.BOM + "a\t1\r\n\r\n"
	for _, test := range []struct {
		app          App
		in, out, err string
	}{
		{plain, "a\t1\nb\t2\nb\t3\nc\t4\n", "a\t1\nb\t2,3\nc\t4\n", "<nil>"},
		{plain, "c\t1\nb\t2\na\t3\n", "c\t1\nb\t2\na\t3\n", "<nil>"},
		{plain, "c\t1\na\t2\nb\t3\n", "c\t1\na\t2\n", "out of order"},
		{plain, "a\t1\nc\t2\nb\t3\n", "a\t1\nc\t2\n", "out of order"},
		{plain, "c\t1\nbad\t2\nd\t3\n", "c\t1\n", "oh no"},
		{plain, "a\t1\nb\t|\n", "a\t1\n", ErrNotALine.Error()},
		{plain, windows, records.BOM + "a\t1\r\n\r\t\n", "<nil>"},
		{text, windows, "a\t1\n", "<nil>"},
	} {
		var out strings.Builder
		err := StreamReduce(test.app, strings.NewReader(test.in), &out, io.Discard)
		require.Contains(t, fmt.Sprint(err), test.err, test.in)
		require.Equal(t, test.out, out.String())
	}
	for _, in := range []string{"", "a\t1\n", "a\t1\na\t2\n"} {
		var out, counters strings.Builder
		broken := io.MultiReader(strings.NewReader(in), iotest.ErrReader(errHiccup))
		require.ErrorIs(t, StreamReduce(plain, broken, &out, &counters), errHiccup)
		require.Empty(t, out.String()+counters.String())
	}
}
