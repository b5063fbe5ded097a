package mr

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"iter"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"6.824/mr/internal/journal"
	"6.824/mr/store"
	"6.824/mr/tasks"
)

func TestSplits(t *testing.T) {
	few := make([]File, fewTasks)
	for i := range few {
		few[i] = File{fmt.Sprint(i), 10}
	}
	require.Len(t, Splits(few, 0), fewTasks, "a task per file")
	require.Equal(t, []Split{{{"a", 0, 50}}, {{"a", 50, 100}}, {{File: "b"}}},
		Splits([]File{{"a", 100}, {"b", 10}}, 50))
	require.Empty(t, Splits(nil, 0))

	// many small files and a large one
	var many []File
	for i := range 20_000 {
		many = append(many, File{fmt.Sprint(i), int64(i % 7 * 1000)})
	}
	many[500].Size = 1 << 30
	splits := Splits(many, 32<<20)
	require.Less(t, len(splits), 3*fewTasks)
	var names []string
	for _, split := range splits {
		require.NotEmpty(t, split)
		for _, piece := range split {
			if piece.From == 0 {
				names = append(names, piece.File)
			}
		}
	}
	require.Len(t, names, len(many))
	for i, name := range names {
		require.Equal(t, many[i].Name, name, "the order of the files")
	}
	require.Equal(t, "0 and 1 more", Split{{File: "0"}, {File: "1"}}.String())
}

// Map is called for each file of a task. A record at which it panics is reported with its file,
// and only that record is skipped.
func TestManyFilesInATask(t *testing.T) {
	s := newSite(t, "a\nb", "c\nbad\nd", "e", "bad\nf")
	s.cfg.Files, s.cfg.Splits = nil, []Split{{{File: s.files[0]}, {File: s.files[1]},
		{File: s.files[2]}, {File: s.files[3]}}}
	app := App{
		Lines: true,
		Map: func(t *Task, file, line string) {
			if strings.HasPrefix(line, "bad") {
				panic("oh no")
			}
			t.Emit(strings.TrimSpace(line), filepath.Base(file))
		},
		Reduce: func(_ *Task, _ string, values iter.Seq[string]) string {
			return strings.Join(slices.Collect(values), ",")
		},
	}
	c, _ := s.run(app)
	require.ErrorContains(t, c.Err(), s.files[1]+", record 1, panicked: oh no")
	require.ErrorContains(t, c.Err(), "and 3 more")

	s.addr += "2"
	s.cfg.ID, s.cfg.Tasks.Skip = NewID(), true
	c, _ = s.run(app)
	require.NoError(t, c.Err())
	require.Equal(t, "a in-0\nb in-0\nc in-1\nd in-1\ne in-2\nf in-3\n", s.output())
	require.Equal(t, int64(2), c.Counters()["records skipped"])
	require.Equal(t, 1, c.Stats().Total[tasks.Map])
}

type memory struct{ *bytes.Reader }

func (memory) Close() error { return nil }

func inMemory(text string) func(string) (store.Source, error) {
	return func(string) (store.Source, error) { return memory{bytes.NewReader([]byte(text))}, nil }
}

// However a file is cut, its pieces together are the file, in order, and each ends with a line.
func TestPieces(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	texts := []string{"", "\n", "a", "a\n", "\n\n\n", "no end", strings.Repeat("x", 10_000),
		strings.Repeat("x", 9000) + "\n" + strings.Repeat("y", 9000)}
	for range 300 {
		var b strings.Builder
		for range r.IntN(60) {
			b.WriteString(strings.Repeat("w", r.IntN(1+r.IntN(40))))
			if r.IntN(8) > 0 {
				b.WriteByte('\n')
			}
		}
		texts = append(texts, b.String())
	}
	most := 0
	for _, text := range texts {
		f, _ := inMemory(text)("f")
		for _, size := range []int64{1, 2, 7, 64, 5000, 1 << 30} {
			pieces := cut(File{"f", int64(len(text))}, size)
			most = max(most, len(pieces))
			var all strings.Builder
			for i, p := range pieces {
				s, err := p.read(f)
				require.NoError(t, err)
				all.WriteString(s)
				require.True(t, s == "" || strings.HasSuffix(s, "\n") || all.Len() == len(text),
					"%q of %q", s, text)
				require.True(t, i > 0 || p.From == 0)
			}
			require.Equal(t, text, all.String(), "pieces of %d bytes", size)
		}
	}
	require.Greater(t, most, 1000)
}

func TestCut(t *testing.T) {
	pieces := cut(File{"a", 100}, 30)
	require.Equal(t, []Piece{{"a", 0, 33}, {"a", 33, 66}, {"a", 66, 100}}, pieces)
	require.Equal(t, "a, bytes 33 to 66", pieces[1].String())
	require.Equal(t, []Piece{{File: "a"}}, cut(File{"a", 100}, 70), "no small remainder")
	require.Equal(t, []Piece{{File: "a"}}, cut(File{"a", 100}, 0), "whole")
	require.Equal(t, "a", Piece{File: "a"}.String())
}

// A file that has been truncated since it was cut causes no error, and nothing is read twice.
func TestPieceOfATruncatedFile(t *testing.T) {
	text := "one\ntwo\nthree\n"
	var all strings.Builder
	for _, p := range []Piece{{"f", 0, 5}, {"f", 5, 100}, {"f", 100, 200}} {
		f, _ := inMemory(text)("f")
		s, err := p.read(f)
		require.NoError(t, err, fmt.Sprint(p))
		all.WriteString(s)
	}
	require.Equal(t, text, all.String())
}

// The earlier release has mapped the second piece as plain bytes, and recorded no encoding.
func TestFileThatWasPartlyMappedIsNotDecoded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, "a\nb\n")
		file := s.files[0]
		s.cfg.Files, s.cfg.Splits = nil, []Split{{{file, 0, 2}}, {{file, 2, 4}}}
		s.cfg.Journal = diskJournal{newDisk(nil)}
		c, err := NewCoordinator(s.cfg)
		require.NoError(t, err)
		require.NoError(t, c.Close())
		done := tasks.Record{Op: tasks.OpDone, Phase: tasks.Map, N: 1, Attempt: 1}
		require.NoError(t, journal.Append(s.cfg.Journal, []journal.Entry{{Record: done}}))

		app := counting
		app.Decode = func(_ *Task, _ string, r *bufio.Reader) (io.Reader, error) { return r, nil }
		_, err = s.runDirect(WorkerConfig{App: app}, 0)
		require.ErrorContains(t, err, file)
		require.ErrorContains(t, err, "mapped a piece of it without decoding")

		_, err = s.runDirect(WorkerConfig{App: counting}, 0)
		require.NoError(t, err)
		require.Equal(t, "a 1\nb 1\n", s.output())
	})
}

func TestStreamingDecodesOnce(t *testing.T) {
	app := counting
	app.Decode = func(_ *Task, _ string, r *bufio.Reader) (io.Reader, error) {
		return io.MultiReader(strings.NewReader("decoded-"), r), nil
	}
	var mapped, reduced strings.Builder
	require.NoError(t, StreamMap(app, "f", strings.NewReader("a"), &mapped, io.Discard))
	require.NoError(t, StreamReduce(app, strings.NewReader(mapped.String()), &reduced, io.Discard))
	require.Equal(t, "decoded-a\t1\n", reduced.String())
}

func TestSmallFilesShareTasksEvenly(t *testing.T) {
	for each := 1; each <= 3; each++ {
		splits := Splits(slices.Repeat([]File{{"f", 100}}, each*fewTasks), 0)
		require.Len(t, splits, fewTasks)
		for _, split := range splits {
			require.Len(t, split, each)
		}
	}
	uneven := append(slices.Repeat([]File{{"small", 1}}, fewTasks-1), File{"large", 1 << 30})
	require.Len(t, Splits(uneven, 0), fewTasks)
	require.Len(t, Splits(append(uneven, File{"one more", 1}), 0), 3)
}

func TestNumberOfPiecesIsTheNearestToTheirSize(t *testing.T) {
	for size := range int64(50) {
		pieces := cut(File{"f", size}, 10)
		require.Len(t, pieces, int(max(1, (size+4)/10)), size)
	}
}
