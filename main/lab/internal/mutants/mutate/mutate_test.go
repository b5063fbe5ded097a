package mutate

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/patch"
)

// generate writes a file p.go, and returns its directory and mutants. If change is not nil, the
// compiler sees what change makes of the file, in a copy as package course writes it.
func generate(t *testing.T, text string, change *strings.Replacer) (string, []*Mutant) {
	t.Helper()
	dir := t.TempDir()
	path := filepath.Join(dir, "p.go")
	require.NoError(t, os.WriteFile(path, []byte(text), 0o644))
	if change != nil {
		path, text = "copy.go", "//line "+path+":1:1\n"+change.Replace(text)
	}
	all, err := Generate(map[string]gotool.Code{
		"p": {Texts: map[string]string{path: text}, UnderTest: true}}, dir)
	require.NoError(t, err)
	return dir, all
}

// added returns the lines that a mutant's diff adds.
func added(m *Mutant, dir string) (lines []string) {
	for line := range strings.Lines(m.Diff(dir)) {
		if strings.HasPrefix(line, "+") && !strings.HasPrefix(line, "+++") {
			lines = append(lines, strings.TrimSpace(line[1:]))
		}
	}
	return lines
}

func TestOperators(t *testing.T) {
	for body, want := range map[string][]string{
		"r.persist()":                {"if false { r.persist() }", "go r.persist()"},
		"delete(r.m, 1)":             {"if false { delete(r.m, 1) }"},
		"r.c <- 1":                   {"if false { r.c <- 1 }", "go func() { r.c <- 1 }()"},
		"r.m[x]++":                   {"if false { r.m[x]++ }"},
		"r.n, x = x, 2":              {"if false { r.n, x = x, 2 } else { x = 2 }"},
		"r.n += g(x)":                {"if false { _ = r.n }; _ = g(x)"},
		"r.n = <-r.c":                {"if false { _ = r.n }; _ = <-r.c"},
		"r.n = len(r.m)":             {"if false { r.n = len(r.m) }"},
		"r.l = append(r.l[:1], g())": {"if false { r.l = append(r.l[:1], g()) }"},
		"r.n, x = g(), 2":            {"if false { r.n, x = g(), 2 } else { _, x = g(), 2 }"},
		"_ = x<=-1":                  {"_ = x< -1"},
		"_ = r.n < x":                {"_ = r.n <= x"},
		"_ = r.n == x":               {"_ = r.n <= x", "_ = r.n >= x"},
		"_ = r.n == -1":              {"_ = r.n != -1"},
		"_ = a && b && a": {"_ = a && b && ((a) || true)", "_ = ((a) || true) && b && a",
			"_ = a && ((b) || true) && a"},
		"_ = a || b": {"_ = ((a) && false) || b",
			"_ = a || ((b) && false)"},
		"if a { return }":                     {"if ((a) && false) { return }"},
		"if a { x++ }":                        {"if ((a) || true) { x++ }"},
		"if x < 0 { panic(x) }; DPrintf(a)":   nil,
		"r.mu.Lock(); x = 1; r.mu.Unlock()":   nil,
		"select { case r.c <- 1: ; default:}": nil,
	} {
		dir, all := generate(t, "package p\ntype R struct{ n int; m map[int]int; c chan int }\n"+
			"func (r *R) f(x int, a, b bool) {\n"+body+"\n}\n", nil)
		var got []string
		for _, m := range all {
			got = append(got, added(m, dir)...)
		}
		require.Equal(t, want, got, body)
	}
}

func TestWhatTheCourseHandsOutHasNoMutants(t *testing.T) {
	for _, text := range []string{"import \"testing\"\nfunc make_config(*testing.T) { f() }",
		"func (p *Persister) Save() { f() }", "func DPrintf() { f() }"} {
		_, all := generate(t, "package p\n"+text, nil)
		require.Empty(t, all, text)
	}
}

func TestSplitsOnlyWhereTheLockIsHeld(t *testing.T) {
	const text = `package p
func (r *R) handle() {
	r.mu.Lock()
	x := 1
	if r.n > 0 {
		r.n = 0 // split
		r.mu.Unlock()
		r.n = 1
		return
	}
	r.inner() // split
	x++
	r.either() // split
	go func() {
		r.n = 2
		r.n = 3
	}()
	for {
		if x > 0 {
			r.mu.Unlock()
			break
		}
	}
	r.n = 4
	r.either()
}
func (s *R) inner() {
	s.n = 5
	s.innermost() // split
}
func (r *R) innermost() {
	r.n = 6
	r.n = 7 // split
}
func (r *R) either() {
	r.n = 8
	r.n = 9
}
func (r *R) read() int {
	r.mu.RLock()
	defer r.mu.RUnlock()
	x := r.n
	return x + r.n // split
}
type R struct{ n int }
`
	dir, all := generate(t, text, nil)
	all = slices.DeleteFunc(all, func(m *Mutant) bool { return m.Operator != splitLock })
	for _, m := range all {
		require.Contains(t, m.Source(), "// split", m.Name)
	}
	require.Len(t, all, strings.Count(text, "// split"))
	require.Equal(t, "p.go/R.inner/split/1", all[3].Name)
	require.Contains(t, all[3].Diff(dir), "+\ts.mu.Unlock(); s.mu.Lock(); s.innermost()")
	require.Contains(t, all[5].Diff(dir), "+\tr.mu.RUnlock(); r.mu.RLock(); return")
}

func TestCopyHasTheMutantsOfTheOriginal(t *testing.T) {
	const text = "package p\nfunc f(a, b int) {\n\tfor a < b { g(a) }\n}\n"
	describe := func(change *strings.Replacer) (diffs []string) {
		dir, all := generate(t, text, change)
		for _, m := range all {
			p, err := patch.Parse(strings.NewReader(m.Diff(dir)))
			require.NoError(t, err)
			_, err = p.Overlay(dir, t.TempDir())
			require.NoError(t, err)
			diffs = append(diffs, m.Diff(dir))
		}
		return diffs
	}
	require.Len(t, describe(nil), 3)
	require.Equal(t, describe(nil), describe(strings.NewReplacer("b {", "b { labloop1.Turn(); ")))
}

const program = `package main

import (
	"fmt"
	"runtime"
)

type T struct{ n int }

func line() (int, int) { _, _, n, _ := runtime.Caller(1); return n, 0 }

func (t *T) count() (at int) {
	at, zero := line()
again:
	t.n++
	if t.n < 3+zero {
		goto again
	}
	return
}

func (t *T) unused() { t.n = 0 }

type M struct{}

func (M) Lock()   {}
func (M) Unlock() {}

func shadows(m struct{ M }) {
	m.Lock()
	_ = m
	for m := range 1 {
		_ = m
	}
	m.Unlock()
}

func main() { t := new(T); at := t.count(); fmt.Print(at, t.n) }
`

// The program has a label, a result that an inner block would shadow, and a variable that hides
// the owner of a lock.
func TestOneBinaryHasAllMutants(t *testing.T) {
	dir, all := generate(t, program, nil)
	binary := filepath.Join(dir, "p.exe")
	p, err := Build(all, func(texts map[string]string) error {
		replace := map[string]string{}
		for path, text := range texts {
			replace[path] = filepath.Join(t.TempDir(), filepath.Base(path))
			require.NoError(t, os.WriteFile(replace[path], []byte(text), 0o644))
		}
		overlay, err := json.Marshal(map[string]any{"Replace": replace})
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(filepath.Join(dir, "overlay"), overlay, 0o644))
		require.NoError(t, os.WriteFile(filepath.Join(dir, "go.mod"),
			[]byte("module p\ngo 1.26\n"), 0o644))
		build := exec.Command("go", "build", "-overlay=overlay", "-o", binary)
		build.Dir = dir
		if out, err := build.CombinedOutput(); err != nil {
			return &gotool.BuildError{Output: string(out)}
		}
		return nil
	})
	require.NoError(t, err)
	require.Len(t, p.Broken, 1)
	require.Equal(t, "p.go/shadows/split/2", p.Broken[0].Name)

	run := func(env []string) string {
		cmd := exec.Command(binary)
		cmd.Env = append(os.Environ(), env...)
		out, err := cmd.Output()
		require.NoError(t, err)
		return string(out)
	}
	notes := filepath.Join(dir, "notes")
	require.Equal(t, "13 3", run(p.UnmutatedEnv(notes)))
	reached, err := p.ReadCoverage(notes)
	require.NoError(t, err)
	got := map[string]string{}
	for i, m := range p.Mutants {
		if got[m.Name] = "not reached"; reached[i] {
			got[m.Name] = run(p.Env(i))
		}
	}
	require.Equal(t, map[string]string{
		"p.go/T.count/drop-cond/1":   "13 1",
		"p.go/T.count/compare/1":     "13 4",
		"p.go/T.unused/drop-write/1": "not reached",
		"p.go/shadows/split/1":       "not reached",
	}, got)
}

// Published figures depend on which half a name is in.
func TestHalvesAndSamplesNeverChange(t *testing.T) {
	var all []*Mutant
	halves := ""
	for i := range 8 {
		all = append(all, &Mutant{Name: fmt.Sprint("p.go/f/go/", i)})
		halves += all[i].Subset() + " "
	}
	require.Equal(t, "tune test test tune test tune tune test ", halves)
	Shuffle(all)
	require.Equal(t, "p.go/f/go/0", all[0].Name)
}

func TestQuotedIn(t *testing.T) {
	_, all := generate(t, "package p\nfunc apply() {\n\tg()\n}\n", nil)
	for i, l := range []contract.SourceLine{{File: "p.go", Line: 3, Func: "apply"},
		{File: "p.go", Line: 6, Func: "apply"}, {File: "pp.go", Line: 3, Func: "apply"},
		{File: "p.go", Line: 3, Func: "ofAnotherPackage"}} {
		code := []contract.Quote{{Lines: []contract.SourceLine{l}}}
		require.Equal(t, i == 0, all[0].QuotedIn(code), l)
	}
}
