package triage

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/internal/screen"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

func TestRaftIsNotTestedTwiceInARun(t *testing.T) {
	tally := func(suite, code string) *runner.Tally {
		t := runner.NewTally(runner.Job{Binary: testbin.Binary{CodeDir: code},
			Scenario: testbin.Scenario{Suite: suite, Course: true}})
		t.Done = 1
		return t
	}
	said := func(code string) string {
		f := runner.FailedSeed{Tally: tally("kvraft", code), Failure: &runner.Failure{}}
		CheckUnderlyingRaft(t.Context(), f, []*runner.Tally{f.Tally, tally("raft", code)},
			screen.Plain(nil))
		return f.RaftResult.String()
	}
	require.Contains(t, said("../../build/course/testdata/interleavings"), "passed 1 of its tests")
	require.Empty(t, said(""), "the store runs on our Raft")
}
