package evidence

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/labrpc/labtest/trace"
)

// Correct code breaks no rule, whatever the network and the crashes do. TestFirstHints in package
// cli checks the findings on wrong code.
func TestCorrectCodeShowsNoBreach(t *testing.T) {
	tier.Long(t, "it builds and runs the tests of tinyraft")
	dir := t.TempDir()
	cmd := exec.CommandContext(t.Context(), "go", "test", "6.824/raft/rafttest/tinyraft",
		"-count=1",
		"-vet=off", "-race=false", "-lab.seed=1", "-lab.trace="+dir, "-run",
		"TestTinyRaft/(Swarm|LastCopy|Vote|Term|Deposed|Figure8Exactly|SnapshotBehind|Compacted)")
	cmd.Env = append(os.Environ(), "GOMAXPROCS=1") // which records fields
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", out)
	paths, err := filepath.Glob(filepath.Join(dir, "*.jsonl"))
	require.NoError(t, err)
	require.Greater(t, len(paths), 8)
	for _, path := range paths {
		tr, err := trace.Read(path)
		require.NoError(t, err)
		rafts := (&analysis{Trace: tr}).readRaftHistories()
		require.NotEmpty(t, rafts, path)
		require.Equal(t, 0, rafts[0].states[0].lastIndex, "%s: the log can be read", path)
		for _, f := range Find(tr) {
			require.False(t, f.BreaksRule, "%s: %+v", path, f)
		}
		tr.Events, tr.Contents = tr.Events[:len(tr.Events)/2], nil // as if the process had died
		for _, f := range Find(tr) {
			require.False(t, f.BreaksRule, "half of %s: %+v", path, f)
		}
	}
	require.Empty(t, Find(&trace.Trace{}))
}

// People keep their logs in many ways. Each of these has a snapshot up to 5, a dummy entry, and
// the entries 6 and 7.
func TestShapesOfLogs(t *testing.T) {
	for _, fields := range []string{
		`{"Raft.log":[{"Term":1},{"Term":2},{"Term":3}],"Raft.lastIncludedIndex":5}`,
		`{"Raft.logs":[{"Term":1,"Index":5},{"Term":2,"Index":6},{"Term":3,"Index":7}]}`,
		`{"Raft.log":{"Entries":[{"Term":1},{"Term":2},{"Term":3}],"Index0":5}}`,
		`{"Raft.log_entries":{"…":"3 in all","1":{"Term":2},"2":{"Term":3}},"Raft.snap_idx":5}`,
	} {
		v := readState(0, decodeObject([]byte(fields)))
		v.lastIndex--
		require.Equal(t, []int{5, 7, unknown, 2, 3},
			[]int{v.snapshotIndex, v.lastIndex, v.termAt(5), v.termAt(6), v.termAt(7)}, fields)
	}
}
