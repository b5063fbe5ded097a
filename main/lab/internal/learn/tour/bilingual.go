package tour

import (
	"html/template"
	"regexp"
	"strconv"
	"strings"

	"github.com/yuin/goldmark/ast"

	"6.824/main/lab/internal/lang/translation"
)

// titled matches the blocks of which both languages share one element: a heading, which has an id,
// and the beginning of a folded part.
var titled = regexp.MustCompile(
	`(?s)^(<h\d[^>]*>|<details>\s*<summary>)(.*)(</h\d>\s*|</summary>\s*)$`)

var notWord = regexp.MustCompile(`[^a-z0-9]+`)

// anchor returns the id of a heading.
func anchor(heading string) string {
	return strings.Trim(notWord.ReplaceAllString(strings.ToLower(heading), "-"), "-")
}

// bilingual adds a block to the body, with its translation if that differs. Runs and code are
// there once, so they keep their state when the reader switches.
func (p *page) bilingual(b translation.Block, source string) {
	heading, isHeading := b.Node.(*ast.Heading)
	id := ""
	if isHeading {
		id = anchor(p.content(heading))
		p.anchors[id]++
		if p.anchors[id] > 1 {
			id += "-" + strconv.Itoa(p.anchors[id])
		}
		heading.SetAttributeString("id", id)
	}
	out := p.html(p.text, b)
	if source != b.Text {
		chinese := p.html([]byte(source), translation.Split([]byte(source))...)
		en := titled.FindStringSubmatch(out)
		zh := titled.FindStringSubmatch(chinese)
		if en != nil && zh != nil {
			out = en[1] + either("span", en[2], zh[2]) + en[3]
		} else {
			out = either("div", out, chinese) + "\n"
		}
	}
	p.Body += template.HTML(out) // from our own text, escaped where needed
	switch {
	case isHeading && heading.Level == 1:
		p.Title = p.content(heading)
	case isHeading && heading.Level == 2:
		title := titled.FindStringSubmatch(out)[2]
		p.Chapters = append(p.Chapters, chapter{id, template.HTML(title)})
	}
}

// html renders blocks of a source.
func (p *page) html(source []byte, blocks ...translation.Block) string {
	whole := p.text
	p.text = source
	p.out.Reset()
	for _, b := range blocks {
		p.render(b.Node)
	}
	p.text = whole
	return p.out.String()
}

// either returns two elements, of which the page shows the one in its language.
func either(tag, english, chinese string) string {
	return "<" + tag + ` data-only="en">` + english + "</" + tag + ">" +
		"<" + tag + ` data-only="zh" hidden>` + chinese + "</" + tag + ">"
}
