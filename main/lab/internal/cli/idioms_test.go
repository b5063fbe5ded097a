package cli

import (
	"encoding/json"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/internal/command"
	"6.824/main/lab/internal/build/patch"
)

var allIdiomSeeds = flag.Bool("idioms.all", false,
	"let TestIdioms run and grade all seeds of all scenarios, which takes minutes a variant")

// inIdiom returns a [variant] with a patch of testdata/idioms. These name their files from the
// root of our module, since TestOursApply applies each patch to the module that holds it.
func inIdiom(t *testing.T, path string) string {
	p, err := patch.Parse(strings.NewReader(readFile(t, path)))
	require.NoError(t, err)
	file, err := p.Overlay(moduleDir, t.TempDir())
	require.NoError(t, err)
	var overlay struct{ Replace map[string]string }
	require.NoError(t, json.Unmarshal([]byte(readFile(t, file)), &overlay))

	base := filepath.Join(moduleDir, "main/lab/internal/build/course/testdata/interleavings")
	dir := variant(t)
	for original, patched := range overlay.Replace {
		name, err := filepath.Rel(base, original)
		require.NoError(t, err)
		require.True(t, filepath.IsLocal(name), "%s is not in the base solution", original)
		target := filepath.Join(dir, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(target), 0o755))
		require.NoError(t, os.Rename(patched, target))
	}
	return dir
}

// allowToolchainOf lets the go command switch to the Go that a repository asks for, as it does by
// default. It skips the test if that Go is not to be had.
func allowToolchainOf(t *testing.T, dir string) {
	t.Setenv("GOTOOLCHAIN", "auto")
	version := exec.CommandContext(t.Context(), "go", "version")
	version.Dir = filepath.Join(dir, "src")
	if out, err := version.CombinedOutput(); err != nil {
		t.Skipf("no toolchain for this go.mod: %v\n%s", err, out)
	}
}

// Each patch writes the same correct Raft in another idiom of Go. If one fails, fix lab and leave
// the patch as it is.
func TestIdioms(t *testing.T) {
	tier.Long(t, buildsCode)
	paths, err := filepath.Glob(
		filepath.Join(moduleDir, "main/lab/internal/cli/testdata/idioms/*.patch"))
	require.NoError(t, err)
	require.NotEmpty(t, paths)

	// The grade has all scenarios of lab run. So the run is spent on several seeds of one, each
	// of which needs the state that was made at initialization.
	run := []string{"run", "raft/TestSnapshotInstallUnCrash2D", "-seeds=4"}
	grade := []string{"grade", "raft", "-seeds=1"}
	if *allIdiomSeeds {
		run, grade = []string{"run", "raft"}, []string{"grade", "raft"}
	}
	run = append(run, "-jobs=1", "-failfast", "-shrink=false")
	grade = append(grade, "-jobs=1", "-budget=0")

	for _, path := range paths {
		t.Run(strings.TrimSuffix(filepath.Base(path), ".patch"), func(t *testing.T) {
			dir := inIdiom(t, path)
			allowToolchainOf(t, dir)
			out, _ := onCode(t, command.Success, dir, run...)
			require.Regexp(t, `(?m)^ok: [\d,]+ seeds`, out)
			out, _ = onCode(t, command.Success, dir, grade...)
			require.Regexp(t, `(?m)^all +100 +100\b`, out)
		})
	}
}
