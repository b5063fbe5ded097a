package translation

import (
	"os"
	"path"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// Only the notice in the first line of a Chinese page may lead to an English page that has a
// translation. TestLinksResolve in package doctest checks that the anchors exist.
func TestChinesePagesLinkToChinesePages(t *testing.T) {
	tree := os.DirFS(root)
	links := 0
	for _, name := range Find(tree, Documents) {
		if !isMarkdown(name) {
			continue
		}
		page, err := readFile(tree, ChineseName(name))
		require.NoError(t, err)
		_, belowNotice, _ := strings.Cut(page, "\n")
		_, targets := numberLinks(belowNotice)
		for _, target := range targets {
			file, _, _ := strings.Cut(target, "#")
			if !isMarkdown(file) {
				continue
			}
			links++
			assert.NoFileExists(t, ChineseName(path.Join(root, path.Dir(name), file)),
				"%s links to %s", ChineseName(name), target)
		}
	}
	require.NotZero(t, links)
}

func TestLinksToHeadingsLeadToTheTranslation(t *testing.T) {
	const page = "# It's `a`\n\n[中文](a.zh.md)\n\n## It's a\n\n[b](b.md#x) [c](c.md#y)\n"
	tree := fstest.MapFS{"a.md": {Data: []byte(page)}, "b.zh.md": {}}
	d, err := translate(t, tree, "a.md", "# 甲 `a`", "## 甲", "[乙](@1) [丙](@2)")
	require.NoError(t, err)

	file := d.TranslationFile()
	require.Regexp(t, `<a id="its-a"></a>\n\n.*\n# 甲`, file)
	require.Regexp(t, `<a id="its-a-1"></a>\n\n.*\n## 甲`, file)
	require.Contains(t, file, "[乙](b.zh.md#x) [丙](c.md#y)")
	require.NotContains(t, file, "a.zh.md", "a page does not link to itself")
}
