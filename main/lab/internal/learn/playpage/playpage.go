// Package playpage is the playground's page: a stage, guided scenes, controls and the viewer's
// panels around the engine of package play, which runs in a worker. The frame of the page knows no
// protocol. It seats the nodes of the engine's frames, and makes a form for each control.
//
// The folder page/labs has what is a lab's own: its picture (see Picture in page/protocol.d.ts),
// its style, its texts and its [Script].
package playpage

import (
	"embed"
	"encoding/json"
	"io/fs"
	"maps"
	"slices"

	"6.824/labrpc/labtest/view"
	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/play/catalog"
)

//go:embed page
var files embed.FS

// scripts are the parts of the page's program in order. They share their top-level names.
var scripts = []string{"dom.js", "notice.js", "download.js", "engine.js", "record.js",
	"session.js", "address.js", "transport.js", "faces.js", "cast.js", "stage.js", "pictures.js",
	"traffic.js", "forms.js", "inspector.js", "tables.js", "lists.js", "views.js", "scene.js",
	"own.js", "guide.js", "share.js", "keys.js", "labs/*.js", "main.js"}

// Files returns the page's files by name. It also needs labs.json, the program that this names,
// Go's wasm_exec.js and the solutions beside them. checks explains failed checks, under the keys
// play.what.CHECK and play.rule.CHECK.
func Files(checks words.Catalog) (map[string][]byte, error) {
	labs, err := Scripts()
	if err != nil {
		return nil, err
	}
	data, _ := json.Marshal(labs) // it was JSON
	shared := view.Texts() + texts().Script() + checks.Script() + view.Panels() +
		"const labScripts = " + string(data) + ";\n"
	parts := map[string]struct {
		first    string
		patterns []string
	}{
		"index.html": {"", []string{"index.html"}},
		"worker.js":  {"", []string{"worker.js"}},
		"play.css":   {view.Style(), []string{"*.css", "labs/*.css"}},
		"play.js":    {shared, scripts},
	}
	all := map[string][]byte{}
	for name, p := range parts {
		text, err := join(p.patterns)
		if err != nil {
			return nil, err
		}
		all[name] = slices.Concat([]byte(p.first), text)
	}
	return all, nil
}

// texts returns the texts of the page and of the labs.
func texts() words.Catalog {
	all := catalog.Texts()
	maps.Copy(all, words.MustLoad(files, "page/*.words"))
	maps.Copy(all, words.MustLoad(files, "page/labs/*.words"))
	return all
}

// join returns the contents of the files that match the patterns.
func join(patterns []string) (text []byte, err error) {
	for _, pattern := range patterns {
		names, err := fs.Glob(files, "page/"+pattern)
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			b, err := files.ReadFile(name)
			if err != nil {
				return nil, err
			}
			text = append(text, b...)
		}
	}
	return text, nil
}
