package course

import (
	"fmt"
	"go/ast"
	"go/types"
	"os"
	"path/filepath"
	"strings"
)

// Some labs assume that their code runs in several processes: the workers of a MapReduce, and the
// servers in the course of 2026. The simulator runs them all in one real process. To isolate these
// simulated processes from each other, their packages are rewritten so that each process gets its
// own package-level variables.
//
// This file loads and type-checks such packages. A [processRewriter] makes the edits.

// An isolatedPackage is a package that has been rewritten to run in simulated processes.
type isolatedPackage struct {
	types     *types.Package
	texts     map[string][]byte // the rewritten files, keyed by their original paths
	initFuncs []string          // the functions that each new process must call, in order
	variables []string          // names of the package-level variables; not set for MapReduce
}

// needsIsolation reports whether the package in dir runs in simulated processes.
func (w *moduleWriter) needsIsolation(dir string) bool {
	if w.simulatesMapReduce() {
		return true
	}
	return w.isolatesServers && w.repo.isServerPackage(dir)
}

// processRuntimePackage returns the import path of the package that implements simulated
// processes. Rewritten code imports it as labprocess.
func (w *moduleWriter) processRuntimePackage() string {
	if w.simulatesMapReduce() {
		return w.kit.ModulePath + mapReduceStandInDir + "process"
	}
	return w.kit.ModulePath + "/labrpc/labtest/stall"
}

// isolatePackage rewrites the package in dir, and the packages of the repository that it imports.
// It rewrites each package only once, and writes no files. For a MapReduce, it also removes the
// course's test harness, and returns a [RealIOError] if the code could bypass the simulated disk
// or network.
func (w *moduleWriter) isolatePackage(dir string) (*isolatedPackage, error) {
	if pkg, ok := w.isolatedPackages[dir]; ok {
		return pkg, nil
	}
	pkg := &isolatedPackage{texts: map[string][]byte{}}
	w.isolatedPackages[dir] = pkg

	for _, name := range w.filesToCopy(dir) {
		text, err := readText(name)
		if err != nil {
			return nil, err
		}
		pkg.texts[name] = text
	}
	if w.simulatesMapReduce() {
		stripHarness(pkg.texts)
	}
	syntax, err := parseFromMemory(pkg.texts)
	if err != nil {
		return nil, w.explainSyntaxError(err)
	}

	if w.isolatesServers {
		pkg.variables = globalVariableNames(syntax.files)
	} else if err := w.checkNoRealIO(dir, syntax); err != nil {
		return nil, err
	}

	names, err := w.resolveNames(dir, syntax)
	if err != nil {
		return nil, err
	}
	pkg.types = names.pkg

	rewriter := &processRewriter{
		names:           names,
		runtimePackage:  w.processRuntimePackage(),
		variablesOnly:   w.isolatesServers,
		keepStartupInit: w.isolatesServers || dir != w.repo.Dir(w.lab.Name),
	}
	for _, file := range syntax.files {
		name := syntax.fileName(file)
		pkg.texts[name] = rewriter.rewriteFile(syntax.fset, file, pkg.texts[name])
	}
	pkg.initFuncs = rewriter.initFuncs()
	return pkg, nil
}

// resolveNames type-checks the package in dir, only to learn what its identifiers refer to. It
// ignores type errors, which the compiler will report.
func (w *moduleWriter) resolveNames(dir string, syntax *parsedPackage) (nameResolver, error) {
	importer := &repoImporter{writer: w, fromDir: dir}
	config := types.Config{Importer: importer, Error: func(error) {}}
	info := &types.Info{
		Defs: map[*ast.Ident]types.Object{},
		Uses: map[*ast.Ident]types.Object{},
	}
	pkg, _ := config.Check(dir, syntax.fset, syntax.files, info)
	return nameResolver{pkg: pkg, info: info}, importer.firstErr
}

// A repoImporter is a [types.Importer] that isolates and returns the packages of the repository.
// For any other import, it returns an empty package.
type repoImporter struct {
	writer   *moduleWriter
	fromDir  string // the directory of the importing package
	firstErr error  // the first error from isolating an imported package
}

func (im *repoImporter) Import(importPath string) (*types.Package, error) {
	dir := im.writer.resolveImport(im.fromDir, importPath).sourceDir
	if dir != "" && im.writer.needsIsolation(dir) {
		pkg, err := im.writer.isolatePackage(dir)
		if err == nil && pkg.types != nil { // types is nil in an import cycle
			return pkg.types, nil
		}
		if im.firstErr == nil {
			im.firstErr = err
		}
	}

	empty := types.NewPackage(importPath, guessPackageName(importPath))
	empty.MarkComplete()
	return empty, nil
}

// startFileFormat is the source of a generated file that registers a package's initialization with
// labprocess. Its arguments are the package name, the import path of labprocess, and the call to
// make.
const startFileFormat = `package %s

import labprocess %q

func init() { labprocess.%s }
`

// writeStartFile generates lab_start.go in the copy of the package in dir. That file registers the
// package's initializers and variables, so that each simulated process gets freshly initialized
// variables. If there is nothing to register, any old file is removed.
func (w *moduleWriter) writeStartFile(dir string) error {
	startFile := filepath.Join(w.dirOfCopy(dir), "lab_start.go")
	pkg := w.isolatedPackages[dir]
	if pkg == nil || (len(pkg.initFuncs) == 0 && len(pkg.variables) == 0) {
		return os.RemoveAll(startFile) // the build of another lab may have left the file
	}

	initFuncs := strings.Join(pkg.initFuncs, ", ")
	call := fmt.Sprintf("OnStart(%s)", initFuncs)
	if w.isolatesServers {
		var pointers []string
		for _, name := range pkg.variables {
			pointers = append(pointers, "&"+name)
		}
		call = fmt.Sprintf("PerServer(%q, []interface{}{%s}, %s)",
			w.relativeDir(dir), strings.Join(pointers, ", "), initFuncs)
	}
	src := fmt.Appendf(nil, startFileFormat, pkg.types.Name(), w.processRuntimePackage(), call)
	return writeFile(startFile, src)
}
