package skeleton

import (
	"bytes"
	"fmt"
	"io/fs"
	"regexp"
	"strings"

	"github.com/yuin/goldmark/ast"

	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/lang/translation"
)

// A block is a top-level Markdown block of an assignment, such as a paragraph, a heading or a
// directive. The file assignment.go describes the directives.
type block struct {
	english   string   // the Markdown source
	chinese   string   // the translation, or the English source if there is none
	node      ast.Node // syntax tree of the English source
	directive string   // name of the directive, or "" for ordinary Markdown
	arg       string   // argument of the directive
	position  string   // "file:line", for error messages
}

// text returns the block's Markdown in lang.
func (b block) text(lang words.Language) string {
	if lang == words.Chinese {
		return b.chinese
	}
	return b.english
}

// headingLevel returns the level of a heading (2 for "## Title"), or 0 for any other block.
func (b block) headingLevel() int {
	if heading, ok := b.node.(*ast.Heading); ok {
		return heading.Level
	}
	return 0
}

// errorf returns an error that starts with the block's position.
func (b block) errorf(format string, args ...any) error {
	return fmt.Errorf("%s: %s", b.position, fmt.Sprintf(format, args...))
}

// directivePattern matches "<!-- name -->" and "<!-- name: argument -->".
var directivePattern = regexp.MustCompile(`^<!-- *([a-z]+)(?:: *(.*?))? *-->\n$`)

// readBlocks parses the named Markdown file and pairs each block with its translation. It
// recognizes directives but does not expand them.
func readBlocks(tree fs.FS, name string) ([]block, error) {
	source, err := fs.ReadFile(tree, name)
	if err != nil {
		return nil, err
	}
	source = bytes.ReplaceAll(source, []byte("\r"), nil)
	translations, err := translation.Load(tree, name)
	if err != nil {
		return nil, err
	}

	var blocks []block
	for _, markdown := range translation.Split(source) {
		english := strings.TrimRight(markdown.Text, "\n")
		next := block{
			english:  english,
			chinese:  translations.Translate(english),
			node:     markdown.Node,
			position: fmt.Sprintf("%s:%d", name, markdown.Line),
		}
		if match := directivePattern.FindStringSubmatch(markdown.Text); match != nil {
			next.directive, next.arg = match[1], match[2]
		} else if strings.Contains(english, "<!--") {
			return nil, next.errorf("a comment must be one directive, with blank lines around it")
		}
		blocks = append(blocks, next)
	}
	return blocks, nil
}
