package cli

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/command"
)

func TestRaftUnderAFailingStoreIsTested(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := repository(t, "interleavings", "kvraft/server.go", "+= op.Value", "= op.Value")
	run := func(test string) string {
		out, _ := onCode(t, command.Failure, dir, "run", test, "-seed=1", "-shrink=false")
		return out
	}
	require.Regexp(t, `\n  Raft    your Raft alone passed \d+ of its`, run("kvraft/TestBasic3A"))

	change(t, dir, "raft/raft.go", "rf.snapshot = rf.persister.ReadSnapshot()", "")
	require.Regexp(t, `your Raft alone fails too .*: raft.go:\d+ \w+\n`+
		` +lab run raft/TestSnapshot\w+ -seed 1 -code `, run("kvraft/TestBasic3A"))
	require.NotContains(t, run("raft/TestSnapshotAllCrash2D"), "your Raft")

	change(t, dir, "raft/raft.go", "go rf.ticker()", `panic("oh")`)
	require.NotContains(t, run("kvraft/TestBasic3A"), "your Raft", "the report quotes Raft")
}
