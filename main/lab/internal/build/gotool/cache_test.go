package gotool

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// A project is a temporary module with every kind of input, and a cache of its own.
type project struct {
	*testing.T
	dir  string
	tool Tool
	opt  BuildOptions
}

var projectFiles = map[string]string{
	"go.mod": "module m\n\ngo 1.26\n\nrequire d v0.0.0\n\nreplace d => ./d\n",
	"a/a.go": "package a\n\nimport \"d\"\n\nconst a = 1 + d.D\n",
	"a/a_test.go": "package a\n\nimport _ \"embed\"\n\n//go:embed data\nvar data string\n\n" +
		"func init() { print(a, data) }\n",
	"a/x_test.go":  "package a_test\n\nconst x = 1\n",
	"a/data":       "1",
	"a/a.s":        "// 1\n",
	"a/a.h":        "// 1\n",
	"d/go.mod":     "module d\n\ngo 1.21\n",
	"d/d.go":       "package d\n\nconst D = 1\n",
	"e/e.go":       "package e\n\nconst E = 1\n",
	"over.txt":     "package a\n\nimport \"m/e\"\n\nconst o = 1 + e.E\n",
	"overlay.json": `{"Replace": {"a/o.go": "over.txt"}}`,
}

func newProject(t *testing.T) *project {
	t.Setenv("LAB_CACHE", t.TempDir())
	p := &project{T: t, opt: BuildOptions{UseCache: true, Overlay: "overlay.json"}}
	p.move()
	return p
}

// move writes the project into a new directory.
func (p *project) move() {
	tool, err := Find()
	require.NoError(p, err)
	p.dir = p.TempDir()
	p.tool = tool.InGeneratedModule(p.dir)
	for name, text := range projectFiles {
		p.write(name, text)
	}
}

// write writes a file. All files have the same modification time.
func (p *project) write(name, text string) {
	name = filepath.Join(p.dir, name)
	require.NoError(p, os.MkdirAll(filepath.Dir(name), 0o755))
	require.NoError(p, os.WriteFile(name, []byte(text), 0o644))
	require.NoError(p, os.Chtimes(name, time.Time{}, time.Unix(1e9, 0)))
}

// edit changes the last 1 in a file to 2, which keeps its size.
func (p *project) edit(name string) {
	text := []byte(projectFiles[name])
	for i := len(text) - 1; ; i-- {
		if text[i] == '1' {
			text[i] = '2'
			break
		}
	}
	p.write(name, string(text))
}

// builds reports whether a build misses the cache. It calls during in place of the compiler.
func (p *project) builds(during func()) (missed bool) {
	out, opt := filepath.Join(p.TempDir(), "a.exe"), p.opt
	opt.listDependencies = p.tool.newDependencyLister(p.Context(), "./a", opt)
	require.NoError(p, p.tool.buildCached(p.Context(), "./a", out, opt, nil, func() error {
		if missed = true; during != nil {
			during()
		}
		return os.WriteFile(out, []byte("binary"), 0o755)
	}))
	require.FileExists(p, out)
	return missed
}

func (p *project) entries() []string {
	c, err := openCache()
	require.NoError(p, err)
	found, err := filepath.Glob(filepath.Join(c.Dir, "*"))
	require.NoError(p, err)
	return found
}

func TestEveryInputChangesTheKey(t *testing.T) {
	changes := map[string]func(*project){
		"new file":     func(p *project) { p.write("a/b.go", "package a\n") },
		"removed file": func(p *project) { require.NoError(p, os.Remove(p.dir+"/a/x_test.go")) },
		"file deleted by the overlay": func(p *project) {
			p.write("overlay.json", `{"Replace": {"a/o.go": "over.txt", "a/x_test.go": ""}}`)
		},
		"godebug": func(p *project) {
			p.write("go.mod", projectFiles["go.mod"]+"godebug panicnil=1\n")
		},
		"tags":        func(p *project) { p.Setenv("GOFLAGS", "-tags=x") },
		"gcflags":     func(p *project) { p.Setenv("GOFLAGS", "-gcflags=-B") },
		"environment": func(p *project) { p.Setenv("CGO_CFLAGS", "-O1") },
		"tool's environment": func(p *project) {
			p.tool = p.tool.InGeneratedModule(p.dir, "GOCOMPILEDEBUG=checkptr=1")
		},
		"go command": func(p *project) {
			data, err := os.ReadFile(p.tool.path)
			require.NoError(p, err)
			p.tool.path = filepath.Join(p.TempDir(), filepath.Base(p.tool.path))
			require.NoError(p, writeExecutable(p.tool.path, data))
		},
	}
	// Only the overlay imports e. d/go.mod has the version of the language.
	for _, name := range []string{"a/a.go", "a/x_test.go", "a/data", "a/a.s", "a/a.h", "d/d.go",
		"d/go.mod", "over.txt", "e/e.go"} {
		changes[name] = func(p *project) { p.edit(name) }
	}
	first := newProject(t)
	goroot, err := first.tool.Output(t.Context(), "env", "GOROOT")
	require.NoError(t, err)
	t.Setenv("GOROOT", goroot) // for the copy of the go command
	settings := filepath.Join(t.TempDir(), "env")
	t.Setenv("GOENV", settings)
	changes["go env -w"] = func(p *project) {
		require.NoError(p, os.WriteFile(settings, []byte("CGO_CFLAGS=-O1\n"), 0o644))
		p.Cleanup(func() { os.Remove(settings) })
	}
	require.True(t, first.builds(nil))
	for name, change := range changes {
		t.Run(name, func(t *testing.T) {
			p := &project{T: t, opt: first.opt}
			p.move()
			change(p)
			known := len(p.entries())
			require.True(t, p.builds(nil), "the binary is stale")
			require.Len(t, p.entries(), known+1)
		})
	}
	first.move()
	require.False(t, first.builds(nil), "the same module in another temporary directory")
}

func TestUsersModuleIsKnownByItsDirectory(t *testing.T) {
	p := newProject(t)
	for range 2 {
		p.move()
		p.tool = p.tool.In(p.dir)
		require.True(t, p.builds(nil), "reports would quote the other directory")
		require.False(t, p.builds(nil))
	}
}

func TestVendoredCopyIsKnownByItsDirectory(t *testing.T) {
	p := newProject(t)
	for range 2 {
		p.move()
		p.write("go.mod", strings.Replace(projectFiles["go.mod"], "./d",
			strconv.Quote(filepath.Join(p.dir, "d")), 1))
		require.True(t, p.builds(nil), "reports would quote the other directory")
	}
}

func TestBuildDuringAnEditIsNotKept(t *testing.T) {
	for name, edit := range map[string]func(*project){
		"edited": func(p *project) { p.edit("a/a.go") },
		"added":  func(p *project) { p.write("a/b.go", "package a\n") },
		"undone": func(p *project) {
			require.NoError(p, os.WriteFile(p.dir+"/a/data", []byte("1"), 0o644))
		},
	} {
		p := newProject(t)
		p.builds(func() { edit(p) })
		require.Empty(t, p.entries(), name)
	}
}

func TestBuildWithUnknownInputsIsNotKept(t *testing.T) {
	p := newProject(t)
	t.Setenv("CGO_ENABLED", "1")
	p.write("d/c.go", "package d\n\nimport \"C\"\n")
	require.True(t, p.builds(nil))
	p.move()
	t.Setenv("GOFLAGS", "-toolexec=env")
	require.True(t, p.builds(nil))
	require.Empty(t, p.entries())
}

func TestCachedBinaryIsThatOfTheCode(t *testing.T) {
	p := newProject(t)
	prints := func() string {
		out := filepath.Join(t.TempDir(), "a.exe")
		require.NoError(t, p.tool.BuildTest(t.Context(), "./a", out, p.opt))
		text, err := exec.Command(out).CombinedOutput()
		require.NoError(t, errors.Join(err, os.WriteFile(out, nil, 0o755))) // as a test might
		return string(text[:2])
	}
	require.Equal(t, "21", prints())
	entry := p.entries()[0]
	stored, err := os.Stat(entry)
	require.NoError(t, err)
	p.edit("a/data")
	require.Equal(t, "22", prints())
	p.move()
	require.Equal(t, "21", prints())
	used, err := os.Stat(entry)
	require.NoError(t, err)
	require.True(t, os.SameFile(stored, used) && stored.Size() == used.Size(), "it is built again")
	require.Len(t, p.entries(), 2)

	require.NoError(t, os.WriteFile(entry, make([]byte, stored.Size()), 0o600))
	require.Equal(t, "21", prints(), "with a damaged entry")
	t.Setenv("LAB_CACHE", entry)
	require.Equal(t, "21", prints(), "with a cache that is no folder")
}

func TestFlagsOfABuildAreInTheKey(t *testing.T) {
	p := newProject(t)
	p.opt.listDependencies = p.tool.newDependencyLister(t.Context(), "./a", p.opt)
	plain, err := p.tool.fingerprint(t.Context(), "./a", p.opt, []string{"-race=false"})
	require.NoError(t, err)
	race, err := p.tool.fingerprint(t.Context(), "./a", p.opt, []string{"-race=true"})
	require.NoError(t, err)
	require.NotEqual(t, plain.key, race.key)
}

func TestOnlyAFrozenTreeIsListedOnce(t *testing.T) {
	p := newProject(t)
	count := func(tool Tool) int {
		found, err := tool.List(t.Context(), "./...")
		require.NoError(t, err)
		return len(found)
	}
	frozen := p.tool.WithImmutableRoot(p.dir)
	require.Equal(t, []int{2, 2}, []int{count(frozen), count(p.tool)})
	p.write("f/f.go", "package f\n")
	require.Equal(t, []int{2, 3}, []int{count(frozen), count(p.tool)})
	t.Setenv("GOFLAGS", "-tags=x")
	require.Equal(t, 3, count(frozen))
}
