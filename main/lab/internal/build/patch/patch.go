// Package patch turns a unified diff into a file for "go build -overlay", so that patched code can
// be built without changing the source tree.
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

// A Patch is a parsed unified diff.
type Patch struct {
	Preamble string // the text before the first file header
	files    []*gitdiff.File
}

// Parse parses the output of "git diff" or "diff -u". File names may have the prefixes a/ and b/.
func Parse(r io.Reader) (*Patch, error) {
	files, preamble, err := gitdiff.Parse(r)
	if err != nil {
		return nil, fmt.Errorf("not a unified diff: %w", err)
	}
	if len(files) == 0 {
		return nil, errors.New("no diff in it")
	}

	for _, diff := range files {
		if diff.IsBinary {
			return nil, fmt.Errorf("%s: binary patches are not supported", diff.NewName)
		}
		if diff.IsRename || diff.IsCopy {
			return nil, fmt.Errorf("%s: renames and copies are not supported", diff.NewName)
		}
		for i, hunk := range diff.TextFragments {
			if err := hunk.Validate(); err != nil {
				return nil, fmt.Errorf("%s, hunk %d: %w", diff.NewName, i+1, err)
			}
		}
	}
	return &Patch{Preamble: preamble, files: files}, nil
}

// Overlay writes the patched files and the overlay's JSON file into outDir, and returns the path
// of the JSON file. The file names in the patch are relative to root, and must not lead outside
// it.
func (p *Patch) Overlay(root, outDir string) (string, error) {
	texts, err := p.patchedTexts(root)
	if err != nil {
		return "", err
	}
	return writeOverlay(texts, outDir)
}

// patchedTexts returns the new text of each file that the patch changes, keyed by absolute path.
// The text of a deleted file is "".
func (p *Patch) patchedTexts(root string) (map[string]string, error) {
	texts := map[string]string{}
	err := p.forEachFile(root, func(diff *gitdiff.File, target targetFile) error {
		if diff.IsDelete {
			texts[target.path] = ""
			return nil
		}
		text, err := target.apply(diff.TextFragments)
		texts[target.path] = text
		return err
	})
	return texts, err
}

// forEachFile calls visit with the diff and the current contents of each file in the patch. It
// stops at the first error. Files that the patch adds or deletes are not read.
func (p *Patch) forEachFile(root string, visit func(*gitdiff.File, targetFile) error) error {
	root, err := filepath.Abs(root)
	if err != nil {
		return err
	}
	for _, diff := range p.files {
		name := fileName(diff)
		if !filepath.IsLocal(name) {
			return fmt.Errorf("%s is not a file of the module", name)
		}

		target := targetFile{path: filepath.Join(root, name)}
		if !diff.IsNew && !diff.IsDelete {
			text, err := textfile.ReadFile(target.path) // converts CRLF to LF, to match the patch
			if err != nil {
				return fmt.Errorf("%s: %w", name, err)
			}
			target.lines = slices.Collect(strings.Lines(string(text)))
		}
		if err := visit(diff, target); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}

// writeOverlay writes an overlay into outDir that gives each path in texts its new text. It
// returns the path of the overlay's JSON file.
func writeOverlay(texts map[string]string, outDir string) (string, error) {
	outDir, err := filepath.Abs(outDir)
	if err != nil {
		return "", err
	}

	replacements := map[string]string{}
	for i, path := range slices.Sorted(maps.Keys(texts)) {
		if texts[path] == "" {
			replacements[path] = "" // the go command treats the file as deleted
			continue
		}
		replacement := filepath.Join(outDir, fmt.Sprintf("%d-%s", i, filepath.Base(path)))
		if err := os.WriteFile(replacement, []byte(texts[path]), 0o644); err != nil {
			return "", err
		}
		replacements[path] = replacement
	}

	data, err := json.Marshal(struct{ Replace map[string]string }{Replace: replacements})
	if err != nil {
		return "", err
	}
	overlayFile := filepath.Join(outDir, "overlay.json")
	return overlayFile, os.WriteFile(overlayFile, data, 0o644)
}

// fileName returns the name of the file that diff changes, without the prefix a/ or b/. Package
// gitdiff strips these prefixes only from diffs that git has produced.
func fileName(diff *gitdiff.File) string {
	name := diff.NewName
	if diff.IsDelete {
		name = diff.OldName
	}
	if strings.HasPrefix(name, "a/") || strings.HasPrefix(name, "b/") {
		name = name[len("a/"):]
	}
	return filepath.FromSlash(name)
}
