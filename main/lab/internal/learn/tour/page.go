package tour

import (
	"bytes"
	"embed"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"html/template"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/yuin/goldmark/ast"
	extast "github.com/yuin/goldmark/extension/ast"

	"6.824/labrpc/labtest/view"
	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/lang/translation"
)

//go:embed page
var files embed.FS

var texts = words.MustLoad(files, "page/*.words")

var pageTemplate = template.Must(template.ParseFS(files, "page/page.html"))

// page is what the template needs.
type page struct {
	Lang       words.Language
	Translated bool
	Title      string
	Chapters   []chapter
	Body       template.HTML
	Sources    []source
	Shared     map[string]string // what all frames share, by the text in its place
	Style      template.CSS
	Script     template.JS

	tour    *Tour           // nil for a text without runs
	text    []byte          // its Markdown
	runs    []*Run          // not rendered yet
	anchors map[string]int  // how many headings have asked for each id
	out     strings.Builder // the block that is being rendered
	err     error
}

// chapter is a heading in the table of contents.
type chapter struct {
	ID   string
	Text template.HTML
}

// Page returns the tour as one HTML file with the diagrams of its runs and the source files that
// it links to. [Tour.Play] comes first.
func (t *Tour) Page() ([]byte, error) {
	p := newPage(t.Lang)
	p.tour, p.text, p.runs, p.Translated = t, t.Markdown(), t.Runs, len(t.translated) > 0
	p.Shared = map[string]string{view.StyleHere: view.Style(), view.ProgramHere: view.Program()}
	for _, b := range translation.Split(p.text) {
		// not the command and the line above it
		if !p.makesPage(b.Node) && !p.makesPage(b.Node.NextSibling()) {
			p.bilingual(b, t.translated.Of(b.Text))
		}
	}
	if p.err != nil {
		return nil, fmt.Errorf("%s/%s: %w", t.Dir, File, p.err)
	}
	return p.whole()
}

// TextPage returns a page like a tour's for a text without runs, whose links stay as they are.
// Each element of english is one block of Markdown, and chinese has their translations.
func TextPage(english, chinese []string, lang words.Language) ([]byte, error) {
	if len(english) != len(chinese) {
		return nil, errors.New("the translation has other blocks than the text")
	}
	p := newPage(lang)
	p.Translated = true
	for i, text := range english {
		p.text = []byte(text + "\n")
		blocks := translation.Split(p.text)
		if len(blocks) != 1 {
			return nil, fmt.Errorf("%q is not one block", text)
		}
		p.bilingual(blocks[0], chinese[i]+"\n")
	}
	if p.err != nil {
		return nil, p.err
	}
	return p.whole()
}

func newPage(lang words.Language) *page {
	return &page{Lang: lang, anchors: map[string]int{}, Style: template.CSS(asset("page.css")),
		Script: template.JS(words.Program() + texts.Script() + asset("page.js"))}
}

// whole returns the page around its body.
func (p *page) whole() ([]byte, error) {
	var b bytes.Buffer
	err := pageTemplate.Execute(&b, p)
	return b.Bytes(), err
}

// makesPage reports whether a block is the command that makes this page, which its readers have.
func (p *page) makesPage(n ast.Node) bool {
	return p.begins(n, ast.KindFencedCodeBlock, "go run ./main/lab tour "+p.tour.Lab+" -o ")
}

// begins reports whether n is a block of a kind whose content has a prefix.
func (p *page) begins(n ast.Node, kind ast.NodeKind, prefix string) bool {
	return n != nil && n.Kind() == kind && strings.HasPrefix(p.content(n), prefix)
}

func (p *page) content(block ast.Node) string { return string(block.Lines().Value(p.text)) }

func asset(name string) string {
	b, err := files.ReadFile("page/" + name)
	if err != nil {
		panic(err) // the file is embedded
	}
	return string(b)
}

func (p *page) printf(format string, args ...any) { fmt.Fprintf(&p.out, format, args...) }

// render renders a top-level block.
func (p *page) render(n ast.Node) {
	if p.tour != nil {
		p.relink(n)
	}
	switch n := n.(type) {
	case *ast.HTMLBlock:
		if isComment(n) {
			return
		}
	case *ast.FencedCodeBlock:
		if p.begins(n.PreviousSibling(), ast.KindHTMLBlock, recipeBegins) {
			p.run(p.runs[0], p.content(n))
			p.runs = p.runs[1:]
		} else if string(n.Language(p.text)) == "go" {
			p.printf("<pre class=code>%s</pre>\n", marked([]byte(p.content(n))))
		} else {
			p.printf("<pre>%s</pre>\n", html.EscapeString(p.content(n)))
		}
		return
	case *ast.Paragraph:
		if n.ChildCount() == 1 && n.FirstChild().Kind() == ast.KindImage {
			p.wide("figure", n.FirstChild())
			return
		}
	case *extast.Table:
		p.wide("div", n)
		return
	}
	p.plain(n)
}

// plain renders a node as CommonMark does.
func (p *page) plain(n ast.Node) {
	p.err = errors.Join(p.err, markdown.Renderer().Render(&p.out, p.text, n))
}

// wide renders a node in an element that scrolls sideways.
func (p *page) wide(tag string, n ast.Node) {
	p.printf("<%s class=wide>", tag)
	p.plain(n)
	p.printf("</%s>\n", tag)
}

// relink points the links and pictures in n into the page. Of other links only the text stays.
func (p *page) relink(n ast.Node) {
	for child := n.FirstChild(); child != nil; {
		next := child.NextSibling()
		p.relink(child)
		child = next
	}
	switch n := n.(type) {
	case *ast.Image:
		n.Destination = []byte(p.picture(string(n.Destination)))
	case *ast.Link:
		n.Destination = []byte(p.href(string(n.Destination)))
		if len(n.Destination) == 0 {
			parent := n.Parent()
			for n.HasChildren() {
				parent.InsertBefore(parent, n, n.FirstChild())
			}
			parent.RemoveChild(parent, n)
		}
	}
}

// run renders the frame of a run, and its story for readers without JavaScript.
func (p *page) run(r *Run, story string) {
	var frame bytes.Buffer
	lanes, err := view.WriteFrame(&frame, r.Trace, r.Part)
	if err != nil {
		p.err = err
		return
	}
	text, err := json.Marshal(frame.String()) // which escapes <
	if err != nil {
		p.err = err
		return
	}
	p.printf(`<figure class=run style="--lanes: %d"><script type="application/json">%s</script>`+
		"\n", lanes, text)
	p.printf(`<details open><summary data-say="tour.as-text">The same run as text</summary>`+
		"<pre>%s</pre></details></figure>\n", html.EscapeString(story))
}

// picture returns an SVG file of the module as a data URL.
func (p *page) picture(target string) string {
	file := filepath.FromSlash(path.Join(p.tour.Dir, target))
	b, err := os.ReadFile(filepath.Join(p.tour.Root, file))
	p.err = errors.Join(p.err, err)
	return "data:image/svg+xml;base64," + base64.StdEncoding.EncodeToString(b)
}

// href returns the place of a linked file in the page, "" for what is not in it: directories,
// other tours, and other sites.
func (p *page) href(target string) string {
	if strings.HasPrefix(target, "#") {
		return target
	}
	file, _, _ := strings.Cut(target, "#")
	if strings.Contains(file, "://") || path.Base(file) == File || path.Ext(file) == "" {
		return ""
	}
	file = path.Join(p.tour.Dir, file)
	i := slices.IndexFunc(p.Sources, func(s source) bool { return s.Path == file })
	if i < 0 {
		s, err := readSource(p.tour.Root, file)
		if err != nil {
			p.err = err
			return ""
		}
		i = len(p.Sources)
		p.Sources = append(p.Sources, s)
	}
	return "#" + p.Sources[i].ID
}
