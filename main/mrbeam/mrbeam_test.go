package main

import (
	"bytes"
	"context"
	"errors"
	"iter"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/mr"
	"6.824/mr/apps"
	"6.824/mr/mrtest"
	"6.824/mr/shuffle"
	"6.824/mr/store"
)

// command returns a command that runs mrbeam in dir.
func command(t *testing.T, dir string, args ...string) *exec.Cmd {
	t.Helper()
	self, err := os.Executable()
	require.NoError(t, err)
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	t.Cleanup(cancel)
	cmd := exec.CommandContext(ctx, self, args...)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), asCommand.env(), "TMPDIR="+t.TempDir())
	return cmd
}

// mrbeam runs mrbeam in dir.
func mrbeam(t *testing.T, dir string, args ...string) (stdout, stderr string, status int) {
	t.Helper()
	cmd := command(t, dir, args...)
	var out, errs bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &errs
	err := cmd.Run()
	if exit := new(exec.ExitError); err != nil && !errors.As(err, &exit) {
		t.Fatal(err)
	}
	return out.String(), errs.String(), cmd.ProcessState.ExitCode()
}

// input creates files below dir/in: in two directories, one of them empty, with words that are not
// ASCII.
func input(t *testing.T, dir string) (files []string) {
	t.Helper()
	for i, name := range []string{"a.txt", "empty", "sub/c.txt", "sub/d d.txt", "z"} {
		text := mrtest.Text(i, 50_000) + "Ærø Ωμέγα 東京 naïve\n"
		switch name {
		case "empty":
			text = ""
		case "z":
			text = "été"
		}
		path := filepath.Join("in", name)
		require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, path)), 0o755))
		require.NoError(t, os.WriteFile(filepath.Join(dir, path), []byte(text), 0o644))
		files = append(files, path)
	}
	return files
}

// requireOutput requires dir/out to have the output of the sequential job, each line in the file
// of its partition, in order, and no other files.
func requireOutput(t *testing.T, app, dir, out string, reduces int, files ...string) {
	t.Helper()
	t.Chdir(dir) // the indexer's output has the files' names in it
	a, err := apps.Lookup(app)
	require.NoError(t, err)
	var all bytes.Buffer
	_, err = mr.Sequential(a, files, store.OpenFile, &all)
	require.NoError(t, err)
	require.NotZero(t, all.Len())
	want := make([]string, reduces)
	for line := range strings.Lines(all.String()) {
		key, _, _ := strings.Cut(line, " ")
		want[shuffle.Hash(key, reduces)] += line
	}
	for r, want := range want {
		b, err := os.ReadFile(filepath.Join(out, mr.OutputFile(r)))
		require.NoError(t, err)
		require.Equal(t, want, string(b), mr.OutputFile(r))
	}
	require.Len(t, glob(t, filepath.Join(out, "mr-*")), reduces)
}

func glob(t *testing.T, pattern string) []string {
	t.Helper()
	names, err := filepath.Glob(pattern)
	require.NoError(t, err)
	return names
}

func TestJob(t *testing.T) {
	dir := t.TempDir()
	files := input(t, dir)
	for _, c := range []struct{ app, flags string }{{"wc", ""}, {"wc", "-nocombine"},
		{"indexer", "-runner prism"}} {
		t.Run(c.app+c.flags, func(t *testing.T) {
			out := t.TempDir()
			args := append(strings.Fields(c.flags), c.app, "-nreduce", "4", "-o", out, "in",
				"in/a.txt")
			stdout, stderr, status := mrbeam(t, dir, args...)
			require.Zero(t, status, stderr)
			require.Empty(t, stderr)
			require.Contains(t, stdout, c.app+": 5 files on prism in ")
			requireOutput(t, c.app, dir, out, 4, files...)
		})
	}
}

func TestInputThatIsNotTextNeedsAFlag(t *testing.T) {
	dir, out := t.TempDir(), t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "z"), []byte("caf\xe9 \x00 été"), 0o644))
	_, stderr, status := mrbeam(t, dir, "-encoding", "raw", "-nreduce", "2", "-o", out, "wc", "z")
	require.Zero(t, status, stderr)
	_, stderr, status = mrbeam(t, dir, "-o", out, "indexer", "z")
	require.Equal(t, 1, status)
	require.Contains(t, stderr, "z: it is not text in utf-8")
	requireOutput(t, "wc", dir, out, 2, "z")
}

// With an empty input, all output files exist and are empty.
func TestNoKeys(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "empty"), nil, 0o644))
	_, stderr, status := mrbeam(t, dir, "-nreduce", "3", "-o", "out", "wc", "empty")
	require.Zero(t, status, stderr)
	for r := range 3 {
		b, err := os.ReadFile(filepath.Join(dir, "out", mr.OutputFile(r)))
		require.NoError(t, err)
		require.Empty(t, b)
	}
}

// The output directory may be below the input, and its name may look like a pattern.
func TestOutputAmongTheInput(t *testing.T) {
	dir := t.TempDir()
	files := input(t, dir)
	for range 2 {
		_, stderr, status := mrbeam(t, dir, "-nreduce", "2", "-o", "in/[*?]", "wc", "in")
		require.Zero(t, status, stderr)
	}
	_, stderr, status := mrbeam(t, dir, "-o", "in/[*?]/.", "wc", "in/[*?]/mr-out-1")
	require.Equal(t, 2, status)
	require.Contains(t, stderr, "would replace a file that it reads")
	left, err := os.ReadDir(filepath.Join(dir, "in", "[*?]"))
	require.NoError(t, err)
	require.Len(t, left, 2, "leftover files")
	require.NoError(t, os.Rename(filepath.Join(dir, "in", "[*?]"), filepath.Join(dir, "out")))
	requireOutput(t, "wc", dir, "out", 2, files...)
}

// A plugin works, with keys and values that are not UTF-8, and so does the error of a job that
// fails.
func TestPlugin(t *testing.T) {
	dir := t.TempDir()
	input(t, dir)
	notText := []byte("\xe9 \xff\xfe")
	require.NoError(t, os.WriteFile(filepath.Join(dir, "in", "z"), notText, 0o644))
	so := filepath.Join(dir, "bytes.so")
	build := []string{"build", "-buildmode=plugin", "-o", so}
	if info, _ := debug.ReadBuildInfo(); slices.Contains(info.Settings,
		debug.BuildSetting{Key: "-race", Value: "true"}) {
		build = append(build, "-race") // like the program that loads it
	}
	if said, err := exec.Command("go",
		append(build, "./testdata/plugin")...).CombinedOutput(); err != nil {
		t.Skipf("no plugins on this system: %s", said)
	}
	_, stderr, status := mrbeam(t, dir, "-nreduce", "2", "-o", "out", so, "in/z")
	require.Zero(t, status, stderr)
	var got []string
	for _, name := range glob(t, filepath.Join(dir, "out", "mr-out-*")) {
		b, err := os.ReadFile(name)
		require.NoError(t, err)
		got = append(got, string(b))
	}
	require.Contains(t, "\n"+strings.Join(got, ""), "\n\xff \xfe\n")

	require.NoError(t, os.WriteFile(filepath.Join(dir, "in", "bad"), []byte("panic"), 0o644))
	_, stderr, status = mrbeam(t, dir, "-o", "failed", so, "in")
	require.Equal(t, 1, status)
	require.Equal(t,
		"mrbeam: the job failed on prism: Map of in/bad, record 0, panicked: as it was asked\n",
		stderr)
	require.Empty(t, glob(t, filepath.Join(dir, "failed", "*")))

	t.Run("relative path", func(t *testing.T) {
		c := newCluster(t)
		require.NoError(t, os.WriteFile(filepath.Join(c.dir, "in", "z"), notText, 0o644))
		relative, err := filepath.Rel(c.dir, so)
		require.NoError(t, err)
		c.start("-nreduce", "1", relative, "in/z").requireExit(0)
		require.Contains(t, contents(t, c.out)["mr-out-0"], "\n\xff \xfe\n")
	})
}

func TestInterrupt(t *testing.T) {
	dir := t.TempDir()
	input(t, dir)
	cmd := command(t, dir, "-o", "out", "mtiming", "in")
	var errs bytes.Buffer
	cmd.Stderr = &errs
	require.NoError(t, cmd.Start())
	require.Eventually(t,
		func() bool { return len(glob(t, filepath.Join(dir, "mr-worker-*"))) > 0 }, time.Minute,
		10*time.Millisecond, "mapping has begun")
	require.NoError(t, cmd.Process.Signal(syscall.SIGINT))
	err := cmd.Wait()
	require.Equal(t, 130, cmd.ProcessState.ExitCode(), "%v: %s", err, errs.String())
	require.Empty(t, glob(t, filepath.Join(dir, "out", "*")))
}

func TestBadUse(t *testing.T) {
	dir := t.TempDir()
	input(t, dir)
	require.NoError(t, os.Mkdir(filepath.Join(dir, "none"), 0o755))
	for _, c := range []struct {
		args, want string
		status     int
	}{
		{"", "missing APP: crash, ", 2},
		{"wx in", `unknown app "wx"; known are crash, early_exit, indexer, `, 2},
		{"wc", "no input files", 2},
		{"-nreduce 0 wc in", "-nreduce must be 1 or more, not 0", 2},
		{"wc -nreduce -2 in", "-nreduce must be 1 or more, not -2", 2},
		{"wc -nreduce x in", `invalid value "x" for flag -nreduce`, 2},
		{"-fast wc in", "flag provided but not defined: -fast", 2},
		{"-runner spork wc in",
			`-runner must be one of prism, flink, dataflow, spark, universal, not "spork"`, 2},
		{"-runner flink wc in", "-runner flink needs its job service", 2},
		{"-endpoint localhost wc in", "-endpoint must be HOST:PORT", 2},
		{"-async wc in", "-async needs a job service", 2},
		{"-execute_async wc in", "-async needs a job service", 2},
		{"-dry_run wc in", "need -runner dataflow", 2},
		{"-template_location there wc in", "need -runner dataflow", 2},
		{"-resource_hints fast wc in", "-resource_hints: ", 2},
		{"-job_name été wc in", "-job_name must be printable ASCII", 2},
		{"-serve 8073 wc in", "-serve takes a port", 2},
		{"-serve 65536", "-serve takes a port", 2},
		{"-worker wc in", "-worker is for engines", 2},
		{"-environment_type PROCESS wc in", "PROCESS needs -environment_config", 2},
		{"-environment_type PROCESS -environment_config boot wc in", "syntax error", 2},
		{`-environment_type process -environment_config {"command":"./lost"} wc in`, "./lost", 2},
		{`-environment_type PROCESS -environment_config {"command":"go"} -worker_binary no wc in`,
			"-worker_binary: ", 2},
		{"-environment_type EXTERNAL wc in", "EXTERNAL needs its worker pool", 2},
		{"-o in/a.txt wc in", "the output directory in/a.txt is not writable", 2},
		{"-o hdfs://there wc in", `"hdfs" not registered`, 2},
		{"nothing.so in", "nothing.so", 2},
		{"wc nowhere", "nowhere: no such file", 1},
		{"wc none", "no files in [none]", 1},
		{"wc /dev/null", "/dev/null is a device, not a file", 1},
		{"wc hdfs://there/books", `"hdfs" not registered`, 1},
	} {
		stdout, stderr, status := mrbeam(t, dir, strings.Fields(c.args)...)
		require.Equal(t, c.status, status, "%s: %s%s", c.args, stdout, stderr)
		require.Contains(t, stderr, c.want, c.args)
		require.Equal(t, 1, strings.Count(stderr, "\n"), "one line: %s", stderr)
		require.Empty(t, glob(t, filepath.Join(dir, "mr-*")), c.args)
	}
}

// The combined values are correct, whenever they are emitted.
func TestCombiner(t *testing.T) {
	for _, keys := range []int{10, maxHeld / 3, 10 * maxHeld} {
		want, got, emitted := map[string]int{}, map[string]int{}, 0
		emit := func(key, value []byte) {
			n, _ := strconv.Atoi(string(value))
			got[string(key)] += n
			emitted++
		}
		c := newCombiner(func(_ string, values iter.Seq[string]) string {
			sum := 0
			for v := range values {
				n, _ := strconv.Atoi(v)
				sum += n
			}
			return strconv.Itoa(sum)
		})
		r := rand.New(rand.NewPCG(1, uint64(keys)))
		for range 3 * maxHeld {
			key := strconv.Itoa(r.IntN(keys))
			want[key]++
			c.add(key, "1", emit)
			if c.n >= maxHeld {
				t.Fatalf("%d values are buffered", c.n)
			}
		}
		c.flush(emit)
		require.Equal(t, want, got)
		if keys < maxHeld/2 {
			require.Equal(t, len(want), emitted, "one value per key")
		}
	}
}
