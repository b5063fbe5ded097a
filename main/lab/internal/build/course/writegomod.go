package course

import (
	"bytes"
	"fmt"
	"go/version"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"6.824/main/internal/goenv"
	"6.824/main/lab/internal/build/gotool"
)

// sharedLoopVarVersion is the last Go version in which all iterations of a loop share one
// variable. Code from before Go modules was written for that behavior.
const sharedLoopVarVersion = "1.21"

// requirementsFormat connects the generated module to the library and to the copy of the
// repository. Its arguments are the two module paths, and the directory of the library.
const requirementsFormat = `
require (
	%[1]s v0.0.0
	%[2]s v0.0.0
)

replace (
	%[1]s => %[3]q
	%[2]s => ./%[2]s
)
`

// deadlockModuleLine matches the lines of a go.mod that mention [deadlockModule].
var deadlockModuleLine = regexp.MustCompile(`(?m)^.*` + regexp.QuoteMeta(deadlockModule) + `\s.*$`)

// writeGoModFiles writes the go.mod and go.sum of the generated module, and the go.mod of the copy
// of the repository. Call it after all packages have been copied.
func (w *moduleWriter) writeGoModFiles() error {
	goVersion := strings.TrimPrefix(w.newestGoVersion(), "go")
	goMod, err := w.mainGoMod(goVersion)
	if err != nil {
		return err
	}
	if err := writeFile(filepath.Join(w.outDir, "go.mod"), goMod); err != nil {
		return err
	}
	if err := writeFile(filepath.Join(w.outDir, "go.sum"), w.combinedGoSum()); err != nil {
		return err
	}
	return writeFile(filepath.Join(w.outDir, copyModule, "go.mod"), w.goModForCopy(goVersion))
}

// mainGoMod returns the go.mod of the generated module. It starts from the library's go.mod, in
// order to get the same dependencies.
func (w *moduleWriter) mainGoMod(goVersion string) ([]byte, error) {
	goMod, err := os.ReadFile(w.kit.goModFile())
	if err != nil {
		return nil, err
	}

	modulePath := generatedModule
	if w.isRealServer {
		modulePath = w.kit.ModulePath + "/main/hosted" // allows importing main/internal/kvhost
	}
	goMod = setModulePath(goMod, modulePath)
	goMod = setGoVersion(goMod, goVersion)
	goMod = append(goMod, w.toolchainDirectives()...)
	goMod = fmt.Appendf(goMod, requirementsFormat, w.kit.ModulePath, copyModule, w.kit.Dir)

	replacesTester := w.kit.Tester != RepoTester && w.repo.HasTester()
	if w.lab.IsNested() || w.imports.usesNestedModule || replacesTester {
		goMod = fmt.Appendf(goMod, "\nrequire %s v0.0.0\n", module5840)
		goMod = fmt.Appendf(goMod, "\nreplace %s => %q\n", module5840, w.kit.nestedModuleDir())
	}

	replacements, err := w.kit.Replacements(w.repo.root, w.repo.boundary, w.outDir)
	if err != nil {
		return nil, err
	}
	return append(goMod, replacements...), nil
}

// goModForCopy returns the go.mod for the copy of the repository. The copy keeps the repository's
// Go version (at least 1.18), unless [Repo.UseNewestGo] is set or the original go.mod is missing.
func (w *moduleWriter) goModForCopy(newestVersion string) []byte {
	goMod, err := readText(effectiveModFile(w.repo.root, w.repo.boundary))
	if w.repo.module == "" || err != nil {
		goVersion := sharedLoopVarVersion
		if w.writtenForModules {
			// The go.mod has been lost. Hardly any code depends on shared loop variables, so the
			// newest version is the best guess.
			goVersion = newestVersion
		}
		goMod = fmt.Appendf(nil, "module %s\n\ngo %s\n", copyModule, goVersion)
	}

	if w.repo.UseNewestGo {
		goMod = setGoVersion(goMod, newestVersion)
	}
	goMod = setModulePath(goMod, copyModule)
	if !w.runsInRealTime() {
		// The simulator has a replacement for this module, so avoid downloading it.
		goMod = deadlockModuleLine.ReplaceAll(goMod, nil)
	}
	return enableGenerics(goMod)
}

// combinedGoSum concatenates the go.sum files of the library and the repository.
func (w *moduleWriter) combinedGoSum() []byte {
	var goSum []byte
	for _, dir := range []string{w.kit.Dir, w.repo.root} {
		text, _ := readText(filepath.Join(dir, "go.sum")) // the file is optional
		goSum = fmt.Appendf(goSum, "%s\n", bytes.TrimSpace(text))
	}
	return bytes.TrimLeft(goSum, "\n")
}

// newestGoVersion returns the newest Go version that the repository or the library requires, in
// the form "go1.27". For a repository without a go.mod, the installed version counts too.
func (w *moduleWriter) newestGoVersion() string {
	files := []string{
		effectiveWorkFile(w.repo.root, w.repo.boundary),
		effectiveModFile(w.repo.root, w.repo.boundary),
		w.kit.goModFile(),
	}
	versions := []string{gotool.MinVersion}
	for _, file := range files {
		for _, args := range readDirectives(file, "go") {
			versions = append(versions, "go"+args[0])
		}
	}
	if w.repo.module == "" {
		versions = append(versions, goenv.Read().Context().ReleaseTags...)
	}
	return slices.MaxFunc(versions, version.Compare)
}

// toolchainDirectives returns the repository's toolchain and godebug directives. They take effect
// only in the main module, so the generated module must repeat them.
func (w *moduleWriter) toolchainDirectives() string {
	file := effectiveWorkFile(w.repo.root, w.repo.boundary)
	if file == "" {
		file = effectiveModFile(w.repo.root, w.repo.boundary)
	}

	// A submission can't choose its toolchain, because the grader may be unable to download it.
	verbs := []string{"toolchain", "godebug"}
	if isSubmission := w.repo.boundary != ""; isSubmission {
		verbs = []string{"godebug"}
	}

	var lines strings.Builder
	for _, verb := range verbs {
		for _, args := range readDirectives(file, verb) {
			key, _, _ := strings.Cut(args[0], "=")
			if key == "asynctimerchan" || key == "default" {
				continue // could select the old timers, which don't work with virtual time
			}
			fmt.Fprintln(&lines, verb, args[0])
		}
	}
	return lines.String()
}
