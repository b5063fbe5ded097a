package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/labrpc/labtest/trace"
	"6.824/main/internal/command"
)

// generalFigures matches the figures that follow their label, such as "operations answered".
const generalFigures = ` [1-9]\d*, (unanswered \d+, )?median latency \S+s, worst \S+s;\n` +
	`  longest time without an answer \S+s, `

func TestEachLabEndsWithItsFigures(t *testing.T) {
	tier.Long(t, buildsCode)
	const elected = "operations answered" + generalFigures + `elections [1-9]`
	const changed = `\d*;\n  slowest change of leader in ms [1-9]\d\d`
	const job = "jobs done" + generalFigures + `repeated calls of Reduce \d+, repeated map tasks`
	course := repository(t, "2022", "")
	for _, c := range []struct{ scenario, code, figures string }{
		{"raft/TestBasicAgree2B", "", "raft: " + elected + changed},
		{"raft/TestBasicAgree2B", course, "raft: " + elected},
		{"kvraft/TestBasic3A", "", "kvraft: " + elected},
		{"kvraft/TestBasic3A", course, "kvraft: " + elected + changed},
		{"shardctrler/TestBasic", "", "shardctrler: " + elected},
		{"shardkv/TestJoinLeave", "", "shardkv: " + elected + `\d*, moved shards [1-9]`},
		{"shardkv1/TestJoinLeaveBasic5A", "", "shardkv1: " + elected + `\d*, moved shards [1-9]`},
		{"lock/TestManyClientsReliable", "", "lock: locks acquired [1-9]"},
		{"rsm/TestBasic4A", "", "rsm: " + elected},
		{"mr/TestWordCount", "", "mr: " + job + " [1-9]"},
		{"mr/TestCrashWorker", mapReduce(t, ""), "mr: " + job + " [1-9]"},
		{"pow/TestPartition", "", "pow: blocks received" + generalFigures +
			`undone blocks [1-9]\d*;\n  deepest reorg [1-9]`},
	} {
		out, _ := onCode(t, command.Success, c.code, "run", c.scenario, "-seed=1",
			"-inject=crash=1s,drop=1%")
		require.Regexp(t, "\n"+c.figures, out)
	}
}

// A follower whose goroutines went on would raise its term again and again.
func TestAPauseStopsTheGoroutinesOfCourseCode(t *testing.T) {
	tier.Long(t, buildsCode)
	course := repository(t, "2022", "")
	sentBy := func(fault string) (requests int) {
		out, _ := onCode(t, command.Success, course, "run", "raft/TestBasicAgree2B", "-seed=1",
			"-inject="+fault+"=raft/0@3s..8s", "-page", t.TempDir())
		for _, e := range traceBeside(t, pageIn(t, out)).Events {
			isDuring := e.At > 3001*time.Millisecond && e.At < 8*time.Second
			if isDuring && e.Kind == trace.KindSent && e.Node == "raft/0" {
				requests++
			}
		}
		return requests
	}
	require.Positive(t, sentBy("hold"))
	require.Zero(t, sentBy("pause"))
}

func TestTableCountsFaultsAndNotTheirMessages(t *testing.T) {
	tier.Long(t, buildsCode)
	out, _ := onCode(t, command.Success, "", "run", "raft/TestBasicAgree2B", "-seed=1",
		"-inject=drop=5%")
	require.Regexp(t, `(?m)^  TestBasicAgree2B .* \d\d+ +1$`, out)
}

func TestGoTestHasTheFiguresOfLabRun(t *testing.T) {
	tier.Long(t, buildsCode)
	out, _ := onCode(t, command.Success, "", "run", "mr/TestZombie*", "-seeds=2",
		"-inject=crash=1s")
	figures := regexp.MustCompile(`\nmr, 6 runs together: jobs done 6.*\n.*\n`).FindString(out)
	require.NotEmpty(t, figures, out)

	test := exec.CommandContext(t.Context(), "go", "test", "-vet=off", "./mr", "-v",
		"-run=TestZombie", "-lab.seeds=2", "-lab.inject=crash=1s")
	test.Dir = moduleDir
	test.Env = append(test.Environ(), tier.Variable+"=")
	printed, err := test.Output()
	require.NoError(t, err, string(printed))
	require.Contains(t, string(printed), figures)
}

// pageIn returns the path of the page that the output of lab run -page names last.
func pageIn(t *testing.T, out string) string {
	t.Helper()
	match := regexp.MustCompile(`\npage: (.*)\n`).FindStringSubmatch(out)
	require.NotNil(t, match, out)
	require.FileExists(t, match[1])
	return match[1]
}

// traceBeside reads the trace beside a page.
func traceBeside(t *testing.T, page string) *trace.Trace {
	t.Helper()
	run, err := trace.Read(page[:len(page)-len("html")] + "jsonl")
	require.NoError(t, err)
	return run
}

func TestRunWritesAPageForEachSetting(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := t.TempDir()
	forgetful := repository(t, "2022", "raft/raft.go", "persister.ReadRaftState()", "[]byte(nil)")
	out, _ := onCode(t, command.Success, forgetful, "run", firstTest, "-seed=1", "-page", dir)
	passed := pageIn(t, out)

	out, _ = onCode(t, command.Failure, forgetful, "run", firstTest, "-seed=1", "-page", dir,
		"-inject=crash=500ms")
	failed := pageIn(t, out)
	require.True(t, traceBeside(t, passed).Footer.OK)
	require.False(t, traceBeside(t, failed).Footer.OK, "shrinking must leave these files alone")
	files, err := os.ReadDir(dir)
	require.NoError(t, err)
	require.Len(t, files, 4)

	_, errOut := lab(t, command.CannotRun, "run", "-page", filepath.Join(passed, "below a file"))
	require.Contains(t, errOut, "run: -page: ")
}

func TestFaultsOfMapReduceFallIntoTheJob(t *testing.T) {
	tier.Long(t, buildsCode)
	out, _ := onCode(t, command.Success, "", "run", "mr/TestWordCount", "-seed=1",
		"-inject=crash=1s", "-page", t.TempDir())
	events := traceBeside(t, pageIn(t, out)).Events
	var lastReport, lastCrash trace.Event
	for _, e := range events {
		switch e.Kind {
		case trace.KindReport:
			lastReport = e
		case trace.KindCrash:
			lastCrash = e
		}
	}
	require.Positive(t, lastCrash.At)
	require.Less(t, lastCrash.At, lastReport.At)
	require.Less(t, events[len(events)-1].At, 2*lastReport.At, "the job must fill the plot")
}

// A request may be refused by several servers before one executes it.
func TestLatencyOfSubmitIncludesItsRetries(t *testing.T) {
	tier.Long(t, buildsCode)
	out, _ := onCode(t, command.Success, "", "run", "rsm/TestBasic4A", "-seed=1",
		"-inject=crash=leader/1s", "-page", t.TempDir())
	var longest time.Duration
	calledAt := map[string]time.Duration{}
	for _, e := range traceBeside(t, pageIn(t, out)).Events {
		switch e.Kind {
		case trace.KindInvoke:
			calledAt[e.Node] = e.At
		case trace.KindReturn:
			longest = max(longest, e.At-calledAt[e.Node])
		}
	}
	worst, err := time.ParseDuration(regexp.MustCompile(`worst ([\d.]+\w+)`).
		FindStringSubmatch(out)[1])
	require.NoError(t, err)
	require.InEpsilon(t, longest, worst, 0.05)
}
