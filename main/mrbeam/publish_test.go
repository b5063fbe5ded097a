package main

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	_ "github.com/apache/beam/sdks/v2/go/pkg/beam/io/filesystem/memfs"
	"github.com/stretchr/testify/require"
)

// written returns a job that has written two parts, of the same size as the earlier output's.
func written(t *testing.T, path string) (outputDir, []Part) {
	dir, err := output{Dir: []byte(path), Job: "01234567", Reduces: 2}.open(t.Context())
	require.NoError(t, err)
	for name, text := range earlier {
		require.NoError(t, dir.write(t.Context(), name, []byte(text)))
	}
	require.NoError(t, dir.takeOver(t.Context()))
	parts := make([]Part, dir.Reduces)
	for i := range parts {
		parts[i] = Part{Partition: int64(i), Temp: fmt.Sprintf("mr-01234567-out-%d-aaaaaaaa", i)}
		lines := []Line{{[]byte("new"), fmt.Append(nil, i)}}
		require.NoError(t, writePart(t.Context(), dir, &parts[i], lines))
	}
	return dir, parts
}

// An engine may repeat a commit that has succeeded, wholly or in part.
func TestCommitAgain(t *testing.T) {
	dir, parts := written(t, t.TempDir())
	require.NoError(t, dir.write(t.Context(), "mr-01234567-out-1-bbbbbbbb", []byte("late")))
	require.NoError(t, os.Rename(dir.path(parts[0].Temp), dir.path("mr-out-0")))
	for range 2 {
		require.NoError(t, dir.publishUnattended(t.Context(), parts))
		require.Equal(t, map[string]string{"mr-out-0": "new 0\n", "mr-out-1": "new 1\n"},
			contents(t, dir.dir))
	}
}

func TestPublishToURL(t *testing.T) {
	dir, parts := written(t, "memfs://bucket/out")
	require.NoError(t, dir.write(t.Context(), "mr-20240101-notes", nil))
	require.NoError(t, dir.publish(t.Context(), parts))
	names, err := dir.list(t.Context())
	require.NoError(t, err)
	require.ElementsMatch(t, []string{"mr-out-0", "mr-out-1", "mr-20240101-notes"}, names)
}

func TestPublishOnlyWholeOutput(t *testing.T) {
	dir, parts := written(t, t.TempDir())
	require.ErrorContains(t, dir.publish(t.Context(), parts[:1]), "1 of 2 partitions")
	require.NoError(t, os.Truncate(dir.path(parts[1].Temp), 3))
	require.ErrorContains(t, dir.publish(t.Context(), parts), "has 3 bytes, not 6")
	require.NoError(t, os.Remove(dir.path(parts[1].Temp)))
	require.ErrorContains(t, dir.publish(t.Context(), parts), "partition 1 is lost")
	require.NoError(t, dir.giveUp(t.Context()))
	require.Equal(t, earlier, contents(t, dir.dir))
}

// A worker removes a file that it has finished after the command's cleanup.
func TestLateWriter(t *testing.T) {
	dir, parts := written(t, t.TempDir())
	err := dir.create(t.Context(), parts[0].Temp,
		func() error { return dir.remove(t.Context(), dir.name(runningMarker)) })
	require.ErrorContains(t, err, "given up")
	require.NoFileExists(t, dir.path(parts[0].Temp))
}

func TestReplacedInputIsNotPublished(t *testing.T) {
	c := newStoppedCluster(t)
	before := contents(t, c.out)
	job, gate := c.startBlocked("-environment_type", "LOOPBACK") // which replaces its input
	require.NoError(t, gate.Close())
	require.Contains(t, job.requireExit(1), "gate has changed during the job")
	require.Equal(t, before, contents(t, c.out))
}

// A mix is reported, and stays marked until a job succeeds.
func TestPublishingFails(t *testing.T) {
	c := newStoppedCluster(t)
	job := c.start("-environment_type", "LOOPBACK", "-nreduce", "3", "wc", "in")
	c.awaitDialing(job)
	obstacle := filepath.Join(c.out, "mr-out-2")
	require.NoError(t, os.Mkdir(obstacle, 0o755))
	c.startServer()
	require.Contains(t, job.requireExit(1), "may be a mix of old and new files")
	require.NoError(t, os.Remove(obstacle))

	truncated := []byte("\x1f\x8b\x08\x00\x00\x00\x00\x00\x00\x03")
	require.NoError(t, os.WriteFile(filepath.Join(c.dir, "bad.gz"), truncated, 0o644))
	_, stderr, status := mrbeam(t, c.dir, "-o", "out", "wc", "bad.gz")
	require.Equal(t, 1, status)
	require.Contains(t, stderr, "the job failed")
	require.Len(t, glob(t, filepath.Join(c.out, "mr-*-publishing")), 1)
	_, stderr, status = mrbeam(t, c.dir, "-o", "next", "wc", "out/mr-out-0")
	require.NotZero(t, status)
	require.Contains(t, stderr, "is the output of an unfinished job")

	c.start("-environment_type", "LOOPBACK", "wc", "in").requireExit(0)
	requireOutput(t, "wc", c.dir, "out", 2, c.files...)
}
