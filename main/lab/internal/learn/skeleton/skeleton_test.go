package skeleton

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
)

// Every skeleton compiles with its test.
func TestSkeletons(t *testing.T) {
	tier.Long(t, "it runs go vet on twelve new modules")
	kit, err := filepath.Abs("../../../../..")
	require.NoError(t, err)
	require.Equal(t, []string{"kvraft", "kvraft1", "kvsrv", "lock", "mr", "pow", "raft", "raft1",
		"rsm", "shardctrler", "shardkv", "shardkv1"}, Labs())
	flags := os.Getenv("GOFLAGS") + " -mod=mod" // other compiler flags would miss the build cache
	if info, _ := debug.ReadBuildInfo(); slices.Contains(info.Settings,
		debug.BuildSetting{Key: "-race", Value: "true"}) {
		flags += " -race" // since go test has just compiled this module so
	}
	for _, lab := range Labs() {
		t.Run(lab, func(t *testing.T) {
			dir := filepath.Join(t.TempDir(), "mine")
			require.NoError(t, Write(lab, dir, kit))
			for _, args := range [][]string{{"mod", "tidy"}, {"vet", "."}} {
				c := exec.Command("go", args...)
				c.Dir, c.Env = dir, append(os.Environ(), "GOFLAGS="+flags)
				out, err := c.CombinedOutput()
				require.NoError(t, err, "%s", out)
			}
			formatted, err := exec.Command("gofmt", "-l", dir).CombinedOutput()
			require.NoError(t, err)
			require.Empty(t, string(formatted))
			require.ErrorContains(t, Write(lab, dir, kit), "is not empty")
		})
	}
	require.ErrorContains(t, Write("paxos", filepath.Join(t.TempDir(), "mine"), kit),
		"no skeleton")
}
