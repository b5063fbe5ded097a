package cli

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/lab/internal/learn/skeleton"
)

// A mistake that does harm only after a crash at the right moment fails the first seed of a
// scenario without any crash. The report quotes the lines, and the course's points stay.
func TestRulesQuoteTheLines(t *testing.T) {
	tier.Long(t, "it builds two programs")
	for name, tc := range map[string]struct {
		scenario, old, new string
		want               []string
	}{
		"an overwrite of equal length is not saved": {"TestBackup2B",
			"rf.log = append(rf.log[:i-rf.base], args.Entries[k:]...)\n\t\t\trf.persist()",
			"n := len(rf.log)\nrf.log = append(rf.log[:i-rf.base], args.Entries[k:]...)\n" +
				"if len(rf.log) != n { rf.persist() }",
			[]string{"an entry is stored before it is acknowledged",
				"len(rf.log) != n { rf.persist() }  // 52 != 52: false",
				"rf.log = append(rf.log[:i-rf.base], args", "The log is not saved"}},
		"a snapshot is saved after its log": {"TestSnapshotInstall2D",
			"rf.trim(args.LastIncludedIndex, args.LastIncludedTerm, args.Data)",
			"rf.trim(args.LastIncludedIndex, args.LastIncludedTerm, rf.snapshot)\n" +
				"rf.snapshot = args.Data\nrf.persist()",
			[]string{"an acknowledged entry stays stored", "handled InstallSnapshot of",
				"saved in two steps"}},
	} {
		t.Run(name, func(t *testing.T) {
			dir := repository(t, "interleavings", "")
			// Make may have options, too: the course's tests compile with them.
			change(t, dir, "raft/raft.go", tc.old, tc.new,
				"applyCh chan ApplyMsg) *Raft", "applyCh chan ApplyMsg, _ ...func()) *Raft")
			status, out, errOut := labIn(t, t.Context(), moduleDir, "run", "raft/"+tc.scenario,
				"-code", dir, "-seeds=1", "-shrink=false", "-hints=3", "-v")
			require.Equal(t, 1, status, "%s%s", out, errOut)
			for _, want := range append(tc.want, tc.scenario+": the course has no such check") {
				require.Contains(t, out, want)
			}
		})
	}
}

func TestRulesSeeTheSavesOfAModulesOwnPersister(t *testing.T) {
	tier.Long(t, buildsCode)
	repo, module := repository(t, "interleavings", ""), filepath.Join(t.TempDir(), "mine")
	change(t, repo, "raft/raft.go", "Entry{rf.currentTerm, command})\n\trf.persist()",
		"Entry{rf.currentTerm, command})")
	require.NoError(t, skeleton.Write("raft", module, moduleDir))
	for _, name := range []string{"raft.go", "persister.go"} {
		require.NoError(t, os.WriteFile(filepath.Join(module, name),
			[]byte(readFile(t, repo, "src", "raft", name)), 0o644))
	}
	status, out, errOut := labIn(t, t.Context(), module, "run", "./TestPersist12C", "-seeds=1",
		"-shrink=false")
	require.Equal(t, 1, status, "%s%s", out, errOut)
	require.Contains(t, out, "an entry is stored before it is acknowledged")
}
