package gotool

import (
	"go/build"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"
)

// probe returns a tool for a module whose test prints which runtime it has, and a constant.
func probe(t *testing.T) Tool {
	dir := t.TempDir()
	for name, text := range map[string]string{
		"go.mod": "module probe\n\ngo 1.15\n",
		"a.go":   "package a\n\nvar gone int\n\nconst from = `disk`\n",
		"a.txt":  "package a\n\nconst from = `overlay`\n",
		"o.json": `{"Replace": {"a.go": "a.txt"}}`,
		"a_test.go": `package a
			import ("runtime"; "testing")
			func Test(*testing.T) {
				_, seeded := interface{}(new(runtime.Frames)).(interface{ LabSeed(uint64) })
				println("seeded", seeded, "from", from)
			}`,
	} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
	}
	tool, err := Find()
	require.NoError(t, err)
	return tool.In(dir)
}

// runSeeded returns what the probe prints, and why it has the stock runtime if it has.
func runSeeded(t *testing.T, tool Tool) (out string, stock error) {
	binary := filepath.Join(t.TempDir(), "a.test")
	require.NoError(t, tool.BuildTest(t.Context(), ".", binary,
		BuildOptions{Overlay: "o.json", Seeded: true,
			OnRuntimeFallback: func(why error) { stock = why }}))
	text, err := exec.Command(binary).CombinedOutput()
	require.NoError(t, err)
	return string(text), stock
}

// reporting returns a tool whose go env prints a text.
func reporting(t *testing.T, tool Tool, env string) Tool {
	if runtime.GOOS == "windows" {
		t.Skip("needs a shell")
	}
	script := filepath.Join(t.TempDir(), "go")
	require.NoError(t, os.WriteFile(script, []byte(`#!/bin/sh
		if [ "$1" = env ]; then echo "$REPORT"; else exec go "$@"; fi`), 0o755))
	tool.path, tool.env = script, []string{"REPORT=" + env}
	return tool
}

func TestSeededBuildKeepsTheOverlay(t *testing.T) {
	out, stock := runSeeded(t, probe(t))
	require.NoError(t, stock)
	require.Contains(t, out, "seeded true from overlay")
}

func TestUnknownToolchainBuildsWithStockRuntime(t *testing.T) {
	out, stock := runSeeded(t, reporting(t, probe(t), `{"GOVERSION": "go1.99", "GOROOT": "/go"}`))
	require.ErrorContains(t, stock, "but not go1.99")
	require.Contains(t, out, "seeded false from overlay")
}

func TestChoiceOfRuntime(t *testing.T) {
	t.Setenv("LAB_RUNTIME", "stock")
	out, stock := runSeeded(t, probe(t))
	require.EqualError(t, stock, "LAB_RUNTIME is stock")
	require.Contains(t, out, "seeded false")
	t.Setenv("LAB_RUNTIME", "off")
	require.ErrorContains(t, probe(t).BuildTest(t.Context(), ".", "a", BuildOptions{Seeded: true}),
		"must be seeded or stock")
}

func TestToolchainInModuleCacheTakesTheOverlay(t *testing.T) {
	tool := probe(t)
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	tool.env = []string{"GOMODCACHE=" + filepath.Dir(build.Default.GOROOT), "GOTOOLCHAIN=local"}
	tool.path = filepath.Join(build.Default.GOROOT, "bin", "go")
	tool, files, err := tool.prepareSeededRuntime(t.Context(), t.TempDir())
	require.NoError(t, err)
	file, err := overlay{map[string]string{}}.write(t.TempDir(), files)
	require.NoError(t, err)
	_, commands, err := tool.run(t.Context(), nil, "build", "-a", "-n", "-overlay", file,
		"runtime")
	require.NoError(t, err, "%s", commands)
	require.Contains(t, string(commands), "lab_turn.go")
}

func TestOnlyErrorsOfTheLibraryMeanStock(t *testing.T) {
	library := map[string]string{"/go/src/math/rand/rand.go": ""}
	require.True(t, (&BuildError{Output: "# math/rand\nundefined: x"}).isInRuntime(library))
	require.False(t, (&BuildError{Output: "# rand\nundefined: x"}).isInRuntime(library))
}
