package main

import (
	"fmt"
	"log"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
)

// The output goes to a device of 256 kB.
func TestNoSpaceLeft(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	write(t, dir)
	full := filepath.Join(dir, "full")
	require.NoError(t, os.Mkdir(full, 0o755))
	if err := syscall.Mount("tmpfs", full, "tmpfs", 0, "size=256k"); err != nil {
		t.Skipf("can't mount a small device: %v", err)
	}
	t.Cleanup(func() { syscall.Unmount(full, 0) })
	require.NoError(t, os.WriteFile(filepath.Join(full, "ballast"), make([]byte, 200<<10), 0o644))
	_, stderr, status := mrIn(t, dir, "-patience", "1s", "-workers", "2", "-o", "full",
		"indexer", "in")
	require.Equal(t, 1, status, stderr)
	last := stderr[strings.LastIndexByte(strings.TrimSpace(stderr), '\n')+1:]
	require.Contains(t, last, "no space left on device")
	require.Regexp(t, `(map|reduce) task \d+`, last, "which task is it?")
	left, err := os.ReadDir(full)
	require.NoError(t, err)
	require.Len(t, left, 1, "leftover files")
}

// The input is one line of 100 MB. A worker's memory is bounded by one input and its buffer.
func TestOneLine(t *testing.T) {
	tier.Long(t, "it counts the words of 100 MB or more")
	text := strings.Repeat("some words in one long line ", 1<<15)
	countRepeated(t, nil, text, 100<<20, 1, map[string]int{
		"in": 1 << 15, "line": 1 << 15, "long": 1 << 15, "one": 1 << 15, "some": 1 << 15,
		"words": 1 << 15,
	}, 400<<10)
}

// The input is one large file. Both workers share it, and no process holds more than a few pieces.
func TestOneLargeFile(t *testing.T) {
	tier.Long(t, "it counts the words of 100 MB or more")
	text := strings.Repeat("a line of a very large file, and\nthe next one of it\n", 1<<10)
	said := countRepeated(t, nil, text, 300<<20, 2, map[string]int{
		"a": 2 << 10, "and": 1 << 10, "file": 1 << 10, "it": 1 << 10, "large": 1 << 10,
		"line": 1 << 10, "next": 1 << 10, "of": 2 << 10, "one": 1 << 10, "the": 1 << 10,
		"very": 1 << 10,
	}, 256<<10)
	require.Contains(t, said, "map          10 tasks")
}

// The same with a limit of 256 MB for all three processes together.
func TestLittleMemory(t *testing.T) {
	text := strings.Repeat("a line of a very large file\n", 1<<10)
	said := countRepeated(t, []string{"GOMEMLIMIT=256MiB"}, text, 150<<20, 2, map[string]int{
		"a": 2 << 10, "file": 1 << 10, "large": 1 << 10, "line": 1 << 10, "of": 1 << 10,
		"very": 1 << 10,
	}, 80<<10)
	require.NotContains(t, said, "map           6 tasks")
}

// indexer needs the whole file, so its job does not start. A worker finds wc's line too long.
func TestFileLargerThanMemory(t *testing.T) {
	for app, prefix := range map[string]string{
		"indexer": "^mr: big", "wc": `^mr: map task 0 \(big\): can't read the input big`,
	} {
		cmd := exec.Command("sh", "-c", `truncate -s 5G big && ulimit -v 4194304 && `+
			`exec "$0" -workers 1 -split 0 "$1" big`, command, app)
		cmd.Dir = t.TempDir()
		cmd.Env = append(os.Environ(), "GOMAXPROCS=2") // threads take addresses
		out, err := cmd.CombinedOutput()
		require.Error(t, err)
		require.Equal(t, 1, cmd.ProcessState.ExitCode())
		require.Regexp(t, prefix+": 5120 MiB must be mapped at once, but memory is limited.*\n$",
			string(out))
	}
}

// countRepeated counts the words of a file that repeats text until it has size bytes, and returns
// the output of the command. The map per says how often text has each word. No process may use
// more than maxKB.
func countRepeated(t *testing.T, env []string, text string, size, workers int, per map[string]int,
	maxKB int64) (said string) {
	t.Helper()
	t.Parallel()
	dir := t.TempDir()
	f, err := os.Create(filepath.Join(dir, "all.txt"))
	require.NoError(t, err)
	n := size/len(text) + 1
	for range n {
		_, err := f.WriteString(text)
		require.NoError(t, err)
	}
	require.NoError(t, f.Close())

	self, err := os.Executable()
	require.NoError(t, err)
	cmd := exec.Command(self, command, "-workers", strconv.Itoa(workers), "-o", "out", "wc",
		"all.txt")
	cmd.Dir = dir
	cmd.Env = slices.Concat(os.Environ(), env, []string{peakVariable + "=peak"})
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", out)
	var want strings.Builder
	for _, word := range slices.Sorted(maps.Keys(per)) {
		want.WriteString(word + " " + strconv.Itoa(per[word]*n) + "\n")
	}
	require.Equal(t, want.String(), lines(t, filepath.Join(dir, "out", "mr-out-*")))
	written, err := os.ReadFile(filepath.Join(dir, "peak"))
	require.NoError(t, err)
	peak, err := strconv.ParseInt(string(written), 10, 64)
	require.NoError(t, err)
	require.Less(t, peak, maxKB)
	return string(out)
}

// peakVariable names a file. If it is set, the test binary only runs its arguments, and writes
// there the most memory that any of their processes used. Linux starts a child's count at its
// parent's peak, so the parent must be a new process.
const peakVariable = "MR_TEST_PEAK"

func init() {
	file := os.Getenv(peakVariable)
	if file == "" {
		return
	}
	cmd := exec.Command(os.Args[1], os.Args[2:]...)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	if err := cmd.Run(); err != nil {
		log.Fatal(err)
	}
	peak := cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss
	if err := os.WriteFile(file, fmt.Append(nil, peak), 0o644); err != nil {
		log.Fatal(err)
	}
	os.Exit(0)
}
