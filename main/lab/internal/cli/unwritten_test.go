package cli

import (
	"bytes"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/syllabus"
	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/command"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/explain/report"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/workspace"
)

// later are the parts that follow the log.
var later = []contract.Part{contract.Persistence, contract.Snapshots}

// without removes parts from a repository like "interleavings", as if they were not written yet.
func without(t *testing.T, dir string, parts ...contract.Part) string {
	t.Helper()
	for _, part := range parts {
		method := map[contract.Part]string{contract.Log: "Start", contract.Persistence: "persist",
			contract.Snapshots: "Snapshot"}[part]
		found := regexp.MustCompile(`(?s)(func \(rf \*Raft\) ` + method + `\([^\n]*\n).*?\n}`).
			FindStringSubmatch(readFile(t, dir, "src", "raft", "raft.go"))
		stub := found[1] + "}"
		if part == contract.Log {
			stub = found[1] + "term, leads := rf.GetState(); return -1, term, leads\n}"
		}
		change(t, dir, "raft/raft.go", found[0], stub)
	}
	return dir
}

func finalLine(out string) string {
	out = strings.TrimSpace(out)
	return out[strings.LastIndex(out, "\n")+1:]
}

func TestLastLineSaysWhatWasLeftOut(t *testing.T) {
	ofCourse := testbin.Scenario{Name: "TestA", Course: true, Skip: "a reason"}
	beyond := testbin.Scenario{Name: "TestB", Skip: "a reason", Cause: contract.NoAbility}
	tally := func(name string, first *runner.Failure) *runner.Tally {
		t := &runner.Tally{Job: runner.Job{Scenario: testbin.Scenario{Name: name}, Seeds: 10},
			Sums: runner.Sums{Done: 10, FirstFailure: first}}
		t.Failed = len(t.Failures())
		return t
	}
	reduced := tally("TestMix", nil)
	reduced.Counters = map[string]int64{contract.Persistence.Missed(): 1}
	for _, c := range []struct {
		tally    *runner.Tally
		skipped  testbin.Scenario
		untested []string
		want     string
	}{
		{tally("TestGood", nil), beyond, nil, "^ok: 10 seeds of 1 scenario; 0"},
		{tally("TestGood", nil), ofCourse, nil,
			"^incomplete: .*; skipped 1 scenario of the course"},
		{tally("TestGood", nil), beyond, []string{"kvraft"}, "^incomplete: .*all of kvraft"},
		{reduced, beyond, nil, "^incomplete: .*; 1 scenario ran without persistence"},
		{tally("TestBad", &runner.Failure{}), ofCourse, nil, "^FAIL: .*; skipped 1 scenario of"},
	} {
		all := []*workspace.BuiltSuite{{Scenarios: []testbin.Scenario{c.skipped}}}
		v := report.Verdict{Tallies: []*runner.Tally{c.tally},
			Gaps: workspace.DescribeSkipped(all, c.untested)}
		var out bytes.Buffer
		v.Print(screen.Plain(&out))
		require.Regexp(t, c.want, finalLine(out.String()))
	}
}

// A Raft is tested as far as it is written.
func TestPartOfRaft(t *testing.T) {
	dir := without(t, repository(t, "interleavings", ""), contract.Log)
	out, _ := onCode(t, command.Success, dir, "run", "raft/*2[AB]", "-seeds=1")
	require.Contains(t, out, "skipped 10 scenarios: the log is not written yet")
	require.Regexp(t, "^incomplete: .* 3 scenarios; skipped 8 scenarios of the", finalLine(out))
}

func TestCorrectPartsPass(t *testing.T) {
	tier.Long(t, buildsCode)
	for _, c := range []struct {
		lab     string
		lacks   []contract.Part
		reduced string
	}{
		{"raft", contract.Parts(), "TestMix"},
		{"raft", later[:1], "TestSnapshotInstall2D"},
		{"raft", later[1:], "TestPowerFailures"},
		{"kvraft", later, "TestStalls"},
		{"kvraft", later[1:], "TestSwarm"},
		{"shardctrler", later[:1], "TestStalls"},
		{"shardkv", later, "TestStalls"},
		// Logs without snapshots make restarts slow, so one scenario stands for those with them.
		{"shardkv/*Re[cs]*", later[1:], "TestReconfigurations"},
		{"rsm", later, "TestSwarm"},
		{"kvraft1", later, "TestStalls"},
		{"kvraft1", later[1:], "TestSwarm"},
		{"shardkv1", later, "TestStalls"},
	} {
		t.Run(fmt.Sprint(c.lab, c.lacks), func(t *testing.T) {
			dir := without(t, variant(t), c.lacks...)
			if syllabus.Of(c.lab).IsNested() {
				in2025(t, dir)
			} else {
				addShards(t, dir)
			}
			scenarios, out := failing(t, dir, c.lab)
			require.Empty(t, scenarios, out)
			require.Regexp(t, c.reduced+" +in part ", out)
			require.Regexp(t, "^incomplete: ", finalLine(out))
		})
	}
}

func TestBugsAreFoundBeforeLaterPartsAreWritten(t *testing.T) {
	tier.Long(t, buildsCode)
	for _, c := range []struct {
		bug, scenario, want string
		lacks               []contract.Part
	}{
		{"append-term-read-late", "raft/Stalls", "elected by a majority", contract.Parts()},
		{"append-relocks", "raft/StallsAcrossTerms", "stalled between", later},
		{"lost-wakeup", "raft/Stalls", "check +agreement", later},
		{"persist-in-go", "raft/Stalls", "has saved nothing new", later[1:]},
		{"waiter-after-start", "kvraft/Stalls", "stalled between|left waiting", later},
	} {
		t.Run(c.bug, func(t *testing.T) {
			dir := without(t, withBug(t, "interleavings", c.bug), c.lacks...)
			out, _ := onCode(t, command.Failure, dir, "run", c.scenario, "-failfast",
				"-v", "-shrink=false", "-jobs=1") // so that the lowest failing seed ends the run
			require.Regexp(t, c.want, out)
			require.NotContains(t, out, "second run of this seed")
		})
	}
}

func TestWhatTheCodeDoesDecides(t *testing.T) {
	tier.Long(t, buildsCode)
	const save = "rf.persister.SaveStateAndSnapshot(w.Bytes(), rf.snapshot)"
	hidden := variant(t) // its source shows no attempt
	change(t, hidden, "raft/raft.go", `"bytes"`, `"bytes"; "reflect"`, save,
		`reflect.ValueOf(rf.persister).MethodByName("SaveStateAndSnapshot").Call(
		[]reflect.Value{reflect.ValueOf(w.Bytes()), reflect.ValueOf(rf.snapshot)})`)
	out, _ := onCode(t, command.Success, hidden, "run", "raft/Persist12C", "-seeds=1")
	require.Regexp(t, "^ok: ", finalLine(out))

	wrong := variant(t) // it saves nothing, but that is a bug
	change(t, wrong, "raft/raft.go", save, "if rf.base < 0 { "+save+" }")
	onCode(t, command.Failure, wrong, "run", "raft/Persist12C", "-seeds=1", "-shrink=false")

	_, errOut := onCode(t, command.CannotRun, without(t, variant(t), contract.Persistence), "run",
		"raft/Persist12C")
	require.Contains(t, errOut, "no verdict: skipped TestPersist12C: persistence is not written")
}

func TestUnwrittenPartEarnsNothing(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := without(t, variant(t), contract.Persistence)
	change(t, dir, "parts.yaml", "",
		"raft: [{part: A, points: 3, tests: [BasicAgree2B, Persist12C, UnreliableAgree2C]}]")
	r := graded(t, dir, "raft", "-parts", filepath.Join(dir, "src", "parts.yaml"))
	results := map[string]grade.Result{}
	for _, test := range r.Parts[0].Tests {
		results[test.Name] = test.Result
	}
	require.Equal(t, map[string]grade.Result{"TestBasicAgree2B": grade.Passed,
		"TestPersist12C": grade.Unwritten, "TestUnreliableAgree2C": grade.Unwritten}, results)
	require.Equal(t, 1.0, r.Points)
}
