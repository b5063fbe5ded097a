package tour

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"strings"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	extast "github.com/yuin/goldmark/extension/ast"
	gmhtml "github.com/yuin/goldmark/renderer/html"

	"6.824/labrpc/labtest/view"
	"6.824/main/lab/internal/lang/translation"
)

// markdown converts CommonMark with tables to HTML. Tours are trusted input from this repository,
// so raw HTML in them is passed through.
var markdown = goldmark.New(
	goldmark.WithExtensions(extension.Table),
	goldmark.WithRendererOptions(gmhtml.WithUnsafe()),
)

// renderBlocks converts Markdown blocks, which were parsed from source, to HTML. On a tour's page,
// it also embeds the images and files that the blocks link to.
func (p *page) renderBlocks(source []byte, blocks ...translation.Block) (string, error) {
	var out strings.Builder
	var errs []error
	for _, block := range blocks {
		if p.tour != nil {
			errs = append(errs, p.embedLinks(block.Node))
		}
		errs = append(errs, p.renderNode(&out, block.Node, source))
	}
	return out.String(), errors.Join(errs...)
}

// renderNode writes the HTML for one top-level block. It omits HTML comments, and makes images and
// tables scroll horizontally.
func (p *page) renderNode(out *strings.Builder, node ast.Node, source []byte) error {
	switch node := node.(type) {
	case *ast.HTMLBlock:
		if isComment(node) {
			return nil
		}
	case *ast.FencedCodeBlock:
		return p.renderCode(out, node, source)
	case *ast.Paragraph:
		if node.ChildCount() == 1 && node.FirstChild().Kind() == ast.KindImage {
			return renderScrollable(out, "figure", node.FirstChild(), source)
		}
	case *extast.Table:
		return renderScrollable(out, "div", node, source)
	}
	return markdown.Renderer().Render(out, source, node)
}

// renderCode writes the HTML for a code block. A block that follows a "<!-- run" comment holds the
// timeline of a [Run], and is rendered as that run's diagram.
func (p *page) renderCode(out *strings.Builder, node *ast.FencedCodeBlock, source []byte) error {
	code := blockText(node, source)
	previous, isHTML := node.PreviousSibling().(*ast.HTMLBlock)
	if isHTML && strings.HasPrefix(blockText(previous, source), recipePrefix) {
		run := p.pendingRuns[0]
		p.pendingRuns = p.pendingRuns[1:]
		return renderRun(out, run, code)
	}

	if string(node.Language(source)) == "go" {
		fmt.Fprintf(out, "<pre class=code>%s</pre>\n", highlightGo([]byte(code)))
	} else {
		fmt.Fprintf(out, "<pre>%s</pre>\n", html.EscapeString(code))
	}
	return nil
}

// renderScrollable writes node inside an element that scrolls horizontally.
func renderScrollable(out *strings.Builder, tag string, node ast.Node, source []byte) error {
	fmt.Fprintf(out, "<%s class=wide>", tag)
	if err := markdown.Renderer().Render(out, source, node); err != nil {
		return err
	}
	fmt.Fprintf(out, "</%s>\n", tag)
	return nil
}

// renderRun writes a figure with the interactive diagram of a run, which the page's script loads
// into an iframe. The figure also has the timeline as text, for readers without JavaScript.
func renderRun(out *strings.Builder, run *Run, timeline string) error {
	var frame bytes.Buffer
	numLanes, err := view.WriteFrame(&frame, run.Trace, run.Part) // a lane is one node's timeline
	if err != nil {
		return err
	}
	// Marshal escapes "<", so the frame's HTML cannot close the script element.
	frameJSON, err := json.Marshal(frame.String())
	if err != nil {
		return err
	}

	fmt.Fprintf(out, `<figure class=run style="--lanes: %d">`, numLanes)
	fmt.Fprintf(out, `<script type="application/json">%s</script>`+"\n", frameJSON)
	out.WriteString(
		`<details open><summary data-say="tour.as-text">The same run as text</summary>`)
	fmt.Fprintf(out, "<pre>%s</pre></details></figure>\n", html.EscapeString(timeline))
	return nil
}

// blockText returns the text of a block, without the markers of a heading or the fences of code.
func blockText(node ast.Node, source []byte) string { return string(node.Lines().Value(source)) }
