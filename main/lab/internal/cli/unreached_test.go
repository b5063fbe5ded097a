package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/command"
	"6.824/main/lab/internal/run/sweep"
)

// withUnreached returns a Raft with a function that only an impossible branch calls.
func withUnreached(t *testing.T) string {
	const getState = "func (rf *Raft) GetState() (int, bool) {"
	return repository(t, "2022", "raft/raft.go", getState,
		"func (rf *Raft) resign() { rf.me++; rf.me--; rf.me++; rf.me-- }; "+
			"func (rf *Raft) unused() { rf.me++; rf.me--; rf.me++; rf.me-- }; "+
			getState+" if rf.me > 100 { rf.resign() };")
}

func TestGreenRunNamesCodeThatNeverRan(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := withUnreached(t)
	out, _ := onCode(t, command.Success, dir, "run", "raft/TestInitialElection2A", "-seeds=2")
	require.Regexp(t, `\nnever ran: resign \(raft.go:\d+\), `, out)
	require.NotRegexp(t, `unused|Kill|Make|RequestVote`, out)
	out, _ = onCode(t, command.Success, dir, "run", "raft/TestInitialElection2A", "-seeds=2",
		"-lang=zh")
	require.Regexp(t, `\n从未运行： ?resign \(raft.go:\d+\), `, out)
}

func TestResumedRunSaysNothingOfItsReach(t *testing.T) {
	tier.Long(t, buildsCode)
	dir, result := withUnreached(t), filepath.Join(t.TempDir(), "result")
	args := []string{"run", "raft/*Election2A", "-seeds=2", "-result", result}
	out, _ := onCode(t, command.Success, dir, args...)
	require.Contains(t, out, "never ran")

	lines := strings.SplitAfterN(readFile(t, result), "\n", 3)
	require.NoError(t, os.Remove(result))
	require.NoError(t,
		os.WriteFile(result+sweep.UnfinishedSuffix, []byte(lines[0]+lines[1]), 0o644))
	out, _ = onCode(t, command.Success, dir, args...)
	require.Contains(t, out, " ran earlier")
	require.NotContains(t, out, "never ran")
}
