package doctest

import (
	"go/doc"
	"go/parser"
	"go/token"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// firstSentence returns the first sentence of the documentation of the package in dir.
func firstSentence(t *testing.T, dir string) string {
	t.Helper()
	names, err := fs.Glob(repository, dir+"/*.go")
	require.NoError(t, err)
	for _, name := range names {
		source, err := fs.ReadFile(repository, name)
		require.NoError(t, err)
		file, err := parser.ParseFile(token.NewFileSet(), name, source,
			parser.PackageClauseOnly|parser.ParseComments)
		require.NoError(t, err)
		if file.Doc != nil && !strings.HasSuffix(name, "_test.go") {
			return new(doc.Package).Synopsis(file.Doc.Text())
		}
	}
	return ""
}

func TestPublicPackagesAreOnThePageOrSayWhomTheyAreFor(t *testing.T) {
	const name = "main/docs/reference/packages.md"
	page, err := fs.ReadFile(repository, name)
	require.NoError(t, err)
	var linked, phrases []string
	links, _ := outline(page)
	for _, link := range links {
		linked = append(linked, path.Join(path.Dir(name), link))
	}
	for _, m := range regexp.MustCompile(`(?m)^\| "(.+?)" \|`).FindAllSubmatch(page, -1) {
		phrases = append(phrases, string(m[1]))
	}

	api, err := fs.ReadFile(repository, "main/verify/compat/api.txt")
	require.NoError(t, err)
	public := regexp.MustCompile(`(?m)^package (\S+)`).FindAllSubmatch(api, -1)
	require.NotEmpty(t, public)
	for _, m := range public {
		dir, inRoot := strings.CutPrefix(string(m[1]), "6.824/")
		if !inRoot {
			dir = "main/" + dir // module 6.5840
		}
		if slices.Contains(linked, dir) {
			continue
		}
		sentence := firstSentence(t, dir)
		says := func(phrase string) bool { return strings.Contains(sentence, phrase) }
		assert.True(t, slices.ContainsFunc(phrases, says),
			"%s is not in %s, so its first sentence needs one of %q: %q",
			dir, name, phrases, sentence)
	}
}
