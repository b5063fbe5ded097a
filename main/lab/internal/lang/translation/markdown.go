package translation

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	extast "github.com/yuin/goldmark/extension/ast"
	gmtext "github.com/yuin/goldmark/text"
)

// parser parses CommonMark with tables.
var parser = goldmark.New(goldmark.WithExtensions(extension.Table)).Parser()

// A Block is a top-level block of Markdown, such as a paragraph, a heading or a whole list.
type Block struct {
	Node ast.Node
	Text string // the block's source text, ending in exactly one newline
	Line int    // number of the first line, starting at 1
}

// Split parses Markdown source and returns its top-level blocks.
func Split(source []byte) []Block {
	var blocks []Block
	root := parser.Parse(gmtext.NewReader(source))
	for node := root.FirstChild(); node != nil; node = node.NextSibling() {
		start := lineStart(node, source)
		end := len(source)
		if next := node.NextSibling(); next != nil {
			end = lineStart(next, source)
		}
		blocks = append(blocks, Block{
			Node: node,
			Text: strings.TrimRight(string(source[start:end]), " \t\n") + "\n",
			Line: 1 + bytes.Count(source[:start], []byte("\n")),
		})
	}
	return blocks
}

// lineStart returns the offset in source of the line on which node starts.
func lineStart(node ast.Node, source []byte) int {
	// If a table directly follows a paragraph, goldmark gives the table the paragraph's position.
	// The position of the header row is correct.
	if node.Kind() == extast.KindTable {
		node = node.FirstChild()
	}
	return bytes.LastIndexByte(source[:node.Pos()], '\n') + 1
}

// htmlTag matches an HTML tag or comment.
var htmlTag = regexp.MustCompile(`(?s)<!--.*?-->|<[^>]*>`)

// shellComment matches the comment after a command, which two or more spaces set off.
var shellComment = regexp.MustCompile(` {2,}# .*`)

// IsLanguageLink reports whether the block is the link from an English page to its translation.
func (b Block) IsLanguageLink() bool { return strings.HasPrefix(b.Text, "[中文](") }

// trimBlock removes the white space around a block, except for the indentation of a code block.
func trimBlock(text string) string {
	const codeIndent = "    "
	trimmed := strings.TrimSpace(text)
	if strings.HasPrefix(strings.TrimLeft(text, "\n"), codeIndent) {
		return codeIndent + trimmed
	}
	return trimmed
}

// isProse reports whether a block has something to translate.
func (b Block) isProse() bool {
	switch b.Node.(type) {
	case *ast.CodeBlock:
		return shellComment.MatchString(b.Text)
	case *ast.FencedCodeBlock, *ast.ThematicBreak:
		return false
	case *ast.HTMLBlock:
		return strings.TrimSpace(htmlTag.ReplaceAllString(b.Text, "")) != ""
	}
	return true
}

// structureOf returns a sorted list of the Markdown elements that a translation must preserve:
// blocks, list items, table cells, code, links, images, HTML tags and bold text. For "Run `lab`,
// see [here](a.md)." the list is "Paragraph", "`lab`", "link to a.md".
func structureOf(markdown string) []string {
	source := []byte(markdown)
	var elements []string
	var visit func(ast.Node)
	visit = func(node ast.Node) {
		elements = append(elements, describeNode(node, source)...)
		for child := node.FirstChild(); child != nil; child = child.NextSibling() {
			visit(child)
		}
	}
	visit(parser.Parse(gmtext.NewReader(source)))
	slices.Sort(elements)
	return elements
}

// describeNode returns the entries that a single node contributes to [structureOf]. Translators
// see these entries in error messages.
func describeNode(node ast.Node, source []byte) []string {
	switch node := node.(type) {
	case *ast.Document, *ast.Text, *ast.TextBlock, *ast.String:
		return nil
	case *ast.Heading:
		return []string{fmt.Sprint("Heading ", node.Level)}
	case *ast.Emphasis:
		const boldLevel = 2
		if node.Level != boldLevel {
			return nil
		}
		return []string{"**bold** (which needs a space if it ends in punctuation)"}
	case *ast.Link:
		return []string{"link to " + string(node.Destination)}
	case *ast.Image:
		return []string{"picture " + string(node.Destination)}
	case *ast.CodeSpan:
		var code []string
		for child := node.FirstChild(); child != nil; child = child.NextSibling() {
			line := child.(*ast.Text).Value(source)
			code = append(code, strings.Fields(string(line))...)
		}
		return []string{"`" + strings.Join(code, " ") + "`"}
	case *ast.CodeBlock, *ast.FencedCodeBlock:
		code := strings.TrimSpace(string(node.Lines().Value(source)))
		return []string{"code " + shellComment.ReplaceAllString(code, " # …")}
	case *ast.HTMLBlock:
		var tags []string
		for _, tag := range htmlTag.FindAllString(string(node.Lines().Value(source)), -1) {
			tags = append(tags, strings.Fields(tag)[0]) // drop attributes, which may be translated
		}
		return tags
	default:
		return []string{node.Kind().String()}
	}
}
