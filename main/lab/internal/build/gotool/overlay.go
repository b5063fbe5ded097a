package gotool

import (
	"encoding/json"
	"fmt"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"6.824/main/internal/goenv"
)

// An overlay is the content of a JSON file for "go build -overlay".
type overlay struct {
	// Replace maps the path of a source file to the file that the go command reads in its place.
	// An empty value deletes the source file.
	Replace map[string]string
}

// readOverlay merges the user's overlay from GOFLAGS, if any, with the overlay in file. Entries
// from file take precedence. If file is "", the result is just the user's overlay.
func (t Tool) readOverlay(file string) (overlay, error) {
	workDir, err := filepath.Abs(t.dir)
	if err != nil {
		return overlay{}, err
	}
	entries, err := goenv.Read().Overlay()
	if err != nil {
		return overlay{}, err
	}
	fileEntries, err := goenv.ReadOverlay(file, workDir)
	if err != nil {
		return overlay{}, err
	}
	maps.Copy(entries, fileEntries)
	return overlay{Replace: entries}, nil
}

// overlaySubcommands are the subcommands of go to which the user's overlay is passed.
var overlaySubcommands = []string{"list", "build", "test", "run", "install"}

// addUserOverlay adds the user's overlay from GOFLAGS to the arguments of a go command. The go
// command accepts only one overlay, so it is merged with any overlay in args into a temporary
// file. The caller must call cleanup to remove that file.
func (t Tool) addUserOverlay(args []string) (newArgs []string, cleanup func(), err error) {
	if goenv.Read().Flag("overlay") == "" || !slices.Contains(overlaySubcommands, args[0]) {
		return args, func() {}, nil
	}

	newArgs = slices.Clone(args)
	if !slices.Contains(newArgs, "-overlay") {
		newArgs = slices.Insert(newArgs, 1, "-overlay", "")
	}
	valueIndex := slices.Index(newArgs, "-overlay") + 1
	merged, err := t.readOverlay(newArgs[valueIndex])
	if err != nil {
		return nil, nil, err
	}

	tempDir, err := os.MkdirTemp("", "lab-overlay-")
	if err != nil {
		return nil, nil, err
	}
	cleanup = func() { os.RemoveAll(tempDir) }
	newArgs[valueIndex], err = merged.write(tempDir, nil)
	if err != nil {
		cleanup()
		return nil, nil, err
	}
	return newArgs, cleanup, nil
}

// resolve returns the replacement for the file at path, or path itself if there is none.
func (o overlay) resolve(path string) string {
	if replacement := o.Replace[path]; replacement != "" {
		return replacement
	}
	return path
}

// readSources reads the non-test Go files of pkg through the overlay. The result is keyed by the
// files' original paths.
func (o overlay) readSources(pkg dependency) (map[string][]byte, error) {
	sources := map[string][]byte{}
	for _, name := range withoutTestFiles(pkg.GoFiles) {
		path := filepath.Join(pkg.Dir, name)
		text, err := os.ReadFile(o.resolve(path))
		if err != nil {
			return nil, err
		}
		sources[path] = text
	}
	return sources, nil
}

// write saves a copy of the overlay in dir, and returns the path of its JSON file. The copy also
// replaces each path in texts with the given contents.
//
// dir may be temporary, because Go's build cache hashes the contents of replacement files but not
// their locations.
func (o overlay) write(dir string, texts map[string]string) (string, error) {
	extended := overlay{Replace: maps.Clone(o.Replace)}
	for i, path := range slices.Sorted(maps.Keys(texts)) {
		replacement := filepath.Join(dir, fmt.Sprintf("%d-%s", i+1, filepath.Base(path)))
		if err := os.WriteFile(replacement, []byte(texts[path]), 0o644); err != nil {
			return "", err
		}
		extended.Replace[path] = replacement
	}

	data, err := json.Marshal(extended)
	if err != nil {
		return "", err
	}
	file := filepath.Join(dir, "overlay.json")
	return file, os.WriteFile(file, data, 0o644)
}

// addsDependencies reports whether the overlay may make one of the packages import a package that
// is not in the list. It does not examine changes to the standard library.
func (o overlay) addsDependencies(packages []dependency) bool {
	listedImports := map[string]bool{}
	dirsToCheck := map[string]bool{}
	for _, pkg := range packages {
		listedImports[pkg.plainImportPath()] = true
		dirsToCheck[pkg.Dir] = !pkg.Standard
	}

	for path, replacement := range o.Replace {
		if !dirsToCheck[filepath.Dir(path)] || replacement == "" || filepath.Ext(path) != ".go" {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), replacement, nil, parser.ImportsOnly)
		if err != nil {
			return true
		}
		for _, spec := range file.Imports {
			importPath, _ := strconv.Unquote(spec.Path.Value)
			if !listedImports[importPath] {
				return true
			}
		}
	}
	return false
}
