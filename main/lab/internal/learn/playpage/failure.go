package playpage

import (
	"cmp"
	"embed"
	"html/template"
	"io"
	"io/fs"
	"strings"
	"time"

	"6.824/labrpc/labtest/trace"
	"6.824/labrpc/labtest/view"
	"6.824/labrpc/labtest/words"
	"6.824/raft/rafttest/names"
)

//go:embed failure
var failureFiles embed.FS

// A Failure is what the page of a failed run says about it, in the reader's language.
type Failure struct {
	Headline string   `json:"headline"`
	Fields   []Field  `json:"fields"`  // below the headline
	Further  []Field  `json:"further"` // below the code
	Nodes    []string `json:"nodes"`   // at fault
	Event    int      `json:"event"`   // the number of the one that broke the rule, or -1
	Code     []Quote  `json:"code"`
	Story    []Told   `json:"story"`
}

// A Field is a part of a report.
type Field struct {
	Label string `json:"label"`
	Text  string `json:"text"`
}

// A Quote has lines of the code under test that belong together.
type Quote struct {
	Node    string `json:"node"` // that ran them
	Heading string `json:"heading"`
	Lines   []Line `json:"lines"`
}

// A Line is a quoted line. Before and After are the lines around it, if they are known.
type Line struct {
	File   string   `json:"file"`
	Number int      `json:"number"`
	Func   string   `json:"func"`
	Code   string   `json:"code"`
	Remark string   `json:"remark"`
	Before []string `json:"before,omitempty"`
	After  []string `json:"after,omitempty"`
}

// Told is a line of the run's story.
type Told struct {
	At    time.Duration `json:"at"`
	Who   string        `json:"who"`
	Text  string        `json:"text"`
	Fault bool          `json:"fault"` // it tells that one begins
}

// The playground's files that the page of a failure has, too.
var (
	sharedStyles = []string{"colors.css", "page.css", "stage.css", "labs/lockers.css",
		"labs/raft.css", "labs/store.css"}
	sharedScripts = []string{"dom.js", "faces.js", "cast.js", "stage.js", "pictures.js",
		"traffic.js", "labs/lockers.js", "labs/raft.js"}
)

// Write writes the page, as one file. It has the viewer's page within it, with at most so many of
// the run's last events (see [view.Format.Write]), and draws its pictures from the same data.
func (f *Failure) Write(w io.Writer, t *trace.Trace, lang words.Language, most int) error {
	lang = cmp.Or(lang, words.English) // as the report is
	var viewer strings.Builder
	if err := view.Formats[0].In(lang).Write(&viewer, t, most); err != nil {
		return err
	}
	style, err := join(sharedStyles)
	if err != nil {
		return err
	}
	shared, err := join(sharedScripts)
	if err != nil {
		return err
	}
	own := func(name string) string {
		text, _ := fs.ReadFile(failureFiles, "failure/"+name) // it is embedded
		return string(text)
	}
	program := view.Texts() + texts().Script() +
		words.MustLoad(failureFiles, "failure/*.words").Script() + view.Panels() +
		own("recorded.js") + string(shared) + own("team.js") + own("main.js")
	return template.Must(template.New("").Parse(own("failure.html"))).Execute(w, map[string]any{
		"Lang": lang, "Header": t.Header, "Headline": f.Headline, "Script": template.JS(program),
		"Style": template.CSS(view.Style() + string(style) + own("failure.css")),
		"Data": map[string]any{"failure": f, "viewer": viewer.String(),
			"names": map[string][]string{"log": names.Log.Choices(),
				"term": names.EntryTerm.Choices(), "snapshot": names.SnapshotIndex.Choices()}},
	})
}
