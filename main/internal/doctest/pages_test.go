package doctest

import (
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/text"
)

var repository = os.DirFS("../../..")

const performance = "main/docs/reference/performance.md"

// files returns the contents of the files whose names have the suffix, by path.
func files(t *testing.T, tree fs.FS, suffix string) map[string][]byte {
	t.Helper()
	found := map[string][]byte{}
	require.NoError(t, fs.WalkDir(tree, ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
		case d.IsDir() && name != "." && strings.HasPrefix(d.Name(), "."):
			return fs.SkipDir
		case !d.IsDir() && strings.HasSuffix(name, suffix):
			found[name], err = fs.ReadFile(tree, name)
		}
		return err
	}))
	require.NotEmpty(t, found)
	return found
}

var (
	notInAnchor = regexp.MustCompile(`[^\pL\pN _-]`)
	anchorTag   = regexp.MustCompile(`^<a id="(.+)">$`)
)

// outline returns the targets of a page's links and images, and its anchors: those that GitHub
// gives to its headings, and those that it declares in HTML.
func outline(source []byte) (links, anchors []string) {
	seen := map[string]int{}
	var visit func(ast.Node)
	visit = func(n ast.Node) {
		switch n := n.(type) {
		case *ast.Link:
			links = append(links, string(n.Destination))
		case *ast.Image:
			links = append(links, string(n.Destination))
		case *ast.RawHTML:
			if tag := anchorTag.FindSubmatch(n.Segments.Value(source)); tag != nil {
				anchors = append(anchors, string(tag[1]))
			}
		case *ast.Heading:
			title := strings.ToLower(string(n.Lines().Value(source)))
			anchor := strings.ReplaceAll(notInAnchor.ReplaceAllString(title, ""), " ", "-")
			if seen[anchor]++; seen[anchor] > 1 {
				anchor = fmt.Sprintf("%s-%d", anchor, seen[anchor]-1)
			}
			anchors = append(anchors, anchor)
		}
		for child := n.FirstChild(); child != nil; child = child.NextSibling() {
			visit(child)
		}
	}
	visit(goldmark.DefaultParser().Parse(text.NewReader(source)))
	return links, anchors
}

// brokenLinks returns the relative links whose file or heading does not exist.
func brokenLinks(t *testing.T, tree fs.FS) (broken []string) {
	t.Helper()
	links, anchors := map[string][]string{}, map[string][]string{}
	for page, source := range files(t, tree, ".md") {
		links[page], anchors[page] = outline(source)
	}
	for page := range links {
		for _, link := range links[page] {
			u, err := url.Parse(link)
			require.NoError(t, err, page)
			if u.IsAbs() {
				continue
			}
			target := page
			if u.Path != "" {
				target = path.Join(path.Dir(page), u.Path)
			}
			_, err = fs.Stat(tree, target)
			if err != nil || u.Fragment != "" && !slices.Contains(anchors[target], u.Fragment) {
				broken = append(broken, page+": "+link)
			}
		}
	}
	return broken
}

func TestLinksResolve(t *testing.T) {
	require.Empty(t, brokenLinks(t, repository))
}

func TestBrokenLinksAreFound(t *testing.T) {
	require.ElementsMatch(t,
		[]string{"a.md: #b", "a.md: d/b.md#code", "d/b.md: a.md", "d/b.md: p"},
		brokenLinks(t, fstest.MapFS{
			"a.md": {Data: []byte("# It's `a`\n[1](#its-a) [2](#b) [two\nlines](d/b.md#code) " +
				"[3](d/b.md#b-1) [4](d) `f[T](x)` [5](https://example.com/x)")},
			"d/b.md": {Data: []byte("# B\n# B\n```\n# code\n```\n[1](../a.md) [2](a.md) ![3](p)")},
		}))
}

func TestHeadlineFiguresAreFromThePerformancePage(t *testing.T) {
	pages := files(t, repository, ".md")
	_, section, _ := strings.Cut(string(pages["README.md"]), "## Headline figures")
	section, _, _ = strings.Cut(section, "\n## ")
	figures := regexp.MustCompile(`\*\*([^*]+)\*\*`).FindAllStringSubmatch(section, -1)
	require.NotEmpty(t, figures)
	for _, m := range figures {
		whole := regexp.MustCompile(" " + regexp.QuoteMeta(m[1]) + "[,;]? ")
		require.True(t, whole.Match(pages[performance]), "%s lacks %q", performance, m[1])
	}
}

// A script finds only the first element with an id, so a second one would be a dead control.
func TestWebPagesHaveEachIDOnce(t *testing.T) {
	for name, page := range files(t, repository, ".html") {
		seen := map[string]bool{}
		for _, id := range regexp.MustCompile(`\sid="[^"]+"`).FindAllString(string(page), -1) {
			require.False(t, seen[id], "%s has%s twice", name, id)
			seen[id] = true
		}
	}
}

func TestReadmeQuotesTheCounter(t *testing.T) {
	readme, err := fs.ReadFile(repository, "README.md")
	require.NoError(t, err)
	source, err := fs.ReadFile(repository, "main/examples/counter/counter.go")
	require.NoError(t, err)
	blocks := regexp.MustCompile("(?s)```go\n(.*?)```").FindAllSubmatch(readme, 2)
	require.Len(t, blocks, 2)
	// Nothing but the imports and a comment may be left out, so that the quotes compile.
	_, code, _ := strings.Cut(string(source), "\ntype ")
	require.Equal(t, "type "+code, string(blocks[0][1])+"\n"+string(blocks[1][1]))
}

func TestReadmeQuotesTheCountersTest(t *testing.T) {
	readme, err := fs.ReadFile(repository, "README.md")
	require.NoError(t, err)
	source, err := fs.ReadFile(repository, "main/examples/counter/machine_test.go")
	require.NoError(t, err)
	_, test, found := strings.Cut(string(source), ")\n\n")
	require.True(t, found)
	require.Contains(t, string(readme), "```go\n"+test+"```")
}
