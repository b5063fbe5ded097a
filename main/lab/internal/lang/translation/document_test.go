package translation

import (
	"io/fs"
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestDocumentsAreTranslated(t *testing.T) {
	tree := os.DirFS(root)
	all := Find(tree, Documents)
	for _, name := range all {
		d, err := Read(tree, name)
		require.NoError(t, err)
		if d.Empty() {
			continue
		}
		file, err := readFile(tree, ChineseName(name))
		if !assert.NoError(t, err, "%s has no translation", name) {
			continue
		}
		if assert.NoError(t, d.Check()) {
			assert.True(t, file == d.TranslationFile(),
				"%s is out of step with the English: go run ./main/lab/translate",
				ChineseName(name))
		}
	}
	eachFile(t, ".txt", func(name, _ string) {
		if strings.HasSuffix(name, "/hints.txt") {
			assert.Contains(t, all, name, "Documents lacks it")
		}
	})
}

const (
	english = "# A `tour`\n\nRead [the code](a.go) and\n[the next tour](b/TOUR.md), " +
		"**now**.\n\n<!-- run\n{}\n-->\n```text\n0.3s leads\n```\n\n- one\n- [two](#a-tour)\n"
	heading   = "# 导览 `tour`"
	paragraph = "**现在**先读\n[下一篇](@2)和[代码](@1)。"
	list      = "- 一\n- [二](@1)"
)

// translate puts texts in place of the passages of a document's sheet.
func translate(t *testing.T, tree fs.FS, name string, texts ...string) (*Document, error) {
	d, err := Read(tree, name)
	require.NoError(t, err)
	sheet := ""
	for i, line := range passageHeader.FindAllString(d.Worksheet(), -1) {
		sheet += line + "\r\n" + texts[i] + "\r\n"
	}
	return d, d.Import(sheet)
}

func TestTranslationFollowsItsSource(t *testing.T) {
	tree := fstest.MapFS{"TOUR.md": {Data: []byte(english)}, "b/TOUR.zh.md": {}}
	d, err := translate(t, tree, "TOUR.md", heading, paragraph, list)
	require.NoError(t, err)
	file := d.TranslationFile()
	for _, want := range []string{"由模型生成", "**现在**先读 [下一篇](b/TOUR.zh.md)和[代码](a.go)。",
		"\n```text\n0.3s leads\n```\n", "[二](#a-tour)"} {
		require.Contains(t, file, want)
	}
	require.NotContains(t, file, "<!-- run")
	saved := "\ufeff" + strings.ReplaceAll(file, "\n", "\r\n")
	tree["TOUR.zh.md"] = &fstest.MapFile{Data: []byte(saved)}

	change := func(old, new string) *Document {
		tree["TOUR.md"].Data = []byte(strings.Replace(english, old, new, 1))
		d, err := Read(tree, "TOUR.md")
		require.NoError(t, err)
		return d
	}
	d = change("and\n", "and ")
	require.NoError(t, d.Check(), "line breaks don't count")
	require.Equal(t, file, d.TranslationFile())
	d = change("0.3s", "0.4s")
	require.NoError(t, d.Check(), "output needs no translator")
	require.Contains(t, d.TranslationFile(), "0.4s leads")
	d = change("Read", "Skip")
	require.ErrorContains(t, d.Check(), "TOUR.md:3: 1 new or changed passages")
	require.Regexp(t, `^@@ \w{8}\nSkip \[the code\]\(@1\)[^#]*\*\*\.\n$`, d.Worksheet())
	require.Contains(t, d.Chinese(), heading+"\n\nSkip [the code](a.go)")
}

func TestOtherStructureIsRefused(t *testing.T) {
	tree := fstest.MapFS{"TOUR.md": {Data: []byte(english)}}
	for want, texts := range map[string][]string{
		`lacks ["Heading 1"], and adds ["Heading 2"]`: {"#" + heading, paragraph, list},
		"lacks [\"`tour`\"]":                          {"# 导览", paragraph, list},
		`lacks ["link to a.go"]`:                      {heading, "**现在**读[下一篇](@2)。", list},
		`lacks ["**bold**`:                            {heading, "**现在。**读[甲](@2)[乙](@1)", list},
		`adds ["Paragraph"]`:                          {heading, paragraph + "\n\n还有。", list},
		`lacks ["ListItem"]`:                          {heading, paragraph, "- [二](@1)"},
	} {
		d, err := translate(t, tree, "TOUR.md", texts...)
		require.ErrorContains(t, err, want)
		require.Len(t, d.untranslatedPassages(), 1, "the others are taken")
		require.ErrorContains(t, d.Import("@@ 01234567\n文"), `no passage "01234567"`)
	}
}

func TestOnlyTheCommentsOfCommandsAreTranslated(t *testing.T) {
	tree := fstest.MapFS{"a.md": {Data: []byte("    make test  # the quick tests\n    make\n")}}
	for _, wrong := range []string{
		"    make lint  # 快速测试\n    make",
		"    make test\n    make  # 快速测试",
		"    make test  # the quick tests\n    make",
	} {
		_, err := translate(t, tree, "a.md", wrong)
		require.ErrorContains(t, err, "the translation of", wrong)
	}

	const chinese = "    make test  # 快速测试\n    make"
	d, err := translate(t, tree, "a.md", chinese)
	require.NoError(t, err)
	tree["a.zh.md"] = &fstest.MapFile{Data: []byte(d.TranslationFile())}
	d, err = Read(tree, "a.md")
	require.NoError(t, err)
	require.Equal(t, chinese+"\n", d.Chinese())
}

func TestHintsAreTranslatedByField(t *testing.T) {
	tree := fstest.MapFS{"hints.txt": {Data: []byte(
		"Check: x\nWhat: Two servers lead in\n  one term.\nRule: One vote.\nFrom: y\n")}}
	_, err := translate(t, tree, "hints.txt", "Two servers lead in one term.", "一票。")
	require.ErrorContains(t, err, "has no Chinese")
	d, err := translate(t, tree, "hints.txt", "两个\n领导者。", "一票。")
	require.NoError(t, err)
	tree["hints.zh.txt"] = &fstest.MapFile{Data: []byte(d.TranslationFile())}
	p, err := Load(tree, "hints.txt")
	require.NoError(t, err)
	require.Equal(t, "两个领导者。", p.Translate("Two servers lead in one term."))
	require.Equal(t, "Something new.", p.Translate("Something new."))
}
