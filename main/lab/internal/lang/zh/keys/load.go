package keys

import (
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
)

const (
	// modulePrefix is prepended to a directory of the repository to form its import path.
	modulePrefix = "6.824/"
	labtestDir   = "labrpc/labtest"
)

// importedDirs turns an import path of one of our modules into a directory of the repository.
var importedDirs = strings.NewReplacer(modulePrefix, "", "6.5840/", "main/6.5840/")

// skippedDirs lists, by path or by base name, the directories whose messages never appear in a
// report of the lab command.
var skippedDirs = []string{
	"testdata",
	"mutants",
	"main/foreign",
	"main/kv",
	"main/internal/torture",
	"main/agreement/internal/protocol",
	"main/agreement/internal/trial",
	"main/agreement/internal/report",
	"main/pow/internal/target",
}

// A program is the type-checked source of a repository, without its tests.
type program struct {
	fileSet *token.FileSet
	files   []*ast.File // in lexical order
	info    *types.Info

	filesOf  map[string][]*ast.File    // by directory
	packages map[string]*types.Package // those that are checked, by directory
	standard types.Importer
}

func load(tree fs.FS) (*program, error) {
	p := &program{
		fileSet: token.NewFileSet(),
		info: &types.Info{
			Types: map[ast.Expr]types.TypeAndValue{},
			Defs:  map[*ast.Ident]types.Object{},
			Uses:  map[*ast.Ident]types.Object{},
		},
		filesOf:  map[string][]*ast.File{},
		packages: map[string]*types.Package{},
	}
	err := fs.WalkDir(tree, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && isSkippedDir(name):
			return fs.SkipDir
		case path.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go"):
			return nil
		}
		source, err := fs.ReadFile(tree, name)
		if err != nil {
			return err
		}
		file, err := parser.ParseFile(p.fileSet, name, source, parser.SkipObjectResolution)
		p.files = append(p.files, file)
		p.filesOf[path.Dir(name)] = append(p.filesOf[path.Dir(name)], file)
		return err
	})
	if err != nil {
		return nil, err
	}
	if p.standard, err = standardImporter(p.fileSet, p.files); err != nil {
		return nil, err
	}
	for dir := range p.filesOf {
		p.check(dir)
	}
	return p, nil
}

// check returns the package in dir. It has the files of all platforms, and other people's modules
// are not loaded, so errors are expected. The compiler reports the real ones.
func (p *program) check(dir string) *types.Package {
	if p.packages[dir] == nil {
		config := types.Config{Importer: p, Error: func(error) {}}
		p.packages[dir], _ = config.Check(modulePrefix+dir, p.fileSet, p.filesOf[dir], p.info)
	}
	return p.packages[dir]
}

// Import implements [types.Importer].
func (p *program) Import(importPath string) (*types.Package, error) {
	if isStandard(importPath) {
		return p.standard.Import(importPath)
	}
	if dir := importedDirs.Replace(importPath); p.filesOf[dir] != nil {
		return p.check(dir), nil
	}
	return nil, fs.ErrNotExist
}

func isStandard(importPath string) bool {
	root, _, _ := strings.Cut(importPath, "/")
	return !strings.Contains(root, ".")
}

// standardImporter returns an importer of the standard packages that files import. It runs the go
// command once, where [importer.Default] would run it for each package.
func standardImporter(fileSet *token.FileSet, files []*ast.File) (types.Importer, error) {
	imports := map[string]bool{"errors": true} // go list needs at least one
	for _, file := range files {
		for _, spec := range file.Imports {
			if name := strings.Trim(spec.Path.Value, `"`); isStandard(name) {
				imports[name] = true
			}
		}
	}
	args := []string{"list", "-e", "-export", "-f={{.ImportPath}} {{.Export}}"}
	out, err := exec.Command("go", slices.AppendSeq(args, maps.Keys(imports))...).Output()
	exports := map[string]string{}
	for line := range strings.Lines(string(out)) {
		name, file, _ := strings.Cut(strings.TrimSpace(line), " ")
		exports[name] = file
	}
	open := func(name string) (io.ReadCloser, error) { return os.Open(exports[name]) }
	return importer.ForCompiler(fileSet, "gc", open), err
}

// isSkippedDir reports whether dir is hidden or listed in skippedDirs.
func isSkippedDir(dir string) bool {
	base := path.Base(dir)
	isHidden := dir != "." && strings.HasPrefix(base, ".")
	return isHidden || slices.Contains(skippedDirs, dir) || slices.Contains(skippedDirs, base)
}
