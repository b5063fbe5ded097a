package course

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
)

// Patched copies the repository into dir, and applies a file for go build -overlay to the copy.
// The go command can't apply the overlay itself, since it builds rewritten files at other paths.
func (r *Repo) Patched(dir, overlay string) (*Repo, error) {
	text, err := os.ReadFile(overlay)
	if err != nil {
		return nil, err
	}
	var changes struct{ Replace map[string]string }
	if err := json.Unmarshal(text, &changes); err != nil {
		return nil, err
	}
	if err := copyMissing(os.DirFS(r.root), ".", dir); err != nil {
		return nil, err
	}
	moved := func(path string) string {
		return filepath.Join(dir, strings.TrimPrefix(path, r.root))
	}
	for original, patched := range changes.Replace {
		if patched == "" {
			err = os.Remove(moved(original))
		} else if text, err = os.ReadFile(patched); err == nil {
			err = os.WriteFile(moved(original), text, 0o644)
		}
		if err != nil {
			return nil, err
		}
	}
	return &Repo{dir: moved(r.dir), root: dir, top: dir, module: r.module, year: r.Year(),
		pinned: r.pinned}, nil
}
