package view

import (
	"embed"
	"encoding/json"
	"slices"
	"strings"

	"6.824/labrpc/labtest/words"
)

// pageFiles holds the template, style sheets, scripts and texts of the viewer's web page.
//
//go:embed page
var pageFiles embed.FS

// texts holds the viewer's texts in all languages.
var texts = words.MustLoad(pageFiles, "page/*.words")

// panelScripts lists, in load order, the scripts for the panels that show the state of the nodes.
// These scripts do not modify the DOM when they load, so other pages can reuse them through
// [Panels].
var panelScripts = []string{"model.js", "faults.js", "lens.js", "raft.js", "shards.js",
	"owners.js", "tasks.js", "ledger.js", "agreement.js", "locks.js", "operations.js",
	"reports.js", "fields.js", "printed.js", "stalls.js", "panels.js"}

// pageScripts lists the scripts of the full viewer, in load order.
var pageScripts = slices.Concat([]string{"data.js", "element.js"}, panelScripts,
	[]string{"rows.js", "plane.js", "ink.js", "paint.js", "overview.js", "latency.js",
		"diagram.js", "story.js", "legend.js", "filter.js", "toggles.js", "main.js"})

// Style returns the viewer's style sheet. Callers of [WriteFrame] must substitute it for the
// placeholder [StyleHere].
func Style() string { return readAssets("page.css", "chat.css") }

// Program returns the viewer's JavaScript. Callers of [WriteFrame] must substitute it for the
// placeholder [ProgramHere].
func Program() string { return Texts() + readAssets(pageScripts...) }

// Texts returns the JavaScript that provides the viewer's translated texts. The script includes
// the translation functions of package words. It also declares an object named "chat", which
// presents a run as conversations between nodes. A page that uses [Panels] must first load this
// script, once. The result of [Program] already contains it.
func Texts() string {
	phrases, _ := json.Marshal(readAssets("phrases.txt")) // Encoding a string cannot fail.
	return words.Program() +
		texts.Script() +
		readAssets("phrases.js") +
		"phrases.load(" + string(phrases) + ");\n" +
		readAssets("messages.js", "chat.js")
}

// Panels returns JavaScript for pages that display a run while it is in progress. The script
// declares a DOM helper function named "element", and the function
//
//	viewerOf(data, choose)
//
// which builds the viewer's panels for the events in data. When the user clicks a link to an
// event, the panels call choose. The page must include [Style], and must put the panels inside an
// element with the id "lens".
func Panels() string {
	return "'use strict';\n" +
		readAssets("element.js") +
		"function viewerOf(data, choose) {\n" +
		readAssets(panelScripts...) +
		"return { run, lenses, tree, what, brief, faults, serverFields };\n}\n"
}

// readAssets returns the concatenation of the named embedded files. It panics if one is missing.
func readAssets(names ...string) string {
	var contents strings.Builder
	for _, name := range names {
		data, err := pageFiles.ReadFile("page/" + name)
		if err != nil {
			panic(err)
		}
		contents.Write(data)
	}
	return contents.String()
}
