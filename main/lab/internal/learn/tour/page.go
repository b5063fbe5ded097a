package tour

import (
	"bytes"
	"embed"
	"errors"
	"fmt"
	"html/template"
	"strings"

	"github.com/yuin/goldmark/ast"

	"6.824/labrpc/labtest/view"
	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/lang/translation"
)

//go:embed page
var files embed.FS

var texts = words.MustLoad(files, "page/*.words")

var pageTemplate = template.Must(template.ParseFS(files, "page/page.html"))

// A page is an HTML page under construction. The template page/page.html reads its exported
// fields.
type page struct {
	Lang           words.Language // the language that is shown initially
	HasTranslation bool
	Title          string
	Chapters       []chapter
	Body           template.HTML
	Sources        []sourceFile // the files that the text links to
	Style          template.CSS
	Script         template.JS

	// FrameAssets maps placeholders to the CSS and JavaScript of the trace viewer. Each simulator
	// run is shown in its own iframe. To store the assets only once, the iframes contain
	// placeholders, which the page's script replaces.
	FrameAssets map[string]string

	tour        *Tour          // nil for a page made by [TextPage]
	pendingRuns []*Run         // the runs that are not rendered yet
	idCounts    map[string]int // number of headings with each id, to make ids unique
}

// A chapter is an entry in the table of contents.
type chapter struct {
	ID   string
	Text template.HTML
}

// Page renders the tour as one self-contained HTML file, with interactive diagrams of the runs and
// copies of the linked source files. [Tour.RecordRuns] must be called first to record the runs.
func (t *Tour) Page() ([]byte, error) {
	page := newPage(t.Lang)
	page.tour = t
	page.pendingRuns = t.Runs
	page.HasTranslation = len(t.translations) > 0
	page.FrameAssets = map[string]string{
		view.StyleHere:   view.Style(),
		view.ProgramHere: view.Program(),
	}

	source := t.Markdown()
	var errs []error
	for _, block := range translation.Split(source) {
		// TOUR.md shows the command that generates this page. Omit that command, and the preceding
		// block, which introduces it.
		next := block.Node.NextSibling()
		if t.isPageCommand(block.Node, source) || t.isPageCommand(next, source) {
			continue
		}
		errs = append(errs, page.addBlock(block, source, t.translations.Translate(block.Text)))
	}
	if err := errors.Join(errs...); err != nil {
		return nil, fmt.Errorf("%s/%s: %w", t.Dir, File, err)
	}
	return page.executeTemplate()
}

// isPageCommand reports whether node is the code block that shows how to generate the tour's page.
func (t *Tour) isPageCommand(node ast.Node, source []byte) bool {
	code, ok := node.(*ast.FencedCodeBlock)
	return ok && strings.HasPrefix(blockText(code, source), "go run ./main/lab tour "+t.Lab+" -o ")
}

// TextPage renders plain Markdown in the style of a tour. The text must have no runs, and its
// links are left unchanged. Each element of english is one block, and chinese[i] translates
// english[i].
func TextPage(english, chinese []string, lang words.Language) ([]byte, error) {
	if len(english) != len(chinese) {
		return nil, errors.New("the translation has other blocks than the text")
	}

	page := newPage(lang)
	page.HasTranslation = true
	for i, text := range english {
		source := []byte(text + "\n")
		blocks := translation.Split(source)
		if len(blocks) != 1 {
			return nil, fmt.Errorf("%q is not one block", text)
		}
		if err := page.addBlock(blocks[0], source, chinese[i]+"\n"); err != nil {
			return nil, err
		}
	}
	return page.executeTemplate()
}

func newPage(lang words.Language) *page {
	return &page{
		Lang:     lang,
		Style:    template.CSS(readAsset("page.css")),
		Script:   template.JS(words.Program() + texts.Script() + readAsset("page.js")),
		idCounts: map[string]int{},
	}
}

// executeTemplate returns the finished HTML document.
func (p *page) executeTemplate() ([]byte, error) {
	var out bytes.Buffer
	err := pageTemplate.Execute(&out, p)
	return out.Bytes(), err
}

// readAsset returns the contents of an embedded file in the directory page.
func readAsset(name string) string {
	b, err := files.ReadFile("page/" + name)
	if err != nil {
		panic(err) // the file is embedded
	}
	return string(b)
}
