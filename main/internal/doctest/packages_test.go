package doctest

import (
	"go/parser"
	"go/token"
	"io/fs"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// importable returns the first paragraph of the documentation of each package that another module
// can import, on one line and by the package's folder.
func importable(t *testing.T) map[string]string {
	paragraphs := map[string]string{}
	for name, source := range files(t, repository, ".go") {
		dir := path.Dir(name)
		isHidden := slices.ContainsFunc(strings.Split(dir, "/"), func(part string) bool {
			return part == "internal" || part == "testdata"
		})
		if isHidden || strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, source,
			parser.PackageClauseOnly|parser.ParseComments)
		require.NoError(t, err)
		if file.Name.Name != "main" {
			first, _, _ := strings.Cut(file.Doc.Text(), "\n\n")
			paragraphs[dir] += strings.Join(strings.Fields(first), " ")
		}
	}
	require.NotEmpty(t, paragraphs)
	return paragraphs
}

func TestEachPackageIsListedOrSaysThatItIsNotStable(t *testing.T) {
	const name, warning = "main/docs/reference/packages.md", "not a stable API"
	page, err := fs.ReadFile(repository, name)
	require.NoError(t, err)
	listed := map[string]bool{}
	links, _ := outline(page)
	for _, link := range links {
		listed[path.Join(path.Dir(name), link)] = true
	}

	for dir, paragraph := range importable(t) {
		if listed[dir] {
			assert.NotContains(t, paragraph, warning, "%s is in %s", dir, name)
		} else {
			assert.Contains(t, paragraph, warning, "%s is not in %s", dir, name)
		}
	}
}
