package export

import (
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"strings"

	"6.824/main/internal/htmlpage"
	"6.824/main/lab/internal/grade"
)

//go:embed page.html
var pageSource string

// pageTemplate renders a [grade.Gradebook].
var pageTemplate = htmlpage.Must(pageSource, template.FuncMap{
	"number":     grade.FormatPoints,
	"abbreviate": abbreviateList,
})

// Page writes a self-contained HTML page with the points per part and the most common failures.
func Page(w io.Writer, book grade.Gradebook) error { return pageTemplate.Execute(w, book) }

// abbreviateList joins up to limit names and counts the rest, as in "ann, bob and 3 more".
func abbreviateList(limit int, names []string) string {
	if len(names) <= limit {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:limit], ", "), len(names)-limit)
}
