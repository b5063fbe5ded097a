package slurm

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

var (
	wanted   = flag.Bool("slurm", false, "start Slurm")
	isolated = flag.Bool("isolated", false, "this process has its own namespaces")
)

// isolate runs the test again in new namespaces, and reports whether this is that second run.
func isolate(t *testing.T) bool {
	if *isolated {
		return true
	}
	if !*wanted {
		t.Skip("make slurm runs it")
	}
	require.NoError(t, Find())
	// Nothing can be downloaded in there. A shell is its first process, which must reap orphans.
	require.NoError(t, exec.Command("go", "mod", "download").Run())
	cmd := exec.CommandContext(t.Context(), "unshare", append(Isolate, "sh", "-c", `"$@"; exit`,
		"sh", os.Args[0], "-isolated", "-test.v", "-test.timeout=40m", "-test.run="+t.Name())...)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	require.NoError(t, cmd.Run())
	return false
}

// cred_expire is also the wait after a requeue.
const configuration = `ClusterName=one
SlurmctldHost=localhost(127.0.0.1)
SlurmUser=root
AuthType=auth/munge
AuthInfo=socket=DIR/munge.socket,cred_expire=10
StateSaveLocation=DIR/state
SlurmdSpoolDir=DIR/spool
SlurmctldPidFile=DIR/slurmctld.pid
SlurmdPidFile=DIR/slurmd.pid
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
MpiDefault=none
MailProg=/bin/true
SchedulerParameters=batch_sched_delay=0,sched_interval=1
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
SlurmdParameters=config_overrides
ReturnToService=2
NodeName=localhost CPUs=4 State=UNKNOWN
PartitionName=main Nodes=ALL Default=YES State=UP
`

// startCluster starts Slurm with one node, which runs two tasks at a time.
func startCluster(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "slurm.conf")
	text := strings.ReplaceAll(configuration, "DIR", dir)
	require.NoError(t, os.WriteFile(file, []byte(text), 0o644))
	t.Setenv("SLURM_CONF", file)
	t.Setenv("DIR", dir)
	// Slurm's lookups of names fail while 127.0.0.1 is the only address.
	sh(t, 0, `hostname localhost && ip link set lo up && ip addr add 127.0.0.2/8 dev lo &&
		mkdir "$DIR/state" "$DIR/spool" && mungekey --create --keyfile="$DIR/munge.key"`)
	daemon(t, `munged --foreground --force --key-file="$DIR/munge.key" `+
		`--socket="$DIR/munge.socket" --pid-file="$DIR/munged.pid" --seed-file="$DIR/munge.seed"`)
	await(t, "munge", func() bool { return exists(filepath.Join(dir, "munge.socket")) })
	daemon(t, "slurmctld -D")
	daemon(t, "slurmd -D")
	await(t, "an idle node", func() bool {
		state, _ := exec.Command("sinfo", "--noheader", "--format=%t").Output()
		return string(state) == "idle\n"
	})
}

// daemon runs a command until the test ends, and prints its last lines if the test has failed.
func daemon(t *testing.T, line string) {
	var log strings.Builder
	cmd := exec.CommandContext(t.Context(), "sh", "-c", "exec "+line)
	cmd.Stderr = &log
	cmd.WaitDelay = time.Second
	require.NoError(t, cmd.Start())
	t.Cleanup(func() {
		_ = cmd.Wait() // it has been killed
		if t.Failed() {
			t.Logf("%s:\n%s", line, log.String()[max(0, log.Len()-1000):])
		}
	})
}

// sh runs a command that must exit with a status, and returns what it has printed.
func sh(t *testing.T, status int, line string) string {
	t.Helper()
	cmd := exec.Command("sh", "-c", line)
	out, _ := cmd.CombinedOutput()
	require.Equal(t, status, cmd.ProcessState.ExitCode(), "%s\n%s", line, out)
	return string(out)
}

func await(t *testing.T, what string, done func() bool) {
	t.Helper()
	for deadline := time.Now().Add(15 * time.Minute); !done(); time.Sleep(50 * time.Millisecond) {
		require.True(t, time.Now().Before(deadline), "waiting for %s", what)
	}
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
