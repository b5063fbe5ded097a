package cli

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/command"
)

// redRaft returns the first screen of a Raft with some changes, with its wrapped lines joined.
func redRaft(t *testing.T, scenario string, changes ...string) string {
	t.Helper()
	tier.Long(t, buildsCode)
	dir := repository(t, "interleavings", "raft/raft.go", changes...)
	out, _ := onCode(t, command.Failure, dir, "run", "raft/"+scenario, "-seed=1", "-hints=3",
		"-shrink=false")
	return strings.Join(strings.Fields(out), " ")
}

func TestScreenShowsWhyAVoteWasRefused(t *testing.T) {
	out := redRaft(t, "TestFailAgree2B", "args.LastLogTerm == mine", "args.LastLogIndex == mine")
	require.Contains(t, out, "&& fresh &&")
	require.Contains(t, out, "fresh := ")
}

func TestMatchIndexMayCountEntries(t *testing.T) {
	out := redRaft(t, "TestBasicAgree2B",
		"if index > rf.matchIndex[p] {", "if index++; index > rf.matchIndex[p] {",
		"rf.nextIndex[p] = rf.matchIndex[p] + 1", "rf.nextIndex[p] = rf.matchIndex[p]",
		"rf.matchIndex[q] >= n", "rf.matchIndex[q] > n",
		"n > rf.commitIndex &&", "n > rf.commitIndex+1 &&") // the only bug
	require.NotRegexp(t, `had matchIndex|matchIndex is wrong`, out)
}

func TestScreenShowsAReportBeforeTheWork(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := mapReduce(t, "")
	change(t, dir, "mr/worker.go", "case Reduce:", "case Reduce: report(task)")
	change(t, dir, "mr/worker.go", "commit(out, name)", "time.Sleep(3e9); commit(out, name)")
	out, _ := onCode(t, command.Failure, dir, "run", "mr/TestWc", "-seed=1", "-shrink=false")
	require.Regexp(t, `calls Report\(.*\) before\s+it\s+has\s+done\s+its\s+task`, out)
}
