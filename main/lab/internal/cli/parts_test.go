package cli

import (
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/command"
)

func TestPartIsRedWithItsOwnBug(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := variant(t)
	change(t, dir, "raft/raft.go", "rf.currentTerm != args.Term || !reply.VoteGranted",
		"rf.role != candidate || !reply.VoteGranted")
	out, _ := onCode(t, command.Failure, dir, "run", "raft/3A", "-seeds=1", "-v")
	require.Regexp(t, `\nfails .*TestVotesOfEarlierTerm.* tests that ran \(3\) would pass`, out)
	require.Regexp(t, `lab run raft/\w+ -seed 1 .* -without log,persistence,snapshots\n`, out)

	file := regexp.MustCompile(`lab replay (\S+)`).FindStringSubmatch(out)[1]
	require.Contains(t, readFile(t, file), "# with -without log\n")
	replayed, _ := lab(t, command.Failure, "replay", "-v", file)
	require.NotContains(t, replayed, "applies")
	require.Contains(t, replayed, "this is the same history")
}

// A part is green whether the later ones are missing or wrong.
func TestPartIsGreenWithoutLaterOnes(t *testing.T) {
	tier.Long(t, buildsCode)
	broken := func(old, fresh string) string {
		dir := variant(t)
		change(t, dir, "raft/raft.go", old, fresh)
		return dir
	}
	noLog := broken("func (rf *Raft) Start(command interface{}) (int, int, bool) {",
		"func (rf *Raft) Start(command interface{}) (int, int, bool) { if rf != nil { panic(1) }")
	noSnapshots := broken("func (rf *Raft) Snapshot(index int, snapshot []byte) {",
		"func (rf *Raft) Snapshot(index int, snapshot []byte) { if rf != nil { panic(1) }")
	for _, c := range []struct{ part, dir string }{
		{"raft/2A", without(t, variant(t), contract.Parts()...)},
		{"raft/2A", noLog},
		{"raft/2C", noSnapshots},
		{"kvraft/3A", noSnapshots},
	} {
		out, _ := onCode(t, command.Success, c.dir, "run", c.part, "-seeds=1", "-v")
		require.Regexp(t, `TestStalls +ok `, out, c.part)
		require.Regexp(t, "^ok: ", finalLine(out), c.part)
	}
}

// A scenario that does without the log can't count the operations that it would otherwise need.
func TestReferencePassesAnEarlyPart(t *testing.T) {
	tier.Long(t, buildsCode)
	onCode(t, command.Success, "", "run", "raft/2A")
	out, _ := onCode(t, command.Success, "", "run", "raft/TestLateMessages", "-without=log")
	require.Regexp(t, `\nincomplete: .*; -without log;`, out)
	result := filepath.Join(t.TempDir(), "result")
	onCode(t, command.Success, "", "run", "raft/TestLateMessages", "-without=log",
		"-result", result)
	out, _ = lab(t, command.Success, "merge", result)
	require.Regexp(t, `\nincomplete: .*; -without log;`, out)
	_, errOut := onCode(t, command.CannotRun, "", "run", "raft/TestBasicAgree2B", "-without=log")
	require.Contains(t, errOut, "no verdict")
}
