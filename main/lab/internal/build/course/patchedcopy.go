package course

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
)

// CopyWithOverlay copies the repository into destDir, applies the changes in overlayFile to the
// copy, and returns the copy. overlayFile has the format of "go build -overlay".
//
// The overlay can't be passed to the go command, because the go command never sees the
// repository's files, only rewritten copies at other paths.
func (r *Repo) CopyWithOverlay(destDir, overlayFile string) (*Repo, error) {
	data, err := os.ReadFile(overlayFile)
	if err != nil {
		return nil, err
	}
	var overlay struct{ Replace map[string]string }
	if err := json.Unmarshal(data, &overlay); err != nil {
		return nil, err
	}

	if err := copyMissingFiles(os.DirFS(r.root), ".", destDir); err != nil {
		return nil, err
	}
	pathInCopy := func(original string) string {
		return filepath.Join(destDir, strings.TrimPrefix(original, r.root))
	}
	for original, replacement := range overlay.Replace {
		if err := applyOverlayEntry(pathInCopy(original), replacement); err != nil {
			return nil, err
		}
	}

	return &Repo{
		dir:            pathInCopy(r.dir),
		root:           destDir,
		boundary:       destDir,
		module:         r.module,
		year:           r.Year(),
		yearIsExplicit: r.yearIsExplicit,
	}, nil
}

// applyOverlayEntry overwrites the file at path with the contents of the file replacement. If
// replacement is "", it deletes the file.
func applyOverlayEntry(path, replacement string) error {
	if replacement == "" {
		return os.Remove(path)
	}
	data, err := os.ReadFile(replacement)
	if err != nil {
		return err
	}
	return os.WriteFile(path, data, 0o644)
}
