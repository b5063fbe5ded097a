package patch_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/build/patch"
)

const (
	header = "--- a/sub/p.go\n+++ b/sub/p.go\n"
	steps  = `package p

func f() {
	lock() // first
	// why
	step()
	get("http://a")
}

func g() {
	step()
}
`
)

// parsed parses hunks, and returns them with a module that has the given text in sub/p.go.
func parsed(t *testing.T, hunks, text string) (p *patch.Patch, root string) {
	t.Helper()
	root = t.TempDir()
	require.NoError(t, os.Mkdir(filepath.Join(root, "sub"), 0o755))
	require.NoError(t, os.WriteFile(filepath.Join(root, "sub", "p.go"), []byte(text), 0o644))
	p, err := patch.Parse(strings.NewReader("Name: n\n\n" + header + hunks))
	require.NoError(t, err)
	return p, root
}

func TestTrim(t *testing.T) {
	for name, c := range map[string]struct{ hunks, want string }{
		"unique lines need no context": {
			"@@ -9,3 +9,3 @@\n \n-func g() {\n+func h() {\n \tstep()\n",
			"@@ -10,1 +10,1 @@\n-func g() {\n+func h() {\n"},
		"code is preferred to comments": {
			"@@ -6 +5,0 @@\n-\tstep()\n",
			"@@ -6,2 +6,1 @@\n-\tstep()\n \tget(\"http://a\")\n"},
		"an insertion needs context": {
			"@@ -10,0 +11 @@\n+\tlock()\n",
			"@@ -10,1 +10,2 @@\n func g() {\n+\tlock()\n"},
		"changes that need the same context share a hunk": {
			"@@ -9,0 +10 @@\n+// g\n@@ -11 +11,0 @@\n-\tstep()\n",
			"@@ -10,2 +10,2 @@\n+// g\n func g() {\n-\tstep()\n"},
	} {
		p, root := parsed(t, c.hunks, steps)
		require.Error(t, p.CheckTrimmed(root), name)
		got, err := p.Trim(root)
		require.NoError(t, err, name)
		require.Equal(t, "Name: n\n\n"+header+c.want, got, name)

		for _, text := range []string{
			steps,
			"// moved\n" + steps,
			strings.Replace(steps, "// why", "other()", 1),
		} {
			p, root = parsed(t, c.want, text)
			require.NoError(t, p.CheckTrimmed(root), name)
		}
	}
}

func TestSpareContextOnOneSideIsAccepted(t *testing.T) {
	p, root := parsed(t, "@@ -10,2 +10,1 @@\n func g() {\n-\tstep()\n",
		strings.Replace(steps, "step()", "other()", 1))
	require.NoError(t, p.CheckTrimmed(root))
}

func TestCommentsNeedNotMatch(t *testing.T) {
	const hunk = header + "@@ -4,4 +4,3 @@\n \tlock() // first\n-\t// why\n-\tstep()\n" +
		"+\tskip()\n \tget(\"http://a\")\n"
	text := strings.NewReplacer("first", "1st", "// why", "/* for\n\tthis */").Replace(steps)
	got, err := apply(t, hunk, text)
	require.NoError(t, err)
	require.Equal(t, strings.Replace(text, "step()", "skip()", 1), got)

	_, err = apply(t, hunk, text+text)
	require.ErrorContains(t, err, "occur 2 times")
	_, err = apply(t, hunk, strings.Replace(text, "//a", "//b", 1))
	require.ErrorContains(t, err, "lacks the lines", "a string is no comment")
	_, err = apply(t, header+"@@ -1,2 +1 @@\n-//go:build a\n package p\n", "//go:build b\n"+steps)
	require.ErrorContains(t, err, "lacks the lines", "a directive is no comment")
}
