package cli

import (
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/command"
	"6.824/main/lab/internal/run/testbin"
)

// The repository's own test is asked before lab run gives its verdict, and never for a grade.
func TestOwnTestsGiveASecondOpinion(t *testing.T) {
	tier.Long(t, buildsCode)
	const fails = "\nfails TestBasicAgree2B: "
	for body, want := range map[string]string{
		"t.Fail()": fails + "the course's own test fails too\n  TestBasicAgree2B: the " +
			"repository's own test fails too: lab run raft/TestBasicAgree2B -seed 1 -code ",
		"missing()": fails + "the course checks this, so its tests can fail too\n" +
			"  TestBasicAgree2B: lab can't build the repository's own tests: ",
		"": fails + "the course's own test may pass (ours fails 2 of 2 " +
			"seeds; the repository's own passed 10 seeds)\n",
	} {
		dir := repository(t, "2022", "raft/raft.go", "rf.applyCh <- m",
			"m.Command = -1; rf.applyCh <- m")
		change(t, dir, "raft/test_test.go", "func TestOf",
			"func TestBasicAgree2B(t *testing.T) { "+body+" }\n\nfunc TestOf")
		out, _ := onCode(t, command.Failure, dir, "run", "raft/BasicAgree2B", "-seeds=2",
			"-shrink=false", "-jobs=1", "-v")
		require.Contains(t, out, want)
		if body == "" {
			r := graded(t, dir, "raft", "-part=2B")
			require.Contains(t, r.FailsCourse, "TestBasicAgree2B")
		}
	}
}

// A sleep in real time stands for a busy machine.
func TestSecondOpinionWaitsForABusyMachine(t *testing.T) {
	tier.Long(t, buildsCode)
	if !testbin.MeasuresCPU {
		t.Skip("limits are in real time on this system")
	}
	dir := repository(t, "2022", "raft/raft.go", "rf.applyCh <- m",
		"m.Command = -1; rf.applyCh <- m")
	change(t, dir, "raft/test_test.go", "package raft", `package raft; import "syscall"`)
	change(t, dir, "raft/test_test.go", "func TestOf", `func TestBasicAgree2B(t *testing.T) {
	for left := (syscall.Timespec{Sec: 21}); !slept && syscall.Nanosleep(&left, &left) != nil; {
	}
	slept = true
	t.Fail()
}

var slept bool

func TestOf`)
	out, _ := onCode(t, command.Failure, dir, "run", "raft/BasicAgree2B", "-seeds=1",
		"-shrink=false", "-jobs=1")
	require.Contains(t, out, "fails TestBasicAgree2B: the course's own test fails too\n")
}
