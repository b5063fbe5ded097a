package cli

import (
	"bytes"
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/internal/command"
	"6.824/main/internal/screen"
)

// fakeTree holds fake suites for the tests.
var fakeTree = func() string {
	dir, err := filepath.Abs("testdata/faketree")
	if err != nil {
		panic(err)
	}
	return dir
}()

// labIn runs a command line in a directory.
func labIn(t *testing.T, ctx context.Context, dir string,
	args ...string) (status int, stdout, stderr string) {
	t.Chdir(dir)
	if len(args) > 0 && args[0] == "grade" && !hasBubblewrap() {
		args = slices.Insert(slices.Clone(args), 1, "-contain=false")
	}
	var out, errOut bytes.Buffer
	status = Main(ctx, args, screen.Plain(&out), screen.Plain(&errOut))
	if status == command.Failure {
		checkRedScreen(t, args, out.String())
	}
	return status, out.String(), errOut.String()
}

// lab runs a command line in fakeTree, and requires that it exits with the status want.
func lab(t *testing.T, want int, args ...string) (stdout, stderr string) {
	t.Helper()
	status, stdout, stderr := labIn(t, t.Context(), fakeTree, args...)
	require.Equal(t, want, status, "lab %q\n%s%s", args, stdout, stderr)
	return stdout, stderr
}

// readFile returns the text of the file whose path has these elements.
func readFile(t *testing.T, path ...string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(path...))
	require.NoError(t, err)
	return string(text)
}

func TestRun(t *testing.T) {
	out, errOut := lab(t, command.Success, "run", "raft", "-seeds", "20", "-jobs", "2")
	require.Empty(t, errOut)
	require.Regexp(t, `(?m)^  TestQuorum2A +ok +20 +0 +60.0 s .* 380 +20 +20$`, out)
	require.Contains(t, out, "skipped TestReads: there is no ReadIndex")
	require.Contains(t, out, "\nok: 40 seeds of 2 scenarios; 120 s of virtual time in ")
	require.NotContains(t, out, "\x1b")
	require.NotContains(t, out, "That was our reference", "it was started in the source tree")
}

func TestRunAllSuites(t *testing.T) {
	out, _ := lab(t, command.Success, "run")
	require.Contains(t, out, "ok: 10 seeds of 2 scenarios", "each has five of its own")
}

func TestRunOneScenario(t *testing.T) {
	out, _ := lab(t, command.Success, "run", "-seed=7", "raft/TestVotes")
	require.NotContains(t, out, "TestQuorum2A")
	require.Contains(t, out, "ok: 1 seed of 1 scenario")
}

func TestRunPattern(t *testing.T) {
	for _, arg := range []string{"raft/Vo*", "raft/TestVot?s", "*/Votes", "./raft/V*"} {
		out, _ := lab(t, command.Success, "run", arg)
		require.Contains(t, out, "TestVotes")
		require.Contains(t, out, "ok: 5 seeds of 1 scenario")
	}
}

func TestFullStandardOutput(t *testing.T) {
	full, err := os.OpenFile("/dev/full", os.O_WRONLY, 0)
	if err != nil {
		t.Skip(err)
	}
	defer full.Close()
	t.Chdir(fakeTree)
	var errOut bytes.Buffer
	require.Equal(t, 1, Main(t.Context(), []string{"help"}, screen.Plain(full),
		screen.Plain(&errOut)))
	require.Equal(t, "lab: standard output: write /dev/full: no space left on device\n",
		errOut.String())
}

func TestHelpOfACommand(t *testing.T) {
	long, _ := lab(t, command.Success, "run", "-h")
	out, _ := lab(t, command.Success, "help", "run")
	require.Equal(t, long, out)
	out, _ = lab(t, command.Success, "help")
	require.Contains(t, out, `
  lab view TRACE.jsonl [-o FILE]      make a page to step through a recorded run; or text,
                                      a ShiViz log, Chrome trace events
`)
}

func TestRunWithFailures(t *testing.T) {
	out, _ := lab(t, command.Failure, "run", "./mine", "-seeds", "6", "-failures", "0", "-v",
		"-jobs", "1") // so that seed 2 is the first to fail
	require.Contains(t, out, "FAIL raft/TestQuorum2A seed=2: check election safety\n")
	require.Regexp(t, `(?m)^  TestQuorum2A +FAIL +6 +3 `, out)
	require.Regexp(t, `(?m)^  TestVotes +ok +6 +0 `, out)
	require.Contains(t, out, `FAIL raft/TestQuorum2A: 3 of 6 seeds failed, the first is 2
TestQuorum2A seed=2 failed
  check   election safety
  again   lab run ./mine/TestQuorum2A -seed 2
`)
	require.Contains(t, out, "\nFAIL: 3 of 12 seeds failed, in 1 of 2 scenarios;")

	out, _ = lab(t, command.Failure, "run", "./mine", "-seeds", "6", "-jobs", "1")
	require.Contains(t, out, `FAIL raft/TestQuorum2A: 3 of 6 seeds failed, the first is 2
  check   election safety
  again   lab run ./mine/TestQuorum2A -seed 2
`)
	require.NotContains(t, out, "TestVotes")
}

func TestList(t *testing.T) {
	out, _ := lab(t, command.Success, "list")
	require.Regexp(t, `(?m)^raft +stands in for an implementation$`, out)
	require.Contains(t, out, "lab run ./mine")
	out, _ = lab(t, command.Success, "list", "raft")
	require.Contains(t, out, "raft  6.824/raft: 1 scenario from the course, 2 more")
	require.Regexp(t, `TestVotes +a stale candidate gets no vote \(Raft extended §5.4.1\) +5`, out)
}

func TestErrors(t *testing.T) {
	for _, c := range []struct {
		args string
		want string
	}{
		{"run rfat", `lab: unknown suite "rfat"; did you mean raft?`},
		{"run raft/TestVotse", `lab: unknown scenario "TestVotse"; did you mean TestVotes?`},
		{"run raft/TestNothingOfTheKind",
			`lab: unknown scenario "TestNothingOfTheKind"; known: see lab list raft`},
		{"rnu raft", `lab: unknown command "rnu"; did you mean run?`},
		{"run raft -seeds 0", `lab: run: -seeds must be 1 or more`},
		{"run raft -seed 0", `lab: run: -seed must be 1 or more`},
		{"run raft/Nothing*",
			`lab: no scenario of raft matches "Nothing*"; lab list raft lists them`},
		{"run raft/Vo.*", `lab: no scenario of raft matches "Vo.*"; did you mean "Vo*"?`},
		{"run raft/Vo[tes", `lab: "Vo[tes": syntax error in pattern`},
		{"run p*/Votes", `lab: no suite matches "p*"`},
		{"run raft -result /dev/full", `lab: run: -result: /dev/full is not a regular file`},
		{"run raft -result raft", `lab: run: -result: raft is a directory`},
		{"run raft -result go.mod",
			`lab: run: -result: won't overwrite go.mod: not a result file of lab run -shard`},
		{"merge /dev/zero",
			`lab: merge: /dev/zero is a device, not a result file`},
		{"replay /dev/zero", `lab: replay: /dev/zero: this is not text in UTF-8, ` +
			`or in UTF-16 with a byte order mark`},
		{"view /dev/zero",
			`lab: view: /dev/zero: this is not text in UTF-8, or in UTF-16 with a byte order mark`},
		{"run raft -jobs -3", `lab: run: -jobs must be 1 or more`},
		{"run raft -failures -1", `lab: run: -failures must be 0 or more`},
		{"run raft -shard 5/4",
			`lab: run: invalid share 5/4: want I/N with 1 ≤ I ≤ N`},
		{"run raft -result go.mod/x", `lab: run: -result: mkdir go.mod: not a directory`},
		{"merge",
			`lab: merge: needs result files or their directory; usage: lab merge FILE|DIRECTORY …`},
		{"merge nowhere.jsonl", `lab: merge: nowhere.jsonl: no such file or directory`},
		{"merge raft", `lab: merge: found no result files (*.jsonl)`},
		{"merge go.mod", `lab: merge: go.mod: not a result file of lab run -shard`},
		{"run -shrnk raft",
			`lab: run: flag provided but not defined: -shrnk; usage: lab run [suite[/scenario]] [flags] (-h lists the flags)`},
		{"run raft -seeds many",
			`lab: run: invalid value "many" for flag -seeds: parse error; usage: lab run [suite[/scenario]] [flags] (-h lists the flags)`},
		{"run raft kvraft",
			`lab: run: unexpected argument "kvraft"; usage: lab run [suite[/scenario]] [flags]`},
		{"run ./quiet",
			`lab: 6.824/quiet is not built on 6.824/labrpc/labtest, so it has no scenarios`},
		{"run ./nowhere", `lab: no directory ./nowhere`},
		{"replay", `lab: replay: needs a file; usage: lab replay FILE [flags]`},
		{"replay a b", `lab: replay: unexpected argument "b"; usage: lab replay FILE [flags]`},
		{"run raft -budget 0s", `lab: run: -budget must be positive`},
		{"mutants ./mine", `lab: mutants: no mutant of ./mine matches`},
		{"mutants raft -foreign", `lab: mutants: -foreign takes no suite`},
		{"mutants -foreign", `lab: mutants: there are none of other implementations`},
		{"mutants raft -run nothing", `lab: mutants: no mutant of raft matches`},
		{"mutants -run nothing", `lab: mutants: no mutant matches -run nothing`},
		{"mutants raft/TestVotes", `lab: mutants: needs a suite, not a scenario`},
	} {
		t.Run(c.args, func(t *testing.T) {
			out, errOut := lab(t, command.CannotRun, strings.Fields(c.args)...)
			require.Equal(t, c.want+"\n", errOut, "one clear line")
			require.Regexp(t, `^(testing .*\n)?$`, out)
		})
	}
}

func TestBuildError(t *testing.T) {
	_, errOut := lab(t, command.CannotRun, "run", "./broken")
	require.True(t, strings.HasPrefix(errOut, "lab: 6.824/broken does not build\n"), errOut)
	require.Contains(t, errOut, "undefined: undefinedThing")
}

func TestNoToolchain(t *testing.T) {
	t.Setenv("PATH", "")
	_, errOut := lab(t, command.CannotRun, "run", "raft")
	require.Equal(t,
		"lab: no Go toolchain on PATH: install Go from https://go.dev/dl and try again\n", errOut)
}

func TestInterrupted(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	status, _, errOut := labIn(t, ctx, fakeTree, "run", "raft")
	require.Equal(t, 130, status)
	require.Equal(t, "lab: interrupted\n", errOut)
}

// tree returns the text of every file in fakeTree.
func tree(t *testing.T) map[string]string {
	t.Helper()
	files := map[string]string{}
	require.NoError(t, fs.WalkDir(os.DirFS("testdata/faketree"), ".",
		func(path string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() {
				return err
			}
			text, err := os.ReadFile("testdata/faketree/" + path)
			files[path] = string(text)
			return err
		}))
	return files
}

func TestMutants(t *testing.T) {
	before := tree(t)
	t.Run("all are killed", func(t *testing.T) {
		out, _ := lab(t, command.Success, "mutants", "raft")
		require.Regexp(t, `(?m)^quorum of n/2 +a majority elects +TestQuorum2A +1 `, out)
		require.Regexp(t, `(?m)^no up-to-date check +.* TestVotes +3 `, out)
		require.Contains(t, out, "\nok raft: 2 of 2 mutants killed in ")
	})
	t.Run("with the failures", func(t *testing.T) {
		out, _ := lab(t, command.Success, "mutants", "-v", "-run", "quorum")
		require.Contains(t, out,
			"\nquorum of n/2 (quorum.patch), seed 1\nTestQuorum2A seed=1 failed\n  check   election safety\n"+
				"  again   lab mutants raft -v -run '^quorum of n/2$'\n")
	})
	t.Run("one survives a small budget", func(t *testing.T) {
		out, _ := lab(t, command.Failure, "mutants", "raft", "-seeds", "2")
		require.Contains(t, out,
			"ALIVE no up-to-date check (votes.patch): survived 3 seeds; TestVotes should have killed it")
		require.Contains(t, out, "\nTry more -seeds, ")
		require.Contains(t, out, "\nFAIL raft: 1 of 2 mutants killed in ")
	})
	require.Equal(t, before, tree(t), "the tree is never touched")
}
