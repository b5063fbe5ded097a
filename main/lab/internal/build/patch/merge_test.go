package patch_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/build/patch"
)

const program = `package main

import (
	"fmt"
	"runtime"
)

const three = 3

func here() { _, _, line, _ := runtime.Caller(1); fmt.Print(line, " ") }

func two() int {
	return 2
}

func count() {
	fmt.Print(1, two(), three)
}

func main() { here(); count(); here() }
`

// TestMerge builds three patches at once and runs the program with each.
func TestMerge(t *testing.T) {
	root, scratch := t.TempDir(), t.TempDir()
	write := func(name, text string) {
		require.NoError(t, os.WriteFile(filepath.Join(root, name), []byte(text), 0o644))
	}
	write("go.mod", "module p\n")
	write("main.go", program)
	var patches []*patch.Patch
	for _, diff := range []string{
		"@@ -13 +13 @@\n-	return 2\n+	return 22\n",
		"@@ -8 +8 @@\n-const three = 3\n+const three = 33\n",
		"@@ -5 +5,2 @@\n 	\"runtime\"\n+	\"os\"\n@@ -17 +18,2 @@\n" +
			"-	fmt.Print(1, two(), three)\n+	here()\n+	fmt.Fprint(os.Stdout, two())\n",
	} {
		p, err := patch.Parse(strings.NewReader("--- a/main.go\n+++ b/main.go\n" + diff))
		require.NoError(t, err)
		patches = append(patches, p)
	}
	overlay, merged, err := patch.Merge(root, scratch, patches)
	require.NoError(t, err)
	require.Equal(t, []bool{true, false, true}, merged, "the second changes a constant")

	binary := filepath.Join(scratch, "p")
	build := exec.Command("go", "build", "-ldflags=-w", "-overlay", overlay, "-o", binary)
	build.Dir = root
	out, err := build.CombinedOutput()
	require.NoError(t, err, "%s", out)
	for chosen, want := range map[string]string{
		"":  "20 1 2 320 ",
		"1": "20 1 22 320 ",
		"3": "20 18 220 ", // its own lines
	} {
		cmd := exec.Command(binary)
		cmd.Env = append(os.Environ(), patch.SelectorEnvVar+"="+chosen)
		out, err := cmd.Output()
		require.NoError(t, err)
		require.Equal(t, want, string(out), "patch %q", chosen)
	}
}
