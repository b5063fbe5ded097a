// Package patch turns a unified diff into an overlay for go build, which builds the patched tree
// without changing any file.
package patch

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/bluekeyes/go-gitdiff/gitdiff"

	"6.824/labrpc/labtest/textfile"
)

// Patch is a parsed diff.
type Patch struct {
	Preamble string // text before the diff
	files    []*gitdiff.File
}

// Parse parses a unified diff from git or diff -u. File names may have the prefixes a/ and b/.
func Parse(r io.Reader) (*Patch, error) {
	files, preamble, err := gitdiff.Parse(r)
	if err != nil {
		return nil, fmt.Errorf("not a unified diff: %w", err)
	}
	if len(files) == 0 {
		return nil, errors.New("no diff in it")
	}
	for _, f := range files {
		switch {
		case f.IsBinary:
			return nil, fmt.Errorf("%s: binary patches are not supported", f.NewName)
		case f.IsRename || f.IsCopy:
			return nil, fmt.Errorf("%s: renames and copies are not supported", f.NewName)
		}
		for i, frag := range f.TextFragments {
			if err := frag.Validate(); err != nil {
				return nil, fmt.Errorf("%s, hunk %d: %w", f.NewName, i+1, err)
			}
		}
	}
	return &Patch{Preamble: preamble, files: files}, nil
}

// Overlay writes the patched files and the overlay's JSON file to the directory scratch, and
// returns the name of the latter. The patch's file names are relative to root and must stay inside
// it.
func (p *Patch) Overlay(root, scratch string) (string, error) {
	texts, err := p.texts(root)
	if err != nil {
		return "", err
	}
	return writeOverlay(texts, scratch)
}

// texts returns the patched files by their absolute paths. The text of a deleted file is "".
func (p *Patch) texts(root string) (map[string]string, error) {
	texts := map[string]string{}
	err := p.each(root, func(path string, f *gitdiff.File, t target) (err error) {
		texts[path] = ""
		if !f.IsDelete {
			texts[path], err = t.apply(f.TextFragments)
		}
		return err
	})
	return texts, err
}

// each calls do for each file of the patch, with its absolute path, until that fails. A file that
// the patch adds or deletes is not read.
func (p *Patch) each(root string, do func(path string, f *gitdiff.File, t target) error) error {
	root, err := filepath.Abs(root)
	if err != nil {
		return err
	}
	for _, f := range p.files {
		name := stripPrefix(f)
		if !filepath.IsLocal(name) {
			return fmt.Errorf("%s is not a file of the module", name)
		}
		path := filepath.Join(root, name)
		t := target{isGo: filepath.Ext(name) == ".go"}
		if !f.IsNew && !f.IsDelete {
			text, err := textfile.ReadFile(path) // with the line endings of a patch
			if err != nil {
				return fmt.Errorf("%s: %w", name, err)
			}
			t.lines = slices.Collect(strings.Lines(string(text)))
		}
		if err := do(path, f, t); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}

// writeOverlay writes an overlay with the given files, and returns the name of its JSON file.
func writeOverlay(texts map[string]string, scratch string) (string, error) {
	scratch, err := filepath.Abs(scratch)
	if err != nil {
		return "", err
	}
	replace := map[string]string{}
	for i, path := range slices.Sorted(maps.Keys(texts)) {
		if texts[path] == "" {
			replace[path] = "" // deletes the file
			continue
		}
		replace[path] = filepath.Join(scratch, fmt.Sprintf("%d-%s", i, filepath.Base(path)))
		if err := os.WriteFile(replace[path], []byte(texts[path]), 0o644); err != nil {
			return "", err
		}
	}
	text, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return "", err
	}
	file := filepath.Join(scratch, "overlay.json")
	return file, os.WriteFile(file, text, 0o644)
}

// stripPrefix returns the file's name without the prefix a/ or b/, which the parser strips only
// from diffs made by git.
func stripPrefix(f *gitdiff.File) string {
	name := f.NewName
	if f.IsDelete {
		name = f.OldName
	}
	if strings.HasPrefix(name, "a/") || strings.HasPrefix(name, "b/") {
		name = name[2:]
	}
	return filepath.FromSlash(name)
}
