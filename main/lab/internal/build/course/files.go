package course

import (
	"bytes"
	"go/build"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"6.824/main/internal/goenv"
)

// buildContext returns the go command's rules for choosing files, with further tags.
func buildContext(tags ...string) *build.Context {
	c := goenv.Read().Context()
	c.BuildTags = slices.Concat(c.BuildTags, tags)
	c.OpenFile = func(name string) (io.ReadCloser, error) { return os.Open(actual(name)) }
	return &c
}

// actual returns the file that the go command reads for a name, "" if an overlay deletes it.
func actual(name string) string {
	overlay, _ := goenv.Read().Overlay() // the build reports the error
	if other, ok := overlay[name]; ok {
		return other
	}
	return name
}

// filesIn returns the sorted names of the files that the go command sees in a directory.
func filesIn(dir string) (names []string) {
	entries, _ := os.ReadDir(dir) // a missing package has no files
	overlay, _ := goenv.Read().Overlay()
	for _, e := range entries {
		if _, replaced := overlay[filepath.Join(dir, e.Name())]; !e.IsDir() && !replaced {
			names = append(names, e.Name())
		}
	}
	for name, other := range overlay {
		if filepath.Dir(name) == dir && other != "" {
			names = append(names, filepath.Base(name))
		}
	}
	slices.Sort(names)
	return names
}

// goFiles lists either a package's test files or its other Go files. It includes those that the go
// command builds with -race, and those that it builds without.
func goFiles(dir string, tests bool) (files []string) {
	contexts := []*build.Context{buildContext(), buildContext("race")}
	for _, name := range filesIn(dir) {
		if filepath.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go") != tests {
			continue
		}
		if slices.ContainsFunc(contexts, func(c *build.Context) bool {
			match, err := c.MatchFile(dir, name)
			return match || err != nil // the build reports the error
		}) {
			files = append(files, filepath.Join(dir, name))
		}
	}
	return files
}

// sources lists the files of a package without its tests.
func sources(dir string) []string { return goFiles(dir, false) }

// PackageName returns the name of the package in a directory, "" if there is none.
func PackageName(dir string) string {
	for _, name := range sources(dir) {
		if files := parse([]string{name}); len(files) > 0 && files[0].Name.Name != "" {
			return files[0].Name.Name
		}
	}
	return ""
}

// Texts returns the contents of a lab's Go files, keyed by the paths that stack traces show.
func (r *Repo) Texts(lab string) (map[string]string, error) {
	texts := map[string]string{}
	for _, name := range sources(r.Dir(lab)) {
		text, err := readText(name)
		if err != nil {
			return nil, err
		}
		texts[filepath.ToSlash(name)] = string(text)
	}
	return texts, nil
}

// readText reads a file without its byte order mark, which is legal only at the very beginning.
func readText(name string) ([]byte, error) {
	text, err := os.ReadFile(actual(name))
	return bytes.TrimPrefix(text, []byte("\uFEFF")), err
}

// copyAssets copies a package's other inputs: embedded files, assembly and C.
func copyAssets(from, to string) error {
	pkg, _ := buildContext().ImportDir(from, 0) // the build reports the error
	names := slices.Concat(pkg.SFiles, pkg.CFiles, pkg.HFiles)
	tree := os.DirFS(from)
	for _, pattern := range pkg.EmbedPatterns {
		matches, _ := fs.Glob(tree, strings.TrimPrefix(pattern, "all:"))
		names = append(names, matches...)
	}
	for _, name := range names {
		if err := copyMissing(tree, name, to); err != nil {
			return err
		}
	}
	return nil
}

// copyMissing copies the files at or below name into the directory to. It skips existing files.
func copyMissing(tree fs.FS, name, to string) error {
	return fs.WalkDir(tree, name, func(name string, d fs.DirEntry, err error) error {
		target := filepath.Join(to, name)
		if _, absent := os.Stat(target); err != nil || absent == nil || !d.Type().IsRegular() {
			return err
		}
		data, err := fs.ReadFile(tree, name)
		if err != nil {
			return err
		}
		if err := os.MkdirAll(filepath.Dir(target), 0o755); err != nil {
			return err
		}
		return os.WriteFile(target, data, 0o644)
	})
}

// nearest returns the closest directory from dir up to top that has a file, "" if none has.
// If top is "", the search ends at the root of the file system.
func nearest(file, dir, top string) string {
	for ; ; dir = filepath.Dir(dir) {
		if info, err := os.Stat(filepath.Join(dir, file)); err == nil && !info.IsDir() {
			return dir
		}
		if dir == top || dir == filepath.Dir(dir) {
			return ""
		}
	}
}
