package tour

import (
	"encoding/base64"
	"errors"
	"html"
	"html/template"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/yuin/goldmark/ast"

	"6.824/labrpc/labtest/textfile"
)

// A sourceFile is a file that a tour links to. The tour's page contains a full copy of it.
type sourceFile struct {
	Path string        // slash-separated and relative to the root of the repository
	ID   string        // HTML id of the copy
	Text template.HTML // the contents, escaped and highlighted
}

// embedLinks rewrites the links and images in a Markdown syntax tree so that the page is
// self-contained. Images become data URLs, and linked files are copied into the page. A link that
// cannot be embedded is replaced by its text.
func (p *page) embedLinks(node ast.Node) error {
	var errs []error
	for child := node.FirstChild(); child != nil; {
		next := child.NextSibling() // the recursive call may remove child
		errs = append(errs, p.embedLinks(child))
		child = next
	}

	switch node := node.(type) {
	case *ast.Image:
		errs = append(errs, p.embedImage(node))
	case *ast.Link:
		errs = append(errs, p.embedLink(node))
	}
	return errors.Join(errs...)
}

// embedImage replaces the path of an SVG image with a data URL.
func (p *page) embedImage(image *ast.Image) error {
	file := path.Join(p.tour.Dir, string(image.Destination))
	svg, err := os.ReadFile(filepath.Join(p.tour.Root, filepath.FromSlash(file)))
	if err != nil {
		return err
	}
	url := "data:image/svg+xml;base64," + base64.StdEncoding.EncodeToString(svg)
	image.Destination = []byte(url)
	return nil
}

// embedLink points link at the page's copy of the linked file. A link to a website, to another
// tour or to a directory is replaced by its text.
func (p *page) embedLink(link *ast.Link) error {
	target := string(link.Destination)
	if strings.HasPrefix(target, "#") {
		return nil // the link already points into the page
	}

	file, _, _ := strings.Cut(target, "#")
	isExternal := strings.Contains(file, "://")
	isTour := path.Base(file) == File
	isDir := path.Ext(file) == ""
	if isExternal || isTour || isDir {
		replaceWithChildren(link)
		return nil
	}

	id, err := p.addSourceFile(path.Join(p.tour.Dir, file))
	if err != nil {
		return err
	}
	link.Destination = []byte("#" + id)
	return nil
}

// replaceWithChildren removes node from its syntax tree, and puts its children in its place.
func replaceWithChildren(node ast.Node) {
	parent := node.Parent()
	for node.HasChildren() {
		parent.InsertBefore(parent, node, node.FirstChild())
	}
	parent.RemoveChild(parent, node)
}

// addSourceFile copies a file of the repository into the page, unless the page has it already. It
// returns the HTML id of the copy.
func (p *page) addSourceFile(file string) (string, error) {
	id := "src-" + strings.NewReplacer("/", "-", ".", "-").Replace(file)
	if slices.ContainsFunc(p.Sources, func(s sourceFile) bool { return s.Path == file }) {
		return id, nil
	}

	text, err := textfile.ReadFile(filepath.Join(p.tour.Root, filepath.FromSlash(file)))
	if err != nil {
		return "", err
	}
	var markup string
	if path.Ext(file) == ".go" {
		markup = highlightGo(text)
	} else {
		markup = html.EscapeString(string(text))
	}
	p.Sources = append(p.Sources, sourceFile{Path: file, ID: id, Text: template.HTML(markup)})
	return id, nil
}
