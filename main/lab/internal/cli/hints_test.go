package cli

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/command"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/mutants"
	"6.824/main/lab/internal/run/runner"
)

func TestMutantThatTheHintsDoNotListFails(t *testing.T) {
	tool, err := gotool.Find()
	require.NoError(t, err)
	catalog, err := suites.Load(t.Context(), tool.In(moduleDir))
	require.NoError(t, err)
	for name, want := range map[string]bool{"old-term-committed-by-counting": false, "new": true} {
		r := &mutantReport{verdicts: []*mutants.Verdict{{Mutant: &mutants.Mutant{Name: name},
			Killer: "TestFigure82C", Failure: &runner.Failure{Check: "agreement"}}}}
		require.NoError(t, r.scoreHints(catalog, "raft"))
		require.Equal(t, []string{name}, r.hints.noHint)
		require.Equal(t, want, r.failed(), name)
	}
}

// These mutants fail one check, so only their traces can tell them apart.
func TestFirstHints(t *testing.T) {
	tier.Long(t, "it builds two labs with their mutants")
	for suite, names := range map[string][]string{
		"./raft/rafttest/tinyraft": {"conflicts-kept", "previous-term-not-checked",
			"command-not-persisted", "old-terms-committed", "snapshot-drops-acknowledged-tail",
			"truncated-by-heartbeats", "entries-before-snapshot-appended"},
		"./kvraft/kvtest/tinykv": {"new-number-for-each-try", "requests-not-in-snapshot",
			"snapshot-not-loaded-at-start"},
	} {
		out, _ := onCode(t, command.Success, "", "mutants", suite, "-hints", "-run",
			"^("+strings.Join(names, "|")+")$")
		require.Contains(t, out, fmt.Sprintf("the first hint is right for %d ", len(names)))
	}
}

// A second vote is blamed on a restart only if the server refuses it without one.
func TestSecondVoteOfACandidate(t *testing.T) {
	tier.Long(t, "it builds two mutants")
	out, _ := onCode(t, command.Success, "", "mutants", "./raft/rafttest/tinyraft", "-hints", "-v",
		"-run", "^candidate-(votes-for-a-rival|persisted-too-early)$")
	require.Contains(t, out, "the first hint is right for 2 ")
	require.Regexp(t, `(?s)too-early.patch.*, restarted, and then.*rival.patch.*\d, and then`, out)
}
