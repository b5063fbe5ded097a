// Package seeded derives a runtime from the user's Go toolchain in which a synctest bubble follows
// from a seed. The result is a set of files for go build -overlay; the toolchain is only read.
// main/docs/reference/determinism.md states the promise and its limits.
//
// The folder _added has the files that the standard library gains, and hooks.go the places from
// which it calls them. Package labrpc/labtest/internal/repeat seeds each run.
//
// To support another version of Go, read what has changed around the hooks, add the version to
// hooksOf, and run this package's tests with it, with and without -race.
package seeded

import (
	"cmp"
	"embed"
	"fmt"
	"go/version"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

//go:embed all:_added
var added embed.FS

// Runtime returns the changed and added files of a toolchain's standard library, by absolute path.
// It returns an error if it does not know the version, or if the source is not as expected.
func Runtime(goroot, goversion string) (map[string]string, error) {
	release, _, _ := strings.Cut(goversion, " ") // a vendor or experiments may follow
	special, ok := hooksOf[version.Lang(release)]
	if !ok {
		return nil, fmt.Errorf("lab can seed %s, but not %s",
			strings.Join(slices.Sorted(maps.Keys(hooksOf)), " and "), goversion)
	}
	byFile := map[string][]hook{}
	for _, h := range slices.Concat(hooks, special) {
		path := filepath.Join(goroot, "src", h.file)
		byFile[path] = append(byFile[path], h)
	}
	files := map[string]string{}
	for _, path := range slices.Sorted(maps.Keys(byFile)) {
		text, err := hooked(path, byFile[path])
		if err != nil {
			return nil, fmt.Errorf("lab can't seed this %s: %w", release, err)
		}
		files[path] = text
	}
	return files, fs.WalkDir(added, "_added", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := added.ReadFile(name)
		files[filepath.Join(goroot, "src", strings.TrimPrefix(name, "_added"))] = string(text)
		return err
	})
}

// hooked returns the text of a file with its hooks.
func hooked(path string, hooks []hook) (string, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return "", err
	}
	source := string(text)
	blocks := blocksOf(text)
	edits := make([]edit, len(hooks))
	for i, h := range hooks {
		if edits[i], err = h.locate(source, blocks); err != nil {
			return "", err
		}
	}
	slices.SortFunc(edits, func(a, b edit) int { return cmp.Compare(b.begin, a.begin) })
	for _, e := range edits {
		source = source[:e.begin] + e.text + source[e.end:]
	}
	return source, nil
}
