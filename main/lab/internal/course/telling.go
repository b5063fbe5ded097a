package course

import (
	"go/parser"
	"go/token"
	"os"
)

// TellingPersister returns new texts, by path, for the files in dir that have a Persister's
// methods to save. With these it also writes to the simulated disk, as that of a repository does.
// kit is the library's module path.
func TellingPersister(dir, kit string) (texts map[string]string, err error) {
	w := &writer{kit: Kit{Path: kit}}
	pkg, texts := &source{fset: token.NewFileSet()}, map[string]string{}
	for _, name := range sources(dir) {
		text, err := os.ReadFile(name)
		if err != nil {
			return nil, err
		}
		file, err := parser.ParseFile(pkg.fset, name, text, parser.SkipObjectResolution)
		if err != nil {
			return nil, syntaxError(err)
		}
		if edits := w.saves(pkg, file); edits != nil {
			texts[name] = string(applyEdits(edits, file, text, file.FileStart, file.FileEnd))
		}
	}
	return texts, nil
}
