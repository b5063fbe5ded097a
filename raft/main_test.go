package raft_test

import (
	"os"
	"os/exec"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest"
)

func TestMain(m *testing.M) { os.Exit(labtest.ParallelMain(m, suite)) }

func TestFlagsTakeThePartsOfTodaysCourse(t *testing.T) {
	t.Parallel()
	run := func(args ...string) string {
		cmd := exec.Command(os.Args[0], args...)
		// By default, the race detector sleeps for a second at the end of each process.
		cmd.Env = append(os.Environ(), "GORACE=atexit_sleep_ms=0 "+os.Getenv("GORACE"))
		out, err := cmd.CombinedOutput()
		require.NoError(t, err, "%s", out)
		return string(out)
	}
	started := func(args ...string) []string {
		out := run(append(args, "-test.v", "-lab.list")...)
		return regexp.MustCompile(`=== RUN .*`).FindAllString(out, -1)
	}

	elections := started("-test.run=2A")
	require.NotEmpty(t, elections)
	require.Equal(t, elections, started("-test.run=3A"))
	require.Equal(t, elections, started("-test.run=3[AB]", "-test.skip=3B"))
	require.Equal(t, elections, started("-test.run=2A", "-test.skip=3A"))
	require.Equal(t, "-list 3A matches no test's name, so it selects tests of part "+
		"2A (3A in the course of 2024).\n"+run("-test.list=2A"), run("-test.list=3A"))
}
