package cli

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/command"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/run/sandbox"
)

var hasBubblewrap = sync.OnceValue(func() bool {
	return sandbox.Policy{Kind: sandbox.Bubblewrap}.Prepare("") == nil
})

func TestOnlyOnesOwnFolderIsNotContained(t *testing.T) {
	dir := t.TempDir()
	archive := filepath.Join(dir, "ann.zip")
	require.NoError(t, os.WriteFile(archive, nil, 0o644))
	secret := gradingPolicy{}
	secret.Secret = "made up"

	require.Equal(t, sandbox.None, (&gradeOptions{codePath: dir}).containmentKind())
	for _, options := range []gradeOptions{{classPath: dir}, {codePath: archive},
		{codePath: dir, gradescopeFile: "results.json"}, {codePath: dir, policy: secret}} {
		require.Equal(t, sandbox.Bubblewrap, options.containmentKind())
		require.NoError(t, options.containment.Set("false"))
		require.Equal(t, sandbox.None, options.containmentKind())
		require.Equal(t, options.codePath == dir, options.isOwnCode())
	}
}

func TestGradeRefusesWhatItCannotContain(t *testing.T) {
	if runtime.GOOS == "linux" { // Leave only Go on the PATH.
		goCommand, err := exec.LookPath("go")
		require.NoError(t, err)
		t.Setenv("PATH", t.TempDir())
		require.NoError(t, os.Symlink(goCommand, filepath.Join(os.Getenv("PATH"), "go")))
	}
	class := filepath.Dir(repository(t, "2022", ""))
	for flags, want := range map[string]string{
		"-seeds=1":                   `(?s)install bubblewrap.*-contain=false`,
		"-contain=user -seed=secret": `-seed - <FILE`,
		"-contain=maybe":             `must be true, false or user`,
	} {
		var errOut strings.Builder
		args := append([]string{"grade", "raft", "-class", class}, strings.Fields(flags)...)
		status := Main(t.Context(), args, screen.Plain(io.Discard), screen.Plain(&errOut))
		require.Equal(t, command.CannotRun, status)
		require.Regexp(t, want, errOut.String())
	}
}

// Each submission but the last tries another way to get at the last one's work.
func TestSubmissionsOfAClassAreKeptApart(t *testing.T) {
	tier.Long(t, buildsCode)
	if !hasBubblewrap() {
		t.Skip("needs bubblewrap")
	}
	t.Setenv("TEACHERS_TOKEN", "PRIVATE-TOKEN")
	class := t.TempDir()
	victim := filepath.Join(class, "victim", "src")
	file := filepath.Join(victim, "work", "work.go")
	const work = "package work\n\nfunc init() { panic(\"PRIVATE-WORK\") }\n"
	upToRoot := strings.Repeat("../", 20)
	for name, code := range map[string]string{
		"reads": fmt.Sprintf(`package raft; import "os"; func init() {
			text, _ := os.ReadFile(%q); os.WriteFile(%[1]q, nil, 0o644)
			panic("it has run" + string(text) + os.Getenv("TEACHERS_TOKEN")) }`, file),
		"imports":  fmt.Sprintf("package raft; import _ %q", upToRoot+victim[1:]+"/work"),
		"replaces": `package raft; import _ "example.com/v/work"`,
		"quotes":   "//line " + file + ":1\npackage raft",
		"victim":   "package raft",
	} {
		dir := filepath.Join(class, name)
		require.NoError(t, os.Rename(repository(t, "2022", "go.mod", "go 1.15",
			"go 1.15\nrequire example.com/v v0.0.0\nreplace example.com/v => "+victim), dir))
		change(t, dir, "raft/more.go", "", code)
	}
	change(t, filepath.Dir(victim), "work/work.go", "", work)

	out, _ := onCode(t, command.Failure, "", "grade", "raft", "-class", class, "-part=2A",
		"-seeds=1", "-json")
	require.NotContains(t, out, "PRIVATE")
	require.Equal(t, work, readFile(t, file))
	reports := map[string]grade.Report{}
	for line := range strings.Lines(out) {
		var report grade.Report
		require.NoError(t, json.Unmarshal([]byte(line), &report))
		reports[filepath.Base(report.Submission)] = report
	}
	require.Contains(t, reports["reads"].Problem, "it has run")
	require.Contains(t, reports["imports"].Problem, "work")
	require.Contains(t, reports["replaces"].Problem, "from outside of the submission")
	require.Contains(t, reports["quotes"].Problem, "//line directive")
	require.Equal(t, 15.0, reports["victim"].Points)
	require.Regexp(t, `^go1.* seeded$`, reports["victim"].Runtime)

	out, _ = onCode(t, command.Failure, filepath.Join(class, "reads"), "grade", "raft",
		"-part=2A", "-contain=false")
	require.Contains(t, out, "PRIVATE-WORK", "the teacher has opted out")
	require.NotContains(t, out, "PRIVATE-TOKEN")
}
