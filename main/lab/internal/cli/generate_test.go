package cli

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/command"
)

// mutable has mutants that spin, exit, panic, fail a late seed, survive and are not reached.
const mutable = `package raft

import "os"

func Quorum(n int) int {
	var c struct {
		n     int
		ready bool
		list  []int
	}
	for c.n < n/2+1 {
		c.n++
	}
	c.ready = true
	if !c.ready {
		os.Exit(0)
	}
	c.list = []int{c.n}
	return c.list[0]
}

func VoteFor(theirs, ours int) bool { return theirs == ours }

func Unused(a, b int) bool { return a < b }
`

// treeToMutate returns a copy of the fake tree whose ordinary test ends.
func treeToMutate(t *testing.T) string {
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS(fakeTree)))
	tests := strings.Replace(readFile(t, dir, "raft/raft_test.go"), "time.Hour", "0", 1)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "raft/raft_test.go"), []byte(tests), 0o644))
	return dir
}

func TestGeneratedMutants(t *testing.T) {
	dir := treeToMutate(t)
	generate := func(want int, code string, args ...string) string {
		t.Helper()
		require.NoError(t, os.WriteFile(filepath.Join(dir, "raft/raft.go"), []byte(code), 0o644))
		status, out, errOut := labIn(t, t.Context(), dir,
			append([]string{"mutants", "raft", "-generate"}, args...)...)
		require.Equal(t, want, status, "%s%s", out, errOut)
		return out + errOut
	}
	out := generate(command.Success, mutable, "-cpu-each=1s", "-v")
	for _, want := range []string{
		`Quorum/drop-write/1 +12 +c.n\+\+ +does not set c.n +cut short at 0 of 5 seeds`,
		`killed raft.go/Quorum/drop-write/2: by TestQuorum2A, seed 1`,
		`killed raft.go/Quorum/drop-write/3: by TestQuorum2A, seed 1`,
		`killed raft.go/VoteFor/compare/1: by TestVotes, seed 3`,
		`Quorum/compare/1 +11 .* passed 5 seeds`, // TestVotes does not reach it
		`Unused/compare/1 .* not reached`,
		`leader completeness\n  again   lab mutants raft/TestVotes -generate -v -run ` +
			`'\^raft.go/VoteFor/compare/1\$'\n`,
		`\nall +3 +2 +1 +1\n`,
		`1 mutant had less than a lab run`,
		`raft: 3 of 7 mutants killed`,
	} {
		require.Regexp(t, want, out)
	}
	require.NotContains(t, out, "lab run raft", "which would run the unmutated code")

	names := func(args ...string) []string {
		return regexp.MustCompile(`Name: .*`).FindAllString(
			generate(command.Success, mutable, append(args, "-diff")...), -1)
	}
	require.ElementsMatch(t, names(), append(names("-half=tune"), names("-half=test")...))
	require.Len(t, names("-sample=2"), 2)

	tier.Long(t, "it builds and spins some more")
	out = generate(command.Success, mutable, "-cpu=1s", "-jobs=1")
	require.Contains(t, out, "-cpu 1s was over before the last ")
	out = generate(command.Failure, strings.Replace(mutable, "n/2+1", "n/2", 1))
	require.Regexp(t, `election safety\n(.*\n)*FAIL: the unmutated code fails`, out)
	require.NotContains(t, out, "killed")
}

// unlucky has a mutant whose process dies once, and one whose history is not decided in time.
const unlucky = `package raft

import "os"

func Quorum(n int) int {
	var c struct{ safe bool }
	c.safe = true
	if !c.safe && os.Mkdir("died", 0o755) == nil {
		os.Exit(137)
	}
	return n/2 + 1
}

func VoteFor(theirs, ours int) bool { return theirs == ours }
`

func TestTheMachineKillsNoMutant(t *testing.T) {
	dir := treeToMutate(t)
	suite, err := filepath.Glob(filepath.Join(dir, "raft/rafttest/*.go"))
	require.NoError(t, err)
	for path, text := range map[string]string{filepath.Join(dir, "raft/raft.go"): unlucky,
		suite[0]: strings.Replace(readFile(t, suite[0]), "leader completeness",
			"undecided after 1m0s", 1)} {
		require.NoError(t, os.WriteFile(path, []byte(text), 0o644))
	}
	status, out, errOut := labIn(t, t.Context(), dir, "mutants", "raft", "-generate", "-run",
		"drop-write|VoteFor/compare/1")
	require.Equal(t, command.Success, status, errOut)
	require.DirExists(t, filepath.Join(dir, "raft/died"))
	require.Regexp(t, `Quorum/drop-write/1 .* passed 5 seeds`, out)
	require.Regexp(t, `VoteFor/compare/1 .* cut short at 2 of 5 seeds`, out)
}

// limits is a package that no scenario uses. Its tests kill one mutant and make one spin. They
// miss one, and fail for one only once.
var limits = map[string]string{"limits.go": `package limits

func Below(a, b int) bool { return a < b }
func Above(a, b int) bool { return a > b }
func Busy(a, b int) bool  { return a >= b }

func Count(to int) int {
	var c struct{ n int }
	for to-c.n > 0 {
		c.n++
	}
	return c.n
}
`, "limits_test.go": `package limits

import (
	"os"
	"testing"
)

func TestBelow(t *testing.T) {
	if Below(1, 1) {
		t.Fail()
	}
}

func TestOnBusyMachine(t *testing.T) {
	if !Busy(1, 1) && os.Mkdir("failed", 0o755) == nil {
		t.Fail()
	}
}

func TestAbove(t *testing.T)  { Above(2, 1) }
func TestCount(t *testing.T)  { Count(3) }
func TestBroken(t *testing.T) { Above(2, 1); t.Fail() }
`}

func TestSurvivorsMeetTheOtherTests(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := treeToMutate(t)
	for _, folder := range []string{"raft/limits", "raft/rafttest/limits"} {
		require.NoError(t, os.Mkdir(filepath.Join(dir, folder), 0o755))
		for name, text := range limits {
			require.NoError(t, os.WriteFile(filepath.Join(dir, folder, name), []byte(text), 0o644))
		}
	}
	generate := func(args ...string) string {
		status, out, errOut := labIn(t, t.Context(), dir,
			append([]string{"mutants", "-generate"}, args...)...)
		require.Equal(t, command.Success, status, out+errOut)
		return out
	}
	out := generate("raft", "-run", "Below|Above|Busy|Count/drop-write", "-v")
	for _, want := range []string{
		`left out TestBroken of 6.824/raft/limits: it fails without a mutant`,
		`killed limits/limits.go/Below/compare/1: by TestBelow of 6.824/raft/limits`,
		`killed limits/limits.go/Count/drop-write/1: by TestCount`,
		`Above/compare/1: passed 0 seeds and 1 test,`,
		`Busy/compare/1: passed 0 seeds and 1 test,`,
		`The suite has killed 0, and the other tests 2.`,
		`raft: 2 of 4 mutants killed`, // none of the test kit's
	} {
		require.Contains(t, out, want)
	}
	require.DirExists(t, filepath.Join(dir, "raft/limits/failed"))
	require.Contains(t, generate("raft/TestVotes", "-run", "Below"), "not reached")
	require.Contains(t, generate("./raft/limits", "-run", "Below"),
		"killed limits.go/Below/compare/1: by TestBelow", "a package without scenarios")
}

func TestGenerateRefusesFlagsThatDoNotFit(t *testing.T) {
	for args, want := range map[string]string{
		"raft -half tune":          "-half needs -generate",
		"raft -generate -half one": "must be tune or test",
		"raft -generate -quick":    "-quick does not go with -generate",
		"raft -generate -cpu 0":    "must be positive",
		"raft -generate -sample 0": "-sample must be 1 or more",
		"-generate":                "needs one suite",
	} {
		_, errOut := lab(t, command.CannotRun, strings.Fields("mutants "+args)...)
		require.Contains(t, errOut, want)
	}
}

// Only a stall in the new gap kills this mutant, and it does so as if the author had written it.
func TestGeneratedSplitFailsLikeItsPatch(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := repository(t, "interleavings", "")
	const scenario, line = "raft/StallsAcrossTerms", "rf.log = append(rf.log, Entry{"
	out, _ := onCode(t, command.Success, dir, "mutants", scenario, "-generate", "-v", "-seeds=10",
		"-run", "Raft.Start/split/1|Raft.Start/drop-cond/1", "-jobs=1")
	const gap = "rf.mu.Unlock(); rf.mu.Lock(); "
	_, out, found := strings.Cut(out, "\n+\t"+gap+line)
	require.True(t, found)
	byHand, _ := onCode(t, command.Failure,
		repository(t, "interleavings", "raft/raft.go", line, gap+line), "run", scenario,
		"-seeds=10", "-failures=1", "-shrink=false", "-jobs=1", "-v")
	seed := regexp.MustCompile(` seed=(\d+): `).FindStringSubmatch(byHand)
	require.Contains(t, out, "-seed"+seed[1]+".jsonl")
	for _, fact := range []string{`  what .*`, `stalled between .*`, `at [\d.]+s, for`} {
		want := regexp.MustCompile(fact).FindString(byHand)
		require.NotEmpty(t, want, byHand)
		require.Contains(t, out, want)
	}

	out, _ = onCode(t, command.Success, dir, "mutants", scenario, "-generate", "-v", "-seeds=10",
		"-run", "Raft.Start/split/1", "-shrink", "-jobs=1")
	require.Contains(t, out, "stalled between Unlock (raft.go:344) and Lock (raft.go:344)")
	require.Contains(t, out, "quotes a line of the changed function for 1 of 1 ")
	require.NotContains(t, out, "lab replay", "which would run the unmutated code")
}
