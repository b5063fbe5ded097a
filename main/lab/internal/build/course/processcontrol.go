package course

import (
	"go/ast"
	"maps"
	"path"
	"slices"
	"strings"

	"6.824/main/lab/internal/build/edit"
)

// processControlReplacements maps the functions that affect the whole process to their
// replacements. labown is the name under which [repoTestsPackage] is imported.
var processControlReplacements = map[string]string{
	// The course's tests exit when a server applies a wrong command. The replacements end only the
	// current test run, so that the remaining runs can continue.
	"log.Fatal":   "labown.Fatal",
	"log.Fatalf":  "labown.Fatalf",
	"log.Fatalln": "labown.Fatalln",
	"os.Exit":     "labown.Exit",

	// The simulator controls randomness and parallelism, so these calls become no-ops.
	"rand.Seed":          "func(int64) {}",
	"runtime.GOMAXPROCS": "func(int) {}",
}

// processControlEdits applies [processControlReplacements] to file, if the module runs the
// repository's own tests.
func (w *moduleWriter) processControlEdits(file *ast.File) []edit.Edit {
	if !w.usesRepoTests() {
		return nil
	}

	var edits []edit.Edit
	replacedFuncs := map[string]bool{}
	for node := range ast.Preorder(file) {
		pkgName, funcName, ok := splitSelector(node)
		if !ok || !importsWithDefaultName(file, pkgName) {
			continue
		}
		fullName := pkgName + "." + funcName
		if replacement, ok := processControlReplacements[fullName]; ok {
			edits = append(edits, replaceNode(node, replacement))
			replacedFuncs[fullName] = true
		}
	}
	if len(edits) == 0 {
		return nil
	}

	// Refer to each package involved, so that no import is left unused.
	var trailer strings.Builder
	trailer.WriteString("\nvar _ = labown.Exit\n")
	for _, name := range slices.Sorted(maps.Keys(replacedFuncs)) {
		trailer.WriteString("var _ = " + name + "\n")
	}
	return append(edits,
		addImport(file, "labown", w.kit.ModulePath+repoTestsPackage),
		edit.Insert(file.FileEnd, trailer.String()))
}

// importsWithDefaultName reports whether file imports a path whose last element is pkgName,
// without renaming the package.
func importsWithDefaultName(file *ast.File, pkgName string) bool {
	return slices.ContainsFunc(file.Imports, func(spec *ast.ImportSpec) bool {
		return spec.Name == nil && path.Base(importPathOf(spec)) == pkgName
	})
}
