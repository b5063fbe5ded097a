package course

import (
	"fmt"
	"go/ast"
	"maps"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/syllabus"
)

// A GeneratedTest describes a generated test that is ready to be built.
type GeneratedTest struct {
	ImportPath string // the package that contains the generated test
	Test       string // the name of the generated test function
	Dir        string // the original directory of the student's package
	Overlay    string // the file to pass to "go build -overlay", or ""

	// UnattemptedParts lists the parts of the lab for which the source contains no code.
	UnattemptedParts []contract.Part

	// APIMismatch, if not zero, explains why the test can't compile; see [APIError].
	APIMismatch contract.Message

	// SuspectedAPIMismatch, if not zero, is the probable explanation in case the test fails to
	// compile.
	SuspectedAPIMismatch contract.Message

	// SharedVariablesWarning, if not zero, warns that the servers share package-level variables
	// that would be separate under the course's tests.
	SharedVariablesWarning contract.Message

	// ReplacedImports maps package names to the original import paths of the packages that the
	// library has replaced with its own.
	ReplacedImports map[string]string
}

// ReplacementNotes returns advice to append to a compiler's output: one line for each replaced
// package that the output mentions. Each line begins with a newline.
func (t *GeneratedTest) ReplacementNotes(compilerOutput string) string {
	var notes strings.Builder
	for _, pkgName := range slices.Sorted(maps.Keys(t.ReplacedImports)) {
		if strings.Contains(compilerOutput, pkgName+".") {
			fmt.Fprintf(&notes, "\nnote: lab has its own package in place of %s, without what "+
				"you may have added to that. Put additions into a package of yours.",
				t.ReplacedImports[pkgName])
		}
	}
	return notes.String()
}

// Write generates a module in outDir that runs the library's suite for a lab against the
// repository's code. It creates outDir if necessary. If the repository lacks the lab, or the
// student has not started it, the error matches [ErrMissing].
func (r *Repo) Write(outDir string, kit Kit, lab string) (*GeneratedTest, error) {
	lab = r.LibraryLabName(lab)
	spec := syllabus.Of(lab)
	if !spec.TakesCourseCode() {
		return nil, missingf("the suite %s does not take code of the course", lab)
	}
	writer := newModuleWriter(r, kit, outDir)
	writer.lab = spec

	dirs, err := writer.labDirs()
	if err != nil {
		return nil, err
	}
	sharingWarning := writer.planServerIsolation(dirs)
	labPkg, stubs, err := writer.copyLab()
	if err != nil {
		return nil, err
	}

	// An untouched skeleton from "lab new" is tested anyway, because the hints in the failure
	// reports tell the student where to begin.
	if isStandalone := r.IsStandaloneMapReduce() || r.standaloneLab != ""; !isStandalone {
		if err := r.CheckStarted(lab); err != nil {
			return nil, err
		}
	}

	result := &GeneratedTest{
		ImportPath:             generatedModule + "/" + lab,
		Test:                   generatedTestFunc,
		Dir:                    r.Dir(lab),
		UnattemptedParts:       unattemptedParts(lab, writer.copiedFiles()),
		SharedVariablesWarning: sharingWarning,
		ReplacedImports:        writer.imports.replacedPaths,
	}
	predatesSnapshots := false
	if spec.Kind == syllabus.Raft {
		// Code that does not import labrpc may still compile. So the check for a certain mismatch
		// assumes that labrpc is imported, and only the second check uses the real imports.
		result.APIMismatch = checkRaftAPI(result.Dir, labPkg.files, true)
		result.SuspectedAPIMismatch = checkRaftAPI(result.Dir, labPkg.files,
			writer.imports.usesLabrpc)
		predatesSnapshots = slices.Contains(result.UnattemptedParts, contract.Snapshots) &&
			spec.MayLack(r.Year(), string(contract.Snapshots))
	}
	if predatesSnapshots { // snapshots were not part of the assignment, so nothing is missing
		result.UnattemptedParts = withoutPart(result.UnattemptedParts, contract.Snapshots)
	}

	result.Overlay, err = writer.finishModule()
	if err != nil {
		return nil, err
	}
	return result, writer.writeSuiteTest(labPkg, stubs, predatesSnapshots)
}

// labDirs returns the directories of the student's packages that the lab's suite needs. It returns
// an error if a package is missing, unless the library provides it.
func (w *moduleWriter) labDirs() ([]string, error) {
	var dirs []string
	for _, pkg := range w.labPackages() {
		if dir := w.repo.Dir(pkg); dir != "" {
			dirs = append(dirs, dir)
		} else if !w.usesLibraryImplementation(pkg) {
			return nil, missingf("%s has no package %s%s",
				w.repo, syllabus.Base(pkg), w.repo.successorHint(pkg))
		}
	}
	return dirs, nil
}

// successorHint returns advice for a user who asks for a lab such as kvraft, if the repository has
// its successor kvraft1. Otherwise it returns "".
func (r *Repo) successorHint(lab string) string {
	successor := lab + "1"
	if r.Dir(successor) == "" {
		return ""
	}
	return fmt.Sprintf("; lab run %s tests its %s", successor, successor)
}

// copyLab copies the lab's package and its companions, the other packages that the suite needs. It
// returns the lab's package, and the methods of the assignment that are still stubs.
func (w *moduleWriter) copyLab() (*parsedPackage, stubSet, error) {
	labPkg, err := w.copyPackage(w.repo.Dir(w.lab.Name))
	if err != nil {
		return nil, nil, err
	}
	if coordinatorTakesSocket(labPkg.files) {
		w.writtenForModules = true // this API dates from 2026, long after Go modules
	}

	stubs := labPkg.stubs()
	for _, name := range w.lab.Code.Companions {
		if w.usesLibraryImplementation(name) {
			continue
		}
		companion, err := w.copyPackage(w.repo.Dir(name))
		if err != nil {
			return nil, nil, err
		}
		if slices.Contains(w.lab.Subpackages(), name) { // others are assignments of their own
			maps.Copy(stubs, companion.stubs())
		}
	}
	return labPkg, stubs, nil
}

// copiedFiles returns the files of all packages copied so far, in no particular order.
func (w *moduleWriter) copiedFiles() []*ast.File {
	var files []*ast.File
	for _, pkg := range w.copiedPackages {
		files = append(files, pkg.files...)
	}
	return files
}
