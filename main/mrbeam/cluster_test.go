package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	jobpb "github.com/apache/beam/sdks/v2/go/pkg/beam/model/jobmanagement_v1"
	"github.com/stretchr/testify/require"
)

// The command sends itself as the worker. Relative paths mean the user's directory, even behind a
// symbolic link, and the indexer sees them as typed.
func TestCluster(t *testing.T) {
	c := newCluster(t)
	link := filepath.Join(t.TempDir(), "link")
	require.NoError(t, os.Symlink(filepath.Join(c.dir, "in"), link))
	c.dir = link
	t.Setenv("PWD", link)
	said := c.start("-o", "../out", "indexer", "a.txt", "../in/z").requireExit(0)
	require.Contains(t, said, "output in ../out/mr-out-*")
	requireOutput(t, "indexer", link, c.out, 2, "../in/z", "a.txt")
	require.Empty(t, contents(t, c.workerDir))
}

// This is the README's command, with Beam's own boot program.
func TestWorkerScript(t *testing.T) {
	c := newStoppedCluster(t)
	bin := t.TempDir()
	build := exec.Command("go", "build", "-o", bin, "github.com/apache/beam/sdks/v2/go/container")
	said, err := build.CombinedOutput()
	require.NoError(t, err, string(said))
	script, err := filepath.Abs("worker.sh")
	require.NoError(t, err)
	t.Setenv("PATH", bin+":"+os.Getenv("PATH"))
	c.startServer()
	config := fmt.Sprintf(`{"command": %q, "env": {%q: %q}}`, script, roleVariable, asCommand)
	c.start("-runner", "", "-environment_config", config, "wc", "in").requireExit(0)
	requireOutput(t, "wc", c.dir, "out", 2, c.files...)
}

// Prism in the command's process can have worker processes, too.
func TestWorkerProcesses(t *testing.T) {
	dir := t.TempDir()
	files := input(t, dir)
	args := append(workerFlags(t, ""), "wc", "-nreduce", "3", "in")
	_, stderr, status := mrbeam(t, dir, args...)
	require.Zero(t, status, stderr)
	requireOutput(t, "wc", dir, ".", 3, files...)
}

func TestAsync(t *testing.T) {
	c := newCluster(t)
	require.Contains(t, c.start("-async", "wc", "in").requireExit(0), "submitted to universal")
	require.Equal(t, jobpb.JobState_DONE, c.finalState())
	requireOutput(t, "wc", c.dir, "out", 2, c.files...)
}

func TestOutputNotShared(t *testing.T) {
	c := newCluster(t)
	out := t.TempDir()
	writeEarlier(t, out)
	said := c.start(append(workerFlags(t, out), "-o", out, "wc", "in")...).requireExit(1)
	require.Contains(t, said, "the workers don't share the output directory")
	require.Equal(t, earlier, contents(t, out))
}

func TestInterruptCancels(t *testing.T) {
	for workers, signal := range map[environment]os.Signal{
		loopback: os.Interrupt, process: syscall.SIGTERM} {
		t.Run(string(workers), func(t *testing.T) {
			c := newStoppedCluster(t)
			job, _ := c.startBlocked("-environment_type", string(workers))
			require.NoError(t, job.Process.Signal(signal))
			job.requireExit(130)
			require.Equal(t, jobpb.JobState_CANCELLED, c.finalState())
			require.Equal(t, earlier, contents(t, c.out))
		})
	}
}

func TestInterruptWithoutServer(t *testing.T) {
	c := newStoppedCluster(t)
	job := c.start("-environment_type", "LOOPBACK", "wc", "in")
	c.awaitDialing(job)
	require.NoError(t, job.Process.Signal(os.Interrupt))
	require.NotContains(t, job.requireExit(130), "can't cancel")
	require.Equal(t, earlier, contents(t, c.out))
}

// Whatever ends a job from outside, the command fails and leaves the directory as it was.
func TestJobEndedFromOutside(t *testing.T) {
	for name, end := range map[string]func(*cluster) error{
		"server killed": func(c *cluster) error { return c.server.Process.Kill() },
		"cancelled": func(c *cluster) error {
			request := &jobpb.CancelJobRequest{JobId: c.job().GetJobId()}
			_, err := c.jobs.Cancel(c.t.Context(), request)
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newStoppedCluster(t)
			job, _ := c.startBlocked()
			require.NoError(t, end(c))
			job.requireExit(1)
			require.Equal(t, earlier, contents(t, c.out))
		})
	}
}

// The watchdog tells a living worker from a dead one.
func TestWorkerTerminated(t *testing.T) {
	c := newStoppedCluster(t)
	job, _ := c.startBlocked()
	conn, err := newJobService(c.endpoint).client()
	require.NoError(t, err)
	defer conn.Close()
	info := c.job()
	gone := func() bool {
		return workerGone(t.Context(), conn, info.GetJobId(), info.GetJobName())
	}
	require.False(t, gone())
	require.NoError(t, c.worker().Signal(syscall.SIGTERM))
	await(t, "the worker is gone", gone)
	job.requireExit(1)
	require.Equal(t, earlier, contents(t, c.out))
}

func TestWorkerDoesNotStart(t *testing.T) {
	c := newCluster(t)
	// The boot program can't execute this file.
	said := c.start("-worker_binary", "in/a.txt", "wc", "in").requireExit(1)
	require.Contains(t, said, "the worker process has ended or could not start")
	require.Contains(t, c.server.said(), "exec format error")
	require.Equal(t, earlier, contents(t, c.out))
}

// The job of a killed command publishes nothing, and the next job removes its files.
func TestKilledCommand(t *testing.T) {
	c := newStoppedCluster(t)
	job, gate := c.startBlocked()
	require.NoError(t, job.Process.Kill())
	job.requireExit(-1)
	require.NoError(t, gate.Close())
	require.Equal(t, jobpb.JobState_DONE, c.finalState())
	require.Subset(t, contents(t, c.out), earlier)

	c.start("-environment_type", "LOOPBACK", "wc", "in").requireExit(0)
	requireOutput(t, "wc", c.dir, "out", 2, c.files...)
}

// A job that has outlived its command leaves the output of a later job alone.
func TestSuperseded(t *testing.T) {
	c := newStoppedCluster(t)
	job, gate := c.startBlocked("-async")
	job.requireExit(0)
	_, stderr, status := mrbeam(t, c.dir, "-nreduce", "3", "-o", "out", "wc", "in")
	require.Zero(t, status, stderr)
	require.Contains(t, stderr, "supersedes")
	require.NoError(t, gate.Close())
	require.Equal(t, jobpb.JobState_FAILED, c.finalState())
	requireOutput(t, "wc", c.dir, "out", 3, c.files...)
}
