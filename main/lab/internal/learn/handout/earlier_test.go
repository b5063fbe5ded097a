package handout

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/build/bundle"
	"6.824/main/lab/internal/learn/skeleton"
)

func TestBuildsOnFitsTheSkeletons(t *testing.T) {
	for _, lab := range skeleton.Labs() {
		for other, path := range referenceImports() {
			require.Equal(t, strings.Contains(skeleton.Code(lab), `"`+path+`"`),
				slices.Contains(prerequisites(lab), other), "%s on %s", lab, other)
		}
	}
}

func TestEarlierLabsAreCopiedAndEditsKept(t *testing.T) {
	kit, err := filepath.Abs("../../../../..")
	require.NoError(t, err)
	t.Chdir(t.TempDir())
	require.NoError(t,
		writeFiles("rsm", bundle.Files{".git/HEAD": nil, "README.md": []byte("me")}))
	for _, lab := range []string{"raft1", "rsm", "shardkv1"} {
		require.NoError(t, skeleton.Write(lab, lab, kit))
	}
	var kept []string
	take := func(from, lab string) error {
		e, err := ReadEarlier(from, lab, lab)
		if err != nil {
			return err
		}
		defer func() { kept = e.SkippedDirs }()
		return e.CopyTo(lab)
	}
	has := func(file, want string) {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		require.Contains(t, string(text), want)
	}
	has("rsm/README.old.md", "me")
	require.NoError(t, writeFiles("raft1", bundle.Files{"log/log.go": []byte("package log"),
		"use.go": []byte(`import "example.com/raft1/log"`)}))
	require.NoError(t, writeFiles("raft1", bundle.Files{
		"go.mod": []byte("module example.com/raft1\ngo 1.99\nrequire a.example/b v1.2.3\n")}))
	require.ErrorContains(t, take("raft1", "shardkv1"), "builds on rsm")
	require.ErrorContains(t, take("rsm", "raft1"), "no other lab")
	require.ErrorContains(t, take("none", "rsm"), "not a module")
	require.NoError(t, take("raft1", "rsm"))
	require.NoError(t, take("rsm", "shardkv1"))
	has("shardkv1/server.go", `"example.com/shardkv1/earlier/rsm"`)
	has("shardkv1/go.mod", "go 1.99")
	has("shardkv1/go.mod", "a.example/b v1.2.3")
	has("shardkv1/controller.go", `"6.5840/kvsrv1"`)
	has("shardkv1/earlier/rsm/rsm.go", `"example.com/shardkv1/earlier/raft1"`)
	has("shardkv1/earlier/raft1/use.go", `"example.com/shardkv1/earlier/raft1/log"`)
	require.NoFileExists(t, "shardkv1/earlier/raft1/raft_test.go")

	require.NoError(t, os.Remove("raft1/use.go"))
	require.NoError(t, take("raft1", "shardkv1"))
	require.NoFileExists(t, "shardkv1/earlier/raft1/use.go")

	require.NoError(t, take("rsm", "shardkv1"))
	require.NoFileExists(t, "shardkv1/earlier/raft1/use.go", "the older Raft in rsm came back")
	require.Equal(t, []string{filepath.Join("shardkv1", "earlier", "raft1")}, kept)
	for _, text := range []string{"package log", "package log // by way of rsm"} {
		require.NoError(t, writeFiles("raft1", bundle.Files{"log/log.go": []byte(text)}))
		require.NoError(t, take("raft1", "rsm"))
		require.NoError(t, take("rsm", "shardkv1"))
		require.Empty(t, kept)
		has("shardkv1/earlier/raft1/log/log.go", text)
	}

	inCopy := bundle.Files{"log/log.go": []byte("package log // edited in rsm")}
	require.NoError(t, writeFiles("rsm/earlier/raft1", inCopy))
	require.NoError(t, take("rsm", "shardkv1"))
	require.NoError(t, take("raft1", "shardkv1"))
	require.Len(t, kept, 1)
	has("shardkv1/earlier/raft1/log/log.go", "edited in rsm")

	require.NoError(t, skeleton.Write("kvraft1", "kvraft1", kit))
	require.NoError(t, take("rsm", "kvraft1"))
	require.NoError(t, take("kvraft1", "shardkv1"))
	require.NoError(t, take("raft1", "shardkv1"))
	has("shardkv1/earlier/raft1/log/log.go", "edited in rsm")
	require.NoError(t, take("rsm", "shardkv1"))

	fix := bundle.Files{"log/log.go": []byte("package log // fixed")}
	require.NoError(t, writeFiles("shardkv1/earlier/raft1", fix))
	require.ErrorContains(t, take("raft1", "shardkv1"), "would overwrite")
	has("shardkv1/earlier/raft1/log/log.go", "fixed")
	require.NoError(t, writeFiles("raft1", fix))
	require.NoError(t, take("raft1", "shardkv1"))
}

func TestFormattingACopyIsNoEdit(t *testing.T) {
	kit, err := filepath.Abs("../../../../..")
	require.NoError(t, err)
	t.Chdir(t.TempDir())
	require.NoError(t, skeleton.Write("raft1", "raft1", kit))
	require.NoError(t, skeleton.Write("rsm", "rsm", kit))
	for _, text := range []string{"package   raft", "package   raft // fixed"} {
		require.NoError(t, writeFiles("raft1", bundle.Files{"untidy.go": []byte(text)}))
		e, err := ReadEarlier("raft1", "rsm", "rsm")
		require.NoError(t, err)
		require.NoError(t, e.CopyTo("rsm"))
		changed, err := exec.Command("gofmt", "-l", "-w", "rsm/rsm.go", "rsm/earlier").Output()
		require.NoError(t, err)
		require.Equal(t, "rsm/earlier/raft1/untidy.go\n", filepath.ToSlash(string(changed)))
	}
}
