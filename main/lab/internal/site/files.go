package site

import (
	"bytes"
	"context"
	"crypto/sha256"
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
	"6.824/main/internal/play/catalog"
	"6.824/main/lab/internal/playpage"
)

// Files are the contents of a site, by slash-separated path.
type Files map[string][]byte

// The playground's page and its description of the labs.
const (
	Page     = "play/index.html"
	manifest = "play/labs.json"
)

// Own names the program with the user's Raft.
const Own = "own"

// Playground returns the files below play/, with the compressed programs: those of
// [Builder.Wasm], or only [Own].
func (b Builder) Playground(ctx context.Context, programs map[string][]byte,
	lang words.Language) (Files, error) {
	checks, err := b.checks()
	if err != nil {
		return nil, err
	}
	page, err := playpage.Files(checks)
	if err != nil {
		return nil, err
	}
	labs := catalog.Labs
	if programs[Own] != nil {
		labs = []*catalog.Lab{catalog.OwnRaft}
	}
	m := catalog.NewManifest(labs)
	m.Programs = map[string]string{}
	for part, wasm := range programs {
		sum := sha256.Sum256(wasm) // so that no browser keeps an old one
		name := fmt.Sprintf("labs-%s-%x%s", part, sum[:6], wasmSuffix)
		if page[name] = wasm; part == Own {
			m.Wasm, m.Own, m.Code = name, true, b.Code
		} else {
			m.Programs[part] = name
		}
	}
	if page["wasm_exec.js"], err = loader(ctx, b.Tool); err != nil {
		return nil, err
	}
	for _, l := range labs {
		for _, s := range l.Setups {
			if file := l.Solution(&s); s.Challenge() {
				if page[file], err = os.ReadFile(b.Solution(l, &s)); err != nil {
					return nil, err
				}
			}
		}
	}
	files := Files{}
	for name, content := range page {
		files["play/"+name] = content
	}
	if lang != "" {
		files[Page] = bytes.Replace(files[Page], []byte("<html"),
			fmt.Appendf(nil, "<html data-lang=%q", lang), 1)
	}
	files[manifest], err = json.Marshal(m)
	return files, err
}

// Solution returns the path of the case that wins a challenge.
func (b Builder) Solution(l *catalog.Lab, s *catalog.Setup) string {
	return filepath.Join(b.Root, "main/internal/play/playgrounds", l.Solution(s))
}

// CheckDir returns an error if writing a site to dir would overwrite somebody's own pages.
func CheckDir(dir string) error {
	if info, err := os.Stat(dir); err == nil && !info.IsDir() {
		return fmt.Errorf("%s is not a directory", dir)
	}
	if _, err := os.Stat(filepath.Join(dir, manifest)); err == nil {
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
	for _, name := range slices.Insert(slices.Sorted(maps.Keys(f)), 0, manifest) {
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
