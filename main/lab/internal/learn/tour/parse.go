package tour

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	"github.com/yuin/goldmark/renderer/html"

	"6.824/main/lab/internal/lang/translation"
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

// parse splits a text into blocks.
func parse(source []byte) (blocks []block, err error) {
	for _, split := range translation.Split(source) {
		b := block{line: split.Line, text: split.Text}
		if err := b.classify(split.Node); err != nil {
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
	switch n := n.(type) {
	case *ast.FencedCodeBlock:
		lines := slices.Collect(strings.Lines(b.text))
		last := 1 + n.Lines().Len()
		if last >= len(lines) {
			return errNoEnd
		}
		b.kind = fence
		b.opening = lines[0]
		b.closing = lines[last]
		b.text = strings.Join(lines[1:last], "")
	case *ast.HTMLBlock:
		b.kind = raw
		if !isComment(n) {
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
