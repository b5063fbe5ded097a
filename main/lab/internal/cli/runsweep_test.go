package cli

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/command"
)

func TestRunRefusesTheFlagsOfASweepWithoutOne(t *testing.T) {
	faults := filepath.Join(t.TempDir(), "faults.txt")
	require.NoError(t, os.WriteFile(faults, []byte("crash=1s"), 0o600))
	for want, args := range map[string][]string{
		"-csv needs a sweep":   {"-inject=drop=1%", "-csv=x.csv"},
		"-page needs a sweep":  {"-inject=drop=1%", "-compare", "-page=x"},
		"-csv would overwrite": {"-inject=drop=0%,1%," + faults, "-csv", faults},
	} {
		_, errOut := lab(t, command.CannotRun, append([]string{"run", "raft"}, args...)...)
		require.Contains(t, errOut, want)
	}
}

func TestSweepOfALearnersCodeStandsBesideOurs(t *testing.T) {
	tier.Long(t, buildsCode)
	dir, repo := t.TempDir(), repository(t, "interleavings", "")
	args := []string{"run", "raft/TestBasicAgree2B", "-seeds=2", "-inject=drop=0%,20%",
		"-page", dir, "-csv", filepath.Join(dir, "a.csv")}
	out, _ := onCode(t, command.Success, repo, args...)
	require.Regexp(t,
		`the median of 2 runs.*\n.*\n +0% +\d+.*\n +20% +\d+.*\npage: .*sweep.html`, out)

	out, _ = onCode(t, command.Success, repo, append(args, "-compare")...)
	require.Regexp(t, `20% +yours +\d+.*\n +20% +ours +\d+`, out)
	table, err := os.ReadFile(filepath.Join(dir, "a.csv"))
	require.NoError(t, err)
	require.Contains(t, string(table), "\nours,drop=X,20,2,")

	out, _ = onCode(t, command.Success, repo, append(args[:3:3], "-compare",
		"-inject=cut=leader+follower")...)
	require.Regexp(t, `(?s)yours: struck 2 times.*\nyours, 2 runs .*\nours, 2 runs `, out)
}

// The small solution stands in for a learner's.
func TestFaultsReachTheGroupsAndControllersOfTheNewerShardedLab(t *testing.T) {
	tier.Long(t, buildsCode)
	const test = "run -seed 1 ./main/6.5840/shardkv1/shardtest/tinyshard/" +
		"TestManyJoinLeaveReliable5A"
	for faults, want := range map[string]string{
		"crash=controller@move": `struck once: \S+ \(client/ctrler0\)`,
		"crash=group@install":   `struck once: \S+ \(g2/0, g2/1, g2/2\)`,
		"crash=any/500ms":       `g[5-9]/`,
	} {
		require.Regexp(t, want, inModule(t, command.Success, moduleDir, test+" -inject "+faults))
	}
}
