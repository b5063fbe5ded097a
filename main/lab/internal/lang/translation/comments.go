package translation

import (
	"bytes"
	"go/format"
	"go/scanner"
	"go/token"
	"io/fs"
	"strings"

	"6.824/main/internal/screen"
)

// CodeExt is the extension of the Go files in a lab's skeleton (the starter code for students).
// Only the comments of these files are translated.
const CodeExt = ".go.txt"

// A comment is one paragraph or list item in the // comments of Go code. It may span several
// lines.
type comment struct {
	text       string // the words, joined into one line and without the marker
	start, end int    // byte offsets in the code
	line       int    // number of the first line
	marker     string // the characters before the text: "// ", or "//   - " for a list item
	linePrefix string // the indentation or code that precedes the marker on its line
}

// followsCode reports whether the comment is at the end of a line of code.
func (c comment) followsCode() bool { return strings.TrimSpace(c.linePrefix) != "" }

// isDirectlyBelow reports whether c starts on the line after previous, and neither comment shares
// a line with code.
func (c comment) isDirectlyBelow(previous comment, code string) bool {
	if c.followsCode() || previous.followsCode() {
		return false
	}
	return code[previous.end:c.start] == "\n"+c.linePrefix
}

// wrap word-wraps text, which will replace the comment's text. Every line but the first starts
// with the comment's indentation and "//". A comment that follows code stays on one line.
func (c comment) wrap(text string) string {
	const lineWidth, tabWidth = 100, 4
	if c.followsCode() {
		return text
	}
	width := lineWidth - tabWidth*len(c.linePrefix) - len(c.marker)
	continuationMarker := strings.Replace(c.marker, "-", " ", 1)
	return screen.Wrap(text, width, "\n"+c.linePrefix+continuationMarker)
}

// findComments returns the comments of Go code, except for directives and tab-indented examples.
func findComments(code string) []comment {
	var lexer scanner.Scanner
	file := token.NewFileSet().AddFile("", -1, len(code))
	lexer.Init(file, []byte(code), nil, scanner.ScanComments)

	var comments []comment
	for {
		pos, tok, literal := lexer.Scan()
		if tok == token.EOF {
			return comments
		}
		text, isProse := strings.CutPrefix(literal, "// ")
		if tok != token.COMMENT || !isProse {
			continue
		}

		text, isListItem := strings.CutPrefix(strings.TrimSpace(text), "- ")
		start := file.Offset(pos)
		lineStart := strings.LastIndexByte(code[:start], '\n') + 1
		current := comment{
			text:       text,
			start:      start,
			end:        start + len(literal),
			line:       file.Line(pos),
			marker:     strings.TrimSuffix(literal, text),
			linePrefix: code[lineStart:start],
		}

		// Instructions such as "Part 2A: ..." start a new paragraph even without a blank line.
		startsParagraph := len(comments) == 0 || isListItem || strings.HasPrefix(text, "Part ")
		if startsParagraph || !current.isDirectlyBelow(comments[len(comments)-1], code) {
			comments = append(comments, current)
			continue
		}
		previous := &comments[len(comments)-1]
		previous.text += " " + current.text
		previous.end = current.end
	}
}

// ChineseCode returns the named Go file with its comments in Chinese. Comments that have no
// translation stay in English.
func ChineseCode(tree fs.FS, name string) ([]byte, error) {
	code, err := readFile(tree, name)
	if err != nil {
		return nil, err
	}
	translations, err := Load(tree, name)
	if err != nil {
		return nil, err
	}

	var out bytes.Buffer
	offset := 0 // code[:offset] has been processed
	for _, comment := range findComments(code) {
		chinese := translations.Translate(comment.text)
		if chinese == comment.text {
			continue
		}
		out.WriteString(code[offset:comment.start])
		out.WriteString(comment.marker + comment.wrap(chinese))
		offset = comment.end
	}
	out.WriteString(code[offset:])
	return format.Source(out.Bytes())
}
