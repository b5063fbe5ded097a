// Package playpage assembles the web page of the playground, on which users watch and manipulate a
// simulated cluster. The simulation itself (package play) runs in a web worker.
//
// The core of the page is independent of any protocol. It draws the nodes that the simulation
// reports, and generates a form for each available control. Everything specific to one lab is in
// the directory page/labs: the drawing code (see Picture in page/protocol.d.ts), the style sheet,
// the texts, and the [Script] of guided scenes.
package playpage

import (
	"embed"
	"encoding/json"
	"io/fs"
	"maps"
	"path"
	"strings"

	"6.824/labrpc/labtest/view"
	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/play/catalog"
)

// playgroundFiles holds the HTML, scripts, style sheets and texts of the playground's page.
//
//go:embed page
var playgroundFiles embed.FS

// programFiles lists the JavaScript files that are concatenated, in this order, to form play.js.
// They share one top-level scope.
var programFiles = []string{"dom.js", "notice.js", "download.js", "engine.js", "record.js",
	"session.js", "address.js", "transport.js", "faces.js", "cast.js", "stage.js", "pictures.js",
	"traffic.js", "forms.js", "inspector.js", "tables.js", "lists.js", "views.js", "scene.js",
	"own.js", "guide.js", "share.js", "keys.js", "labs/*.js", "main.js"}

// Files returns the static files of the page, keyed by name. The caller must serve them together
// with labs.json, the WebAssembly programs, Go's wasm_exec.js, and the solutions of the
// challenges.
//
// checkTexts has the explanations of failed checks, under the keys play.what.CHECK and
// play.rule.CHECK.
func Files(checkTexts words.Catalog) (map[string][]byte, error) {
	labScripts, err := Scripts()
	if err != nil {
		return nil, err
	}
	labScriptsJSON, err := json.Marshal(labScripts)
	if err != nil {
		return nil, err
	}

	style := view.Style() + concatFiles(playgroundFiles, "page", "*.css", "labs/*.css")
	program := view.Texts() + loadTexts().Script() + checkTexts.Script() + view.Panels()
	program += "const labScripts = " + string(labScriptsJSON) + ";\n"
	program += concatFiles(playgroundFiles, "page", programFiles...)
	return map[string][]byte{
		"index.html": []byte(concatFiles(playgroundFiles, "page", "index.html")),
		"worker.js":  []byte(concatFiles(playgroundFiles, "page", "worker.js")),
		"play.css":   []byte(style),
		"play.js":    []byte(program),
	}, nil
}

// loadTexts returns the localized texts of the page and of all labs.
func loadTexts() words.Catalog {
	all := catalog.Texts()
	maps.Copy(all, words.MustLoad(playgroundFiles, "page/*.words"))
	maps.Copy(all, words.MustLoad(playgroundFiles, "page/labs/*.words"))
	return all
}

// concatFiles concatenates the embedded files in dir that match the glob patterns. The files and
// patterns are fixed at compile time, so it panics on an error.
func concatFiles(embedded embed.FS, dir string, patterns ...string) string {
	var result strings.Builder
	for _, pattern := range patterns {
		names, err := fs.Glob(embedded, path.Join(dir, pattern))
		if err != nil {
			panic(err)
		}
		for _, name := range names {
			contents, err := embedded.ReadFile(name)
			if err != nil {
				panic(err)
			}
			result.Write(contents)
		}
	}
	return result.String()
}
