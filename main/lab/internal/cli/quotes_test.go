package cli

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/command"
	"6.824/main/internal/doctest"
)

// outputOf runs a command line of lab that must succeed.
func outputOf(t *testing.T, line string) string {
	t.Helper()
	out, _ := onCode(t, command.Success, "", strings.Fields(line)[1:]...)
	return out
}

func TestManualQuotesAVerdict(t *testing.T) {
	tier.Long(t, "it builds a lab")
	const command = "lab run raft/TestBasicAgree2B -seeds 5"
	doctest.Check(t, "main/docs/run.md", command, outputOf(t, command))
}

func TestManualQuotesTheRowsOfParts(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := without(t, repository(t, "interleavings", ""), contract.Snapshots)
	out, _ := onCode(t, command.Success, dir, "run", "raft", "-seeds=1")
	doctest.Check(t, "main/docs/run.md", "lab run raft -seeds 1 -code DIR", out)
}

func TestReadmeQuotesAReport(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := repository(t, "interleavings", "raft/raft.go",
		" && (rf.votedFor == -1 || rf.votedFor == args.CandidateId)", "")
	out, _ := onCode(t, command.Failure, dir, "run", "raft/*2A")
	doctest.Check(t, "README.md", "lab run 'raft/*2A' -code DIR", out)
}

func TestReadmeQuotesARedRun(t *testing.T) {
	tier.Long(t, "it builds Raft's tests with the README's bug")
	file := filepath.Join(moduleDir, "raft", "consensus", "election.go")
	broken, overlay := filepath.Join(t.TempDir(), "x.go"), filepath.Join(t.TempDir(), "x.json")
	source := regexp.MustCompile(`free := .*`).ReplaceAllString(readFile(t, file), "free := true")
	require.NoError(t, os.WriteFile(broken, []byte(source), 0o644))
	replace, err := json.Marshal(map[string]any{"Replace": map[string]string{file: broken}})
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(overlay, replace, 0o644))

	const line = "./raft -run TestConcurrentStarts2B -lab.inject=drop=30%,delay=50ms,crash=1s"
	test := exec.CommandContext(t.Context(), "go",
		append([]string{"test", "-vet=off", "-overlay", overlay}, strings.Fields(line)...)...)
	test.Dir = moduleDir
	test.Env = append(test.Environ(), tier.Variable+"=") // the long tier lacks seed 1
	out, err := test.Output()
	require.Error(t, err)
	doctest.Check(t, filepath.Join(moduleDir, "README.md"), "go test "+line, string(out))
}

func TestManualQuotesFigure8(t *testing.T) {
	tier.Long(t, "it builds a lab and its mutant, and shrinks a failure")
	const page, command = "main/docs/failures.md", "lab mutants raft -v -run old-term"
	out := outputOf(t, command)
	doctest.Check(t, page, command, out)

	out = outputOf(t, command+" -shrink")
	doctest.Check(t, page, command+" -shrink", out)
	again := regexp.MustCompile(`again +lab replay '?(.*\.case)`).FindStringSubmatch(out)
	require.NotNil(t, again, out)
	doctest.Check(t, page, "cat FILE.case", readFile(t, again[1]))
}

// Package twophase has the files of the guide, and the guide's bug as a mutant.
func TestGuideQuotesItsRuns(t *testing.T) {
	tier.Long(t, "it builds a lab and its mutant, and shrinks a failure")
	const page, pkg = "labrpc/labtest/GUIDE.md", "./labrpc/labtest/twophase"
	doctest.Check(t, page, "go tool lab run .", outputOf(t, "lab run "+pkg))
	doctest.Check(t, page, "go tool lab run ./TestCrashes -v",
		outputOf(t, "lab mutants "+pkg+" -v -shrink -run not-synced"))
}

func TestManualQuotesAStandstill(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := repository(t, "interleavings", "kvraft/client.go",
		"for ; ; ck.leader = (ck.leader + 1) % len(ck.servers) {", "for {",
		"&& reply.OK {", "{ if !reply.OK { ck.leader = (ck.leader + 1) % 5; continue }")
	out, _ := onCode(t, command.Failure, dir, "run", "kvraft/TestOnePartition3A", "-seed=1")
	doctest.Check(t, "main/docs/failures.md",
		"lab run kvraft/TestOnePartition3A -seed 1 -code DIR", out)
}
