package tour

import (
	"go/scanner"
	"go/token"
	"html"
	"html/template"
	"path/filepath"
	"strings"

	"6.824/labrpc/labtest/textfile"
)

// source is a file that the tour links to. The page has it in full.
type source struct {
	Path string // from the module's root, with slashes
	ID   string
	Text template.HTML
}

// readSource reads a file of the module. Go files have their comments, strings and keywords
// marked.
func readSource(root, path string) (source, error) {
	text, err := textfile.ReadFile(filepath.Join(root, filepath.FromSlash(path)))
	if err != nil {
		return source{}, err
	}
	s := source{Path: path, ID: "src-" + strings.NewReplacer("/", "-", ".", "-").Replace(path)}
	if strings.HasSuffix(path, ".go") {
		s.Text = template.HTML(marked(text)) // escaped there
	} else {
		s.Text = template.HTML(html.EscapeString(string(text)))
	}
	return s, nil
}

// marked renders Go source as HTML: <i> for comments, <b> for keywords, <s> for literals.
func marked(text []byte) string {
	var s scanner.Scanner
	set := token.NewFileSet()
	file := set.AddFile("", set.Base(), len(text))
	s.Init(file, text, nil, scanner.ScanComments)
	var out strings.Builder
	done := 0
	for {
		pos, tok, lit := s.Scan()
		if tok == token.EOF {
			break
		}
		tag := ""
		switch {
		case tok == token.COMMENT:
			tag = "i"
		case tok.IsKeyword():
			tag = "b"
		case tok == token.STRING || tok == token.CHAR:
			tag = "s"
		}
		if tag == "" {
			continue
		}
		at := file.Offset(pos)
		out.WriteString(html.EscapeString(string(text[done:at])))
		done = min(at+len(lit), len(text))
		out.WriteString("<" + tag + ">" + html.EscapeString(string(text[at:done])) +
			"</" + tag + ">")
	}
	out.WriteString(html.EscapeString(string(text[done:])))
	return out.String()
}
