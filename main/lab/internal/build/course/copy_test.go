package course

import (
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

// write makes a repository of files, by path, and returns what [Repo.Write] makes of a lab.
func write(t *testing.T, files map[string]string, lab string) (dir string, err error) {
	t.Helper()
	src, kit := t.TempDir(), t.TempDir()
	files["../"+filepath.Base(kit)+"/go.mod"] = "module 6.824\n\ngo 1.26.0\n"
	for name, text := range files {
		path := filepath.Join(src, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
		require.NoError(t, os.WriteFile(path, []byte(text), 0o644))
	}
	r, err := Open(src)
	require.NoError(t, err)
	dir = t.TempDir()
	_, err = r.Write(dir,
		Kit{ModulePath: "6.824", Dir: filepath.Join(src, "..", filepath.Base(kit))},
		lab)
	return dir, err
}

const written = "\n\ntype Raft struct{}\n\nfunc (rf *Raft) GetState() *Raft { return rf }\n"

// readFile returns the text of the file whose path has these elements.
func readFile(t *testing.T, path ...string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(path...))
	require.NoError(t, err)
	return string(text)
}

// Imports of a repository's own packages have been written in many ways.
func TestImports(t *testing.T) {
	for name, c := range map[string]struct{ mod, imported string }{
		"module":           {"module 6.824\n\ngo 1.15\n", "6.824"},
		"quoted module":    {"module \"6.824\" // mine\n", "6.824"},
		"later module":     {"module 6.5840\n\ngo 1.19\n", "6.5840"},
		"relative":         {"", ".."},
		"GOPATH":           {"", "."},
		"GOPATH from afar": {"", "github.com/me/6.824/src"},
	} {
		t.Run(name, func(t *testing.T) {
			prefix := c.imported + "/"
			if c.imported == "." {
				prefix = ""
			}
			files := map[string]string{
				"raft/raft.go": "package raft\n\nimport \"" + prefix + "labrpc\"\nimport u \"" +
					prefix + "util\"\nimport \"math/rand\"" + written,
				"util/util.go": "package util\n",
				"rand/rand.go": "package rand\n",
			}
			if c.mod != "" {
				files["go.mod"] = c.mod
			}
			dir, err := write(t, files, "raft")
			require.NoError(t, err)
			text := readFile(t, dir, copyModule, "raft", "raft.go")
			require.Regexp(t, `^//line /.*/raft/raft.go:1:1
package raft

import "6.824/labrpc"
import u "your.code/util"
import "math/rand"
`, text)
			require.FileExists(t, filepath.Join(dir, copyModule, "util", "util.go"))
			require.Contains(t, readFile(t, dir, copyModule, "go.mod"), "module your.code\n")
		})
	}
}

// A repository's own tests get the simulator's network, however their year imports labrpc.
func TestOwnTestsUseTheSimulatedNetwork(t *testing.T) {
	root, err := filepath.Abs("../../../../..")
	require.NoError(t, err)
	for name, c := range map[string]struct{ modFile, module, imported string }{
		"2018":           {imported: "labrpc"},
		"2020":           {imported: "../labrpc"},
		"2022":           {"src/go.mod", "6.824", "6.824/labrpc"},
		"2023":           {"src/go.mod", "6.5840", "6.5840/labrpc"},
		"a lost go.mod":  {imported: "6.824/labrpc"},
		"a go.mod above": {"go.mod", "example.com/me", "example.com/me/src/labrpc"},
	} {
		t.Run(name, func(t *testing.T) {
			header := "package raft; import \"" + c.imported + "\"; "
			files := fstest.MapFS{
				"src/raft/config.go": {Data: []byte(header + "var net = labrpc.MakeNetwork()")},
				"src/raft/raft.go":   {Data: []byte(header + "var closed = labrpc.ErrClosed")},
			}
			if c.modFile != "" {
				files[c.modFile] = &fstest.MapFile{Data: []byte("module " + c.module + "\n")}
			}
			dir, outDir := t.TempDir(), t.TempDir()
			require.NoError(t, os.CopyFS(dir, files))
			repo, err := Open(dir)
			require.NoError(t, err)
			kit := Kit{ModulePath: "6.824", Dir: root}
			_, err = repo.WriteRepoTests(outDir, kit, "raft")
			require.NoError(t, err)

			copied := newModuleWriter(repo, kit, outDir).dirOfCopy(repo.Dir("raft"))
			require.Contains(t, readFile(t, copied, "config.go"), `/standin/own/labrpc"`)
			require.Contains(t, readFile(t, copied, "raft.go"), `"6.824/labrpc"`)
		})
	}
}

// What builds must still build after our edits.
func TestEditsKeepCodeValid(t *testing.T) {
	dir, err := write(t, map[string]string{
		"raft/a.go": "package raft" + written + `type Persister struct{ b []byte }
func (p *Persister) ReadRaftState() []byte { return p.b }
func (p *Persister) ReadSnapshot() []byte { return nil }
func (p *Persister) Save() { p.b = nil }`,
		"raft/b.go": "package raft\nfunc (p *Persister) SaveState() { p.b = nil }",
		"raft/c.go": `package raft; import "6.5840/raftapi"`}, "raft")
	require.NoError(t, err)
	require.Contains(t, readFile(t, dir, copyModule, "raft/a.go"), "TellsSaved")
	require.NotContains(t, readFile(t, dir, copyModule, "raft/b.go"), "TellsSaved")
	require.Contains(t, readFile(t, dir, "go.mod"), "require 6.5840 ")
}

func TestStubs(t *testing.T) {
	_, err := write(t, map[string]string{"raft/raft.go": "package raft\n\ntype Raft struct{}\n\n" +
		"func (rf *Raft) GetState() (int, bool) { return 0, false }\n"}, "raft")
	require.ErrorIs(t, err, ErrMissing)
	require.ErrorContains(t, err, "raft/raft.go:5:1: GetState does nothing")

	server := "package kvraft\n\ntype KVServer struct{}\n\n" +
		"func (kv *KVServer) Get(args *Args, reply *Reply) {}\n"
	_, err = write(t, map[string]string{"raft/raft.go": "package raft\n",
		"kvraft/server.go": server}, "kvraft")
	require.ErrorContains(t, err, "kvraft/server.go:5:1: Get does nothing")
	_, err = write(t, map[string]string{"raft/raft.go": "package raft\n",
		"kvraft/server.go": server, "kvraft/config.go": "package kvraft\n\ntype config int\n\n" +
			"func (cfg *config) ConnectClient(ck *Clerk, to []int) { *cfg++ }\n"}, "kvraft")
	require.ErrorIs(t, err, ErrMissing, "the course's tests are no handlers")
	_, err = write(t, map[string]string{"raft/raft.go": "package raft\n",
		"kvraft/server.go": server + "func (kv *KVServer) Handle(args *Args, reply *Reply) {}\n"},
		"kvraft")
	require.NoError(t, err, "one handler for all requests")
}

// Open finds a repository at some depth below a directory, but only if there is just one.
func TestOpenBelow(t *testing.T) {
	dir := t.TempDir()
	add := func(path string) {
		path = filepath.Join(dir, path)
		require.NoError(t, os.MkdirAll(path, 0o755))
		require.NoError(t, os.WriteFile(filepath.Join(path, "raft.go"), nil, 0o644))
	}
	_, err := Open(dir)
	require.ErrorContains(t, err, "no repository of the course")
	add("lab2/6.5840/src/raft")
	r, err := Open(dir)
	require.NoError(t, err)
	require.Equal(t, filepath.Join(dir, "lab2/6.5840/src"), r.String())
	add("lab3/6.5840/src/raft")
	_, err = Open(dir)
	require.ErrorContains(t, err, "there are 2 repositories of the course below it")
	require.ErrorContains(t, err, "lab3/6.5840/src")
}

// Since 2025 the course's test files have other names, and need a tester. Ours replaces that
// tester unless the repository has changed it.
func TestTester(t *testing.T) {
	const imports = "\n\nimport tester \"6.5840/tester1\"\n\n"
	files := map[string]string{
		"go.mod":               "module 6.5840\n",
		"raft1/raft.go":        "package raft" + imports + "var p tester.Persister" + written,
		"raft1/test.go":        "package raft" + imports + "var c tester.Config\n",
		"tester1/persister.go": "package tester\n",
	}
	dir, err := write(t, files, "raft")
	require.NoError(t, err)
	require.FileExists(t, filepath.Join(dir, copyModule, "raft1/test.go"))
	require.NoDirExists(t, filepath.Join(dir, copyModule, "tester1"))
	text := readFile(t, dir, copyModule, "raft1/raft.go")
	require.Contains(t, text, `import tester "6.5840/tester1"`)
	require.Contains(t, readFile(t, dir, "go.mod"), "require 6.5840 ")
}
