package translation

import (
	"go/format"
	"go/scanner"
	"go/token"
	"io/fs"
	"strings"

	"6.824/main/internal/screen"
)

// CodeExt ends the name of a skeleton's Go file. The passages of such a document are its comments.
const CodeExt = ".go.txt"

// A comment is a paragraph or a list item in the // comments of Go code.
type comment struct {
	text     string // on one line, without the slashes
	from, to int    // in the code
	line     int
	lead     string // what stands before the text: the slashes, and the dash of an item
	indent   string // of its lines
	trailing bool   // it follows code
}

// commentsOf returns the comments of Go code, without directives and indented examples.
func commentsOf(code string) (all []comment) {
	var s scanner.Scanner
	file := token.NewFileSet().AddFile("", -1, len(code))
	s.Init(file, []byte(code), nil, scanner.ScanComments)
	for pos, tok, lit := s.Scan(); tok != token.EOF; pos, tok, lit = s.Scan() {
		text, isProse := strings.CutPrefix(lit, "// ")
		if tok != token.COMMENT || !isProse {
			continue
		}
		from := file.Offset(pos)
		before := code[strings.LastIndexByte(code[:from], '\n')+1 : from]
		text, isItem := strings.CutPrefix(strings.TrimSpace(text), "- ")
		c := comment{text: text, from: from, to: from + len(lit), line: file.Line(pos),
			lead: strings.TrimSuffix(lit, text), indent: before,
			trailing: strings.TrimSpace(before) != ""}
		begins := isItem || strings.HasPrefix(text, "Part ")
		if last := len(all) - 1; last >= 0 && !all[last].trailing && !c.trailing &&
			code[all[last].to:from] == "\n"+before && !begins {
			all[last].text, all[last].to = all[last].text+" "+text, c.to
			continue
		}
		all = append(all, c)
	}
	return all
}

// ChineseCode returns a Go file with its comments in Chinese, as far as they are translated.
func ChineseCode(tree fs.FS, name string) ([]byte, error) {
	code, err := readFile(tree, name)
	if err != nil {
		return nil, err
	}
	p, err := Load(tree, name)
	if err != nil {
		return nil, err
	}
	const width, tab = 100, 4
	var out strings.Builder
	done := 0
	for _, c := range commentsOf(code) {
		text := p.Of(c.text)
		if text == c.text {
			continue
		}
		if !c.trailing {
			text = screen.Wrap(text, width-tab*len(c.indent)-len(c.lead),
				"\n"+c.indent+strings.Replace(c.lead, "-", " ", 1))
		}
		out.WriteString(code[done:c.from] + c.lead + text)
		done = c.to
	}
	return format.Source([]byte(out.String() + code[done:]))
}
