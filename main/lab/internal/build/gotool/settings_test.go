package gotool_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/internal/goenv"
	"6.824/main/lab/internal/build/gotool"
)

// written gives the go command settings as go env -w does.
func written(t *testing.T, settings ...string) {
	for _, setting := range settings {
		name, _, _ := strings.Cut(setting, "=")
		t.Setenv(name, "")
	}
	file := filepath.Join(t.TempDir(), "env")
	require.NoError(t, os.WriteFile(file, []byte(strings.Join(settings, "\n")), 0o644))
	t.Setenv("GOENV", file)
}

func TestBuildFollowsTheUsersSettings(t *testing.T) {
	tool := inModule(t, map[string]string{
		"a/a_test.go": "package a\n\nvar linked string\n\n" +
			"func init() { println(tag, linked, users, ours) }\n",
		"a/tag.go":    "//go:build x && y\n\npackage a\n\nconst tag = `tag`\n",
		"users.txt":   "package a\n\nconst users = `users`\n",
		"ours.txt":    "package a\n\nconst ours = `ours`\n",
		"users.json":  `{"Replace": {"a/users.go": "users.txt"}}`,
		"a/ours.json": `{"Replace": {"ours.go": "../ours.txt"}}`})
	written(t, "GO111MODULE=off", "GOOS=plan9", "GOARCH=arm", "CGO_ENABLED=1",
		"GOFLAGS=-tags=z '--tags=x y' "+
			`"-ldflags=-w -X example.com/m/a.linked=linked" -overlay=users.json -mod=vendor `+
			"-modfile=missing.mod -json -v -cover -run=None -count=2 -race")
	t.Setenv("GOWORK", filepath.Join(t.TempDir(), "go.work"))
	dir, err := filepath.Abs("a")
	require.NoError(t, err)
	binary := filepath.Join(t.TempDir(), "a.exe")
	require.NoError(t, tool.InIsolatedModule(dir).BuildTest(t.Context(), ".", binary,
		gotool.BuildOptions{Overlay: "ours.json"}))
	out, err := exec.Command(binary).CombinedOutput()
	require.NoError(t, err)
	require.Contains(t, string(out), "tag linked users ours\n")
	require.True(t, goenv.Read().Race())

	system, err := tool.Output(t.Context(), "env", "GOOS")
	require.NoError(t, err)
	require.Equal(t, goenv.Read().Context().GOOS, system)
	browser, err := tool.InIsolatedModule(dir, "GOOS=js", "GOARCH=wasm").Output(t.Context(),
		"list", "-f",
		"{{context.GOOS}} {{context.BuildTags}}")
	require.NoError(t, err)
	require.Equal(t, "js [x y]", browser)

	t.Setenv("GOWORK", "")
	_, err = tool.In(dir).List(t.Context(), ".")
	require.ErrorContains(t, err, "missing.mod", "-modfile applies to the user's module")
}
