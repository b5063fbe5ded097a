package course

import (
	"encoding/json"
	"path/filepath"
)

// extensiblePackages are the course's packages that the library normally replaces, but that some
// students extend, for example with a new field in ApplyMsg.
var extensiblePackages = []string{"raftapi", "shardkv1/shardcfg"}

// writeTypesOverlay writes a file for "go build -overlay" that puts the student's extensions into
// the library, so that the suite and the student's code still share their types. It returns the
// path of the file.
//
// The overlay swaps the library's [extensiblePackages] for the student's, and adds the student's
// extra methods to the library's Persister.
func (w *moduleWriter) writeTypesOverlay() (string, error) {
	replacements := map[string]string{}
	for _, pkg := range extensiblePackages {
		studentDir := filepath.Join(w.repo.dir, pkg)
		if !hasSources(studentDir) {
			continue
		}
		if _, err := w.copyPackage(studentDir); err != nil {
			return "", err
		}

		libraryDir := filepath.Join(w.kit.nestedModuleDir(), pkg)
		for _, file := range sourceFiles(libraryDir) {
			replacements[file] = "" // the go command treats the file as deleted
		}
		for _, file := range sourceFiles(studentDir) {
			pathInLibrary := filepath.Join(libraryDir, filepath.Base(file))
			replacements[pathInLibrary] = filepath.Join(w.dirOfCopy(studentDir), nameOfCopy(file))
		}
	}

	if src := w.generatePersisterMethods(); src != nil {
		// The extension .txt keeps the file out of the generated module's own packages.
		file := filepath.Join(w.outDir, "persister.go.txt")
		if err := writeFile(file, src); err != nil {
			return "", err
		}
		replacements[filepath.Join(w.kit.Dir, "raft", "lab_persister.go")] = file
	}

	data, err := json.Marshal(struct{ Replace map[string]string }{Replace: replacements})
	if err != nil {
		return "", err
	}
	overlayFile := filepath.Join(w.outDir, w.lab.Name+".overlay.json")
	return overlayFile, writeFile(overlayFile, data)
}
