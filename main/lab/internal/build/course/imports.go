package course

import (
	"go/ast"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"6.824/main/lab/internal/build/edit"
	"6.824/main/lab/internal/build/gotool"
)

// This file decides what each import in a student's code refers to after the code is copied: a
// package of this library, the copy of another of the student's packages, or the same package as
// before.

// deadlockModule is a replacement for sync.Mutex that many students use to detect deadlocks.
const deadlockModule = "github.com/sasha-s/go-deadlock"

// simulatorStandIns maps import paths to their stand-ins: packages with the same API that work in
// the simulator. The values are relative to the library's module path.
var simulatorStandIns = map[string]string{
	"crypto/rand":  "/labrpc/labtest/standin/rand",
	"math/rand/v2": "/labrpc/labtest/standin/rand2",
	"sync":         "/labrpc/labtest/standin/sync",
	deadlockModule: "/labrpc/labtest/standin/deadlock",
}

// sharedTypePackages are the course's packages whose types a suite shares with the code under
// test. The library's nested module has a replacement for each.
var sharedTypePackages = []string{
	testerPackage, "raftapi", "kvtest1", "models1", "shardkv1/shardcfg",
}

// standardImport matches the paths of the standard library that could be mistaken for directories
// of a repository. For example, "math/rand" does not refer to a student's directory rand.
var standardImport = regexp.MustCompile(
	`^(container|crypto|encoding|errors|hash|io|log|maps|math|` +
		`net|os|path|runtime|slices|sort|strings|sync|text|time)(/|$)`)

// An importSummary records facts about the imports of the files copied so far.
type importSummary struct {
	usesLabrpc       bool // whether a file imports the library's labrpc
	usesNestedModule bool // whether a file imports a package of the library's module 6.5840

	// replacedPaths maps package names to the original import paths of the packages that the
	// library replaces.
	replacedPaths map[string]string

	// The import path and the package name of a labrpc that the student has moved or renamed.
	movedLabrpcPath string
	movedLabrpcName string
}

// An importTarget is what an import refers to in the temporary module.
type importTarget struct {
	path      string // the new import path
	sourceDir string // the directory that must be copied to provide the package, or ""
}

// copyImports copies the packages of the repository that file imports, and returns the edits that
// update the file's import paths. dir is the directory of the file's package.
func (w *moduleWriter) copyImports(dir string, file *ast.File) ([]edit.Edit, error) {
	var edits []edit.Edit
	for _, spec := range file.Imports {
		oldPath, err := strconv.Unquote(spec.Path.Value)
		if err != nil {
			return nil, err
		}
		target := w.resolveImport(dir, oldPath)
		if target.path == w.labrpcStandIn() && !usesNetwork(file) {
			// The stand-in has only the course's names, and the library's own code needs more.
			target.path = w.kit.ModulePath + "/labrpc"
		}
		w.recordImport(spec, target)

		newText := strconv.Quote(target.path)
		if oldPath == w.imports.movedLabrpcPath && spec.Name == nil {
			newText = w.imports.movedLabrpcName + " " + newText // keep the student's name
		} else if target.sourceDir != "" {
			if _, err := w.copyPackage(target.sourceDir); err != nil {
				return nil, err
			}
		}
		edits = append(edits, replaceNode(spec.Path, newText))
	}
	return edits, nil
}

// labrpcStandIn returns the import path of the labrpc whose networks are the simulator's. The
// repository's own tests must use it, or their messages would be neither seeded nor recorded.
func (w *moduleWriter) labrpcStandIn() string {
	return w.kit.ModulePath + repoTestsPackage + "/labrpc"
}

// usesNetwork reports whether file may use a name in which labrpc and its stand-in differ.
func usesNetwork(file *ast.File) bool {
	return hasIdent(file, "MakeNetwork") || hasIdent(file, "Network")
}

// recordImport adds a resolved import to w.imports.
func (w *moduleWriter) recordImport(spec *ast.ImportSpec, target importTarget) {
	if target.path == w.kit.ModulePath+"/labrpc" || target.path == module5840+"/labrpc" {
		w.imports.usesLabrpc = true
	}
	if isInModule(target.path, module5840) {
		w.imports.usesNestedModule = true
	}

	// A replacement can have the same import path as the original, because the library and the
	// repository may have the same module path.
	oldPath := importPathOf(spec)
	isRedirected := target.path != oldPath || isInModule(oldPath, w.repo.module)
	if isRedirected && target.sourceDir == "" {
		pkgName := strings.TrimSuffix(localImportName(spec), "1") // tester1 is package tester
		w.imports.replacedPaths[pkgName] = oldPath
	}
}

// resolveImport returns the target of importPath, which the package in fromDir imports. If the
// import is a moved or renamed labrpc, it also records that in w.imports.
func (w *moduleWriter) resolveImport(fromDir, importPath string) importTarget {
	if standIn, ok := w.standInFor(importPath); ok {
		return importTarget{path: standIn}
	}
	if w.usesRepoTests() && strings.HasPrefix(fromDir, w.kit.nestedModuleDir()) {
		return w.resolveLibraryImport(importPath)
	}

	dir := w.findImportedDir(fromDir, importPath)
	switch {
	case dir == "":
		return importTarget{path: importPath}
	case w.usesRepoTests() && w.isLabrpcOrLabgob(dir) && filepath.Base(dir) == "labrpc":
		return importTarget{path: w.labrpcStandIn()}
	case w.isLabrpcOrLabgob(dir):
		return importTarget{path: path.Join(w.kit.ModulePath, filepath.Base(dir))}
	case !w.usesRepoTests() && looksLikeLabrpc(dir):
		w.imports.movedLabrpcPath = importPath
		w.imports.movedLabrpcName = PackageName(dir)
		return importTarget{path: w.kit.ModulePath + "/labrpc"}
	case w.sharesTypesWithSuite() && slices.Contains(sharedTypePackages, w.repo.packagePath(dir)):
		return importTarget{path: module5840 + "/" + w.repo.packagePath(dir)}
	case gotool.IsWithin(w.repo.root, dir) && hasSources(dir): // an import path may have ".."
		return importTarget{path: w.importPathOfCopy(dir), sourceDir: dir}
	default:
		return importTarget{path: importPath}
	}
}

// standInFor returns the import path of the stand-in that replaces importPath in this build.
func (w *moduleWriter) standInFor(importPath string) (string, bool) {
	if standIn, ok := simulatorStandIns[importPath]; ok && !w.runsInRealTime() {
		return w.kit.ModulePath + standIn, true
	}
	if w.simulatesMapReduce() && slices.Contains(simulatedIOPackages, importPath) {
		return w.kit.ModulePath + mapReduceStandInDir + path.Base(importPath), true
	}
	if w.usesRepoTests() {
		switch importPath {
		case "testing", "github.com/anishathalye/porcupine",
			w.repo.module + "/labrpc", module5840 + "/labrpc":
			return w.kit.ModulePath + repoTestsPackage + "/" + path.Base(importPath), true
		}
	}
	return "", false
}

// resolveLibraryImport resolves an import in a package of the library that is copied along with
// the repository's own tests. It prefers the repository's version of the imported package.
func (w *moduleWriter) resolveLibraryImport(importPath string) importTarget {
	rel, ok := strings.CutPrefix(importPath, module5840+"/")
	if !ok {
		return importTarget{path: importPath}
	}
	dir := filepath.Join(w.repo.dir, rel)
	if !hasSources(dir) {
		dir = filepath.Join(w.kit.nestedModuleDir(), rel)
	}
	return importTarget{path: w.importPathOfCopy(dir), sourceDir: dir}
}

// findImportedDir returns the directory in the repository to which importPath refers, or "" if it
// refers to an external package.
func (w *moduleWriter) findImportedDir(fromDir, importPath string) string {
	if strings.HasPrefix(importPath, ".") { // such as "../labrpc", from before Go modules
		return filepath.Join(fromDir, importPath)
	}
	if w.repo.module != "" {
		if rel, ok := strings.CutPrefix(importPath, w.repo.module+"/"); ok {
			return filepath.Join(w.repo.root, rel)
		}
		return ""
	}

	// The repository has no go.mod. Either it is a GOPATH, or the file has been lost.
	if standardImport.MatchString(importPath) {
		return ""
	}
	if isInModule(importPath, w.kit.ModulePath) || isInModule(importPath, module5840) {
		w.writtenForModules = true
	}
	// The path may be "raft" or "github.com/me/6.824/src/raft", so try each of its suffixes.
	elements := strings.Split(importPath, "/")
	for i := range elements {
		dir := filepath.Join(w.repo.dir, strings.Join(elements[i:], "/"))
		if w.isLabrpcOrLabgob(dir) || hasSources(dir) {
			return dir
		}
	}
	return ""
}

// isLabrpcOrLabgob reports whether dir is the usual location of the repository's labrpc or labgob.
func (w *moduleWriter) isLabrpcOrLabgob(dir string) bool {
	parent := filepath.Dir(dir)
	if parent != w.repo.dir && parent != w.repo.root {
		return false
	}
	name := filepath.Base(dir)
	return name == "labrpc" || name == "labgob"
}

// looksLikeLabrpc reports whether the package in dir has the API of the course's labrpc.
func looksLikeLabrpc(dir string) bool {
	names := declaredNames(parseDir(dir))
	return names["MakeNetwork"] && names["ClientEnd"]
}

func isInModule(importPath, modulePath string) bool {
	return strings.HasPrefix(importPath, modulePath+"/")
}
