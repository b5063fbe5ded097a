package hints

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"6.824/main/lab/internal/lang/zh/keys"
)

var allKeys = sync.OnceValues(func() ([]keys.Key, error) { return keys.Find(os.DirFS(root)) })

// checksOf lists the names of the checks that the packages in and below a directory can report.
func checksOf(dir string) (checks []string, err error) {
	all, err := allKeys()
	for _, k := range all {
		if k.Role == keys.Check && strings.HasPrefix(root+"/"+k.File, filepath.ToSlash(dir)+"/") {
			checks = append(checks, k.Text)
		}
	}
	slices.Sort(checks)
	return slices.Compact(checks), err
}

// declaredIn lists the checks that the values of sim.Kinds in and below a directory name.
func declaredIn(dir string) (checks []string, err error) {
	files, err := parse(dir)
	for _, file := range files {
		for n := range ast.Preorder(file) {
			lit, ok := n.(*ast.CompositeLit)
			if !ok || lit.Type == nil || !strings.HasSuffix(types.ExprString(lit.Type), "Kinds") {
				continue
			}
			for n := range ast.Preorder(lit) {
				if name, ok := n.(*ast.BasicLit); ok {
					checks = append(checks, strings.Trim(name.Value, `"`))
				}
			}
		}
	}
	return checks, err
}

// parse parses the files below a directory, without tests and their data.
func parse(dir string) (files []*ast.File, err error) {
	err = filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && (entry.Name() == "testdata" || entry.Name() == "mutants"):
			return fs.SkipDir
		case filepath.Ext(path) != ".go" || strings.HasSuffix(path, "_test.go"):
			return nil
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		files = append(files, file)
		return err
	})
	return files, err
}
