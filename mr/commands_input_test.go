package mr_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// folderWith returns a new folder in which each named file has its name as contents.
func folderWith(t *testing.T, names ...string) string {
	dir := t.TempDir()
	for _, name := range names {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(name), 0o644))
	}
	return dir
}

func TestOutputOfAKilledJobIsNotReadUntilItHasRunAgain(t *testing.T) {
	first, b := folderWith(t, "in", "mr-out-0", "mr-sequential-r0-0.0.tmp"), binDir(t)
	input, sequential := filepath.Join(first, "mr-out-0"), filepath.Join(b, "mrsequential")
	for _, command := range [][]string{
		{sequential, "wc", input}, {filepath.Join(b, "mrcoordinator"), input},
	} {
		out, err := sh(t, t.TempDir(), command[0], command[1:]...)
		require.Error(t, err)
		require.Contains(t, out, input+" is the output of an unfinished job")
	}
	out, err := sh(t, first, sequential, "wc", "in")
	require.NoError(t, err, out)
	out, err = sh(t, t.TempDir(), sequential, "wc", input)
	require.NoError(t, err, out)
}

func TestSequentialFailsIfItsInputIsReplaced(t *testing.T) {
	t.Parallel()
	dir := folderWith(t, "in", "next", "mr-out-0")
	var stderr strings.Builder
	cmd := exec.CommandContext(t.Context(), filepath.Join(binDir(t), "mrsequential"),
		"mtiming", "in")
	cmd.Dir, cmd.Stderr = dir, &stderr
	require.NoError(t, cmd.Start())
	require.Eventually(t, func() bool { // it is mapping, which takes more than a second
		marks, _ := filepath.Glob(filepath.Join(dir, "mr-worker-*"))
		return len(marks) > 0
	}, time.Minute, time.Millisecond)
	require.NoError(t, os.Rename(filepath.Join(dir, "next"), filepath.Join(dir, "in")))
	require.Error(t, cmd.Wait())
	require.Contains(t, stderr.String(), "in has changed during the job")
	earlier, err := os.ReadFile(filepath.Join(dir, "mr-out-0"))
	require.NoError(t, err)
	require.Equal(t, "mr-out-0", string(earlier))
}

// Otherwise mr-out-* would be a mix of two jobs. A refusal would fail the course's test-mr.sh of
// 2020, which runs mrsequential beside the output of its previous test.
func TestSequentialReplacesAllEarlierOutput(t *testing.T) {
	dir := folderWith(t, "in", "mr-out-0", "mr-out-7", "mr-out-notes")
	sequential := filepath.Join(binDir(t), "mrsequential")
	for _, input := range []string{"missing", "mr-out-7"} {
		out, err := sh(t, dir, sequential, "wc", input)
		require.Error(t, err, out)
		require.FileExists(t, filepath.Join(dir, "mr-out-7"))
	}
	out, err := sh(t, dir, sequential, "wc", "in")
	require.NoError(t, err, out)
	require.NoFileExists(t, filepath.Join(dir, "mr-out-7"))
	require.FileExists(t, filepath.Join(dir, "mr-out-notes"))
	require.FileExists(t, filepath.Join(dir, "mr-out-0"))
}
