package course

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestMethodAddedToThePersisterChangesOurs(t *testing.T) {
	const plain = `
type Persister struct{ state, snapshot []byte }
func (p *Persister) Save(state, snapshot []byte) { p.state, p.snapshot = state, snapshot }
func (p *Persister) ReadRaftState() []byte { return p.state }
func (p *Persister) ReadSnapshot() []byte { return p.snapshot }
`
	const method = `func (p *Persister) Keep(b []byte) int { p.snapshot = b; return len(p.state) }`
	added := func(code string) string {
		w := moduleWriter{repo: repoWith(t, "tester1/persister.go", code),
			kit: Kit{Dir: "../../../../.."}}
		return string(w.generatePersisterMethods())
	}
	require.Empty(t, added(plain))
	require.Empty(t, added(strings.Replace(plain, "{ state,", "{ a, b, state,", 1)+method))
	program := filepath.Join(t.TempDir(), "main.go")
	require.NoError(t, os.WriteFile(program,
		[]byte(strings.Replace(added(plain+method), "package raft", "package main", 1)+plain+`
func main() {
	p := Persister{state: []byte("log")}
	print(p.Keep([]byte("new")))
	print(string(p.state), string(p.snapshot))
}`), 0o644))
	out, err := exec.Command("go", "run", program).CombinedOutput()
	require.NoError(t, err, string(out))
	require.Equal(t, "3lognew", string(out))
}

func TestOwnTestsGetOneTesterAtATime(t *testing.T) {
	root, err := filepath.Abs("../../../../..")
	require.NoError(t, err)
	repo, dir := repoWith(t, "tester1/mine.go", ""), t.TempDir()
	require.Equal(t, []Tester{LibraryTester, RepoTypes, RepoTester}, repo.Testers(""))
	for _, which := range repo.Testers("") {
		kit := Kit{ModulePath: "6.824", Dir: root, Tester: which}
		ready, err := repo.WriteRepoTests(dir, kit, testerPackage)
		require.NoError(t, err)
		require.Equal(t, which == RepoTypes, ready.Overlay != "")
	}
	copies := sourceFiles(filepath.Join(dir, copyModule, testerPackage))
	require.Len(t, copies, 1)
	require.Equal(t, "mine.go", filepath.Base(copies[0]))
}
