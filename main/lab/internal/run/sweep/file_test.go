package sweep_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/sweep"
	"6.824/main/lab/internal/run/testbin"
)

func header(i, n int) sweep.Header {
	return sweep.Header{
		Share:  sweep.Share{Index: i, Count: n},
		Suites: []sweep.Suite{{Package: "p", CodeHash: "abc"}},
		Scenarios: []sweep.Scenario{
			{Scenario: testbin.Scenario{Suite: "fake", Name: "TestCalm"}, Package: "p", First: 1,
				Total: 100},
			{Scenario: testbin.Scenario{Suite: "fake", Name: "TestStorm"}, Package: "p", First: 1,
				Total: 7},
		},
	}
}

// complete writes the complete file of a share, in parts of up to three seeds.
func complete(t *testing.T, path string, h sweep.Header) {
	t.Helper()
	f, err := sweep.Open(path, h)
	require.NoError(t, err)
	for i, job := range f.Jobs(nil) {
		for s := 0; s < job.Seeds; s += 3 {
			n := min(3, job.Seeds-s)
			require.NoError(t, f.Record(i,
				runner.BatchResult{FirstSeed: job.FirstSeed + int64(s),
					Sums: runner.Sums{Done: n, Messages: int64(10 * n)}}))
		}
	}
	require.NoError(t, f.Finish(nil))
}

func read(t *testing.T, paths ...string) (all []*sweep.Results) {
	t.Helper()
	for _, path := range paths {
		r, err := sweep.Read(path)
		require.NoError(t, err)
		all = append(all, r)
	}
	return all
}

func TestMerge(t *testing.T) {
	dir := t.TempDir()
	a, b, c := filepath.Join(dir, "a"), filepath.Join(dir, "b"), filepath.Join(dir, "c")
	complete(t, a, header(1, 3))
	complete(t, b, header(2, 3))
	complete(t, c, header(3, 3))
	m, err := sweep.Merge(read(t, a, b, c))
	require.NoError(t, err)
	require.Empty(t, m.Missing)
	require.Empty(t, m.Partial)
	require.Equal(t, 100, m.Tallies[0].Done)
	require.Equal(t, int64(1000), m.Tallies[0].Messages)
	require.Equal(t, 7, m.Tallies[1].Done)
	require.True(t, m.Tallies[0].OK())

	m, err = sweep.Merge(read(t, b))
	require.NoError(t, err)
	require.Equal(t, []int{1, 3}, m.Missing)
	require.False(t, m.Tallies[0].OK(), "what is not done is not proven")

	_, err = sweep.Merge(read(t, a, b, c, a))
	require.ErrorContains(t, err, "two files have share 1/3")
}

func TestMergeRejectsDifferentRuns(t *testing.T) {
	for want, change := range map[string]func(*sweep.Header){
		"the code of p differs: abc and xyz": func(
			h *sweep.Header) {
			h.Suites[0].CodeHash = "xyz"
		},
		"one ran p, the other q":        func(h *sweep.Header) { h.Suites[0].Package = "q" },
		"different scenarios or seeds":  func(h *sweep.Header) { h.Scenarios[0].First = 50 },
		"one ran with -race":            func(h *sweep.Header) { h.Race = true },
		"one has 2 shares, the other 3": func(h *sweep.Header) { h.Count = 3 },
		"different suites":              func(h *sweep.Header) { h.Suites = nil },
	} {
		dir := t.TempDir()
		a, b := filepath.Join(dir, "a"), filepath.Join(dir, "b")
		complete(t, a, header(1, 2))
		other := header(2, 2)
		change(&other)
		complete(t, b, other)
		_, err := sweep.Merge(read(t, a, b))
		require.ErrorContains(t, err, want)
	}
}

func TestEditedFileResumes(t *testing.T) {
	path := filepath.Join(t.TempDir(), "1.jsonl")
	complete(t, path, header(1, 1))
	want, err := os.ReadFile(path)
	require.NoError(t, err)
	edited := "\ufeff" + strings.TrimSpace(strings.ReplaceAll(string(want), "\n", "\r\n\r\n"))
	require.NoError(t, os.WriteFile(path, []byte(edited), 0o644))
	require.True(t, read(t, path)[0].Complete)

	require.NoError(t, os.Rename(path, path+sweep.UnfinishedSuffix))
	f, err := sweep.Open(path, header(1, 1))
	require.NoError(t, err)
	require.Zero(t, f.Jobs(nil)[0].RemainingSeeds())
	require.NoError(t, f.Finish(nil))
	got, err := os.ReadFile(path)
	require.NoError(t, err)
	require.Equal(t, string(want), string(got))
}

func TestKilledTaskResumes(t *testing.T) {
	path := filepath.Join(t.TempDir(), "deep", "1.jsonl")
	f, err := sweep.Open(path, header(1, 1))
	require.NoError(t, err)
	require.NoError(t, f.Record(0, runner.BatchResult{FirstSeed: 11, Sums: runner.Sums{Done: 20}}))
	_, err = sweep.Open(path, header(1, 1))
	require.ErrorContains(t, err, "another process is writing it")
	require.ErrorIs(t, err, sweep.ErrBusy)
	_, err = sweep.Open(path, header(1, 2))
	require.ErrorContains(t, err, "another run", "so its task leaves a mark")
	f.Close()
	torn, err := os.OpenFile(path+sweep.UnfinishedSuffix, os.O_APPEND|os.O_WRONLY, 0)
	require.NoError(t, err)
	_, err = torn.WriteString(`{"scenario":0,"part":{"from":31,`)
	require.NoError(t, err)
	require.NoError(t, torn.Close())

	f, err = sweep.Open(path, header(1, 1))
	require.NoError(t, err)
	require.Equal(t, 80, f.Jobs(nil)[0].RemainingSeeds())
	require.ErrorContains(t,
		f.Record(0, runner.BatchResult{FirstSeed: 30, Sums: runner.Sums{Done: 5}}),
		"duplicate seeds")
	require.ErrorContains(t,
		f.Record(0, runner.BatchResult{FirstSeed: 100, Sums: runner.Sums{Done: 5}}),
		"not in this share")
	require.NoError(t, f.Record(0, runner.BatchResult{FirstSeed: 31, Sums: runner.Sums{Done: 70}}))
	require.NoError(t, f.Record(0, runner.BatchResult{FirstSeed: 1, Sums: runner.Sums{Done: 10}}))
	require.NoError(t, f.Finish([]int{1}))
	require.NoFileExists(t, path+sweep.UnfinishedSuffix)
	m, err := sweep.Merge(read(t, path))
	require.NoError(t, err)
	require.Equal(t, 100, m.Tallies[0].Done)
	require.True(t, m.Tallies[1].Stopped)

	f, err = sweep.Open(path, header(1, 1))
	require.NoError(t, err)
	require.True(t, f.Complete, "a task that is started once more has nothing to do")

}

// Open overwrites neither the results of another run nor other files.
func TestOpenNeverOverwrites(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "1.jsonl")
	complete(t, path, header(1, 2))
	before, err := os.ReadFile(path)
	require.NoError(t, err)
	changed := header(1, 2)
	changed.Suites[0].CodeHash = "new"
	_, err = sweep.Open(path, changed)
	require.ErrorContains(t, err, "has the results of another run (the code of p differs")
	_, err = sweep.Open(path, header(2, 2))
	require.ErrorContains(t, err, "one is share 1/2, the other 2/2")
	after, err := os.ReadFile(path)
	require.NoError(t, err)
	require.Equal(t, before, after)

	notes := filepath.Join(dir, "notes")
	require.NoError(t, os.WriteFile(notes, []byte("precious\n"), 0o644))
	require.ErrorContains(t, sweep.CheckWritable(notes), "won't overwrite")
	require.ErrorContains(t, sweep.CheckWritable(dir), "is a directory")
	require.NoError(t, sweep.CheckWritable(filepath.Join(dir, "new", "1.jsonl")))
	if _, err := os.Stat("/dev/full"); err == nil {
		require.EqualError(t, sweep.CheckWritable("/dev/full"), "/dev/full is not a regular file")
		_, err = sweep.Read("/dev/zero")
		require.EqualError(t, err, "/dev/zero is a device, not a result file")
	}
}

func TestReadErrors(t *testing.T) {
	const head = `{"sweep":1,"share":1,"of":1,"suites":[],"scenarios":[{"suite":"s","scenario":"TestX","first":1,"total":5}]}` + "\n"
	const part = `{"scenario":0,"part":{"from":1,"done":3}}` + "\n"
	for text, want := range map[string]string{
		"":                                       "not a result file",
		"hello\n":                                "not a result file",
		"{}\n":                                   "not a result file",
		`{"sweep":2,"of":1}` + "\n":              "newer format: result file of version 2",
		head + part + part:                       "line 3: s/TestX: duplicate seeds, from 1 on",
		head + "nonsense\n":                      "line 2: ",
		head + `{"scenario":4}` + "\n":           "line 2: no such scenario",
		head + `{"complete":true}` + "\n" + part: "line 3: more data after the end",
	} {
		path := filepath.Join(t.TempDir(), "r.jsonl")
		require.NoError(t, os.WriteFile(path, []byte(text), 0o644))
		_, err := sweep.Read(path)
		require.ErrorContains(t, err, want)
		require.ErrorContains(t, err, path)
	}
	path := filepath.Join(t.TempDir(), "r.jsonl")
	require.NoError(t, os.WriteFile(path, []byte(head+part+`{"complete":true}`+"\n"), 0o644))
	_, err := sweep.Merge(read(t, path))
	require.ErrorContains(t, err, "marked as complete, but has only 3 of 5 seeds of s/TestX")
}
