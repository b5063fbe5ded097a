// Package view renders a recorded run as an interactive web page, as text, or in the formats of
// ShiViz and Chrome's trace viewer. This package is not a stable API.
//
// All formats are based on the run's space-time diagram (Lamport, "Time, Clocks, and the Ordering
// of Events"). In that [Diagram], each node and client has a time axis, called a lane, and each
// message is an arrow between two lanes.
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
	Name string // name by which users select the format
	Doc  string // one-line description
	Ext  string // file name extension

	write func(io.Writer, *Diagram) error
	lang  words.Language
}

// Formats lists the output formats. The first is the web page.
var Formats = []Format{
	{
		Name:  "html",
		Ext:   ".html",
		Doc:   "a self-contained page to step through",
		write: writePage,
	},
	{
		Name:  "text",
		Ext:   ".txt",
		Doc:   "a line per event, with message contents and states",
		write: writeText,
	},
	{
		Name:  "story",
		Ext:   ".story.txt",
		Doc:   "what happened, in a screenful",
		write: writeTimeline,
	},
	{
		Name:  "shiviz",
		Ext:   ".shiviz.log",
		Doc:   "ShiViz's log with vector clocks, for https://bestchai.bitbucket.io/shiviz",
		write: writeShiViz,
	},
	{
		Name:  "chrome",
		Ext:   ".chrome.json",
		Doc:   "Chrome's trace events, for https://ui.perfetto.dev",
		write: writeChrome,
	},
}

// FormatNamed returns the format with the given name, or an error that lists the known names.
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

// In returns a copy of f whose web page opens in lang. Formats other than html are always English.
func (f Format) In(lang words.Language) Format {
	f.lang = lang
	return f
}

// MostEvents is the default maximum number of events that [Format.Write] renders.
const MostEvents = 50_000

// Write renders the last maxEvents events of t to w. If the run's first violation precedes those
// events, Write renders the events around that violation instead. If events are omitted, the
// output says so. A maxEvents of 0 means [MostEvents].
func (f Format) Write(w io.Writer, t *trace.Trace, maxEvents int) error {
	if maxEvents <= 0 {
		maxEvents = MostEvents
	}
	diagram := newDiagramAroundFailure(t, maxEvents)
	diagram.lang = f.lang
	return f.write(w, diagram)
}
