package translation

import (
	"bytes"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	extast "github.com/yuin/goldmark/extension/ast"
	gmtext "github.com/yuin/goldmark/text"
)

var parser = goldmark.New(goldmark.WithExtensions(extension.Table)).Parser()

// Block is a top-level block of Markdown.
type Block struct {
	Node ast.Node
	Text string // as it is written, with one newline at its end
	Line int
}

// Split returns the blocks of CommonMark with tables.
func Split(source []byte) (blocks []Block) {
	lineStart := func(n ast.Node) int {
		if n == nil {
			return len(source)
		}
		if n.Kind() == extast.KindTable { // its position is that of a paragraph just above it
			n = n.FirstChild()
		}
		return bytes.LastIndexByte(source[:n.Pos()], '\n') + 1
	}
	for n := parser.Parse(gmtext.NewReader(source)).FirstChild(); n != nil; n = n.NextSibling() {
		from := lineStart(n)
		to := lineStart(n.NextSibling())
		blocks = append(blocks, Block{n, strings.TrimRight(string(source[from:to]), " \t\n") + "\n",
			1 + bytes.Count(source[:from], []byte("\n"))})
	}
	return blocks
}

var htmlTag = regexp.MustCompile(`(?s)<!--.*?-->|<[^>]*>`)

// isProse reports whether a block has something to translate.
func (b Block) isProse() bool {
	switch b.Node.(type) {
	case *ast.CodeBlock, *ast.FencedCodeBlock, *ast.ThematicBreak:
		return false
	case *ast.HTMLBlock:
		return strings.TrimSpace(htmlTag.ReplaceAllString(b.Text, "")) != ""
	}
	return true
}

// shape returns what a translation must keep of a passage, sorted: its blocks, items and cells,
// its code, links and bold parts.
func shape(passage string) (parts []string) {
	source := []byte(passage)
	var visit func(ast.Node)
	visit = func(n ast.Node) {
		switch n := n.(type) {
		case *ast.Document, *ast.Text, *ast.TextBlock, *ast.String:
		case *ast.Heading:
			parts = append(parts, fmt.Sprint("Heading ", n.Level))
		case *ast.Emphasis:
			if n.Level == 2 {
				parts = append(parts, "**bold** (which needs a space if it ends in punctuation)")
			}
		case *ast.Link:
			parts = append(parts, "link to "+string(n.Destination))
		case *ast.Image:
			parts = append(parts, "picture "+string(n.Destination))
		case *ast.CodeSpan:
			var code []string
			for c := n.FirstChild(); c != nil; c = c.NextSibling() {
				code = append(code, strings.Fields(string(c.(*ast.Text).Value(source)))...)
			}
			parts = append(parts, "`"+strings.Join(code, " ")+"`")
		case *ast.CodeBlock, *ast.FencedCodeBlock:
			parts = append(parts, "code "+strings.TrimSpace(string(n.Lines().Value(source))))
		case *ast.HTMLBlock:
			for _, tag := range htmlTag.FindAllString(string(n.Lines().Value(source)), -1) {
				parts = append(parts, strings.Fields(tag)[0])
			}
		default:
			parts = append(parts, n.Kind().String())
		}
		for c := n.FirstChild(); c != nil; c = c.NextSibling() {
			visit(c)
		}
	}
	visit(parser.Parse(gmtext.NewReader(source)))
	slices.Sort(parts)
	return parts
}

// without returns the items of a that b does not have as often.
func without(a, b []string) []string {
	a = slices.Clone(a)
	for _, item := range b {
		if i := slices.Index(a, item); i >= 0 {
			a = slices.Delete(a, i, i+1)
		}
	}
	return a
}

var link = regexp.MustCompile(`\]\([^()\s]+\)`)

// mapLinks replaces the targets of a passage's links and pictures.
func mapLinks(passage string, to func(target string) string) string {
	return link.ReplaceAllStringFunc(passage, func(s string) string {
		return "](" + to(s[len("]("):len(s)-1]) + ")"
	})
}

// chineseLinks points the links of a translated passage at translations. A link to a heading, and
// one to the translation itself, lead to the English.
func chineseLinks(passage, document string, tree fs.FS) string {
	dir, base := path.Split(document)
	return mapLinks(passage, func(target string) string {
		if target[0] == '#' {
			return base + target
		}
		if _, err := fs.Stat(tree, Name(path.Join(dir, target))); err == nil && target != base &&
			strings.HasSuffix(strings.TrimSuffix(target, ".txt"), ".md") {
			return Name(target)
		}
		return target
	})
}

// englishLinks undoes chineseLinks.
func englishLinks(passage, document string) string {
	return mapLinks(passage, func(target string) string {
		if heading, ok := strings.CutPrefix(target, path.Base(document)+"#"); ok {
			return "#" + heading
		}
		return strings.Replace(target, infix+"md", ".md", 1)
	})
}
