package course

import (
	"bytes"
	"go/build"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"6.824/main/internal/goenv"
)

// This file lists and reads source files as the user's go command would see them. It honors build
// constraints, and the flags -tags and -overlay in GOFLAGS.

// buildContext returns the go command's rules for selecting files, with additional build tags.
func buildContext(extraTags ...string) *build.Context {
	ctxt := goenv.Read().Context()
	ctxt.BuildTags = slices.Concat(ctxt.BuildTags, extraTags)
	ctxt.OpenFile = func(name string) (io.ReadCloser, error) {
		return os.Open(resolveOverlay(name))
	}
	return &ctxt
}

// userOverlay returns the overlay in GOFLAGS, as a map from paths to the files that replace them.
// A deleted file maps to "".
func userOverlay() map[string]string {
	overlay, _ := goenv.Read().Overlay() // the build will report an invalid overlay
	return overlay
}

// resolveOverlay returns the file that the go command reads in place of path, or "" if the overlay
// deletes it.
func resolveOverlay(path string) string {
	if replacement, ok := userOverlay()[path]; ok {
		return replacement
	}
	return path
}

// fileNames returns the sorted names of the files in dir, with the overlay applied.
func fileNames(dir string) []string {
	overlay := userOverlay()
	entries, _ := os.ReadDir(dir) // a missing directory has no files

	var names []string
	for _, entry := range entries {
		_, isInOverlay := overlay[filepath.Join(dir, entry.Name())]
		if !entry.IsDir() && !isInOverlay {
			names = append(names, entry.Name())
		}
	}
	for path, replacement := range overlay {
		if filepath.Dir(path) == dir && replacement != "" {
			names = append(names, filepath.Base(path))
		}
	}
	slices.Sort(names)
	return names
}

// sourceFiles returns the paths of the non-test Go files of the package in dir.
func sourceFiles(dir string) []string {
	return buildableFiles(dir, func(name string) bool {
		return strings.HasSuffix(name, ".go") && !isTestFile(name)
	})
}

// testFiles returns the paths of the _test.go files in dir.
func testFiles(dir string) []string { return buildableFiles(dir, isTestFile) }

func isTestFile(name string) bool { return strings.HasSuffix(name, "_test.go") }

// hasSources reports whether dir contains Go files other than tests.
func hasSources(dir string) bool { return len(sourceFiles(dir)) > 0 }

// buildableFiles returns the paths of the files in dir whose names satisfy match, and whose build
// constraints hold either with or without -race.
func buildableFiles(dir string, match func(name string) bool) []string {
	contexts := []*build.Context{buildContext(), buildContext("race")}
	var paths []string
	for _, name := range fileNames(dir) {
		if !match(name) {
			continue
		}
		isBuilt := slices.ContainsFunc(contexts, func(ctxt *build.Context) bool {
			ok, err := ctxt.MatchFile(dir, name)
			return ok || err != nil // include a broken file, so that the build reports it
		})
		if isBuilt {
			paths = append(paths, filepath.Join(dir, name))
		}
	}
	return paths
}

// ReadSources returns the contents of a lab's non-test Go files, keyed by the slash-separated
// paths that appear in stack traces.
func (r *Repo) ReadSources(lab string) (map[string]string, error) {
	texts := map[string]string{}
	for _, path := range sourceFiles(r.Dir(lab)) {
		text, err := readText(path)
		if err != nil {
			return nil, err
		}
		texts[filepath.ToSlash(path)] = string(text)
	}
	return texts, nil
}

// readText reads a file through the overlay. It strips any byte order mark, which would be a
// syntax error once a //line directive is put in front of it.
func readText(path string) ([]byte, error) {
	text, err := os.ReadFile(resolveOverlay(path))
	return bytes.TrimPrefix(text, []byte("\uFEFF")), err
}
