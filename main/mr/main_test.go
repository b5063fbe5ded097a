package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/require"

	"6.824/mr"
	"6.824/mr/apps"
	"6.824/mr/mrtest"
	"6.824/mr/store"
)

// command is the path of the command. A job starts it again, so the test binary won't do.
var command string

func TestMain(m *testing.M) {
	os.Exit(func() int {
		dir, err := os.MkdirTemp("", "mrcommand")
		if err != nil {
			panic(err)
		}
		defer os.RemoveAll(dir)
		command = filepath.Join(dir, "mr")
		if out, err := exec.Command("go", "build", "-ldflags=-w", "-o", command,
			".").CombinedOutput(); err != nil {
			panic(string(out))
		}
		return m.Run()
	}())
}

// mrIn runs the command in dir.
func mrIn(t testing.TB, dir string, args ...string) (stdout, stderr string, status int) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, command, args...)
	cmd.Dir = dir
	var out, errs bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &errs
	err := cmd.Run()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		t.Fatal(err)
	}
	return out.String(), errs.String(), cmd.ProcessState.ExitCode()
}

// write creates input files below dir/in.
func write(t *testing.T, dir string) (files []string) {
	t.Helper()
	for i, name := range []string{"a.txt", "b.txt", "sub/c.txt", "sub/d.txt"} {
		path := filepath.Join(dir, "in", name)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
		require.NoError(t, os.WriteFile(path, []byte(mrtest.Text(i, 50_000)), 0o644))
		files = append(files, path)
	}
	return files
}

// lines returns the lines of all files that match, sorted.
func lines(t *testing.T, pattern string) string {
	t.Helper()
	names, err := filepath.Glob(pattern)
	require.NoError(t, err)
	var all []string
	for _, name := range names {
		b, err := os.ReadFile(name)
		require.NoError(t, err)
		all = slices.AppendSeq(all, strings.Lines(string(b)))
	}
	slices.Sort(all)
	return strings.Join(all, "")
}

// want returns the output of the sequential run, sorted.
func want(t *testing.T, app string, files ...string) string {
	t.Helper()
	a, err := apps.Lookup(app)
	require.NoError(t, err)
	var out bytes.Buffer
	_, err = mr.Sequential(a, files, store.OpenFile, &out)
	require.NoError(t, err)
	return strings.Join(slices.Sorted(strings.Lines(out.String())), "")
}

func TestJob(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir) // the indexer's output has the files' names in it
	files := write(t, "")
	for _, app := range []string{"wc", "indexer"} {
		stdout, stderr, status := mrIn(t, dir, "-workers", "3", app, "-nreduce", "4", "-o", "out",
			"in", "in/a.txt")
		require.Zero(t, status, stderr)
		require.Empty(t, cmp.Diff(want(t, app, files...), lines(t, "out/mr-out-*")))
		for _, s := range []string{app + ": 4 files, 200.0 kB in", "map           4 tasks",
			"reduce        4 tasks", "in out/mr-out-*"} {
			require.Contains(t, stdout, s)
		}
		require.Contains(t, stderr, "map: 4 of 4 tasks\n")
		left, err := filepath.Glob("out/mr-*")
		require.NoError(t, err)
		require.Len(t, left, 4, "leftover files")
	}
}

// The output directory may be below the input.
func TestOutputAmongTheInput(t *testing.T) {
	dir := t.TempDir()
	files := write(t, dir)
	for range 2 {
		_, stderr, status := mrIn(t, dir, "-nreduce", "2", "-o", "in/sub", "wc", "in")
		require.Zero(t, status, stderr)
		require.Empty(t, cmp.Diff(want(t, "wc", files...),
			lines(t, filepath.Join(dir, "in/sub/mr-out-*"))))
	}
}

// A job may read another one's output, but not replace it.
func TestChain(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "a.txt"), []byte("red green red"), 0o644))
	for _, c := range []struct {
		args   string
		status int
		says   string
	}{
		{"-nreduce 3 wc a.txt", 0, ""},
		{"indexer mr-out-0 mr-out-1", 2, "give the job another output directory, as with -o next"},
		{"-nreduce 2 wc " + dir, 0, "not read (output of an earlier job"},
		{"-nreduce 1 -o next wc mr-out-0 mr-out-1", 0, ""},
		{"-o next/. wc next", 2, "no files in [next] but the output of an earlier job"},
	} {
		_, stderr, status := mrIn(t, dir, strings.Fields(c.args)...)
		require.Equal(t, c.status, status, "%s: %s", c.args, stderr)
		require.Contains(t, stderr, c.says, c.args)
		require.Equal(t, "green 1\nred 2\n", lines(t, filepath.Join(dir, "mr-*")), c.args)
	}
	require.Equal(t, "green 1\nred 1\n", lines(t, filepath.Join(dir, "next", "*")))
}

func TestInterrupt(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	write(t, dir)
	earlier := filepath.Join(dir, "out", "mr-out-0")
	require.NoError(t, errors.Join(os.Mkdir(filepath.Dir(earlier), 0o755),
		os.WriteFile(earlier, []byte("old 1\n"), 0o644)))
	cmd := exec.Command(command, "-workers", "2", "-o", "out", "mtiming", "in")
	cmd.Dir = dir
	var errs bytes.Buffer
	cmd.Stderr = &errs
	require.NoError(t, cmd.Start())
	// The app leaves a file in its working directory while it maps.
	require.Eventually(t, func() bool {
		names, _ := filepath.Glob(filepath.Join(dir, "mr-worker-*"))
		return len(names) > 0
	}, time.Minute, 10*time.Millisecond)
	require.NoError(t, cmd.Process.Signal(syscall.SIGINT))
	err := cmd.Wait()
	require.Equal(t, 130, cmd.ProcessState.ExitCode(), "%v: %s", err, errs.String())
	left, err := filepath.Glob(filepath.Join(dir, "out", "*"))
	require.NoError(t, err)
	require.Equal(t, []string{earlier}, left)
	require.Equal(t, "old 1\n", lines(t, earlier))
}

// The workers of a killed job end by themselves. The next job removes the files that are left.
func TestKilledJob(t *testing.T) {
	dir := t.TempDir()
	files := write(t, dir)
	temp := filepath.Join(dir, "tmp")
	require.NoError(t, os.Mkdir(temp, 0o755))
	t.Setenv("TMPDIR", temp)
	cmd := exec.Command(command, "-workers", "2", "-o", "out", "jobcount", "in")
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "MR_TIMESCALE=100") // it won't finish
	require.NoError(t, cmd.Start())
	var marks []string // the app leaves a file in its working directory when it maps
	require.Eventually(t, func() bool {
		marks, _ = filepath.Glob(filepath.Join(dir, "mr-worker-jobcount-*"))
		return len(marks) == 2
	}, time.Minute, 10*time.Millisecond)

	_, stderr, status := mrIn(t, dir, "-o", "out", "wc", "in")
	require.Equal(t, 2, status)
	require.Contains(t, stderr, "in use by another job")

	require.NoError(t, cmd.Process.Kill())
	cmd.Wait()
	for _, mark := range marks {
		pid, err := strconv.Atoi(strings.Split(filepath.Base(mark), "-")[3])
		require.NoError(t, err)
		worker, err := os.FindProcess(pid)
		require.NoError(t, err)
		require.Eventually(t, func() bool {
			return worker.Signal(syscall.Signal(0)) != nil || zombie(pid)
		}, time.Minute, 10*time.Millisecond)
	}
	left, err := filepath.Glob(filepath.Join(temp, "*"))
	require.NoError(t, err)
	require.Len(t, left, 1, "the directory of the socket")
	require.NoError(t,
		os.WriteFile(filepath.Join(dir, "out", "mr-01234567-m0-1.1"), []byte("x"), 0o644))

	_, stderr, status = mrIn(t, dir, "-o", "out", "-nreduce", "1", "wc", "in")
	require.Zero(t, status, stderr)
	require.Empty(t, cmp.Diff(want(t, "wc", files...),
		lines(t, filepath.Join(dir, "out", "mr-out-0"))))
	for _, pattern := range []string{"tmp/*", "out/*"} {
		left, err = filepath.Glob(filepath.Join(dir, pattern))
		require.NoError(t, err)
		require.Len(t, left, strings.Count(pattern, "out"), "%q", left)
	}
}

// zombie reports whether a process has ended but was not waited for.
func zombie(pid int) bool {
	b, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	return err == nil && strings.Contains(string(b), ") Z ")
}

// Under a memory limit there are fewer workers, with less memory each.
func TestShortOfMemory(t *testing.T) {
	require.Equal(t, 8, defaultWorkers(8, math.MaxInt64))
	require.Equal(t, 3, defaultWorkers(8, 256<<20))
	require.Equal(t, 1, defaultWorkers(8, 1<<20))
	require.Equal(t, int64(math.MaxInt64), workerMemory(math.MaxInt64, 4))
	require.LessOrEqual(t, 3*workerMemory(256<<20, 2), int64(256<<20))
}

// The tasks of a killed worker are redone at once, not after the lease.
func TestDeadWorker(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	files := write(t, dir)
	// with one worker there are no backups
	cmd := exec.Command(command, "-workers", "1", "jobcount", "in")
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "MR_TIMESCALE=0.3")
	var out bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &out
	require.NoError(t, cmd.Start())
	var pids []string // the app leaves a file in its working directory when it maps
	require.Eventually(t, func() bool {
		pids, _ = filepath.Glob(filepath.Join(dir, "mr-worker-jobcount-*"))
		return len(pids) > 0
	}, time.Minute, 10*time.Millisecond)
	pid, err := strconv.Atoi(strings.Split(filepath.Base(pids[0]), "-")[3])
	require.NoError(t, err)
	worker, err := os.FindProcess(pid)
	require.NoError(t, err)
	require.NoError(t, worker.Kill())
	require.NoError(t, cmd.Wait(), "%s", &out)
	require.Contains(t, out.String(), "0 failed, 1 lost with their workers")
	require.Contains(t, out.String(), "1 died and were replaced")
	require.Equal(t, fmt.Sprintf("a %d\n", len(files)+1), lines(t, filepath.Join(dir, "mr-out-*")),
		"jobcount counts the calls of Map")
}

func TestBadUse(t *testing.T) {
	dir := t.TempDir()
	write(t, dir)
	require.NoError(t, os.Mkdir(filepath.Join(dir, "empty"), 0o755))
	for _, c := range []struct{ args, want string }{
		{"", "missing APP: crash, "},
		{"wx in", `unknown app "wx"; known are crash, `},
		{"wc", "no input files"},
		{"wc nowhere", "nowhere: no such file"},
		{"wc empty", "no files in [empty]"},
		{"wc /dev/null", "/dev/null is a device, not a file"},
		{"wc -split -1 in", "-split must be 0 or more, not -1"},
		{"-patience 0 wc in", "-patience must be more than 0, not 0s"},
		{"-workers 0 wc in", "-workers must be 1 or more, not 0"},
		{"wc -nreduce -2 in", "-nreduce must be 1 or more, not -2"},
		{"-nreduce 2000000 wc in", "must be from 1 to 1048576, not 2000000"},
		{"-o in/a.txt wc in", "output directory"},
		{"-streaming sort wc", `-streaming must be map or reduce, not "sort"`},
		{"-fast wc in", "flag provided but not defined: -fast"},
		{"nothing.so in", "nothing.so"},
	} {
		stdout, stderr, status := mrIn(t, dir, strings.Fields(c.args)...)
		require.Equal(t, 2, status, "%s: %s%s", c.args, stdout, stderr)
		require.Contains(t, stderr, c.want, c.args)
		require.Equal(t, 1, strings.Count(stderr, "\n"), "one line: %s", stderr)
		left, err := filepath.Glob(filepath.Join(dir, "mr-*"))
		require.NoError(t, err)
		require.Empty(t, left, c.args)
	}
}

// A shell pipeline is the smallest engine for Hadoop Streaming.
func TestStreamingPipe(t *testing.T) {
	dir := t.TempDir()
	files := write(t, dir)
	cmd := exec.Command("sh", "-c",
		`cat in/a.txt in/b.txt | "$0" -streaming map wc | LC_ALL=C sort | "$0" -streaming reduce wc`, command)
	cmd.Dir = dir
	out, err := cmd.Output()
	require.NoError(t, err)
	require.Equal(t, want(t, "wc", files[:2]...), strings.ReplaceAll(string(out), "\t", " "))
}

// If workers die before any task is done, the job ends with the last one's output.
func TestHopelessWorkers(t *testing.T) {
	var dead []string
	p := &pool{stop: func() {}, onDeath: func(name string) { dead = append(dead, name) },
		missing: 2, command: func(string) *exec.Cmd {
			return exec.CommandContext(t.Context(), "sh", "-c", "echo no luck; exit 3")
		}}
	var err error
	for end := time.Now().Add(time.Minute); err == nil &&
		time.Now().Before(end); time.Sleep(time.Millisecond) {
		err = p.fill(0)
	}
	require.ErrorContains(t, err, "the last one said: no luck")
	p.close()
	require.GreaterOrEqual(t, p.died(), maxDeathsInARow)
	require.Len(t, dead, p.died())
	require.Subset(t, dead, []string{"worker1", "worker2", "worker3"})
}
