package compat

import (
	"path"
	"regexp"
	"strings"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/text"
)

// isUserDoc reports whether a file is a page for users, or an assignment. A tour quotes the inside
// of a lab, and the page on upgrading has names that are gone.
func isUserDoc(name string) bool {
	page := path.Base(strings.TrimSuffix(name, ".txt"))
	return path.Ext(page) == ".md" && !strings.HasSuffix(page, ".zh.md") && page != "TOUR.md" &&
		page != "upgrading.md" && !strings.HasPrefix(name, "main/docs/dev/")
}

var word = regexp.MustCompile(`-?\w([\w./-]*\w)?`)

// addShown adds the words in the code spans and code blocks of a page. An import path is added as
// its folder.
func (n names) addShown(page []byte) {
	var visit func(ast.Node)
	visit = func(node ast.Node) {
		var code []byte
		if node.Kind() == ast.KindCodeBlock || node.Kind() == ast.KindFencedCodeBlock {
			code = node.Lines().Value(page)
		} else if t, ok := node.(*ast.Text); ok && node.Parent().Kind() == ast.KindCodeSpan {
			code = t.Value(page)
		}
		for _, w := range word.FindAllString(string(code), -1) {
			n.add(strings.TrimPrefix(w, "6.824/"))
		}
		for child := node.FirstChild(); child != nil; child = child.NextSibling() {
			visit(child)
		}
	}
	visit(goldmark.DefaultParser().Parse(text.NewReader(page)))
}
