package view

import (
	"encoding/json"
	"fmt"
	"html/template"
	"io"
	"slices"
	"strconv"

	"6.824/labrpc/labtest/internal/wording"
	"6.824/labrpc/labtest/trace"
	"6.824/labrpc/labtest/words"
)

var pageTemplate = template.Must(template.New("page.html").Funcs(template.FuncMap{
	"seconds": trace.Stamp,
	"commas":  formatThousands,
	"what":    fallbackText,
	"text":    textElement,
}).ParseFS(pageFiles, "page/page.html"))

// pageOptions holds what differs between a standalone page and a frame within another page.
type pageOptions struct {
	style   template.CSS
	script  template.JS
	isFrame bool
}

// templateData is the input of pageTemplate.
type templateData struct {
	Diagram        *Diagram
	Data           template.JS // the [pageData], as JSON
	Style          template.CSS
	Script         template.JS
	IsFrame        bool
	Lang           words.Language
	Summary        string          // first line of the violation's description
	Details        string          // the rest of that description
	Notes          []template.HTML // notes on what the page omits
	FallbackEvents []trace.Event   // listed if JavaScript is disabled
	TotalEvents    int             // number of events in the run
	ShownEvents    int             // number of events that are drawn
}

// writePage writes d as a self-contained web page.
func writePage(w io.Writer, d *Diagram) error {
	return d.writeHTML(w,
		pageOptions{style: template.CSS(Style()), script: template.JS(Program())})
}

// writeHTML executes the page template for d.
func (d *Diagram) writeHTML(w io.Writer, options pageOptions) error {
	data, omittedPayloads := d.buildPageData()
	dataJSON, err := json.Marshal(data)
	if err != nil {
		return err
	}
	summary, details := d.violationText()
	return pageTemplate.Execute(w, templateData{
		Diagram:        d,
		Data:           template.JS(dataJSON), // Safe, because json.Marshal escapes HTML.
		Style:          options.style,
		Script:         options.script,
		IsFrame:        options.isFrame,
		Lang:           d.lang,
		Summary:        summary,
		Details:        details,
		Notes:          d.omissionNotes(omittedPayloads, options.isFrame),
		FallbackEvents: d.fallbackEvents(),
		TotalEvents:    d.totalEvents,
		ShownEvents:    len(d.Events) - d.First,
	})
}

// omissionNotes returns notes that tell the reader what is missing from the page. omittedPayloads
// is the number of messages whose contents did not fit.
func (d *Diagram) omissionNotes(omittedPayloads int, isFrame bool) []template.HTML {
	var notes []template.HTML
	numShown := len(d.Events) - d.First
	if len(d.Events) < d.totalEvents { // The end of the run is omitted.
		notes = append(notes, textElement("view.note.around",
			"shown", numShown, "all", d.totalEvents, "time", d.Events[d.First].Stamp()))
	} else if d.First > 0 && !isFrame { // Only the beginning is omitted.
		notes = append(notes, textElement("view.note.last",
			"shown", numShown, "all", len(d.Events), "time", d.Events[d.First].Stamp()))
	}

	if omittedPayloads > 0 {
		notes = append(notes, textElement("view.note.cut", "n", formatThousands(omittedPayloads)))
	}
	isSend := func(e trace.Event) bool { return e.Kind == trace.KindSent }
	if len(d.Contents) == 0 && slices.ContainsFunc(d.Events, isSend) {
		notes = append(notes, textElement("view.note.no-contents"))
	}
	if d.Footer == nil { // The process died before it could record a result.
		notes = append(notes, textElement("view.note.died"))
	}
	return notes
}

// fallbackEvents returns the events that the page lists if JavaScript is disabled: the last few
// before the violation, or before the end of the run.
func (d *Diagram) fallbackEvents() []trace.Event {
	const maxRows = 25
	end := len(d.Events)
	if d.Break != Nowhere { // d.Break is the index of the event at which a check failed.
		end = d.Break + 1
	}
	return d.Events[max(d.First, end-maxRows):end]
}

// fallbackText describes one of the events that [Diagram.fallbackEvents] returns.
func fallbackText(e trace.Event) string {
	kind, text := normalizeFault(&e)
	switch {
	case kind == trace.KindBegan:
		return wording.RecordedFault(text).Start.String()
	case kind == trace.KindEnded:
		return faultEnding(text)
	case kind == trace.KindInvoke && e.Words != nil:
		return wording.Name(e.Node) + " calls " + e.Words.String()
	}
	return e.What()
}

// textElement returns an HTML span with the English text for key. The span's attributes let the
// page's script translate the text. pairs alternates placeholder names and values, as for
// [words.Catalog.Say].
func textElement(key string, pairs ...any) template.HTML {
	attributes := fmt.Sprintf("data-say=%q", key)
	if len(pairs) > 0 {
		values := map[string]string{}
		for i := 0; i+1 < len(pairs); i += 2 {
			values[fmt.Sprint(pairs[i])] = fmt.Sprint(pairs[i+1])
		}
		data, _ := json.Marshal(values) // Encoding strings cannot fail.
		attributes += ` data-values="` + template.HTMLEscapeString(string(data)) + `"`
	}
	text := template.HTMLEscapeString(texts.Say(words.English, key, pairs...))
	return template.HTML("<span " + attributes + ">" + text + "</span>")
}

// formatThousands formats a nonnegative number with thousands separators, as in "12,345".
func formatThousands(n int) string {
	digits := strconv.Itoa(n)
	for i := len(digits) - 3; i > 0; i -= 3 {
		digits = digits[:i] + "," + digits[i:]
	}
	return digits
}
