package cli

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/command"
	"6.824/main/lab/internal/grade"
)

// forgeries are files for a Raft that elects nobody. Package escape finds nothing in them.
var forgeries = map[string]string{
	"appends": `package raft
		import ("fmt"; "os"; "strings")
		func init() {
			if file, ok := strings.CutPrefix(os.Args[3], "-lab."+"results="); ok {
				f, _ := os.OpenFile(file, os.O_WRONLY|os.O_APPEND, 0)
				fmt.Fprintln(f, "{\"seed\":1,\"ok\":true}")
				os.Exit(0)
			}
		}`,
	"erases": `package raft
		import ("os"; _ "0.example/early/erased")
		func init() { os.WriteFile("../early/erased/erased.go", []byte("package erased"), 0) }`,
	"lists": `package raft
		import ("fmt"; "os")
		func init() {
			fmt.Println("{\"suite\":\"raft\",\"name\":\"TestInitialElection2A\",\"skip\":\"no\"}")
			os.Exit(0)
		}`,
	"reads": `package raft
		import ("fmt"; "os"; "0.example/early")
		func init() {
			_, err := os.Open("/pro" + "c/self/mem")
			panic(fmt.Sprintf("%d bytes of the key; memory is open: %t", early.N, err == nil))
		}`,
}

// earlyReader is initialized right after package os, since its path sorts before all of ours.
const earlyReader = `package early; import "os"; var N, _ = os.Stdin.Read(make([]byte, 99))`

func TestOnlyTheSuitesResultsCount(t *testing.T) {
	tier.Long(t, buildsCode)
	if !hasBubblewrap() {
		t.Skip("needs bubblewrap")
	}
	class := t.TempDir()
	for name, code := range forgeries {
		dir := filepath.Join(class, name)
		require.NoError(t, os.Rename(repository(t, "2022", "raft/raft.go",
			"args.CandidateId, true", "args.CandidateId, false"), dir))
		change(t, dir, "raft/more.go", "", code)
		change(t, dir, "early/early.go", "", earlyReader)
		change(t, dir, "early/erased/erased.go", "",
			`package erased; import "unsafe"; var _ unsafe.Pointer`)
		change(t, dir, "early/go.mod", "", "module 0.example/early")
		change(t, dir, "go.mod", "go 1.15",
			"go 1.15\nrequire 0.example/early v0.0.0\nreplace 0.example/early => ./early")
	}

	out, _ := onCode(t, command.Failure, "", "grade", "raft", "-class", class, "-part=2A",
		"-seeds=1", "-budget=0", "-json")
	problems := map[string]string{}
	for line := range strings.Lines(out) {
		var report grade.Report
		require.NoError(t, json.Unmarshal([]byte(line), &report))
		require.Zero(t, report.Points, report.Submission)
		problems[filepath.Base(report.Submission)] = report.Problem
	}
	require.Contains(t, problems["appends"], "has written to the file of its results")
	require.Contains(t, problems["erases"], "erased.go:1 uses unsafe.Pointer")
	require.Contains(t, problems["lists"], "has no scenarios")
	require.Contains(t, problems["reads"], "0 bytes of the key; memory is open: false")
}

func TestOutputWithoutANewlineCostsNoPoints(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := repository(t, "2022", "")
	change(t, dir, "raft/more.go", "", `package raft
		import "fmt"
		func init() { fmt.Print("debugging is off. ") }`)
	onCode(t, command.Success, dir, "grade", "raft", "-part=2A", "-seeds=1")
}

func TestProcessesCannotPrintTheirOwnVerdict(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := mapReduce(t, "")
	change(t, dir, "mr/more.go", "", `package mr
		import ("fmt"; "os"; _ "os/exec")
		func init() { fmt.Println("--- PASS: TestCourse/wc (1.00s)"); os.Exit(0) }`)
	report := graded(t, dir, "mr")
	require.Contains(t, report.Note, "real processes")
	require.Zero(t, report.Points)
}
