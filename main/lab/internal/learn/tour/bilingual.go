package tour

import (
	"html/template"
	"regexp"

	"github.com/yuin/goldmark/ast"

	"6.824/main/lab/internal/lang/translation"
)

// addBlock appends an English Markdown block and its Chinese translation to the page. source is
// the text from which block was parsed. If chinese equals the block's text, as for code and
// simulator runs, both languages share one element, which keeps its state when the reader switches
// the language.
//
// A level-1 heading also becomes the page's title, and a level-2 heading is added to the table of
// contents.
func (p *page) addBlock(block translation.Block, source []byte, chinese string) error {
	heading, isHeading := block.Node.(*ast.Heading)
	var id string
	if isHeading {
		id = p.uniqueID(blockText(heading, source))
		heading.SetAttributeString("id", id)
	}

	markup, err := p.renderBlocks(source, block)
	if err != nil {
		return err
	}
	if chinese != block.Text {
		chineseSource := []byte(chinese)
		chineseMarkup, err := p.renderBlocks(chineseSource, translation.Split(chineseSource)...)
		if err != nil {
			return err
		}
		markup = mergeLanguages(markup, chineseMarkup)
	}
	p.Body += template.HTML(markup) // safe: the Markdown comes from this repository

	switch {
	case isHeading && heading.Level == 1:
		p.Title = blockText(heading, source)
	case isHeading && heading.Level == 2:
		title, _ := parseTitleElement(markup)
		p.Chapters = append(p.Chapters, chapter{ID: id, Text: template.HTML(title.content)})
	}
	return nil
}

// mergeLanguages combines the HTML of a block in both languages. A [titleElement] appears once and
// contains both texts. Any other block appears once per language.
func mergeLanguages(english, chinese string) string {
	englishTitle, englishOK := parseTitleElement(english)
	chineseTitle, chineseOK := parseTitleElement(chinese)
	if !englishOK || !chineseOK {
		return bilingualElements("div", english, chinese) + "\n"
	}
	content := bilingualElements("span", englishTitle.content, chineseTitle.content)
	return englishTitle.startTag + content + englishTitle.endTag
}

// bilingualElements returns one element per language. The page shows only the element of the
// selected language.
func bilingualElements(tag, english, chinese string) string {
	return "<" + tag + ` data-only="en">` + english + "</" + tag + ">" +
		"<" + tag + ` data-only="zh" hidden>` + chinese + "</" + tag + ">"
}

// A titleElement is a heading, or the summary of a <details> element. It cannot be duplicated for
// each language: a heading has a unique id, and a <details> element has only one summary.
type titleElement struct {
	startTag, content, endTag string
}

// titlePattern matches `<h2 id="x">Title</h2>` and `<details><summary>Title</summary>`.
var titlePattern = regexp.MustCompile(
	`(?s)^(<h\d[^>]*>|<details>\s*<summary>)(.*)(</h\d>\s*|</summary>\s*)$`)

// parseTitleElement splits markup into tags and content, and reports whether it is a title.
func parseTitleElement(markup string) (titleElement, bool) {
	match := titlePattern.FindStringSubmatch(markup)
	if match == nil {
		return titleElement{}, false
	}
	return titleElement{startTag: match[1], content: match[2], endTag: match[3]}, true
}
