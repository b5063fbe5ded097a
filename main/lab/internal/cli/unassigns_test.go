package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
)

// asInTheSkeleton gives the small controller the skeleton's package, signature and Raft.
var asInTheSkeleton = strings.NewReplacer("package tinyctrler", "package shardctrler",
	`"6.824/raft/rafttest/tinyraft"`, "", "tinyraft.NewRand()", "nil", ", pace ...tinyraft.Pace",
	"",
	"tinyraft.MakeSimulated", "raft.Make", ", r, pace...", "", "tinyraft.", "raft.")

// The assignment, unlike the course, says whose the shards are when the last group has left. A
// grade checks that, although it does not use the module's test.
func TestGradeOfAModuleChecksThatShardsAreUnassigned(t *testing.T) {
	tier.Long(t, buildsCode)
	const unassign = "c.Shards = [NShards]int{}"
	parts := filepath.Join(t.TempDir(), "parts.yaml")
	require.NoError(t, os.WriteFile(parts,
		[]byte("shardctrler: [{part: A, points: 1, tests: [ManyAtOnce]}]"), 0o644))
	for _, statement := range []string{unassign, ""} {
		dir := newModule(t, "shardctrler")
		for theirs, ours := range map[string]string{"server.go": "server.go",
			"client.go": "clerk.go"} {
			text := readFile(t, moduleDir, "shardctrler", "ctrltest", "tinyctrler", ours)
			text = strings.Replace(asInTheSkeleton.Replace(text), unassign, statement, 1)
			require.NoError(t, os.WriteFile(filepath.Join(dir, theirs), []byte(text), 0o644))
		}
		r := graded(t, dir, "shardctrler", "-parts", parts)
		require.Empty(t, r.Problem)
		if statement == unassign {
			require.Equal(t, 1.0, r.Points)
		} else {
			require.Zero(t, r.Points)
			require.Contains(t, r.Parts[0].Failure.Check, "or to 0 if there is none")
		}
	}
}
