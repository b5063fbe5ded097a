package course

import (
	"fmt"
	"go/ast"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"6.824/main/lab/internal/build/edit"
	"6.824/main/lab/internal/build/instrument"
)

// copyPackage copies the student's package in dir into the temporary module, and adapts the copy
// to the library. It also copies the packages of the repository that dir imports. It returns the
// parsed package, and copies each package only once.
func (w *moduleWriter) copyPackage(dir string) (*parsedPackage, error) {
	if pkg, ok := w.copiedPackages[dir]; ok {
		return pkg, nil
	}
	if !filepath.IsLocal(w.relativeDir(dir)) {
		return nil, missingf("the imported package %s is outside of the repository", dir)
	}
	pkg := &parsedPackage{fset: token.NewFileSet()}
	w.copiedPackages[dir] = pkg
	if err := os.MkdirAll(w.dirOfCopy(dir), 0o755); err != nil {
		return nil, err
	}

	texts := map[string][]byte{} // keyed by the path of the original
	for _, name := range w.filesToCopy(dir) {
		text, err := w.readFileToCopy(name)
		if err != nil {
			return nil, err
		}
		file, err := edit.Parse(pkg.fset, name, text)
		if err != nil {
			return nil, w.explainSyntaxError(err)
		}
		pkg.files = append(pkg.files, file)

		importEdits, err := w.copyImports(dir, file)
		if err != nil {
			return nil, err
		}
		texts[name] = edit.Apply(append(importEdits, w.codeEdits(dir, file)...), file, text)
	}

	if !w.usesRepoTests() && !w.isMapReduce() {
		// If the package declares a Persister (the course's in-memory disk), insert a hook that is
		// called after every save.
		repoFiles, _ := filepath.Glob(filepath.Join(w.repo.dir, "*", "*.go"))
		instrument.HookSaves(texts, w.persisterHookPackage(), repoFiles...)
	}
	if err := w.writeCopy(dir, texts); err != nil {
		return nil, err
	}
	return pkg, nil
}

// filesToCopy returns the Go files from which the copy of the package in dir is made.
func (w *moduleWriter) filesToCopy(dir string) []string {
	if w.usesRepoTests() && dir == w.repo.testerDir() && w.kit.Tester != RepoTester {
		// Copy the library's version of the test harness (the tester) instead of the repository's
		// version.
		return sourceFiles(filepath.Join(w.kit.nestedModuleDir(), testerPackage))
	}
	if dir == w.repoTestsDir {
		return append(sourceFiles(dir), internalTestFiles(dir)...)
	}
	return sourceFiles(dir)
}

// readFileToCopy returns the text of a file. If the file's package runs in simulated processes,
// the text has already been rewritten by [moduleWriter.isolatePackage].
func (w *moduleWriter) readFileToCopy(name string) ([]byte, error) {
	dir := filepath.Dir(name)
	if !w.needsIsolation(dir) {
		return readText(name)
	}
	pkg, err := w.isolatePackage(dir)
	if err != nil {
		return nil, err
	}
	return pkg.texts[name], nil
}

// codeEdits returns all edits for a file of the package in dir, except for the edits to import
// paths, which [moduleWriter.copyImports] returns.
func (w *moduleWriter) codeEdits(dir string, file *ast.File) []edit.Edit {
	return slices.Concat(
		w.daemonEdits(dir, file),
		w.rpcTypeAliasEdits(dir, file),
		w.clockEdits(dir, file),
		w.playgroundGuardEdits(file),
		w.logFileEdits(file),
		commandAliasEdits(file),
		w.processControlEdits(file),
		w.socketEdits(file),
	)
}

// writeCopy writes the copy of the package in dir. texts contains the edited Go files, keyed by
// their original paths. It also copies the package's non-Go files and, for a package that runs in
// simulated processes, writes the registration file.
func (w *moduleWriter) writeCopy(dir string, texts map[string][]byte) error {
	destDir := w.dirOfCopy(dir)
	for name, text := range texts {
		// The directive makes compiler errors and stack traces refer to the original file.
		data := fmt.Appendf(nil, "//line %s:1:1\n%s", name, text)
		if err := writeFile(filepath.Join(destDir, nameOfCopy(name)), data); err != nil {
			return err
		}
	}
	if err := w.writeStartFile(dir); err != nil {
		return err
	}
	return copyAssets(dir, destDir)
}

// nameOfCopy returns the base name for the copy of a file. Test files become ordinary files, so
// that the generated test in another package can call their functions.
func nameOfCopy(original string) string {
	return strings.Replace(filepath.Base(original), "_test.go", "_test_.go", 1)
}

// copyAssets copies the assembly, C and embedded files of the package in srcDir to destDir.
func copyAssets(srcDir, destDir string) error {
	pkg, _ := buildContext().ImportDir(srcDir, 0) // the build will report an error
	src := os.DirFS(srcDir)

	names := slices.Concat(pkg.SFiles, pkg.CFiles, pkg.HFiles)
	for _, pattern := range pkg.EmbedPatterns {
		matches, _ := fs.Glob(src, strings.TrimPrefix(pattern, "all:"))
		names = append(names, matches...)
	}
	for _, name := range names {
		if err := copyMissingFiles(src, name, destDir); err != nil {
			return err
		}
	}
	return nil
}
