package tour

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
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
	file, err := m.Patch.Overlay(repository, t.TempDir())
	require.NoError(t, err, m.Name)
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	var overlay struct{ Replace map[string]string }
	require.NoError(t, json.Unmarshal(text, &overlay))
	original, err := filepath.Abs(e.file)
	require.NoError(t, err)
	if e.file = overlay.Replace[original]; e.file == "" {
		return false
	}
	after, _ := e.quote() // which fails if the mutant changes a line that marks a part
	return after != before
}
