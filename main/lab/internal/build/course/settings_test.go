package course

import (
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

// inFolder changes to a new folder with some files, and returns it.
func inFolder(t *testing.T, files map[string]string) string {
	dir, tree := t.TempDir(), fstest.MapFS{}
	for name, text := range files {
		tree[name] = &fstest.MapFile{Data: []byte(text)}
	}
	require.NoError(t, os.CopyFS(dir, tree))
	t.Chdir(dir)
	return dir
}

func TestFilesAreChosenByTheUsersSettings(t *testing.T) {
	files := map[string]string{
		"env":        "GOFLAGS=-tags=old '-tags=x y' -overlay=o.json\nCGO_ENABLED=0\nGOOS=plan9",
		"o.json":     `{"Replace": {"added.go": "added.txt", "deleted.go": ""}}`,
		"added.txt":  "package added",
		"deleted.go": "package a"}
	for name, constraint := range map[string]string{"tags": "x && y", "old": "old", "pure": "!cgo",
		"other": "plan9", "experiment": "goexperiment.arenas"} {
		files[name+".go"] = "//go:build " + constraint + "\n\npackage a"
	}
	dir := inFolder(t, files)
	for name, value := range map[string]string{"GOENV": filepath.Join(dir, "env"), "GOFLAGS": "",
		"CGO_ENABLED": "", "GOEXPERIMENT": "arenas"} {
		t.Setenv(name, value)
	}
	var names []string
	for _, path := range sourceFiles(dir) {
		names = append(names, filepath.Base(path))
	}
	require.Equal(t, []string{"added.go", "experiment.go", "pure.go", "tags.go"}, names)
	require.Equal(t, "added", PackageName(dir))
}

func TestSettingsChooseTheDependenciesOfOwnCodeOnly(t *testing.T) {
	dir := inFolder(t, map[string]string{"m/go.mod": "module m\nreplace mod => ../x",
		"other.mod": "module m\nreplace othermod => ../x", "go.work": "replace work => ./x",
		"other.work": "replace otherwork => ./x", "m/vendor/vendored/v.go": "package v",
		"m/vendor/modules.txt": "# vendored v1.0.0\nvendored\n"})
	replaced := func(top string) (modules []string) {
		text, err := Kit{}.Replacements(filepath.Join(dir, "m"), top, t.TempDir())
		require.NoError(t, err)
		require.NoError(t, os.WriteFile("result", []byte(text), 0o644))
		for _, words := range readDirectives("result", "replace") {
			modules = append(modules, words[0])
		}
		return modules
	}
	for _, c := range []struct {
		work, flags string
		want        []string
	}{
		{"", "-mod=vendor", []string{"mod", "vendored", "work"}},
		{"off", "-mod=mod -modfile=other.mod", []string{"othermod"}},
		{filepath.Join(dir, "other.work"), "-v", []string{"mod", "otherwork", "vendored"}},
	} {
		t.Setenv("GOWORK", c.work)
		t.Setenv("GOFLAGS", c.flags)
		require.Equal(t, c.want, replaced(""))
		require.Equal(t, []string{"mod", "vendored", "work"}, replaced(dir), "a submission")
	}
}
