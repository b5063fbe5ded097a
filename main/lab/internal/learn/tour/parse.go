package tour

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/yuin/goldmark/ast"

	"6.824/main/lab/internal/lang/translation"
)

// A blockKind classifies the Markdown blocks of a tour.
type blockKind int

const (
	proseBlock   blockKind = iota // a paragraph, heading, list or table
	codeBlock                     // a fenced code block
	commentBlock                  // an HTML comment
	htmlBlock                     // any other HTML, such as <details>
)

// A block is a top-level Markdown block. It keeps its source text, so that a tour can be written
// back without reformatting.
type block struct {
	kind blockKind
	line int    // number of the block's first line
	text string // the source text; for a codeBlock, only the lines between the fences

	openingFence, closingFence string // the two fence lines of a codeBlock
	run                        *Run   // the simulator run defined by a commentBlock, or nil
}

// recipePrefix starts an HTML comment that defines a [Run].
const recipePrefix = "<!-- run"

// errUnterminated reports an unclosed code block or comment, which would otherwise silently extend
// to the end of the file.
var errUnterminated = errors.New("the block has no end")

// parseBlocks splits the source of a tour into blocks.
func parseBlocks(source []byte) ([]block, error) {
	var blocks []block
	for _, parsed := range translation.Split(source) {
		next := block{kind: proseBlock, line: parsed.Line, text: parsed.Text}
		var err error
		switch node := parsed.Node.(type) {
		case *ast.FencedCodeBlock:
			err = next.parseCode(node)
		case *ast.HTMLBlock:
			err = next.parseHTML(node)
		}
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", next.line, err)
		}
		blocks = append(blocks, next)
	}
	return blocks, nil
}

// parseCode marks b as a code block, and separates the fences from the code.
func (b *block) parseCode(node *ast.FencedCodeBlock) error {
	lines := slices.Collect(strings.Lines(b.text))
	closingIndex := 1 + node.Lines().Len()
	if closingIndex >= len(lines) {
		return errUnterminated
	}
	b.kind = codeBlock
	b.openingFence = lines[0]
	b.text = strings.Join(lines[1:closingIndex], "")
	b.closingFence = lines[closingIndex]
	return nil
}

// parseHTML marks b as HTML or as a comment. If a comment defines a run, parseHTML sets b.run.
func (b *block) parseHTML(node *ast.HTMLBlock) error {
	if !isComment(node) {
		b.kind = htmlBlock
		return nil
	}

	b.kind = commentBlock
	comment, _, isClosed := strings.Cut(b.text, "-->")
	if !isClosed {
		return errUnterminated
	}
	definition, isRun := strings.CutPrefix(comment, recipePrefix)
	if !isRun {
		return nil
	}
	var err error
	b.run, err = parseRun(definition)
	return err
}

// isComment reports whether n is an HTML comment, which CommonMark calls an HTML block of type 2.
func isComment(n *ast.HTMLBlock) bool { return n.HTMLBlockType == ast.HTMLBlockType2 }
