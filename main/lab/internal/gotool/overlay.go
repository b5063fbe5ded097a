package gotool

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
)

// An overlay is the content of a file for go build -overlay.
type overlay struct{ Replace map[string]string }

// readOverlay reads an overlay and makes its paths absolute. The file "" is an empty overlay.
func (t Tool) readOverlay(file string) (overlay, error) {
	o := overlay{map[string]string{}}
	dir, err := filepath.Abs(t.dir)
	if file == "" || err != nil {
		return o, err
	}
	abs := func(path string) string {
		if path == "" || filepath.IsAbs(path) { // "" deletes a file
			return path
		}
		return filepath.Join(dir, path)
	}
	text, err := os.ReadFile(abs(file))
	if err != nil {
		return o, err
	}
	var read overlay
	if err := json.Unmarshal(text, &read); err != nil {
		return o, fmt.Errorf("%s: %w", file, err)
	}
	for from, to := range read.Replace {
		o.Replace[abs(from)] = abs(to)
	}
	return o, nil
}

// actual returns the file that the go command reads for a path.
func (o overlay) actual(path string) string { return cmp.Or(o.Replace[path], path) }

// write writes the overlay with further texts, by path, into dir, and returns its file. The build
// cache goes by the texts, not by where they are kept.
func (o overlay) write(dir string, texts map[string]string) (string, error) {
	o.Replace = maps.Clone(o.Replace)
	n := 0
	for path, text := range texts {
		n++
		o.Replace[path] = filepath.Join(dir, fmt.Sprintf("%d-%s", n, filepath.Base(path)))
		if err := os.WriteFile(o.Replace[path], []byte(text), 0o644); err != nil {
			return "", err
		}
	}
	text, err := json.Marshal(o)
	if err != nil {
		return "", err
	}
	file := filepath.Join(dir, "overlay.json")
	return file, os.WriteFile(file, text, 0o644)
}
