package cli

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/internal/command"
)

// In ./mine, the even seeds of TestQuorum2A fail.
func TestRunForSomeTime(t *testing.T) {
	t.Setenv("LAB_CACHE", t.TempDir())
	lab(t, command.Failure, "run", "./mine/Quorum2A", "-seed", "6")
	for _, want := range []string{"1 of 2 seeds failed", "2 of 2 seeds failed"} { // 7, then 8
		out, _ := lab(t, command.Failure, "run", "./mine/Quorum2A", "-for", "1h", "-seeds", "1")
		require.Contains(t, out, "first raft/TestQuorum2A seed=6, which failed last time")
		require.Contains(t, out, want)
	}
	for flags, want := range map[string]string{"-for 1ns": "no seed ended", "-for 0": "above 0",
		"-for 1m -shard 1/2": "fixed set of seeds"} {
		_, errOut := lab(t, command.CannotRun, strings.Fields("run raft "+flags)...)
		require.Contains(t, errOut, want)
	}
}

func TestCompletion(t *testing.T) {
	for line, want := range map[string]string{
		"r": "replay\nrun\n", "run -see": "-seed\n-seeds\n", "run -race ra": "raft\n",
		"run -seeds 5 ra": "raft\n", "run -code ": "", "new kvs": "kvsrv\n", "new raft ": "",
		"run raft/TestV": "raft/TestVotes\n", "list raft/": "", "torture -f": "-faults\n-for\n",
	} {
		out, _ := lab(t, command.Success, strings.Split("completion -- "+line, " ")...)
		require.Equal(t, want, out, line)
	}
	if _, err := exec.LookPath("bash"); err != nil {
		t.Skip(err)
	}
	script, _ := lab(t, command.Success, "completion", "bash")
	out, err := exec.Command("bash", "-c", script+
		`COMP_WORDS=(lab run 'a b' rest) COMP_CWORD=2; _lab echo; echo "${COMPREPLY[0]}"`).Output()
	require.NoError(t, err)
	require.Equal(t, "completion -- run a b\n", string(out))
}
