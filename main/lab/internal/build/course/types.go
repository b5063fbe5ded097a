package course

import (
	"encoding/json"
	"os"
	"path/filepath"
)

// extended are the course's packages that students add to, such as a field of ApplyMsg or a
// function that compares two configurations.
var extended = []string{"raftapi", "shardkv1/shardcfg"}

// theirTypes writes a file for go build -overlay that replaces our versions of the [extended]
// packages with the repository's, so that the suite uses the same types.
func (w *writer) theirTypes() (overlay string, err error) {
	replace := map[string]string{}
	for _, name := range extended {
		their := filepath.Join(w.repo.dir, name)
		our := filepath.Join(w.kit.today(), name)
		files := sources(their)
		if len(files) == 0 {
			continue
		}
		if _, err := w.copy(their); err != nil {
			return "", err
		}
		for _, file := range sources(our) {
			replace[file] = "" // deletes the file
		}
		for _, file := range files {
			replace[filepath.Join(our, filepath.Base(file))] = filepath.Join(w.dir, theirs,
				w.rel(their), copied(file))
		}
	}
	if added := w.addedToPersister(); added != nil {
		file := filepath.Join(w.dir, "persister.go.txt")
		if err := os.WriteFile(file, added, 0o644); err != nil {
			return "", err
		}
		replace[filepath.Join(w.kit.Dir, "raft", "lab_persister.go")] = file
	}
	text, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return "", err
	}
	overlay = filepath.Join(w.dir, w.lab.name+".overlay.json")
	return overlay, os.WriteFile(overlay, text, 0o644)
}
