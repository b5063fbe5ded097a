package site

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
)

// stampFile identifies the sources of a website, and lists the website's reusable files. A lab
// command with the same sources can serve the website's programs and tours instead of generating
// them again.
const stampFile = "play/built.json"

// A stamp is the content of [stampFile].
type stamp struct {
	SourceID string                `json:"sources"` // identifies the source tree's contents
	Files    map[string]stampEntry `json:"files"`   // keyed by the file's name in a [Store]
}

// A stampEntry describes one reusable file.
type stampEntry struct {
	Path   string `json:"path"` // relative to the root of the website
	SHA256 string `json:"sha256"`
}

func sha256Hex(data []byte) string { return fmt.Sprintf("%x", sha256.Sum256(data)) }

// AddStamp adds [stampFile] to the website. paths lists the reusable files: it maps the name that
// each file has in a [Store] to the file's path in the website.
func (f Files) AddStamp(sourceID string, paths map[string]string) {
	s := stamp{SourceID: sourceID, Files: map[string]stampEntry{}}
	for name, path := range paths {
		s.Files[name] = stampEntry{Path: path, SHA256: sha256Hex(f[path])}
	}
	f[stampFile], _ = json.Marshal(s) // marshaling strings cannot fail
}

// ReadPrebuilt returns the reusable files of the prebuilt website in dir, keyed by their names in
// a [Store]. It returns nil unless the website was built from the sources identified by sourceID.
//
// It also returns nil if any one file is missing or damaged. Prebuilt and new files must not be
// mixed, because a WebAssembly program only runs with the loader script (wasm_exec.js) of the Go
// version that built it.
func ReadPrebuilt(dir, sourceID string) Files {
	if dir == "" || sourceID == "" {
		return nil
	}
	website := os.DirFS(dir)
	text, err := fs.ReadFile(website, stampFile)
	if err != nil {
		return nil
	}
	var built stamp
	if err := json.Unmarshal(text, &built); err != nil || built.SourceID != sourceID {
		return nil
	}

	files := Files{}
	for name, entry := range built.Files {
		content, err := fs.ReadFile(website, entry.Path)
		if err != nil || sha256Hex(content) != entry.SHA256 {
			return nil
		}
		files[name] = content
	}
	return files
}
