package site

import (
	"bytes"
	"errors"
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

	"6.824/main/internal/atomicfile"
)

// Files is a website in memory. It maps slash-separated paths to file contents.
type Files map[string][]byte

// CheckDir returns an error if writing a website to dir would overwrite the user's own pages. A
// directory that contains the file [ManifestPath] holds a generated website, which may be
// overwritten.
func CheckDir(dir string) error {
	if info, err := os.Stat(dir); err == nil && !info.IsDir() {
		return fmt.Errorf("%s is not a directory", dir)
	}
	if _, err := os.Stat(filepath.Join(dir, ManifestPath)); err == nil {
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

// Write writes the website to dir. It overwrites a previously generated website and removes that
// website's outdated WebAssembly programs, as well as those of the optional files that f lacks.
// Other files in dir are left alone.
func (f Files) Write(dir string, optional ...string) error {
	oldPrograms, err := fs.Glob(os.DirFS(dir), ProgramPath("*"))
	if err != nil {
		return err
	}

	// Write the manifest first. If writing is interrupted, CheckDir then still recognizes the
	// directory as generated, and allows another attempt.
	names := append([]string{ManifestPath}, slices.Sorted(maps.Keys(f))...)
	for _, name := range names {
		file := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			return err
		}
		if err := atomicfile.Write(file, f[name], atomicfile.Options{Mode: 0o644}); err != nil {
			return err
		}
	}

	for _, name := range slices.Concat(oldPrograms, optional) {
		if f[name] != nil {
			continue
		}
		err := os.Remove(filepath.Join(dir, name))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

// ServeHTTP serves the files like a static web host. A request for a directory gets its
// index.html, after a redirect if the trailing slash is missing.
func (f Files) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	name := strings.TrimPrefix(r.URL.Path, "/")
	if name == "" || strings.HasSuffix(name, "/") {
		name += "index.html"
	}
	content, ok := f[name]
	switch {
	case ok:
		w.Header().Set("Cache-Control", "no-cache") // a restarted server may serve other files
		http.ServeContent(w, r, name, time.Time{}, bytes.NewReader(content))
	case f[path.Join(name, "index.html")] != nil:
		http.Redirect(w, r, path.Base(name)+"/", http.StatusFound)
	default:
		http.NotFound(w, r)
	}
}
