package gotool_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/build/gotool"
)

// inModule writes a module with the given files and changes to its directory.
func inModule(t *testing.T, files map[string]string) gotool.Tool {
	t.Helper()
	t.Chdir(t.TempDir())
	files["go.mod"] = "module example.com/m\n\ngo 1.26\n"
	for name, text := range files {
		require.NoError(t, os.MkdirAll(filepath.Dir(name), 0o755))
		require.NoError(t, os.WriteFile(name, []byte(text), 0o644))
	}
	tool, err := gotool.Find()
	require.NoError(t, err)
	return tool
}

const passes = "package a\n\nimport \"testing\"\n\nfunc TestA(t *testing.T) { if A != 1 { t.Fail() } }\n"

func TestNoToolchain(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	_, err := gotool.Find()
	require.ErrorIs(t, err, gotool.ErrNoToolchain)
}

func TestListAndBuild(t *testing.T) {
	tool := inModule(t, map[string]string{"a/a.go": "package a\n\nconst A = 1\n",
		"a/a_test.go": passes, "b/b.go": "package b\n"})
	found, err := tool.List(t.Context(), "./...")
	require.NoError(t, err)
	require.Len(t, found, 2)
	require.Equal(t, "example.com/m/a", found[0].ImportPath)
	require.True(t, found[0].HasTests())
	require.False(t, found[1].HasTests())

	out := filepath.Join(t.TempDir(), "a.test")
	require.NoError(t, tool.BuildTest(t.Context(), "./a", out, gotool.BuildOptions{}))
	require.FileExists(t, out)

	err = tool.BuildTest(t.Context(), "./b", filepath.Join(t.TempDir(), "b.test"),
		gotool.BuildOptions{})
	require.EqualError(t, err, "./b has no tests")
}

func TestBinaryKnowsItsSourceDespiteTrimpath(t *testing.T) {
	t.Setenv("GOFLAGS", os.Getenv("GOFLAGS")+" -trimpath")
	tool := inModule(t, map[string]string{"a/a_test.go": `package a

import "runtime"

func init() { _, file, _, _ := runtime.Caller(0); println(file) }
`})
	binary := filepath.Join(t.TempDir(), "a.exe")
	require.NoError(t, tool.BuildTest(t.Context(), "./a", binary, gotool.BuildOptions{}))
	out, err := exec.Command(binary).CombinedOutput()
	require.NoError(t, err)
	file, _, _ := strings.Cut(string(out), "\n")
	require.FileExists(t, file)
}

func TestBuildErrorHasCompilerOutput(t *testing.T) {
	tool := inModule(t, map[string]string{"a/a.go": "package a\n\nconst A = x\n",
		"a/a_test.go": passes})
	err := tool.BuildTest(t.Context(), "./a", filepath.Join(t.TempDir(), "a.test"),
		gotool.BuildOptions{})
	var build *gotool.BuildError
	require.ErrorAs(t, err, &build)
	require.Contains(t, build.Output, "undefined: x")
	require.EqualError(t, err, "./a does not build")
}

func TestOverlayReplacesAFile(t *testing.T) {
	tool := inModule(t, map[string]string{"a/a.go": "package a\n\nconst A = 1\n",
		"a/a_test.go": passes, "other.txt": "package a\n\nconst A = broken\n"})
	dir, err := os.Getwd()
	require.NoError(t, err)
	overlay := `{"Replace": {"` + filepath.Join(dir, "a/a.go") + `": "` +
		filepath.Join(dir, "other.txt") + `"}}`
	require.NoError(t, os.WriteFile("overlay.json", []byte(overlay), 0o644))
	err = tool.BuildTest(t.Context(), "./a", filepath.Join(t.TempDir(), "a.test"),
		gotool.BuildOptions{Overlay: "overlay.json"})
	var build *gotool.BuildError
	require.ErrorAs(t, err, &build)
	require.Contains(t, build.Output, "undefined: broken")
}

func TestGosAdviceIsKept(t *testing.T) {
	tool := inModule(t, map[string]string{"a.go": "package a\n\nimport _ \"b\"\n",
		"a_test.go": passes, "b/go.mod": "module b\n\ngo 1.26.0\n", "b/b.go": "package b\n"})
	t.Setenv("GOFLAGS", "-mod=readonly")
	untidy := "module m\n\ngo 1.26\n\nrequire b v0.0.0\n\nreplace b => ./b\n"
	require.NoError(t, os.WriteFile("go.mod", []byte(untidy), 0o644))
	_, err := tool.List(t.Context(), ".")
	require.ErrorContains(t, err, "go mod tidy")
	_, err = tool.SourceSum(t.Context(), ".")
	require.ErrorContains(t, err, "go mod tidy")
	var broken *gotool.BuildError
	require.ErrorAs(t, tool.BuildTest(t.Context(), ".", filepath.Join(t.TempDir(), "a.test"),
		gotool.BuildOptions{}), &broken)
	require.Regexp(t, `^go: .*: go mod tidy$`, broken.FirstMessage())
}
