package view

import "strings"

// panelScripts are the scripts that only read the run and touch no element until they are called.
var panelScripts = []string{"model.js", "lens.js", "raft.js", "shards.js", "owners.js", "tasks.js",
	"ledger.js", "agreement.js", "locks.js", "operations.js", "reports.js", "fields.js",
	"printed.js", "stalls.js", "panels.js"}

// Panels returns a script for pages that show a run while it grows. It declares element and
//
//	viewerOf(data, choose)
//
// which makes the viewer's panels anew for the columns in data. Their links to events call choose.
// The panels need the style sheet of [Style], and an element with the id "lens" around them.
func Panels() string {
	var script strings.Builder
	script.WriteString("'use strict';\n" + file("element.js"))
	script.WriteString("function viewerOf(data, choose) {\n")
	for _, name := range panelScripts {
		script.WriteString(file(name))
	}
	script.WriteString(
		"return { run, lenses, tree, what, brief, faultInWords, serverFields };\n}\n")
	return script.String()
}
