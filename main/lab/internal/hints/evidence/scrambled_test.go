package evidence

import (
	"encoding/json"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/tier"
	"6.824/labrpc/labtest/trace"
	viewer "6.824/labrpc/labtest/view"
	"6.824/main/lab/internal/explain/tracediff"
)

// Wrong code may have any value in its messages and fields. No reader of a trace may panic on such
// a value, or loop up to it.
func TestScrambledTracesCanBeRead(t *testing.T) {
	tier.Long(t, "it builds the tests of four labs")
	dir := t.TempDir()
	for pkg, scenario := range map[string]string{
		"raft/rafttest/tinyraft":                "TestTinyRaft/(Figure8Exactly|SnapshotBehind)",
		"kvraft/kvtest/tinykv":                  "TestTinyKV/SnapshotRPC",
		"shardkv/shardtest/tinyshard":           "TestTinyShard/TestJoinLeave$",
		"main/6.5840/kvraft1/kvrafttest/tinykv": "TestTinyKV/SnapshotRPC",
	} {
		cmd := exec.CommandContext(t.Context(), "go", "test", ".", "-count=1", "-vet=off",
			"-race=false", "-lab.seed=1", "-lab.trace="+dir, "-run", scenario)
		cmd.Dir = filepath.Join("../../../../..", pkg)
		cmd.Env = append(os.Environ(), "GOMAXPROCS=1") // which records fields
		out, err := cmd.CombinedOutput()
		require.NoError(t, err, "%s", out)
	}
	paths, err := filepath.Glob(filepath.Join(dir, "*.jsonl"))
	require.NoError(t, err)
	require.GreaterOrEqual(t, len(paths), 5)
	for _, path := range paths {
		original, err := trace.Read(path)
		require.NoError(t, err)
		original.Events = original.Events[:min(len(original.Events), 3000)]
		intact, shows := FindInShrunk(original), false
		for seed := range 16 {
			tr := scrambled(original, rand.New(rand.NewPCG(uint64(seed), 0)), 4<<(seed%8))
			shows = !reflect.DeepEqual(FindInShrunk(tr), intact) || shows
			if seed > 0 {
				continue
			}
			require.NoError(t, tracediff.WritePage(io.Discard, original, tr, 5))
			for _, format := range viewer.Formats {
				require.NoError(t, format.Write(io.Discard, tr, 0))
			}
		}
		require.Equal(t, original.Header.Suite == "raft", shows, "%s: the damage shows", path)
	}
}

// scrambled returns a copy of a trace in which one value in a few is damaged.
func scrambled(t *trace.Trace, r *rand.Rand, oneIn int) *trace.Trace {
	odd := []any{-1, -7, 0, 1, 77, 1<<31 - 2, -1 << 30, 1e19, nil, "", []any{},
		map[string]any{"…": "-3 in all"}}
	var damage func(v any) any
	damage = func(v any) any {
		switch v := v.(type) {
		case map[string]any:
			for _, key := range slices.Sorted(maps.Keys(v)) {
				v[key] = damage(v[key])
			}
		case []any:
			for i := range v {
				v[i] = damage(v[i])
			}
		}
		if r.IntN(oneIn) == 0 {
			return odd[r.IntN(len(odd))]
		}
		return v
	}
	rewrite := func(text json.RawMessage) json.RawMessage {
		var v any
		if json.Unmarshal(text, &v) == nil {
			text, _ = json.Marshal(damage(v)) // it has only what JSON has
		}
		return text
	}
	c := *t
	c.Events, c.Contents = slices.Clone(t.Events), map[int]json.RawMessage{}
	for i := range c.Events {
		e := &c.Events[i]
		if e.State = rewrite(e.State); t.Contents[e.Seq] != nil {
			c.Contents[e.Seq] = rewrite(t.Contents[e.Seq])
		}
	}
	return &c
}
