package tour

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	extast "github.com/yuin/goldmark/extension/ast"
	"github.com/yuin/goldmark/renderer/html"
	gmtext "github.com/yuin/goldmark/text"
)

// markdown is CommonMark with tables. Tours are our own text, so their HTML is kept.
var markdown = goldmark.New(goldmark.WithExtensions(extension.Table),
	goldmark.WithRendererOptions(html.WithUnsafe()))

// kind is the kind of a block of Markdown.
type kind int

const (
	prose   kind = iota
	fence        // a code block
	comment      // the recipe of a run, or a remark
	raw          // HTML: <details>, <summary> and their ends
)

// block is a top-level block of Markdown as it is written.
type block struct {
	kind kind
	line int
	text string // of a fence: its content
	// of a fence: its first and last line
	opening, closing string
	run              *Run // whose recipe a comment is
}

func syntaxTree(source []byte) ast.Node {
	return markdown.Parser().Parse(gmtext.NewReader(source))
}

// parse splits a text into blocks.
func parse(source []byte) (blocks []block, err error) {
	lineStart := func(n ast.Node) int {
		if n == nil {
			return len(source)
		}
		if n.Kind() == extast.KindTable { // its position is that of a paragraph just above it
			n = n.FirstChild()
		}
		return bytes.LastIndexByte(source[:n.Pos()], '\n') + 1
	}
	for n := syntaxTree(source).FirstChild(); n != nil; n = n.NextSibling() {
		from, to := lineStart(n), lineStart(n.NextSibling())
		b := block{line: 1 + bytes.Count(source[:from], []byte("\n"))}
		b.text = string(source[from:to])
		if err := b.classify(n); err != nil {
			return nil, fmt.Errorf("line %d: %w", b.line, err)
		}
		blocks = append(blocks, b)
	}
	return blocks, nil
}

// errNoEnd refuses a block that would swallow the rest of the tour.
var errNoEnd = errors.New("the block has no end")

// classify completes a block whose text is the source of n.
func (b *block) classify(n ast.Node) (err error) {
	b.text = strings.TrimRight(b.text, " \t\n") + "\n"
	switch n := n.(type) {
	case *ast.FencedCodeBlock:
		lines, last := slices.Collect(strings.Lines(b.text)), 1+n.Lines().Len()
		if last >= len(lines) {
			return errNoEnd
		}
		b.kind, b.opening, b.closing = fence, lines[0], lines[last]
		b.text = strings.Join(lines[1:last], "")
	case *ast.HTMLBlock:
		if b.kind = raw; !isComment(n) {
			return nil
		}
		b.kind = comment
		inside, _, closed := strings.Cut(b.text, "-->")
		if !closed {
			return errNoEnd
		}
		if recipe, ok := strings.CutPrefix(inside, recipeBegins); ok {
			b.run, err = newRun(recipe)
		}
	}
	return err
}

const recipeBegins = "<!-- run"

func isComment(n *ast.HTMLBlock) bool { return n.HTMLBlockType == ast.HTMLBlockType2 }
