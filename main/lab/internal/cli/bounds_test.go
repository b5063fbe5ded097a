package cli

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/command"
)

// withLoop returns a repository whose Raft has one more goroutine, which repeats a statement.
func withLoop(t *testing.T, statement string) string {
	return repository(t, "interleavings", "raft/raft.go", "go rf.ticker()",
		"go rf.ticker(); go rf.extra()", "func Make(",
		"func (rf *Raft) extra() { var all [][]byte; for { "+statement+
			"; _ = all; time.Sleep(time.Millisecond) } }\nfunc Make(")
}

func TestLoopThatAllocatesIsNamed(t *testing.T) {
	tier.Long(t, buildsCode)
	out, _ := onCode(t, command.Failure, withLoop(t, "all = append(all, make([]byte, 1<<20))"),
		"run", "raft/ReElection2A", "-jobs=1")
	require.Regexp(t, `MB were allocated in raft\.\(\*Raft\)\.extra\s+\(.*raft.go:\d+\)`, out)
	require.NotRegexp(t, `fails? too|would pass`, out)
}

func TestRunOfCostlyCodeEnds(t *testing.T) {
	tier.Long(t, buildsCode)
	out, _ := onCode(t, command.Failure,
		withLoop(t, "for i := 0; i < 1000; i++ { all = [][]byte{make([]byte, 1<<16)} }"),
		"run", "raft", "-jobs=1", "-patience=1s")
	require.Regexp(t, `most often was raft\.\(\*Raft\)\.extra\s`, out)
	require.Contains(t, out, "\ntoo costly to finish the course's test: TestInitialElection2A")
	require.Contains(t, out, "\nFAIL, stopped since seeds hang")
}
