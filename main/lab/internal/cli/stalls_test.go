package cli

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/command"
	"6.824/main/internal/doctest"
	"6.824/main/lab/internal/build/patch"
)

// withBug copies a repository of the course and applies one of the patches beside its code.
func withBug(t *testing.T, name, bug string) string {
	t.Helper()
	dir := repository(t, name, "")
	applyPatch(t, dir, bug)
	return dir
}

// applyPatch applies one of the patches in a copy of a repository.
func applyPatch(t *testing.T, dir, name string) {
	t.Helper()
	f, err := os.Open(filepath.Join(dir, name+".patch"))
	require.NoError(t, err)
	defer f.Close()
	p, err := patch.Parse(f)
	require.NoError(t, err)
	file, err := p.Overlay(dir, t.TempDir())
	require.NoError(t, err)
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	var overlay struct{ Replace map[string]string }
	require.NoError(t, json.Unmarshal(text, &overlay))
	for path, patched := range overlay.Replace {
		require.NoError(t, os.Rename(patched, path))
	}
}

func TestCorrectCodeSurvivesStalls(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := repository(t, "interleavings", "")
	for _, lab := range []string{"raft", "kvraft"} {
		out, _ := onCode(t, command.Success, dir, "run", lab+"/Stalls*", "-seeds=10")
		require.Regexp(t, `TestStalls +ok +10 `, out)
	}
}

func TestDefaultSeedsFindInterleavings(t *testing.T) {
	const snapshots = "raft/StallsWithSnapshots"
	for _, c := range []struct{ code, bug, scenario, want string }{
		{"interleavings", "append-term-read-late", "raft/Stalls", "elected by a majority"},
		{"interleavings", "append-relocks", "raft/StallsAcrossTerms", "stalled between"},
		{"interleavings", "entries-aliased", "raft/Stalls", "a leader sends its own log"},
		{"interleavings", "goroutine-per-batch", "raft/Stalls", "applied in order"},
		{"interleavings", "index-after-trim", snapshots, "index out of range"},
		{"interleavings", "lastapplied-after-relock", snapshots, "out of range|in order"},
		{"interleavings", "lost-wakeup", "raft/Stalls", "check +agreement"},
		{"interleavings", "persist-in-go", "raft/Stalls", "has saved nothing new"},
		{"interleavings", "snapshot-from-goroutine", snapshots, "in order|service back"},
		{"interleavings", "snapshot-sent-under-lock", "kvraft/StallsWithSnapshots",
			`(?s)no possible deadlock.*rf.applyCh <- \*msg.*<-kv.applyCh.*kv.mu.Lock`},
		{"interleavings", "waiter-after-start", "kvraft/Stalls", "stalled between"},
		{"2022", "concurrent-starts", "raft/ConcurrentStarts2B", // only with stalls
			`(?s)(for two|accepted) commands.*TestConcurrentStarts2B: the course has no such`},
		{"2022", "lock-order", "raft/ReliableChurn2C",
			`it took in Start\n +raft.go:\d+  rf.logMu.Lock\(\).*\n +and waits for goroutine`},
	} {
		t.Run(c.bug, func(t *testing.T) {
			if c.bug != "append-relocks" {
				tier.Long(t, buildsCode)
			}
			out, _ := onCode(t, command.Failure, withBug(t, c.code, c.bug), "run", c.scenario,
				"-failures=1", "-shrink=false", "-jobs=1", "-v")
			require.Regexp(t, c.want, out)
		})
	}
}

// replayOf runs the case that a report names, which must fail again.
func replayOf(t *testing.T, report string) string {
	t.Helper()
	again := regexp.MustCompile(`again +lab replay (\S+)`).FindStringSubmatch(report)
	require.NotNil(t, again, report)
	out, _ := onCode(t, command.Failure, "", "replay", again[1])
	return out
}

// replayed is like replayOf, and requires the same history.
func replayed(t *testing.T, report string) string {
	t.Helper()
	out := replayOf(t, report)
	require.Contains(t, out, "this is the same history")
	return out
}

func TestReportNamesTheTwoLines(t *testing.T) {
	tier.Long(t, buildsCode)
	out, _ := onCode(t, command.Failure, withBug(t, "interleavings", "start-relocks"), "run",
		"raft/Stalls", "-failures=1", "-jobs=1", "-budget=10m")
	const lines = "stalled between Unlock (raft.go:68) and Lock (raft.go:342)"
	doctest.Check(t, "main/docs/failures.md", "lab run raft/Stalls -code DIR", out)
	require.Contains(t, replayed(t, out), lines)
}

func TestDeadlockIsFoundBeforeItHappens(t *testing.T) {
	tier.Long(t, buildsCode)
	out, _ := onCode(t, command.Failure, withBug(t, "interleavings", "snapshot-sent-under-lock"),
		"run", "raft/StallsWithSnapshots", "-failures=1", "-jobs=1")
	doctest.Check(t, "main/docs/failures.md", "lab run raft/StallsWithSnapshots -code DIR", out)
	require.Contains(t, replayed(t, out), "rf.applyCh <- *msg")
}

func TestGradeSaysThatThereWereNoStalls(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := repository(t, "2022", "raft/raft.go", "func Make(", "var labstall int\nfunc Make(")
	r := graded(t, dir, "raft", "-part=2A")
	require.Positive(t, r.Points, r.Problem)
	require.Contains(t, r.Note, "runs without stalls")
}

func TestOnlySkippedScenariosGiveNoVerdict(t *testing.T) {
	tier.Long(t, buildsCode)
	_, errOut := onCode(t, command.CannotRun, "", "run", "shardctrler/Stalls")
	require.Contains(t, errOut, "no verdict: skipped TestStalls")
}

func TestOwnTestsStallOnRequest(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := repository(t, "2022", "")
	change(t, dir, "count/count.go", "", `package count
		import "sync/atomic"
		var n int32
		func add() { atomic.StoreInt32(&n, atomic.LoadInt32(&n)+1) }`)
	change(t, dir, "count/count_test.go", "", `package count
		import ("testing"; "time")
		func TestAdd(t *testing.T) {
			time.Sleep(time.Second)
			for i := 0; i < 100; i++ { go add() }
			time.Sleep(time.Second)
			if n != 100 { t.Fatal("an update is lost") }
		}`)
	onCode(t, command.Success, dir, "run", "-own", "count")
	out, _ := onCode(t, command.Failure, dir, "run", "-own", "count", "-stalls")
	out = replayOf(t, out)
	require.Contains(t, out, "stalled between atomic.LoadInt32 (count.go:4) and")
	require.Contains(t, out, "as in the file; but no message was recorded")
}
