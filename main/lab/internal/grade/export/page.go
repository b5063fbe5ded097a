package export

import (
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"strings"

	"6.824/main/lab/internal/grade"
)

//go:embed page.html
var pageSource string

var page = template.Must(template.New("").Funcs(template.FuncMap{
	"number": grade.Number,
	"some": func(most int, names []string) string {
		if len(names) > most {
			return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
		}
		return strings.Join(names, ", ")
	},
}).Parse(pageSource))

// Page writes a self-contained page with the points per part and the most common failures.
func Page(w io.Writer, b grade.Gradebook) error { return page.Execute(w, b) }
