package cli

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/internal/command"
)

func TestMergeShares(t *testing.T) {
	dir := t.TempDir()
	for _, i := range []string{"1", "2", "3"} {
		t.Run(i, func(t *testing.T) {
			out, _ := lab(t, command.Failure, "run", "./mine", "-seeds", "8", "-failures",
				"0", "-shard", i+"/3", "-result", filepath.Join(dir, i+".jsonl"))
			require.Contains(t, out, "\nshare "+i+"/3; results in ")
		})
	}
	t.Run("all", func(t *testing.T) {
		out, _ := lab(t, command.Failure, "merge", dir)
		require.Regexp(t, `(?m)^  TestQuorum2A +FAIL +8 +4 +24.0 s `, out)
		require.Regexp(t, `(?m)^  TestVotes +ok +8 +0 +24.0 s `, out)
		require.Contains(t, out,
			"FAIL raft/TestQuorum2A: 4 of 8 seeds failed, the first is 2\nTestQuorum2A seed=2 failed\n")
		require.Contains(t, out, "\nmerged from 3 shares of 3\n")
	})
	t.Run("again", func(t *testing.T) {
		// A task that is started once more says the same.
		out, _ := lab(t, command.Failure, "run", "./mine", "-seeds", "8", "-failures", "0",
			"-shard", "2/3", "-result", filepath.Join(dir, "2.jsonl"))
		require.Regexp(t, `share 2/3, of which \d seeds ran earlier; results in `, out)
	})
	t.Run("a failure among what is there", func(t *testing.T) {
		require.NoError(t, os.Remove(filepath.Join(dir, "3.jsonl")))
		out, _ := lab(t, command.Failure, "merge", dir)
		require.Contains(t, out, "\nFAIL so far: ")
		require.Contains(t, out, "\n1 share of 3 is missing: 3\n")
	})
}

func TestMergeMissingShares(t *testing.T) {
	dir := t.TempDir()
	t.Run("run", func(t *testing.T) {
		lab(t, command.Success, "run", "raft", "-seeds", "2", "-shard", "4/6",
			"-result", filepath.Join(dir, "4.jsonl"))
	})
	out, errOut := lab(t, command.CannotRun, "merge", dir)
	require.Contains(t, out, "\nok so far: ")
	require.Equal(t, "lab: merge: 5 shares of 6 are missing: 1-3,5-6\n", errOut)
}

func TestATaskThatDoesNotAcceptItsFileMakesTheVerdictIncomplete(t *testing.T) {
	dir := t.TempDir()
	result := filepath.Join(dir, "1.jsonl")
	for name, args := range map[string][]string{
		"other code": {"./mine"}, "no such lab": {"raftt"}, "bad flag": {"raft", "-jobs=0"},
		"no such flag": {"raft", "-sedes=3"},
	} {
		t.Run(name, func(t *testing.T) {
			lab(t, command.Success, "run", "raft", "-result", result)
			out, _ := lab(t, command.Success, "merge", dir)
			require.Regexp(t, `\ncode [0-9a-f]{16}: 6.824/raft in .*raft, as of 2\d{3}-`, out)

			_, reason := lab(t, command.CannotRun,
				slices.Concat([]string{"run"}, args, []string{"-result", result})...)
			out, errOut := lab(t, command.CannotRun, "merge", dir)
			require.Contains(t, out, "\nincomplete: ")
			require.Contains(t, errOut, strings.TrimPrefix(reason, "lab: "))
			out, _ = lab(t, command.CannotRun, "merge", "-json", result, result+".pending")
			require.Regexp(t, `"verdict":"incomplete".*"code":"[0-9a-f]{16}"`, out)
		})
	}
}
