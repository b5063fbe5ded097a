package reach

import (
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/build/instrument"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

var (
	src     = filepath.FromSlash("/src")
	ranNote = regexp.MustCompile(`// ran (\d+)`)
	whole   = contract.PartSet{Log: true, Persistence: true, Snapshots: true}
)

func node(t *testing.T) string {
	text, err := os.ReadFile("testdata/node.go.txt")
	require.NoError(t, err)
	return string(text)
}

// tally returns 1,000 seeds of a lab on a file below src, whose comments say what they run.
func tally(t *testing.T, lab, file, text string) *runner.Tally {
	b := testbin.Binary{Path: lab + ".test", Dir: filepath.Join(src, lab), CodeDir: src}
	_, err := instrument.Package(map[string][]byte{filepath.Join(src, file): []byte(text)},
		&b.Blocks, instrument.Notes)
	require.NoError(t, err)
	all := runner.NewTally(runner.Job{Binary: b,
		Scenario: testbin.Scenario{Suite: lab, Name: "TestMix", About: whole}})
	all.Done, all.CoverageSeeds, all.Coverage[-1] = 1000, 1000, 1000
	for i, block := range b.Blocks {
		all.Coverage[i] = all.Coverage[block.Parent]
		line := strings.Split(text, "\n")[block.Line-1]
		opens := strings.Contains(line, "{") // then the comment is about the body
		if m := ranNote.FindStringSubmatch(line); m != nil &&
			!(opens && block.Kind == instrument.Rest) {
			all.Coverage[i], _ = strconv.Atoi(m[1])
		}
	}
	return all
}

func linesOf(gaps []Gap) (lines []int) {
	for _, g := range gaps {
		lines = append(lines, g.Line)
	}
	return lines
}

func linesWith(text, pattern string) (lines []int) {
	for i, line := range strings.Split(text, "\n") {
		if regexp.MustCompile(pattern).MatchString(line) {
			lines = append(lines, i+1)
		}
	}
	return lines
}

func TestOnlyCodeThatMattersIsNamed(t *testing.T) {
	text := node(t)
	gaps := Gaps([]*runner.Tally{tally(t, "raft", "raft/raft.go", text)})
	require.ElementsMatch(t, linesWith(text, ", gap"), linesOf(gaps))
	require.Equal(t, linesWith(text, `if rf.behind|else if rf.ahead|\) CatchUp`),
		linesOf(gaps[:3]), "the largest come first")
	require.Equal(t, []int{0, 10}, []int{gaps[0].Seeds, gaps[1].Seeds})
}

func TestPartsThatDidNotRunAreLeftOut(t *testing.T) {
	text := node(t)
	early := tally(t, "raft", "raft/raft.go", text)
	early.Job.Scenario.About.Snapshots = false
	require.ElementsMatch(t, linesWith(text, ", gap$"), linesOf(Gaps([]*runner.Tally{early})))

	early.Job.Scenario.Suite = "mine"
	require.ElementsMatch(t, linesWith(text, ", gap"), linesOf(Gaps([]*runner.Tally{early})),
		"a protocol of the user's has no parts")
}

func TestCodeOfOthersIsLeftOut(t *testing.T) {
	for _, c := range []struct {
		lab, file     string
		course, named bool
	}{
		{"kvraft", "kvraft/server.go", true, true},
		{"kvraft", "raft/raft.go", true, false},
		{"kvraft", "porcupine/checker.go", true, false},
		{"raft", "raft/config.go", true, false},
		{"raft1", "raft1/server.go", true, false},
		{"shardkv1", "shardkv1/shardgrp/server.go", true, true},
		{"shardkv1", "shardkv1/shardcfg/shardcfg.go", true, false},
		{"kvraft", "raft1/raft.go", false, false},
		{"tests", "paxos/config.go", false, true},
	} {
		one := tally(t, c.lab, c.file, node(t))
		if !c.course {
			one.Job.Binary.CodeDir = ""
		}
		require.Equal(t, c.named, len(Gaps([]*runner.Tally{one})) > 0, "%+v", c)
	}
}

func TestSeedsOfAnotherLabCount(t *testing.T) {
	text := node(t)
	raft := tally(t, "raft", "raft/raft.go", text)
	store := tally(t, "kvraft", "raft/raft.go",
		strings.Replace(text, "rf.term++ // ran 0, gap", "rf.term++ // ran 500", 1))
	line := linesWith(text, `^\trf.term\+\+ // ran 0, gap`)[0]
	require.Contains(t, linesOf(Gaps([]*runner.Tally{raft})), line)
	both := linesOf(Gaps([]*runner.Tally{raft, store}))
	require.NotEmpty(t, both)
	require.NotContains(t, both, line)
}

func TestNothingIsSaidUnlessEverySeedHasTold(t *testing.T) {
	raft := tally(t, "raft", "raft/raft.go", node(t))
	store := tally(t, "kvraft", "x.go", "package x")
	require.NotEmpty(t, Gaps([]*runner.Tally{raft, store}))
	store.CoverageSeeds--
	require.Empty(t, Gaps([]*runner.Tally{raft, store}))
}
