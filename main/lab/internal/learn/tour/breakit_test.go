package tour

import (
	"encoding/json"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"6.824/main/lab/internal/mutants"
)

var (
	mutantLink = regexp.MustCompile(`\]\(([^)]+\.patch)\)`)
	testName   = regexp.MustCompile("`(Test\\w+)`")
)

// A paragraph that links to a mutant says which test fails if the excerpt above it is broken. So
// the mutant must change the quoted lines, and name the paragraph's tests as its killers.
func TestMutantsBreakTheExcerpts(t *testing.T) {
	claims := 0
	for page, text := range pagesWithExcerpts(t) {
		blocks, err := parseBlocks([]byte(text))
		require.NoError(t, err, page)
		var above excerpt
		for _, b := range blocks {
			if e, ok := excerptOf(page, b); ok {
				above = e
			}
			if b.kind != proseBlock || above.file == "" {
				continue
			}
			for _, link := range mutantLink.FindAllStringSubmatch(b.text, -1) {
				claims++
				m := loadMutant(t, filepath.Join(filepath.Dir(page), link[1]))
				tests := testName.FindAllStringSubmatch(b.text, -1)
				require.NotEmpty(t, tests, "%s:%d names no test", page, b.line)
				for _, test := range tests {
					require.Contains(t, m.KilledBy, test[1], "%s:%d: %s", page, b.line, m.Name)
				}
				require.True(t, changes(t, m, above), "%s:%d: %s leaves the excerpt of %s alone",
					page, b.line, m.Name, above.name)
			}
		}
	}
	require.NotZero(t, claims)
}

// A tour tells its reader to apply its patches with git, which is stricter than lab mutants.
func TestGitAppliesAndUndoesThePatches(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip(err)
	}
	tours, err := filepath.Glob(filepath.Join(repository, "*", File))
	require.NoError(t, err)
	require.NotEmpty(t, tours)
	for _, tour := range tours {
		text := readText(t, tour)
		lab := filepath.Base(filepath.Dir(tour))
		for i, link := range mutantLink.FindAllStringSubmatch(text, -1) {
			patch := path.Join(lab, link[1])
			if i == 0 {
				require.Contains(t, text, "\ngit apply "+patch+"\ngit apply -R "+patch+"\n")
			}
			t.Run(patch, func(t *testing.T) { applyAndUndo(t, patch) })
		}
	}
}

// applyAndUndo runs git apply and git apply -R on a copy of the files that a patch changes. The
// first must give the code that lab mutants tests, and the second the original.
func applyAndUndo(t *testing.T, patch string) {
	root, err := filepath.Abs(repository)
	require.NoError(t, err)
	patch = filepath.Join(root, patch)
	dir := t.TempDir()
	before, after := map[string]string{}, map[string]string{}
	for original, patched := range patchedFiles(t, loadMutant(t, patch)) {
		file := filepath.Join(dir, strings.TrimPrefix(original, root))
		before[file], after[file] = readText(t, original), readText(t, patched)
		require.NoError(t, os.MkdirAll(filepath.Dir(file), 0o755))
		require.NoError(t, os.WriteFile(file, []byte(before[file]), 0o644))
	}

	requireGitGives := func(want map[string]string, args ...string) {
		git := exec.Command("git", append([]string{"-c", "core.autocrlf=false"}, args...)...)
		git.Dir = dir
		out, err := git.CombinedOutput()
		require.NoError(t, err, "%sgit needs each hunk to match exactly, with its comments, "+
			"and to end in a line of context", out)
		for file, text := range want {
			require.Equal(t, text, readText(t, file), "git %v: a hunk needs more context", args)
		}
	}
	requireGitGives(after, "apply", patch)
	requireGitGives(before, "apply", "-R", patch)
}

func readText(t *testing.T, file string) string {
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	return string(text)
}

// patchedFiles maps the absolute path of each file that a mutant changes to a patched copy.
func patchedFiles(t *testing.T, m *mutants.Mutant) map[string]string {
	file, err := m.Patch.Overlay(repository, t.TempDir())
	require.NoError(t, err, m.Name)
	var overlay struct{ Replace map[string]string }
	require.NoError(t, json.Unmarshal([]byte(readText(t, file)), &overlay))
	return overlay.Replace
}

func loadMutant(t *testing.T, file string) *mutants.Mutant {
	all, err := mutants.Load(filepath.Dir(file))
	require.NoError(t, err)
	i := mutants.Index(all, filepath.Base(file))
	require.GreaterOrEqual(t, i, 0, "%s does not exist", file)
	return all[i]
}

// changes reports whether a mutant changes the lines that an excerpt shows.
func changes(t *testing.T, m *mutants.Mutant, e excerpt) bool {
	before, err := e.quote()
	require.NoError(t, err)
	original, err := filepath.Abs(e.file)
	require.NoError(t, err)
	if e.file = patchedFiles(t, m)[original]; e.file == "" {
		return false
	}
	after, _ := e.quote() // which fails if the mutant changes a line that marks a part
	return after != before
}
