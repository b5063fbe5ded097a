package records

import (
	"bufio"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/require"
)

var errDisk = errors.New("input/output error")

// collect returns all records, even any that follow an error.
func collect(records Seq) (all []string, errs []error) {
	for record, err := range records {
		if err != nil {
			if errs = append(errs, err); len(errs) > 1 {
				break
			}
		} else {
			all = append(all, record)
		}
	}
	return all, errs
}

func TestStringsAndStreamsHaveTheSameRecords(t *testing.T) {
	long := strings.Repeat("x", 2*batchSize+1)
	for _, text := range []string{"a", "\n", "a\n\nb", BOM + BOM + "a\n" + BOM + "b\n",
		long + "\n" + long} {
		for _, f := range []Format{{}, {TrimBOM: true}, {Lines: true},
			{Lines: true, Batches: true, TrimBOM: true}} {
			want := []string{text}
			if f.TrimBOM {
				want[0] = strings.TrimPrefix(text, BOM)
			}
			if f.Lines {
				want = slices.Collect(strings.Lines(want[0]))
			}
			for _, records := range []func() Seq{func() Seq { return f.OfString(text) },
				func() Seq { return f.OfStream(strings.NewReader(text)) }} {
				got, errs := collect(records())
				require.Empty(t, errs)
				require.True(t, slices.Equal(want, got), "%+v: %.20q", f, got)
				for range records() {
					break // the loop panics if it is called again
				}
			}
		}
	}
}

func TestBatchEndsWithTheLineThatFillsIt(t *testing.T) {
	for _, size := range []int{batchSize - 1, batchSize, batchSize + 1} {
		first := "a\n" + strings.Repeat("x", size-3) + "\n"
		want := []string{first, "b\nc"}
		if size < batchSize {
			want = []string{first + "b\n", "c"}
		}
		got, errs := collect(Format{Batches: true}.OfStream(strings.NewReader(first + "b\nc")))
		require.Empty(t, errs)
		require.True(t, slices.Equal(want, got), size)
	}
}

func TestBrokenStreamEndsWithItsErrorAndNoPartOfARecord(t *testing.T) {
	for f, want := range map[Format][]string{
		{}: nil, {Batches: true}: nil, {Lines: true}: {"a\n"},
	} {
		got, errs := collect(
			f.OfStream(io.MultiReader(strings.NewReader("a\nb"), iotest.ErrReader(errDisk))))
		require.Equal(t, want, got)
		require.Equal(t, []error{errDisk}, errs)
	}
}

func TestRecordsOfStreamsAreBounded(t *testing.T) {
	defer func(old func() int64) { maxRecord = old }(maxRecord)
	maxRecord = func() int64 { return 4 }
	in := bufio.NewReader(strings.NewReader("abc\nabcd\n"))
	line, err := ReadLine(in)
	require.NoError(t, err)
	require.Equal(t, "abc\n", line)
	_, err = ReadLine(in)
	require.ErrorContains(t, err, "a line is longer than the limit")
	_, errs := collect(Format{}.OfStream(strings.NewReader("a\nb\nc")))
	require.ErrorContains(t, errors.Join(errs...), "needs its input in one piece")
}

// file is a source of which one read fails.
type file struct {
	*strings.Reader
	io.Closer
	reads, failAt int
}

func (f *file) ReadAt(b []byte, at int64) (int, error) {
	if f.reads++; f.reads == f.failAt && len(b) > 0 {
		return len(b) - 1, errDisk
	}
	return f.Reader.ReadAt(b, at)
}

func TestRangeHasTheLinesThatBeginInIt(t *testing.T) {
	for _, text := range []string{"", "\n\n", "ab\n\ncde\nf", "abc\n"} {
		for to := range len(text) + 3 {
			for from := range to + 1 {
				want, at := "", 0
				for line := range strings.Lines(text) {
					if from <= at && at < to {
						want += line
					}
					at += len(line)
				}
				f := &file{Reader: strings.NewReader(text)}
				got, err := ReadRange(f, int64(from), int64(to))
				require.NoError(t, err)
				require.Equal(t, want, got, "%d to %d of %q", from, to, text)
			}
		}
	}
}

func TestRangeReportsAnyFailedRead(t *testing.T) {
	line := strings.Repeat("x", 5000) + "\n"
	for n := 1; ; n++ {
		f := &file{Reader: strings.NewReader(line + line + line), failAt: n}
		got, err := ReadRange(f, 1, 5002)
		if f.reads < n {
			require.NoError(t, err)
			require.Equal(t, line, got)
			return
		}
		require.ErrorIs(t, err, errDisk, "read %d", n)
	}
}

// Otherwise each piece of a file with one long line would read all the rest of that file.
func TestRangeWithoutALineIsReadOnce(t *testing.T) {
	f := &file{Reader: strings.NewReader(strings.Repeat("x", 1<<20))}
	got, err := ReadRange(f, 100, 200)
	require.NoError(t, err)
	require.Empty(t, got)
	require.Equal(t, 1, f.reads)
}
