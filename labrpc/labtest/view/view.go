// Package view, for tools, converts recorded runs: to a page to step through, to text, and to the
// formats of ShiViz and Chrome's trace viewer.
//
// All of them are based on the run's space-time diagram (Lamport, "Time, Clocks, and the Ordering
// of Events"): a lane with the events of each node and client, and the messages between lanes. See
// [Diagram].
package view

import (
	"fmt"
	"io"
	"strings"

	"6.824/labrpc/labtest/trace"
	"6.824/labrpc/labtest/words"
)

// Format is an output format.
type Format struct {
	Name, Doc string
	Ext       string // file name extension
	write     func(io.Writer, *Diagram) error
	lang      words.Language
}

// Formats are the output formats, beginning with the page.
var Formats = []Format{
	{Name: "html", Ext: ".html", Doc: "a self-contained page to step through", write: writePage},
	{Name: "text", Ext: ".txt",
		Doc: "a line per event, with message contents and states", write: writeText},
	{Name: "story", Ext: ".story.txt", Doc: "what happened, in a screenful",
		write: func(w io.Writer, d *Diagram) error {
			trace.Tell(w, d.Story, trace.Screenful)
			return nil
		}},
	{Name: "shiviz", Ext: ".shiviz.log",
		Doc:   "ShiViz's log with vector clocks, for https://bestchai.bitbucket.io/shiviz",
		write: writeShiViz},
	{Name: "chrome", Ext: ".chrome.json",
		Doc: "Chrome's trace events, for https://ui.perfetto.dev", write: writeChrome},
}

// FormatNamed returns a format by name.
func FormatNamed(name string) (Format, error) {
	var names []string
	for _, f := range Formats {
		if f.Name == name {
			return f, nil
		}
		names = append(names, f.Name)
	}
	return Format{}, fmt.Errorf("unknown format %q; known: %s", name,
		strings.Join(names, ", "))
}

// MostEvents is the default limit for the number of events.
const MostEvents = 50_000

// Write writes the last events of a run, at most the given number; 0 means [MostEvents]. If a
// rule broke before those, it writes the events around that. The output says
// how many it omits.
func (f Format) Write(w io.Writer, t *trace.Trace, most int) error {
	if most <= 0 {
		most = MostEvents
	}
	d := aroundFailure(t, most)
	d.lang = f.lang
	return f.write(w, d)
}
