package seeded_test

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/seeded"
)

// build builds testdata/unruly with the seeded runtime.
func build(t *testing.T, race bool) (binary string) {
	tool, err := gotool.Find()
	require.NoError(t, err)
	binary = filepath.Join(t.TempDir(), "unruly.test")
	require.NoError(t, tool.BuildTest(t.Context(), "./testdata/unruly", binary,
		gotool.BuildOptions{Race: race, Seeded: true,
			OnRuntimeFallback: func(why error) { t.Fatal(why) }}))
	return binary
}

// results holds what testdata/unruly has printed, by name and seed.
type results map[string]map[string]string

// add runs a process and checks that it agrees with all results so far.
func (r results) add(t *testing.T, binary, env, args string) {
	cmd := exec.Command(binary, strings.Fields("-test.run=Results -test.timeout=5m "+args)...)
	cmd.Env = append(os.Environ(), strings.Fields(env)...)
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", strings.ReplaceAll(string(out), "noise\n", ""))
	for line := range strings.Lines(string(out)) {
		fields := strings.Split(line, "\t")
		if len(fields) != 3 {
			continue
		}
		name, seed, sum := fields[0], fields[1], fields[2]
		if r[name] == nil {
			r[name] = map[string]string{}
		}
		if before, ok := r[name][seed]; ok && before != sum {
			t.Errorf("%s: seed %s has another result with %s %s", name, seed, env, args)
		}
		r[name][seed] = sum
	}
}

func TestOneResultPerSeed(t *testing.T) {
	tier.Long(t, "it compiles much of the standard library once more")
	binary, r := build(t, false), results{}
	r.add(t, binary, "", "-lab.look=false 1 2 3 1")
	r.add(t, binary, "GOGC=5 GOMAXPROCS=8", "-lab.look=false 3 2")
	r.add(t, binary, "GODEBUG=cpu.aes=off", "-lab.look 2 1")
	require.NotEmpty(t, r)
	for name, bySeed := range r {
		distinct := len(slices.Compact(slices.Sorted(maps.Values(bySeed))))
		assert.Equal(t, strings.HasPrefix(name, "drawn"), distinct > 1, "%s: %v", name, bySeed)
	}

	t.Run("spin loops starve nobody", func(t *testing.T) {
		out, err := exec.Command(binary, "-test.run=Spin|Freeze", "-test.timeout=2m").
			CombinedOutput()
		require.NoError(t, err, "%s", out)
	})
	t.Run("the race detector changes nothing and sees races", func(t *testing.T) {
		info, _ := debug.ReadBuildInfo()
		if !slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"}) {
			t.Skip("needs go test -race")
		}
		binary := build(t, true)
		r.add(t, binary, "", "-lab.look=false 2 3 1")
		out, _ := exec.Command(binary, "-test.run=Race", "-lab.look").CombinedOutput()
		require.Contains(t, string(out), "DATA RACE")
	})
}

func TestUnknownToolchainIsRefused(t *testing.T) {
	root := t.TempDir()
	for _, version := range []string{"go1.26.8", "go1.99", "devel +abc", ""} {
		_, err := seeded.RuntimeFiles(root, version)
		require.ErrorContains(t, err, "but not "+version)
	}
	file := filepath.Join(root, "src/context/context.go")
	require.NoError(t, os.MkdirAll(filepath.Dir(file), 0o755))
	require.NoError(t, os.WriteFile(file, []byte("package context\n"), 0o644))
	for _, version := range []string{"go1.27.1 (Vendor 1)", "go1.27rc1", "go1.27.2-X:nodwarf5"} {
		_, err := seeded.RuntimeFiles(root, version)
		require.ErrorContains(t, err, "context.go has no cancelCtx.propagateCancel")
	}
}
