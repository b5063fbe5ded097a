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

// pageData is the input of pageTemplate.
type pageData struct {
	A, B     *trace.Trace
	Mismatch string // warning that the traces are of different scenarios or seeds
	Sections []pageSection
}

// A pageSection shows the comparison at one level. Its Divergence is nil if the traces are equal
// at that level.
type pageSection struct {
	Level
	*Divergence
}

// WritePage writes a self-contained HTML page that shows the first difference at every level, with
// up to contextSize events before and after each difference.
func WritePage(w io.Writer, a, b *trace.Trace, contextSize int) error {
	data := pageData{A: a, B: b, Mismatch: Mismatch(a, b)}
	for _, level := range Levels {
		section := pageSection{Level: level, Divergence: Diff(a, b, level, contextSize)}
		data.Sections = append(data.Sections, section)
	}
	return pageTemplate.Execute(w, data)
}
