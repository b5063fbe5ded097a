package cli

import (
	"archive/zip"
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/shell"
	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/command"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/workspace"
)

func TestRunArchiveOfLooseFiles(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := repository(t, "2022", "raft/raft.go", "return rf\n}", "panic(rf.me)\n}")
	var data bytes.Buffer
	w := zip.NewWriter(&data)
	require.NoError(t, w.AddFS(os.DirFS(filepath.Join(dir, "src", "raft"))))
	require.NoError(t, w.Close())
	file := filepath.Join(dir, "li.zip")
	require.NoError(t, os.WriteFile(file, data.Bytes(), 0o644))
	out, _ := onCode(t, command.Failure, file, "run", "raft/Initial*", "-seed=1", "-shrink=false")
	require.Contains(t, out, "lab run raft/TestInitialElection2A -seed 1 -code "+shell.Path(file))
	require.NotContains(t, out, "/handin/")
}

func TestCommandsInALabsFolder(t *testing.T) {
	tier.Long(t, buildsCode)
	dir := repository(t, "2022", "")
	change(t, dir, "raft/mine_test.go", "",
		"package raft\nimport \"testing\"\nfunc TestMine(t *testing.T) {}")
	t.Chdir(filepath.Join(dir, "src", "raft"))
	var o gradeOptions
	require.NoError(t, o.parseOperands(nil))
	require.Equal(t, filepath.Join(dir, "src"), o.codePath)
	require.Equal(t, "raft", o.policy.Lab)
	for args, want := range map[string]string{
		"list raft":      "raft  " + o.codePath,
		"run ./TestMine": "lab run -own raft/TestMine",
	} {
		var out bytes.Buffer
		Main(t.Context(), strings.Fields(args), screen.Plain(&out), screen.Plain(&out))
		require.Contains(t, out.String(), want)
	}
}

func TestPlainRunInAFolderWithoutASuite(t *testing.T) {
	labs, other := t.TempDir(), t.TempDir()
	for _, name := range []string{"raft", "labrpc", "kvpaxos"} {
		change(t, labs, name+"/code.go", "", "package p\n")
	}
	change(t, other, "zab/code.go", "", "package p\n")
	for dir, want := range map[string]string{
		filepath.Join(labs, "src", "kvpaxos"): "the lab kvpaxos",
		filepath.Join(other, "src", "zab"):    "the package p",
	} {
		t.Chdir(dir)
		var out bytes.Buffer
		status := Main(t.Context(), []string{"run"}, screen.Plain(&out), screen.Plain(&out))
		require.NotEqual(t, command.Success, status)
		require.Contains(t, out.String(), "lab has no tests for "+want)
	}
}

func TestRunAboveTheUsersCode(t *testing.T) {
	dir := t.TempDir()
	for file, text := range map[string]string{
		"mymr/go.mod":             "module m\nrequire 6.824 v0.0.0\n",
		"course/src/raft/raft.go": "package raft",
		"other/go.mod":            "module other\n",
	} {
		require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, file)), 0o755))
		require.NoError(t, os.WriteFile(filepath.Join(dir, file), []byte(text), 0o644))
	}
	t.Chdir(dir)
	for args, want := range map[string]string{
		"run":             "but in ./course, ./mymr: run lab there",
		"run mymr/TestWc": "write ./mymr/TestWc",
	} {
		var out bytes.Buffer
		status := Main(t.Context(), strings.Fields(args), screen.Plain(&out), screen.Plain(&out))
		require.NotEqual(t, command.Success, status)
		require.Contains(t, out.String(), want)
	}
}

func TestLastLineNamesTheReference(t *testing.T) {
	tier.Long(t, buildsCode)
	dir, args := t.TempDir(), []string{"run", "raft/TestInitialElection2A", "-seed=1"}
	_, out, _ := labIn(t, t.Context(), dir, args...)
	require.Regexp(t, `\nThat was our reference, .*\n$`, out)
	_, out, _ = labIn(t, t.Context(), dir, append(args, "-reference")...)
	require.Regexp(t, `\nok: .*\n$`, out)
}

func TestAgainNamesTheReference(t *testing.T) {
	t.Chdir(fakeTree)
	ws, all, err := workspace.OpenCode(t.Context(), "", []string{"raft"}, gotool.BuildOptions{},
		screen.Plain(t.Output()))
	require.NoError(t, err)
	defer ws.Close()
	require.Equal(t, "lab run raft/TestA -seed 3 -reference",
		all[0].Binary.ReproCommand("TestA", 3))
}

func TestRunPart(t *testing.T) {
	tier.Long(t, "it builds a test binary four times")
	for args, want := range map[string]string{
		"run 2a":                   "testing our reference: raft, part 2A (",
		"run 3A -year 2024":        "testing our reference: raft, part 3A (",
		"run ./mine/2A -seed 1 -v": "testing the code in ./mine: part 2A\n",
		"list 2A":                  "raft  6.824/raft: 1 scenario from the course, 0 more",
	} {
		out, _ := lab(t, command.Success, strings.Fields(args)...)
		require.True(t, strings.HasPrefix(out, want), out)
		require.Contains(t, out, "TestQuorum2A")
		require.NotContains(t, out, "TestVotes")
	}
}
