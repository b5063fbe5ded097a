package cli

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/command"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/learn/skeleton"
)

// These give the ApplyMsg of the Raft in testdata/2022 the fields for snapshots.
const (
	snapshotFields = "CommandTerm, SnapshotTerm, SnapshotIndex int\n" +
		"SnapshotValid bool; Snapshot []byte"
	snapshotValues = "i, rf.log[i].Term, 0, 0, false, nil}"
)

const needsNewLoops = `
func init() {
	var seen []*int
	for i := 0; i < 2; i++ {
		seen = append(seen, &i)
	}
	if seen[0] == seen[1] {
		panic("the iterations share their variable")
	}
}`

func zipped(t *testing.T, files map[string]string) string {
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		member, err := w.Create(name)
		require.NoError(t, err)
		_, err = member.Write([]byte(files[name]))
		require.NoError(t, err)
	}
	require.NoError(t, w.Close())
	return b.String()
}

// One Raft, whose Snapshot is empty, comes in an export of Canvas in several packagings. Each test
// must have the same result in all.
func TestPackagingChangesNoResult(t *testing.T) {
	tier.Long(t, buildsCode)
	t.Setenv("GOPROXY", "off")
	src := filepath.Join(repository(t, "2022", "raft/raft.go",
		"CommandTerm  int", snapshotFields, "i, rf.log[i].Term}", snapshotValues), "src")
	raft := readFile(t, src, "raft", "raft.go") + needsNewLoops
	persister := readFile(t, src, "raft", "persister.go")
	dir := t.TempDir()
	require.NoError(t, skeleton.Write("raft", filepath.Join(dir, "new"), moduleDir))
	windows := "\uFEFF" + strings.ReplaceAll(raft, "\n", "\r\n")
	files := map[string]string{
		"export.zip": zipped(t, map[string]string{
			"module_1_10_lab.zip": zipped(t, map[string]string{"work/raft.go": raft,
				"work/persister.go": persister, "work/go.mod": readFile(t, dir, "new", "go.mod"),
				"6.824/labrpc/labtest/a.go": "package labtest",
				"6.824/raft/a.go":           "package raft"}),
			"tree_2_20_lab.zip": zipped(t, map[string]string{
				"a/src/go.mod":       "module 6.824\ngo 1.15",
				"a/src/raft/raft.go": windows, "a/src/raft/persister.go": persister,
				"__MACOSX/a/src/raft/._raft.go": "\x00"}),
			"loose_LATE_3_30_raft-1.go": raft, "loose_LATE_3_31_persister-1.go": persister,
			"alone_4_40_raft.go": raft + "\nvar _, _ = DPrintf(\"\")", "paper_5_50_report.pdf": "",
		}),
		"parts.yaml": `raft: [{part: A, points: 8, tests: [InitialElection2A, FollowerFailure2B,
			Persist12C, SnapshotBasic2D, Star, "Bridg*"]}]`,
		"roster.csv": "Student,ID,Section,Lab (9)\nPoints Possible,,,40\nModule,1,,\nTree,2,,\n" +
			"Loose,3,,\nAlone,4,,\nPaper,5,,\nAbsent,6,,\n",
	}
	for name, text := range files {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
	}
	status, out, errOut := labIn(t, t.Context(), dir, "grade", "raft", "-class=export.zip",
		"-parts=parts.yaml", "-seeds=1", "-budget=0", "-json", "-csv=all.csv",
		"-roster=roster.csv", "-upload=upload.csv", "-column=Lab")
	require.Equal(t, 1, status, errOut)
	var results [][]grade.Test
	for line := range strings.Lines(out) {
		var r grade.Report
		require.NoError(t, json.Unmarshal([]byte(line), &r))
		if !strings.Contains(r.Submission, "paper") {
			require.Empty(t, r.Problem, r.Submission)
			results = append(results, r.Parts[0].Tests)
			require.Equal(t, results[0], r.Parts[0].Tests, r.Submission)
		}
	}
	require.Len(t, results, 4)
	require.Equal(t, "Student,ID,Section,Lab (9)\r\nModule,1,,32\r\nTree,2,,32\r\nLoose,3,,32\r\n"+
		"Alone,4,,32\r\n", readFile(t, dir, "upload.csv"))
	for _, remark := range []string{"persister.go was not handed in, so lab supplied it",
		"TestSnapshotBasic2D did not run and earned nothing (snapshots are not written yet",
		"TestBridge did not run and did not count", "handed in after the due date, says Canvas",
		"refused: it has no Go code, only report.pdf", "Absent,,,,,no submission,,6,Absent"} {
		require.Contains(t, readFile(t, dir, "all.csv"), remark)
	}
}

func TestGradescopeChecksTheParts(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := t.TempDir()
	change(t, dir, "parts.yaml", "", "raft: [{part: A, points: 1, tests: [Star, Relection2A]}]")
	status, _, errOut := labIn(t, t.Context(), dir, "gradescope", "raft", "-parts=src/parts.yaml")
	require.Equal(t, 2, status)
	require.Contains(t, errOut, `unknown test "Relection2A"; did you mean TestReElection2A`)
}

// A test passes more easily if the rules can't read a Raft's messages. Then it decides nothing.
func TestUnknownNamesRaiseNoGrade(t *testing.T) {
	tier.Long(t, buildsCode)
	for _, names := range [][2]string{{"Raft", "Raft"}, {"VoteGranted", "Aye"}, {"Raft", "Peer"}} {
		dir := repository(t, "2022", "")
		text := readFile(t, dir, "src", "raft", "raft.go")
		change(t, dir, "raft/raft.go", text,
			regexp.MustCompile(`\b`+names[0]+`\b`).ReplaceAllString(text, names[1]))
		change(t, dir, "parts.yaml", "", "raft: [{part: A, points: 3, tests: [FourServers]}]")
		r := graded(t, dir, "raft", "-parts", filepath.Join(dir, "src", "parts.yaml"))
		want := [2]float64{0, 3}
		if names[0] == names[1] {
			want = [2]float64{3, 0}
		}
		require.Equal(t, want, [2]float64{r.Points, r.UndecidedPoints}, "%v %s", names, r.Problem)
	}
}

func TestUncalledMethodIsNamed(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := repository(t, "2022", "raft/raft.go", "rf.applyCh <- m", "_ = m")
	change(t, dir, "raft/old.go", "",
		"package raft\nfunc (rf *Raft) CondInstallSnapshot() bool { return rf != nil }")
	change(t, dir, "parts.yaml", "", "raft: [{part: A, points: 1, tests: [BasicAgree2B]}]")
	const note = "the tests of 2024 never call CondInstallSnapshot"
	r := graded(t, dir, "raft", "-year=2024", "-parts", filepath.Join(dir, "src", "parts.yaml"))
	require.Contains(t, strings.Join(r.Remarks, ""), note, r.Problem)
	out, _ := onCode(t, command.Failure, dir, "run", "raft/BasicAgree2B", "-year=2024", "-seed=1",
		"-shrink=false")
	require.Contains(t, out, note)
}

// The state of a Raft that saves nothing stays short, although its Snapshot compacts nothing.
func TestIdleSnapshotEarnsNothing(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := repository(t, "2022", "raft/raft.go", "// Your code here (2D).", "rf.term += 0",
		"CommandTerm  int", snapshotFields, "i, rf.log[i].Term}", snapshotValues,
		"e.Encode(rf.log)", "")
	change(t, dir, "parts.yaml", "", "raft: [{part: A, points: 3, tests: [SnapshotBasic2D]}]")
	r := graded(t, dir, "raft", "-parts", filepath.Join(dir, "src", "parts.yaml"))
	require.Empty(t, r.Problem)
	require.Equal(t, grade.Unchecked, r.Parts[0].Tests[0].Result)
}
