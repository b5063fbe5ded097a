package tour

import (
	"cmp"
	"encoding/json"
	"flag"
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

// A breakIt is the block of commands below a "Break it".
type breakIt struct{ patch, setting, lab, test string }

var breakItCommands = regexp.MustCompile(`^git apply (\S+)\n` +
	`(LAB_TIER=full )?go test \./(\w+) -run '\^(Test\w+)\$'\ngit apply -R (\S+)\n`)

// breakIts returns those of all tours. Each must have the patch and the test of its paragraph.
func breakIts(t *testing.T) (all []breakIt) {
	tours, err := filepath.Glob(filepath.Join(repository, "*", File))
	require.NoError(t, err)
	for _, tour := range tours {
		lab := filepath.Base(filepath.Dir(tour))
		text := strings.ReplaceAll(readText(t, tour), "\r\n", "\n")
		for _, rest := range strings.Split(text, "**Break it:**")[1:] {
			paragraph, rest, _ := strings.Cut(rest, "\n\n")
			commands := breakItCommands.FindStringSubmatch(strings.TrimPrefix(rest, "```text\n"))
			require.NotNil(t, commands, "%s has no commands for%s", tour, paragraph)
			b := breakIt{commands[1], strings.TrimSpace(commands[2]), commands[3], commands[4]}
			require.Equal(t, lab, b.lab)
			require.Equal(t, b.patch, commands[5], "the patch that is undone")
			require.Equal(t, path.Join(lab, mutantLink.FindStringSubmatch(paragraph)[1]), b.patch)
			require.Contains(t, paragraph, "`"+b.test+"`")
			all = append(all, b)
		}
	}
	require.NotEmpty(t, all)
	return all
}

// A tour tells its reader to apply its patches with git, which is stricter than lab mutants.
func TestGitAppliesAndUndoesThePatches(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip(err)
	}
	for _, b := range breakIts(t) {
		t.Run(b.patch, func(t *testing.T) { applyAndUndo(t, b.patch) })
	}
}

var runBreakIts = flag.Bool("break", false, `run the test of each "Break it" on its patch`)

// The command has only the seeds of its tier, whereas lab mutants tries all of them.
func TestBreakItCommandsFail(t *testing.T) {
	if !*runBreakIts {
		t.Skip("it builds a lab for each patch: add -break")
	}
	for _, b := range breakIts(t) {
		t.Run(b.patch, func(t *testing.T) {
			mutant := loadMutant(t, filepath.Join(repository, b.patch))
			overlay, err := mutant.Patch.Overlay(repository, t.TempDir())
			require.NoError(t, err)
			test := exec.Command("go", "test", "-overlay", overlay, "./"+b.lab,
				"-run", "^"+b.test+"$")
			test.Dir = repository
			test.Env = append(os.Environ(), cmp.Or(b.setting, "LAB_TIER=quick"))
			out, err := test.CombinedOutput()
			require.Error(t, err, "%s", out)
			require.Contains(t, string(out), "--- FAIL: "+b.test+" ")
		})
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
