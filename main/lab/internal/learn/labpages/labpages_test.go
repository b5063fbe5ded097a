package labpages

import (
	"html"
	"net/url"
	"path"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/learn/frontpage"
	"6.824/main/lab/internal/learn/site"
	"6.824/main/lab/internal/learn/skeleton"
)

var (
	href   = regexp.MustCompile(`<a href="([^"]*)"`)
	anchor = regexp.MustCompile(`<h\d id="([^"]*)"`)
)

func TestLinksLeadToPagesOfTheSite(t *testing.T) {
	for _, tours := range []bool{false, true} {
		pages, err := RenderAll("../../../../..", tours, words.Chinese)
		require.NoError(t, err)
		for name, page := range pages {
			ids := map[string]bool{}
			for _, m := range anchor.FindAllSubmatch(page, -1) {
				assert.False(t, ids[string(m[1])], "%s has the id %s twice", name, m[1])
				ids[string(m[1])] = true
			}
			for _, m := range href.FindAllSubmatch(page, -1) {
				to, err := url.Parse(html.UnescapeString(string(m[1])))
				require.NoError(t, err)
				file := path.Join("labs", to.Path)
				_, recorded := frontpage.SimulationPages()[file]
				assert.True(t, to.Scheme == "https" || to.Path == "" && ids[to.Fragment] ||
					pages[file] != nil || file == "index.html" || file == site.PagePath ||
					tours && recorded, "%s links to %s", name, to)
			}
		}
		dir := t.TempDir()
		require.NoError(t, site.Files(pages).Write(dir))
		require.NoError(t, CheckDir(dir), "a site may replace an earlier one")
		for _, lab := range skeleton.Labs() {
			assert.Regexp(t, `(?s)href="`+lab+`.html".*href="`+lab+`.html"`,
				string(pages["labs/index.html"]), "both languages must list it")
		}
	}
}

func TestOwnPagesAreNotOverwritten(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, CheckDir(dir))
	require.NoError(t, site.Files{"labs/lab1.html": []byte("mine")}.Write(dir))
	require.NoError(t, CheckDir(dir), "no page has that name")
	require.NoError(t, site.Files{"labs/raft.html": []byte("mine")}.Write(dir))
	require.ErrorContains(t, CheckDir(dir), `"labs/raft.html" that lab site did not write`)
}
