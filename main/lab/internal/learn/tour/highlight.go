package tour

import (
	"fmt"
	"go/scanner"
	"go/token"
	"html"
	"strings"
)

// highlightGo returns Go code as escaped HTML with syntax highlighting. The code may be a fragment.
func highlightGo(code []byte) string {
	var lexer scanner.Scanner
	file := token.NewFileSet().AddFile("", -1, len(code))
	lexer.Init(file, code, nil, scanner.ScanComments)

	var out strings.Builder
	offset := 0 // code[:offset] has been written
	for {
		pos, tok, literal := lexer.Scan()
		if tok == token.EOF {
			break
		}
		tag := highlightTag(tok)
		if tag == "" {
			continue
		}

		start := file.Offset(pos)
		end := min(start+len(literal), len(code))
		out.WriteString(html.EscapeString(string(code[offset:start])))
		fmt.Fprintf(&out, "<%s>%s</%s>", tag, html.EscapeString(string(code[start:end])), tag)
		offset = end
	}
	out.WriteString(html.EscapeString(string(code[offset:])))
	return out.String()
}

// highlightTag returns the HTML tag for a token, or "" if the token is not highlighted. The style
// sheet page/page.css defines how each tag looks.
func highlightTag(tok token.Token) string {
	switch {
	case tok == token.COMMENT:
		return "i"
	case tok.IsKeyword():
		return "b"
	case tok == token.STRING || tok == token.CHAR:
		return "s"
	default:
		return ""
	}
}
