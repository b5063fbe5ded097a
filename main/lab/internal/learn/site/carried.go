package site

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
)

// stampFile says which lab has written a site, so that this lab can serve from it.
const stampFile = "play/built.json"

type stamp struct {
	Sources string             `json:"sources"` // see [home.SourceID]
	Files   map[string]stamped `json:"files"`   // by their names in a [Store]
}

type stamped struct {
	Path string `json:"path"` // in the site
	Sum  string `json:"sha256"`
}

func sumOf(data []byte) string { return fmt.Sprintf("%x", sha256.Sum256(data)) }

// Stamp notes in a site that it was built from these sources. paths has the files that take long
// to make, by their names in a [Store].
func (f Files) Stamp(sources string, paths map[string]string) {
	s := stamp{Sources: sources, Files: map[string]stamped{}}
	for name, path := range paths {
		s.Files[name] = stamped{path, sumOf(f[path])}
	}
	f[stampFile], _ = json.Marshal(s) // strings can't fail
}

// ReadCarried returns the stamped files of the site in dir, by their names in a [Store]. It returns
// nil unless the site was built from these sources and all of them are undamaged: the programs run
// only with the [Loader] of the Go that has built them, so none may be built anew.
func ReadCarried(dir, sources string) Files {
	if dir == "" || sources == "" {
		return nil
	}
	var s stamp
	text, err := fs.ReadFile(os.DirFS(dir), stampFile)
	if err != nil || json.Unmarshal(text, &s) != nil || s.Sources != sources {
		return nil
	}
	files := Files{}
	for name, file := range s.Files {
		files[name], err = fs.ReadFile(os.DirFS(dir), file.Path)
		if err != nil || sumOf(files[name]) != file.Sum {
			return nil
		}
	}
	return files
}
