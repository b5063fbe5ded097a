package main

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	jobpb "github.com/apache/beam/sdks/v2/go/pkg/beam/model/jobmanagement_v1"
	"github.com/apache/beam/sdks/v2/go/pkg/beam/util/grpcx"
	"github.com/stretchr/testify/require"
)

// patience only bounds the wait of a test that fails.
const patience = 2 * time.Minute

func await(t *testing.T, what string, condition func() bool) {
	t.Helper()
	require.Eventually(t, condition, patience, 10*time.Millisecond, what)
}

func needNamespace(t *testing.T) {
	t.Helper()
	if errNotIsolated != nil {
		t.Skipf("this test needs a network namespace with only loopback: %v", errNotIsolated)
	}
}

// earlier is the output of an earlier job.
var earlier = map[string]string{
	"mr-out-0": "old 0\n", "mr-out-1": "old 1\n", "mr-out-7": "old 7\n",
}

func writeEarlier(t *testing.T, dir string) {
	t.Helper()
	require.NoError(t, os.MkdirAll(dir, 0o755))
	for name, text := range earlier {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
	}
}

// contents returns the files of a directory by their names.
func contents(t *testing.T, dir string) map[string]string {
	t.Helper()
	files := map[string]string{}
	for _, path := range glob(t, filepath.Join(dir, "*")) {
		text, err := os.ReadFile(path)
		require.NoError(t, err)
		files[filepath.Base(path)] = string(text)
	}
	return files
}

// A child is a running process whose output goes to a file.
type child struct {
	*exec.Cmd
	t   *testing.T
	log string
}

func startChild(t *testing.T, cmd *exec.Cmd) child {
	t.Helper()
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	require.NoError(t, err)
	defer log.Close()
	cmd.Stdout = log
	cmd.Stderr = log
	require.NoError(t, cmd.Start())
	t.Cleanup(func() { cmd.Wait() }) // The end of the test's context has killed it.
	return child{cmd, t, log.Name()}
}

func (c child) said() string {
	text, err := os.ReadFile(c.log)
	require.NoError(c.t, err)
	return string(text)
}

// requireExit waits for an exit status, which is -1 after a fatal signal, and returns the output.
func (c child) requireExit(status int) string {
	c.t.Helper()
	err := c.Wait()
	require.Equal(c.t, status, c.ProcessState.ExitCode(), "%v: %s", err, c.said())
	return c.said()
}

// A cluster is Prism in a process of its own, and a user's directory outside the checkout.
type cluster struct {
	t         *testing.T
	dir       string // Commands start here.
	out       string
	files     []string
	workerDir string // The server and its workers start here.
	endpoint  string
	server    child
	jobs      jobpb.JobServiceClient
}

func newCluster(t *testing.T) *cluster {
	c := newStoppedCluster(t)
	c.startServer()
	return c
}

func newStoppedCluster(t *testing.T) *cluster {
	needNamespace(t)
	// The name of the directory is not UTF-8. The port is free, since the tests have a network of
	// their own and run one at a time.
	c := &cluster{t: t, dir: filepath.Join(t.TempDir(), "caf\xe9"), workerDir: t.TempDir(),
		endpoint: "127.0.0.1:8073"}
	c.files = input(t, c.dir)
	c.out = filepath.Join(c.dir, "out")
	writeEarlier(t, c.out)
	return c
}

func (c *cluster) startServer() {
	_, port, err := net.SplitHostPort(c.endpoint)
	require.NoError(c.t, err)
	cmd := command(c.t, c.workerDir, port)
	cmd.Env = append(cmd.Env, asServer.env())
	_, err = cmd.StdinPipe()
	require.NoError(c.t, err)
	c.server = startChild(c.t, cmd)
	await(c.t, "the server listens",
		func() bool { return strings.Contains(c.server.said(), "Serving") })
	conn, err := grpcx.DefaultDial(c.t.Context(), c.endpoint, patience)
	require.NoError(c.t, err)
	c.t.Cleanup(func() { conn.Close() })
	c.jobs = jobpb.NewJobServiceClient(conn)
}

// workerFlags returns the flags for worker processes, which don't share the directory hidden.
func workerFlags(t *testing.T, hidden string) []string {
	self, err := os.Executable()
	require.NoError(t, err)
	config := fmt.Sprintf(`{"command": %q, "env": {%q: %q, %q: %q}}`,
		self, roleVariable, asBoot, hideVariable, hidden)
	return []string{"-environment_type", "PROCESS", "-environment_config", config}
}

// start submits a job with two partitions to worker processes, unless args say otherwise.
func (c *cluster) start(args ...string) child {
	flags := []string{"-runner", "universal", "-endpoint", c.endpoint,
		"-nreduce", "2", "-o", "out"}
	args = slices.Concat(flags, workerFlags(c.t, ""), args)
	return startChild(c.t, command(c.t, c.dir, args...))
}

// startBlocked starts a job whose Map waits until the returned file is closed. The input becomes a
// named pipe while the command waits for the server, which must not have been started.
func (c *cluster) startBlocked(flags ...string) (job child, gate *os.File) {
	pipe := filepath.Join(c.dir, "gate")
	require.NoError(c.t, os.WriteFile(pipe, nil, 0o644))
	job = c.start(append(flags, "wc", "gate")...)
	c.awaitDialing(job)
	require.NoError(c.t, os.Remove(pipe))
	require.NoError(c.t, exec.Command("mkfifo", pipe).Run())
	c.startServer()
	await(c.t, "Map has begun", func() bool {
		gate, _ = os.OpenFile(pipe, os.O_WRONLY, 0)
		return gate != nil
	})
	c.t.Cleanup(func() { gate.Close() })
	return job, gate
}

func (c *cluster) awaitDialing(job child) {
	await(c.t, "the command says that it waits",
		func() bool { return strings.Contains(job.said(), "for a job service at "+c.endpoint) })
}

// job returns the server's only job.
func (c *cluster) job() *jobpb.JobInfo {
	all, err := c.jobs.GetJobs(c.t.Context(), &jobpb.GetJobsRequest{})
	require.NoError(c.t, err)
	require.Len(c.t, all.GetJobInfo(), 1)
	return all.GetJobInfo()[0]
}

// finalState waits for the end of the server's only job.
func (c *cluster) finalState() jobpb.JobState_Enum {
	final := []jobpb.JobState_Enum{
		jobpb.JobState_DONE, jobpb.JobState_FAILED, jobpb.JobState_CANCELLED}
	await(c.t, "the job ends", func() bool { return slices.Contains(final, c.job().GetState()) })
	return c.job().GetState()
}

// worker returns the child process of the server.
func (c *cluster) worker() *os.Process {
	parent := fmt.Sprintf("\nPPid:\t%d\n", c.server.Process.Pid)
	paths := glob(c.t, "/proc/[0-9]*/status")
	i := slices.IndexFunc(paths, func(path string) bool {
		status, err := os.ReadFile(path)
		return err == nil && strings.Contains(string(status), parent)
	})
	require.NotEqual(c.t, -1, i, "the server has no child")
	pid, err := strconv.Atoi(filepath.Base(filepath.Dir(paths[i])))
	require.NoError(c.t, err)
	worker, err := os.FindProcess(pid)
	require.NoError(c.t, err)
	return worker
}
