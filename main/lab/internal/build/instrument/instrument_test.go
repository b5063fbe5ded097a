package instrument

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func instrumented(t *testing.T, text string) string {
	changed, err := Package(map[string][]byte{"a.go": []byte(text)}, nil, Values)
	require.NoError(t, err)
	return string(changed["a.go"])
}

// withoutNotes instruments a text as a package that is provided to the user's code.
func withoutNotes(t *testing.T, text string) string {
	changed, err := Package(map[string][]byte{"a.go": []byte(text)}, nil, NoNotes)
	require.NoError(t, err)
	return string(changed["a.go"])
}

func TestSites(t *testing.T) {
	site := regexp.MustCompile(`(; )?labstall\.At\(&labSites0\[\d+\]\); |labstall\.|&lab.*?, `)
	for body, want := range map[string]string{
		"mu.Lock()":                           "•mu.Lock()",
		`rf.unlock("why")`:                    `rf.unlock("why")•`,
		"defer mu.RUnlock()":                  "defer •defer mu.RUnlock()",
		"cond.Wait()":                         "•cond.Wait()",
		"c <- 1":                              "••To(0, c) <- 1•",
		"return <-c":                          "•return <-•From(•c)",
		"select { case <-c: g() }":            "•select { case <-•From(•c):• g() }",
		"for m := range applyCh { m }":        "for m := range •From(•applyCh) {• m }",
		"q := make(chan int); for range q {}": "q := make(chan int); for range •From(•q) {}",
		"close(c)":                            "•close(•Offer(c))•",
		"select { case c <- 1: default: }":    "•select { case •Offer(c) <- 1: default: }",
		"select { case c <- 1: case <-d: }": "•select { case •To(1, c) <- 1: " +
			"case <-•From(•d): }",
		"if !done.Load() { g() }":       "•if !done.Load() {• g() }",
		"wg.Go(func() {})":              "wg.Go(•Go(•func() {}))",
		"go g(x)":                       "go •Go(•g)(x)•",
		"atomic.AddInt32(&n, 2)":        "•atomic.AddInt32(&n, 2)•",
		"n.Store(n.Load() + 1)":         "•n.Store(•After(•n.Load()) + 1)•",
		"if end.Call(m) { now.Add(d) }": "•if end.Call(m) { now.Add(d) }",
	} {
		text := withoutNotes(t, "package p\nimport \"sync/atomic\"\nfunc f() {\n"+body+"\n}")
		require.Equal(t, want, site.ReplaceAllString(strings.Split(text, "\n")[3], "•"))
	}
}

func TestOnlyHandlersWithoutALockStallAtWrites(t *testing.T) {
	const handler = "func (kv *KV) Put(args *Args, reply *Reply) "
	const helper = "\nfunc (kv *KV) set(k string) { kv.data[k] = 1 }\n"
	for code, want := range map[string]int{
		"{ kv.data[args.Key] = 1; kv.n++; reply.Err = OK }":                   2,
		"{ kv.set(args.Key) }" + helper:                                       1,
		"{ kv.mu.Lock(); kv.n++; kv.set(args.Key) }" + helper:                 0,
		"{ kv.enter(); kv.n++ }\nfunc (kv *KV) enter() { kv.mu.Lock() }":      0,
		"{ kv.loop.Do(func() { kv.n++ }) }":                                   0,
		"{ kv.n++ }\nfunc (kv *KV) f() { kv.mu.Lock(); kv.Put(args, reply) }": 0,
	} {
		text := instrumented(t, "package p\n"+handler+code)
		require.Equal(t, want, strings.Count(text, `What: "a write"`), code)
	}
}

func TestWritesToTheTerminal(t *testing.T) {
	for body, want := range map[string]string{
		"os.Stderr.Write(b)":           "labprinted.Log(os.Stderr).Write(b)",
		"os.Stdout.WriteString(s)":     "labprinted.Fprint(os.Stdout, s)",
		"io.WriteString(os.Stderr, s)": "io.WriteString(labprinted.Log(os.Stderr), s)",
		"println(); w.WriteString(s)":  "labprinted.BuiltinPrintln(); w.WriteString(s)",
	} {
		text := withoutNotes(t, "package p\nimport (\"io\"; \"os\")\nfunc debug() {\n"+body+"\n}")
		require.Equal(t, want, strings.Split(text, "\n")[3])
	}
}

func TestKeysSurviveNewLinesAndOtherMutants(t *testing.T) {
	const want = `Key: "p.R.f#1", Func: "f", ` +
		`Op: labstall.Place{What: "Lock", File: "a.go", Line: 3`
	for _, before := range []string{"", "println()", "if labPatch == 1 { c <- 1 }"} {
		require.Contains(t,
			instrumented(t, "package p\nfunc (r *R) f() {"+before+"\nr.mu.Lock()\n}"), want)
	}
}

func TestOddCodeKeepsItsMeaning(t *testing.T) {
	text, err := os.ReadFile("testdata/odd.go.txt")
	require.NoError(t, err)
	windows := "\ufeff" + strings.ReplaceAll(string(text), "\n", "\r\n") + "// no newline"
	path := filepath.Join(t.TempDir(), "odd.go")
	changed, err := Package(map[string][]byte{path: []byte(windows)}, new([]Block), Values)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(path, changed[path], 0o644))
	out, err := exec.Command("go", "run", path).CombinedOutput()
	require.NoError(t, err, "%s", out)
	require.Equal(t, "10\n", string(out))
}
