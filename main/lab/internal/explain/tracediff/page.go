package tracediff

import (
	_ "embed"
	"io"

	"6.824/labrpc/labtest/trace"
	"6.824/main/internal/htmlpage"
)

//go:embed page.html
var pageSource string

var pageTemplate = htmlpage.Must(pageSource, nil)

// Page writes a self-contained HTML page with the first difference at every level, and some events
// of context around it.
func Page(w io.Writer, a, b *trace.Trace, context int) error {
	type section struct {
		Level
		*Divergence
	}
	data := struct {
		A, B     *trace.Trace
		Mismatch string
		Sections []section
	}{A: a, B: b, Mismatch: Mismatch(a, b)}
	for _, l := range Levels {
		data.Sections = append(data.Sections, section{l, Diff(a, b, l, context)})
	}
	return pageTemplate.Execute(w, data)
}
