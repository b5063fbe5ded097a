package playpage

import (
	"embed"
	"html/template"
	"io"
	"strings"
	"time"

	"6.824/labrpc/labtest/trace"
	"6.824/labrpc/labtest/view"
	"6.824/labrpc/labtest/words"
	"6.824/raft/rafttest/names"
)

//go:embed failure
var failureFiles embed.FS

// A Failure is the content of the web page that explains a failed test run. All texts are already
// in the reader's language.
type Failure struct {
	Headline    string          `json:"headline"`
	Summary     []Paragraph     `json:"fields"`  // describes the failure, below the headline
	Details     []Paragraph     `json:"further"` // further information, below the quoted code
	BlamedNodes []string        `json:"nodes"`   // the nodes that caused the failure
	EventSeq    int             `json:"event"`   // number of the event that failed the check, or -1
	Quotes      []CodeQuote     `json:"code"`    // the code that led to the failure
	Timeline    []TimelineEntry `json:"story"`   // the main events of the run, in order
}

// A Paragraph is a labeled paragraph of the failure report.
type Paragraph struct {
	Label string `json:"label"`
	Text  string `json:"text"`
}

// A CodeQuote is a group of related lines from the code under test.
type CodeQuote struct {
	Node    string       `json:"node"` // the node that executed the lines
	Heading string       `json:"heading"`
	Lines   []SourceLine `json:"lines"`
}

// A SourceLine is one quoted line of source code.
type SourceLine struct {
	File   string `json:"file"`
	Number int    `json:"number"`
	Func   string `json:"func"`   // name of the enclosing function
	Code   string `json:"code"`   // source text of the line
	Remark string `json:"remark"` // annotation shown next to the line

	// Before and After hold the surrounding lines, if the source file is available.
	Before []string `json:"before,omitempty"`
	After  []string `json:"after,omitempty"`
}

// A TimelineEntry is one line in the timeline of the run.
type TimelineEntry struct {
	At          time.Duration `json:"at"`  // virtual time since the start of the run
	Node        string        `json:"who"` // the node that the line is about
	Text        string        `json:"text"`
	StartsFault bool          `json:"fault"` // whether an injected fault starts here
}

// failureTemplateData is the input of the template failure/failure.html.
type failureTemplateData struct {
	Lang       words.Language
	Header     trace.Header // identifies the test and the seed
	Headline   string
	Script     template.JS
	Style      template.CSS
	ScriptData failureScriptData
}

// failureScriptData is the JSON that the page's script reads.
type failureScriptData struct {
	Failure    *Failure          `json:"failure"`
	RaftFields raftFieldPatterns `json:"names"`
	ViewerHTML string            `json:"viewer"`
}

// raftFieldPatterns holds patterns for the field names that students commonly use in their Raft.
// The script tries them to find the log in a server's recorded state.
type raftFieldPatterns struct {
	Log           []string `json:"log"`
	SnapshotIndex []string `json:"snapshot"`
	EntryTerm     []string `json:"term"`
}

// The failure page reuses these files of the playground to draw the cluster.
var (
	sharedStyles = []string{"colors.css", "page.css", "stage.css", "labs/lockers.css",
		"labs/raft.css", "labs/store.css"}
	sharedScripts = []string{"dom.js", "faces.js", "cast.js", "stage.js", "pictures.js",
		"traffic.js", "labs/lockers.js", "labs/raft.js"}
)

// Write writes the failure page as one self-contained HTML file. The page embeds the trace viewer
// (package view) for run, and draws the cluster from the same events. The viewer shows at most
// maxEvents events, where 0 selects a default; see [view.Format.Write]. If lang is "", the page is
// in English.
func (f *Failure) Write(w io.Writer, run *trace.Trace, lang words.Language, maxEvents int) error {
	if lang == "" {
		lang = words.English
	}
	var viewerPage strings.Builder
	htmlFormat, err := view.FormatNamed("html")
	if err != nil {
		return err
	}
	if err := htmlFormat.In(lang).Write(&viewerPage, run, maxEvents); err != nil {
		return err
	}

	page, err := template.ParseFS(failureFiles, "failure/failure.html")
	if err != nil {
		return err
	}

	return page.Execute(w, failureTemplateData{
		Lang:     lang,
		Header:   run.Header,
		Headline: f.Headline,
		Script:   template.JS(failureScript()),
		Style:    template.CSS(failureStyle()),
		ScriptData: failureScriptData{
			Failure:    f,
			ViewerHTML: viewerPage.String(),
			RaftFields: raftFieldPatterns{
				Log:           names.Log.Choices(),
				EntryTerm:     names.EntryTerm.Choices(),
				SnapshotIndex: names.SnapshotIndex.Choices(),
			},
		},
	})
}

// failureScript returns the JavaScript of the failure page, including its localized texts.
func failureScript() string {
	return view.Texts() +
		loadTexts().Script() +
		words.MustLoad(failureFiles, "failure/*.words").Script() +
		view.Panels() +
		concatFiles(failureFiles, "failure", "recorded.js") +
		concatFiles(playgroundFiles, "page", sharedScripts...) +
		concatFiles(failureFiles, "failure", "team.js", "main.js")
}

// failureStyle returns the style sheet of the failure page.
func failureStyle() string {
	return view.Style() +
		concatFiles(playgroundFiles, "page", sharedStyles...) +
		concatFiles(failureFiles, "failure", "failure.css")
}
