package journal

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labgob/format"
	"6.824/labgob/wal"
	"6.824/mr/tasks"
)

var quiet = slog.New(slog.DiscardHandler)

// job has strings that JSON would change.
func job() Header {
	return Header{Job: "first", App: "a\xff\\n", Reduces: 2,
		Input: [][]Piece{{{File: "a\xff"}, {"b", 0, 5}}, {{"b", 5, 9}}, {{File: "c"}}},
		Files: map[string]File{"a\xff": file(1, 1, 0), "b": file(9, 2, 5), "c": file(3, 3, 0)}}
}

func file(size int64, sum uint32, modified int64) File {
	return File{Checksum: Checksum{size, sum}, Modified: modified}
}

func done(phase tasks.Phase, n int) Entry {
	return Entry{Record: tasks.Record{Op: tasks.OpDone, Phase: phase, N: n, Attempt: 7,
		Counters: map[string]int64{"\xff\\n": 1}}, Output: &Checksum{4, 5},
		App: App{Name: "a\xff\\n", Encoding: "raw"}}
}

func begun(t *testing.T, h Header, entries ...Entry) *memoryJournal {
	j := &memoryJournal{}
	_, _, err := Begin(j, h, quiet)
	require.NoError(t, err)
	require.NoError(t, Append(j, entries))
	return j
}

func TestEachIncarnationGetsWhatTheFirstWrote(t *testing.T) {
	entries := []Entry{done(tasks.Map, 0), done(tasks.Reduce, 1)}
	j, want := begun(t, job(), entries...), job()
	for _, tail := range []string{"", "12345678 {", ""} {
		var log bytes.Buffer
		next := job()
		next.Job, j.b = "next", append(j.b, tail...)
		h, got, err := Begin(j, next, slog.New(slog.NewTextHandler(&log, nil)))
		require.NoError(t, err)
		want.Version, want.Incarnation = version, max(1, want.Incarnation)+1
		require.Equal(t, want, h)
		require.Equal(t, entries, got)
		require.Equal(t, tail != "", log.Len() > 0, "whether a cut is logged")
	}
}

func TestOnlyTheSameJobResumes(t *testing.T) {
	for name, test := range map[string]struct {
		change  func(*Header)
		resumes bool
	}{
		"another app":        {change: func(h *Header) { h.App = "b" }},
		"more reduce tasks":  {change: func(h *Header) { h.Reduces++ }},
		"fewer reduce tasks": {change: func(h *Header) { h.Reduces-- }},
		"another order":      {change: func(h *Header) { slices.Reverse(h.Input) }},
		"other splits":       {change: func(h *Header) { h.Input[0][1].To++ }},
		"other contents":     {change: func(h *Header) { h.Files["a\xff"] = file(1, 2, 0) }},
		"another size":       {change: func(h *Header) { h.Files["b"] = file(8, 2, 5) }},
		"another time":       {change: func(h *Header) { h.Files["b"] = file(9, 2, 6) }},
		"a time at last":     {func(h *Header) { h.Files["a\xff"] = file(1, 1, 6) }, true},
		"an unmapped file":   {func(h *Header) { h.Files["c"] = File{} }, true},
		"an unreadable file": {func(h *Header) { delete(h.Files, "b") }, true},
	} {
		j := begun(t, job(), done(tasks.Reduce, 2), done(tasks.Map, -1), done(tasks.Map, 3),
			done(tasks.Map, 0))
		before, h := slices.Clone(j.b), job()
		test.change(&h)
		if _, _, err := Begin(j, h, quiet); test.resumes {
			require.NoError(t, err, name)
		} else {
			require.ErrorContains(t, err, "another job", name)
			require.Equal(t, before, j.b, name)
		}
	}
}

// The file was repaired, or the journal is from a release without fingerprints.
func TestLatestFingerprintsAreKept(t *testing.T) {
	first := job()
	delete(first.Files, "b")
	first.Files["c"] = File{}
	j := begun(t, first, done(tasks.Map, 1))
	h, _, err := Begin(j, job(), quiet)
	require.NoError(t, err)
	require.Equal(t, job().Files, h.Files)
}

func TestFingerprintCoversTheSizeAndBothEnds(t *testing.T) {
	path := filepath.Join(t.TempDir(), "in")
	of := func(text []byte, most int64) File {
		require.NoError(t, os.WriteFile(path, text, 0o644))
		sum, err := fingerprint(path, most)
		require.NoError(t, err)
		require.EqualValues(t, len(text), sum.Bytes)
		return sum
	}
	for i := range 7 {
		text, changed := make([]byte, 7), make([]byte, 7)
		changed[i] = 1
		require.NotEqual(t, of(text, 100), of(changed, 100))
		require.Equal(t, i >= 2 && i < 5, of(text, 4).Sum == of(changed, 4).Sum, i)
	}
	require.Zero(t, of(make([]byte, 7), 8).Modified, "the checksum covers it")
	modified := of(make([]byte, 7), 6).Modified
	info, err := os.Stat(path)
	require.NoError(t, err)
	require.Equal(t, info.ModTime().UnixNano(), modified)
	require.Equal(t, map[string]File{path: of([]byte("text"), 100)},
		Fingerprints([][]Piece{{{path, 0, 2}, {File: path + "-missing"}}, {{path, 2, 4}}}))
}

func TestEveryVersionIsRewrittenAsTheLatest(t *testing.T) {
	for line, want := range map[string]Header{
		`{"app":"a\\n","input":[{"file":"f"},{"file":"g","to":3}]}`: {Migrated: true, App: `a\n`,
			Input: [][]Piece{{{File: "f"}}, {{"g", 0, 3}}}},
		`{"app":"a\\n","input":[[{"file":"f\\q"}]]}`: {App: "a\n",
			Input: [][]Piece{{{File: `f\q`}}}},
	} {
		j := &memoryJournal{b: wal.AppendLine(nil, []byte(line))}
		for range 2 {
			h, _, err := Begin(j, Header{App: want.App, Input: want.Input}, quiet)
			require.NoError(t, err)
			want.Version, want.Incarnation = version, want.Incarnation+1
			want.Files = map[string]File{}
			require.Equal(t, want, h)
		}
	}
}

func TestTasksThatAnEarlierReleaseMayHaveMisreadAreRepeated(t *testing.T) {
	older := func(phase tasks.Phase, n int, counter string) Entry {
		e := done(phase, n)
		e.App, e.Counters = App{}, map[string]int64{counter: 1}
		return e
	}
	skip := older(tasks.Map, 1, "words")
	skip.Op = tasks.OpSkip
	for counter, doubtful := range map[string]bool{
		`input warning: "b" is not UTF-8`: true, "mr: decoded piece of b": true, "words": false,
	} {
		want := []Entry{older(tasks.Map, 0, "words"), skip, older(tasks.Map, 1, counter),
			older(tasks.Reduce, 0, "words")}
		j := begun(t, job(), want...)
		if doubtful {
			want = want[:2]
		}
		_, got, err := Begin(j, job(), quiet)
		require.NoError(t, err)
		require.Equal(t, want, got, counter)
	}
}

func TestUnreadableLinesAreRefused(t *testing.T) {
	open := func(b []byte, line string) error {
		_, _, err := Begin(&memoryJournal{b: wal.AppendLine(b, []byte(line))}, job(), quiet)
		return err
	}
	require.ErrorContains(t, open(nil, `{"input":7}`), "damaged")
	require.ErrorContains(t, open(begun(t, job()).b, `{"n":"seven"}`), "damaged")
	newer := open(nil, `{"version":99}`)
	require.ErrorIs(t, newer, format.ErrNewer)
	require.NotContains(t, newer.Error(), "damaged")
}

func TestJobOfVersion1MayBeDividedDifferently(t *testing.T) {
	whole := Header{Migrated: true, Input: [][]Piece{{{File: "a"}}, {{File: "b"}}}}
	cut := Header{Migrated: true, Input: [][]Piece{{{"a", 0, 5}}, {{"a", 5, 9}}}}
	require.True(t, cut.hasInput([][]Piece{slices.Concat(cut.Input...)}))
	for i, input := range [][]Piece{
		{{File: "a"}, {File: "b"}},
		{{"a", 0, 5}, {"a", 5, 9}, {"b", 0, 1}, {"b", 1, 2}, {"b", 2, 3}},
		// These are other inputs.
		{{"a", 5, 9}, {File: "b"}},
		{{"a", 0, 5}, {"a", 6, 9}, {File: "b"}},
		{{"a", 0, 5}, {"a", 4, 9}, {File: "b"}},
		{{"a", 0, 5}, {"c", 5, 9}, {File: "b"}},
		{{File: "a"}, {File: "a"}, {File: "b"}},
	} {
		require.Equal(t, i < 2, whole.hasInput([][]Piece{input}), input)
	}
}
