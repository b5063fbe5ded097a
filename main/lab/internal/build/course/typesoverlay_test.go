package course

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// If students add to the types that they share with the tester, their packages replace ours.
func TestTheirTypes(t *testing.T) {
	src, kit, dir := t.TempDir(), t.TempDir(), t.TempDir()
	for path, text := range map[string]string{
		filepath.Join(src, "go.mod"): "module 6.5840\n",
		filepath.Join(src, "raft1/raft.go"): "package raft\n\n" +
			"import \"6.5840/raftapi\"" + written,
		filepath.Join(src, "raftapi/api.go"):              "package raftapi\n\ntype Leader int\n",
		filepath.Join(src, "tester1/persister.go"):        "package tester\n",
		filepath.Join(kit, "go.mod"):                      "module 6.824\n",
		filepath.Join(kit, "main/6.5840/raftapi/ours.go"): "package raftapi\n",
	} {
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
		require.NoError(t, os.WriteFile(path, []byte(text), 0o644))
	}
	r, err := Open(src)
	require.NoError(t, err)
	ready, err := r.Write(dir, Kit{ModulePath: "6.824", Dir: kit, Tester: RepoTypes}, "raft")
	require.NoError(t, err)

	text, err := os.ReadFile(ready.Overlay)
	require.NoError(t, err)
	var overlay struct{ Replace map[string]string }
	require.NoError(t, json.Unmarshal(text, &overlay))
	require.Len(t, overlay.Replace, 2)
	require.Empty(t, overlay.Replace[filepath.Join(kit, "main/6.5840/raftapi/ours.go")])
	api := readFile(t, overlay.Replace[filepath.Join(kit, "main/6.5840/raftapi/api.go")])
	require.Contains(t, api, "type Leader int")
	raft := readFile(t, dir, copyModule, "raft1/raft.go")
	require.Contains(t, raft, `import "6.5840/raftapi"`, "the one in the place of ours")
}
