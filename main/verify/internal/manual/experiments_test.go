//go:build unix && !race

package manual

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/labrpc/labtest/trace"
)

// An experiment is a command of experiments.md that has run.
type experiment struct {
	*testing.T
	command, output string
}

func runExperiment(t *testing.T, command string) experiment {
	cmd := exec.CommandContext(t.Context(), "sh", "-ec", command)
	cmd.Dir = root
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s\n%s", command, out)
	require.NotContains(t, string(out), "never happened")
	return experiment{t, command, string(out)}
}

// control runs the experiment without its fault.
func (e experiment) control() experiment {
	command, _, _ := strings.Cut(e.command, "-lab.inject=")
	return runExperiment(e.T, command+"-lab.inject=drop=0%")
}

// figure returns the word of the output that follows label, which is a regular expression.
func (e experiment) figure(label string) string {
	match := regexp.MustCompile(label + ` +(\d[\w.µ]*)`).FindStringSubmatch(e.output)
	require.NotNil(e, match, "no %q in:\n%s", label, e.output)
	return match[1]
}

func (e experiment) number(label string) float64 {
	n, err := strconv.ParseFloat(e.figure(label), 64)
	require.NoError(e, err)
	return n
}

func (e experiment) time(label string) time.Duration {
	d, err := time.ParseDuration(e.figure(label))
	require.NoError(e, err)
	return d
}

// row returns the medians in the row of a sweep's table.
func (e experiment) row(value string) (r struct{ answered, median, silence, elections float64 }) {
	medians := regexp.MustCompile(`\(.*?\)`).ReplaceAllString(e.output, "")
	_, line, _ := strings.Cut(medians, "  "+value+"  ")
	_, err := fmt.Sscan(line, &r.answered, &r.median, new(float64), &r.silence, &r.elections)
	require.NoError(e, err, e.output)
	return r
}

// The labels of some figures.
const (
	median       = "median latency"
	worst        = "worst"
	silence      = "without an answer"
	elections    = "elections"
	crashes      = "faults that hit: crash"
	selfishShare = `node 0 +[\d.]+% +\d+`
)

// claims has what experiments.md says about each command, by the command's last word.
var claims = map[string]func(e experiment){
	"drop=0%..50%": func(e experiment) {
		none, some := e.row("0%"), e.row("30%")
		require.InEpsilon(e, none.median, e.row("10%").median, 0.3)
		require.Greater(e, some.median, 5*none.median)
		require.Less(e, some.answered, none.answered)
		require.Greater(e, e.row("50%").elections, 3*none.elections)
	},
	"hang-disk=leader@1s..+1s,2s,4s,8s": func(e experiment) {
		for value, ms := range map[string]float64{"1s": 1000, "2s": 2000, "4s": 3300, "8s": 3300} {
			require.InEpsilon(e, ms, e.row(value).silence, 0.1, value)
		}
		require.Equal(e, e.row("2s").elections+1, e.row("4s").elections)
	},
	"crash=leader/2s": func(e experiment) {
		require.Greater(e, e.number(crashes), 3.0)
		require.Equal(e, e.number(crashes)+1, e.number(elections))
		require.Less(e, e.time(silence), time.Second)
	},
	"cut-to=leader@2s..6s": func(e experiment) {
		require.Greater(e, e.number(elections), e.control().number(elections))
		require.Less(e, e.time(silence), time.Second)
	},
	"isolate=leader@1s..4s": func(e experiment) {
		control := e.control()
		require.Less(e, e.time(silence), 1500*time.Millisecond)
		require.Greater(e, e.time(worst), 10*control.time(worst))
		require.InEpsilon(e, control.time(median), e.time(median), 0.2)
	},
	"crash=majority@1s..4s": func(e experiment) {
		require.EqualValues(e, 3, e.number(crashes))
		require.GreaterOrEqual(e, e.time(silence), 3*time.Second)
	},
	"slow-disk=follower": func(e experiment) {
		require.EqualValues(e, 1, e.number("slowdisk"))
		require.Less(e, e.time(worst), 50*time.Millisecond)
	},
	"crash=leader@commit/1s": eachCrashCostsAClientItsReply,
	"partition=leader@1s..4s": func(e experiment) {
		control := e.control()
		require.Equal(e, control.number(elections)+1, e.number(elections))
		require.Less(e, e.number("answered"), control.number("answered"))
	},
	"crash=group@move..+3s": func(e experiment) {
		require.GreaterOrEqual(e, e.time(worst), 3*time.Second)
		require.Equal(e, e.control().number("moved shards"), e.number("moved shards"))
	},
	"crash=controller@5s..10s": func(e experiment) {
		require.Equal(e, e.control().number(crashes)+3, e.number(crashes))
		require.Less(e, e.time(worst), time.Second)
	},
	"crash=worker@map": func(e experiment) {
		require.EqualValues(e, 1, e.number("repeated map tasks"))
		require.Greater(e, e.time(worst), e.control().time(worst))
	},
	"partition=minority@10s..100s": func(e experiment) {
		require.Greater(e, e.number("undone blocks"), e.control().number("undone blocks"))
	},
	"0.1":  func(e experiment) { require.Less(e, e.number(selfishShare), 10.0) },
	"0.51": func(e experiment) { require.Greater(e, e.number(selfishShare), 85.0) },
}

func eachCrashCostsAClientItsReply(e experiment) {
	dir := e.TempDir()
	runExperiment(e.T, e.command+" -lab.trace="+dir)
	run, err := trace.Read(filepath.Join(dir, "kvraft-TestBasic3A-seed1.jsonl"))
	require.NoError(e, err)
	lostReplies := 0
	var crash trace.Event
	for _, event := range run.Events {
		if event.Kind == trace.KindCrash {
			crash = event
		}
		isOfClient := strings.HasPrefix(event.Node, "client") && event.To == crash.Node
		if event.Kind == trace.KindReplyDropped && isOfClient && event.At == crash.At {
			lostReplies++
		}
	}
	require.Greater(e, e.number(crashes), 3.0)
	require.GreaterOrEqual(e, float64(lostReplies), e.number(crashes))
}

func TestExperimentsShowWhatThePageSays(t *testing.T) {
	page, err := os.ReadFile(filepath.Join(root, "main/docs/experiments.md"))
	require.NoError(t, err)
	commands := map[string]string{}
	command := regexp.MustCompile(`(?m)^    (go .* (\S+))$`)
	for _, match := range command.FindAllStringSubmatch(string(page), -1) {
		commands[strings.TrimPrefix(match[2], "-lab.inject=")] = match[1]
	}
	require.Equal(t, slices.Sorted(maps.Keys(claims)), slices.Sorted(maps.Keys(commands)))

	tier.Long(t, "it builds and runs every lab")
	for name, command := range commands {
		t.Run(name, func(t *testing.T) { claims[name](runExperiment(t, command)) })
	}
}
