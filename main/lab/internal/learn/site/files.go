package site

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"6.824/labrpc/labtest/words"
	"6.824/main/internal/atomicfile"
	"6.824/main/lab/internal/learn/playpage"
	"6.824/main/lab/internal/play/catalog"
)

// Files are the contents of a site, by slash-separated path.
type Files map[string][]byte

// Files of the playground.
const (
	Page       = "play/index.html"
	Manifest   = "play/labs.json"     // describes the labs, and names their programs
	Loader     = "play/wasm_exec.js"  // Go's script that runs them
	OwnProgram = "play/labs-own.wasm" // with the user's Raft
)

const wasmSuffix = ".wasm.gz"

// Program returns the path of one of the [catalog.Parts].
func Program(part string) string { return "play/labs-" + part + wasmSuffix }

// Versioned returns the path of a [Program] with a hash of its content, so that no browser keeps
// an old one from a web host.
func Versioned(part string, program []byte) string {
	return Program(part + "-" + sumOf(program)[:12])
}

// Playground returns the files below play/, without the manifest, the loader and the programs.
// root is the source tree.
func Playground(root string, labs []*catalog.Lab, lang words.Language) (Files, error) {
	checks, err := checks(root)
	if err != nil {
		return nil, err
	}
	page, err := playpage.Files(checks)
	if err != nil {
		return nil, err
	}
	for _, l := range labs {
		for _, s := range l.Setups {
			if file := l.Solution(&s); s.Challenge() {
				if page[file], err = os.ReadFile(solution(root, l, &s)); err != nil {
					return nil, err
				}
			}
		}
	}
	files := Files{}
	for name, content := range page {
		files["play/"+name] = content
	}
	files[Page] = InLanguage(files[Page], lang)
	return files, nil
}

// InLanguage returns a page that has both languages, and now opens in lang unless that is "".
func InLanguage(page []byte, lang words.Language) []byte {
	if lang == "" {
		return page
	}
	return bytes.Replace(page, []byte("<html"), fmt.Appendf(nil, "<html data-lang=%q", lang), 1)
}

// Describe returns the [Manifest] of the references. programs has the paths of their parts.
func Describe(programs map[string]string) ([]byte, error) {
	m := catalog.NewManifest(catalog.Labs)
	m.Programs = map[string]string{}
	for part, file := range programs {
		m.Programs[part] = path.Base(file)
	}
	return json.Marshal(m)
}

// DescribeOwn returns the [Manifest] of the user's Raft. code has its files by path, from which the
// page quotes.
func DescribeOwn(code map[string]string) ([]byte, error) {
	m := catalog.NewManifest([]*catalog.Lab{catalog.OwnRaft})
	m.Wasm = path.Base(OwnProgram)
	m.Own = true
	m.Code = code
	return json.Marshal(m)
}

// solution returns the path of the case that wins a challenge.
func solution(root string, l *catalog.Lab, s *catalog.Setup) string {
	return filepath.Join(root, "main/lab/internal/play/playgrounds", l.Solution(s))
}

// CheckDir returns an error if writing a site to dir would overwrite somebody's own pages.
func CheckDir(dir string) error {
	if info, err := os.Stat(dir); err == nil && !info.IsDir() {
		return fmt.Errorf("%s is not a directory", dir)
	}
	if _, err := os.Stat(filepath.Join(dir, Manifest)); err == nil {
		return nil
	}
	for _, name := range []string{"index.html", "play", "tours"} {
		if _, err := os.Lstat(filepath.Join(dir, name)); err == nil {
			return fmt.Errorf("%s has a %q that lab site did not write: choose a new folder", dir,
				name)
		}
	}
	return nil
}

// Write writes the site. It replaces an earlier one, and leaves other files alone.
func (f Files) Write(dir string) error {
	old, _ := fs.Glob(os.DirFS(dir), "play/labs-*"+wasmSuffix) // the pattern is valid
	// The manifest marks the folder as a site. Write it first, so that the next attempt is allowed
	// to replace a half-written site.
	for _, name := range slices.Insert(slices.Sorted(maps.Keys(f)), 0, Manifest) {
		file := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			return err
		}
		if err := atomicfile.Write(file, f[name], atomicfile.Options{Mode: 0o644}); err != nil {
			return err
		}
	}
	for _, name := range old {
		if f[name] == nil {
			if err := os.Remove(filepath.Join(dir, name)); err != nil {
				return err
			}
		}
	}
	return nil
}

// ServeHTTP serves the site as a plain host would.
func (f Files) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	name := strings.TrimPrefix(r.URL.Path, "/")
	if name == "" || strings.HasSuffix(name, "/") {
		name += "index.html"
	}
	content, ok := f[name]
	switch {
	case ok:
		w.Header().Set("Cache-Control", "no-cache") // the next lab play may serve other code
		http.ServeContent(w, r, name, time.Time{}, bytes.NewReader(content))
	case f[path.Join(name, "index.html")] != nil:
		http.Redirect(w, r, path.Base(name)+"/", http.StatusFound)
	default:
		http.NotFound(w, r)
	}
}
