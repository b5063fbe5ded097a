package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/tier"
	"6.824/labrpc/labtest/words"
	"6.824/main/internal/command"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/explain/steps"
	"6.824/main/lab/internal/learn/skeleton"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/workspace"
)

// newModule returns a module with the skeleton of a lab, on the library itself.
func newModule(t *testing.T, lab string) string {
	dir := filepath.Join(t.TempDir(), "mine")
	require.NoError(t, skeleton.Write(lab, dir, moduleDir))
	return dir
}

// raftModule returns a module of lab new with the Raft of a repository like "interleavings".
func raftModule(t *testing.T, repo string) string {
	dir := newModule(t, "raft")
	for _, name := range []string{"raft.go", "persister.go"} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name),
			[]byte(readFile(t, repo, "src", "raft", name)), 0o644))
	}
	return dir
}

// inModule runs lab in a directory, and returns all that it prints.
func inModule(t *testing.T, want int, dir, args string) string {
	t.Helper()
	status, out, errOut := labIn(t, t.Context(), dir, strings.Fields(args)...)
	require.Equal(t, want, status, "lab %s\n%s%s", args, out, errOut)
	return out + errOut
}

func TestUntouchedSkeletonsSayWhereToBegin(t *testing.T) {
	tier.Long(t, "it builds or type-checks programs")
	for _, lab := range skeleton.Labs() {
		require.NotEmpty(t, skeleton.Parts(lab, words.English), lab)
		dir := newModule(t, lab)
		for _, lang := range []string{"en", "zh"} {
			out := inModule(t, command.Failure, dir, "run -lang "+lang)
			require.Regexp(t, `  README(\.zh)?\.md:\d+\n`, out, lab)
			require.Equal(t, lang == "en", strings.Contains(out, ", step 1 of "), out)
			require.NotContains(t, out, "FAIL")
		}
	}
}

func TestPlainRunFollowsTheAssignment(t *testing.T) {
	tier.Long(t, buildsCode)
	repo := without(t, repository(t, "interleavings", ""), contract.Parts()...)
	unreadable := strings.ReplaceAll(readFile(t, repo, "src/raft/raft.go"), "LastLogIndex", "Mine")
	require.NoError(t, os.WriteFile(filepath.Join(repo, "src/raft/raft.go"), []byte(unreadable),
		0o644))
	dir := raftModule(t, repo)
	out := inModule(t, command.Success, dir, "run")
	require.Regexp(t, `\nok: .*\n\nGreen: 2A\nStill to come: 2B, .*\nNext: part 2B, step 1 `, out)
	require.NotRegexp(t, "not checked|skipped", out)
	require.Contains(t, inModule(t, command.CannotRun, dir, "run -compare"), "nothing to compare")
}

func TestMapReduceAsProcessesEndsWithTheNextStep(t *testing.T) {
	var out strings.Builder
	r := runCommand{out: screen.Plain(&out),
		assignment: &assignment{lab: "mr", parts: skeleton.Parts("mr", words.English)}}
	r.hints, r.race = &hintFlags{lang: words.English}, true
	r.printNextStepAfterProcesses(errInterrupted)
	require.Empty(t, out.String())
	r.printNextStepAfterProcesses(errFailed)
	require.Regexp(t, `^\nReal processes run all tests of part 1 `, out.String())
	r.printNextStepAfterProcesses(nil)
	require.Contains(t, out.String(),
		"Green: part 1\nCould not be tested: beyond\nNext: part beyond, step 1 ")
	require.Contains(t, out.String(), "then  lab run -race\n")
}

func TestGuidedVerdictKeepsWhatOtherSuitesSkip(t *testing.T) {
	other := &workspace.BuiltSuite{Scenarios: []testbin.Scenario{
		{Name: "TestOther", Skip: "a reason", Course: true}}}
	r := runCommand{ws: &workspace.Workspace{},
		assignment: &assignment{progress: steps.New(nil, nil),
			extraSuites: []*workspace.BuiltSuite{other}}}
	v := report.Verdict{Short: true,
		Skipped: []testbin.Skip{{Scenario: "TestOurs", Reason: "no log"}}}
	r.adaptVerdictToAssignment(&v)
	require.Equal(t, []testbin.Skip{{Scenario: "TestOther", Reason: "a reason"}}, v.Skipped)
	require.Len(t, v.Omissions(), 1)
}

func TestRaft1HasTheNamesOfItsYear(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := newModule(t, "raft1")
	require.NoError(t, os.WriteFile(filepath.Join(dir, "more.go"), []byte("package raft"), 0o644))
	for _, args := range []string{"run", "run 3A -seed 1", "run ./TestInitialElection3A -seed 1",
		"run ./*3A -seed 1", "grade -part 3A -seeds 1"} {
		out := inModule(t, command.Failure, dir, args)
		require.Contains(t, out, "TestInitialElection3A", args)
		require.NotRegexp(t, `2[A-D]\b`, out, args)
	}
	require.NotRegexp(t, `2[A-D]\b`, inModule(t, command.Success, dir, "list ."))
	require.Contains(t, inModule(t, command.Failure, dir, "grade -part 3A -seeds 1 -json"),
		`"test":"TestInitialElection2A"`)
}

func TestAssignmentsHaveOneReportAndNoCourse(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := newModule(t, "kvsrv")
	require.NoError(t, os.WriteFile(filepath.Join(dir, "more.go"), []byte("package kvsrv"), 0o644))
	for _, args := range []string{"run", "run beyond -seed 1", "grade -part reliable -seeds 1"} {
		out := inModule(t, command.Failure, dir, args)
		require.NotRegexp(t, "(what|beyond|than) the course", out, args)
		if args == "run" {
			require.Equal(t, 1, strings.Count(out, "\n  again "), out)
		}
	}
}

func TestCompareSaysWhyItCannot(t *testing.T) {
	require.Contains(t, inModule(t, command.CannotRun, newModule(t, "lock"), "run -compare"),
		"lock has no comparison; these labs have one: raft, ")
	require.Contains(t, inModule(t, command.CannotRun, moduleDir, "run raft -compare"),
		"needs your code")
	require.Contains(t, inModule(t, command.CannotRun, moduleDir, "run -compare -for 1m"),
		"does not go with -for")
}

func TestCompare(t *testing.T) {
	tier.Long(t, buildsCode)
	table := func(out string) string { return out[strings.Index(out, "mean; "):] }
	repo := repository(t, "interleavings", "")
	dir := raftModule(t, repo)
	first := table(inModule(t, command.Success, dir, "run -compare -seeds 2"))
	require.NotContains(t, first, "not seen")
	require.Equal(t, first, table(inModule(t, command.Success, dir, "run -compare -seeds 2")))

	change(t, repo, "raft/raft.go", "func (rf *Raft) persist() {",
		"func (rf *Raft) persist() { rf.save(); rf.save(); rf.save(); rf.save() }\n"+
			"func (rf *Raft) save() {")
	require.Regexp(t, `bytes written per command: \S+ times`,
		inModule(t, command.Success, raftModule(t, repo), "run -compare -seeds 2"))

	change(t, repo, "raft/raft.go", "go rf.ticker()", "")
	out, _ := onCode(t, command.Failure, repo, "run", "raft", "-compare")
	require.Regexp(t, `No comparison, since Test\w+ fails`, out)
}

// Our small solution of each store stands in for a learner's.
func TestCompareStores(t *testing.T) {
	tier.Long(t, buildsCode)
	for _, small := range []string{"kvraft/kvtest/tinykv/TestBasic3A",
		"shardkv/shardtest/tinyshard/TestJoinLeave",
		"main/6.5840/kvraft1/kvrafttest/tinykv/TestBasic4B",
		"main/6.5840/shardkv1/shardtest/tinyshard/TestJoinBasic5A"} {
		out := inModule(t, command.Success, moduleDir, "run -compare -seeds 2 ./"+small)
		t.Log(out)
		require.Contains(t, out, "bytes written per put")
		require.NotContains(t, out, "not seen")
	}
}

func TestLedgerOfAnEarlierReleaseIsIncomplete(t *testing.T) {
	o := &workspace.BuiltSuite{Scenarios: []testbin.Scenario{
		{Skip: "a reason", Cause: contract.NoAbility, Ability: testbin.WireFormat}}}
	require.Empty(t, workspace.DescribeSkipped([]*workspace.BuiltSuite{o}, nil),
		"as our reference")
	o.Binary.ModuleDir = newModule(t, "pow")
	require.Len(t, workspace.DescribeSkipped([]*workspace.BuiltSuite{o}, nil), 1)
}
