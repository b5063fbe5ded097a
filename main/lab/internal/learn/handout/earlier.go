package handout

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/syllabus"
	"6.824/main/lab/internal/build/bundle"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/learn/skeleton"
)

// This file lets a student build a lab on their own solutions of earlier labs, such as a key/value
// store on their own Raft. The solutions are copied into the module, so that the module is
// complete when it is cloned or submitted.

// prerequisites returns the labs whose solutions the skeleton of lab imports.
func prerequisites(lab string) []string { return syllabus.Of(lab).BuildsOn }

// referenceImports maps each lab that a student's solution can replace to the import path of our
// reference solution.
func referenceImports() map[string]string {
	imports := map[string]string{}
	for _, lab := range syllabus.Labs {
		for _, earlier := range lab.BuildsOn {
			imports[earlier] = syllabus.Of(earlier).Reference()
		}
	}
	return imports
}

// EarlierSolutions holds a student's solutions of earlier labs. They are read from one module, the
// source, in order to be copied to another module, the target.
type EarlierSolutions struct {
	sourcePath string                  // module path of the source
	sourceDir  string                  // directory of the source
	sourceLab  string                  // the lab for which the source was created
	solutions  map[string]bundle.Files // the code to copy, keyed by lab

	// SkippedDirs lists the directories of the target that CopyTo did not overwrite, because their
	// code may be newer than the source's.
	SkippedDirs []string
}

// Labs returns the sorted names of the labs whose solutions are copied.
func (e *EarlierSolutions) Labs() []string { return slices.Sorted(maps.Keys(e.solutions)) }

// ReadEarlier reads the solutions in the module at sourceDir on which lab depends, directly or
// indirectly. targetDir is the module for lab, which need not exist yet.
func ReadEarlier(sourceDir, lab, targetDir string) (*EarlierSolutions, error) {
	earlier := &EarlierSolutions{
		sourcePath: course.ModulePath(sourceDir),
		sourceDir:  sourceDir,
		sourceLab:  skeleton.LabOf(sourceDir),
		solutions:  map[string]bundle.Files{},
	}
	if earlier.sourcePath == "" || earlier.sourceLab == "" {
		return nil, contract.Errorf("%s is not a module that lab new has begun", sourceDir)
	}
	if prerequisites(lab) == nil {
		return nil, contract.Errorf("%s builds on no other lab's code: leave out -from", lab)
	}
	if err := earlier.readPrerequisites(lab, targetDir); err != nil {
		return nil, err
	}
	if len(earlier.solutions) == 0 {
		return nil, contract.Errorf("%s builds on %s, but %s is your %s", lab,
			strings.Join(prerequisites(lab), ", "), sourceDir, earlier.sourceLab)
	}
	return earlier, nil
}

// readPrerequisites recursively adds the source's solutions of lab's prerequisites to e.solutions.
func (e *EarlierSolutions) readPrerequisites(lab, targetDir string) error {
	for _, prerequisite := range prerequisites(lab) {
		dir := e.sourceDir
		if prerequisite != e.sourceLab {
			dir = solutionDir(e.sourceDir, prerequisite)
		}
		files, err := readCode(dir)
		if err != nil {
			return err
		}

		if len(files) > 0 {
			e.solutions[prerequisite] = files
		} else if !home.IsDir(solutionDir(targetDir, prerequisite)) {
			continue // the target uses our reference solution, which needs no student code
		}
		if err := e.readPrerequisites(prerequisite, targetDir); err != nil {
			return err
		}
	}
	return nil
}

// CopyTo copies the solutions into the module at targetDir, and makes that module import them
// instead of our reference solutions. It also adds the source's requirements to the target's
// go.mod. If this would overwrite edits that the student made to an existing copy, CopyTo returns
// an error and changes nothing.
func (e *EarlierSolutions) CopyTo(targetDir string) error {
	importPrefix := course.ModulePath(targetDir) + "/" + course.EarlierLabsDir + "/"

	// Find the labs for which the target has a copy already, or is about to get one.
	copies := map[string]*solutionCopy{}
	var redirects []string // pairs of a reference's import path and its replacement
	for lab, reference := range referenceImports() {
		existing, err := readSolutionCopy(solutionDir(targetDir, lab))
		if err != nil {
			return err
		}
		if len(existing.files) > 0 || len(e.solutions[lab]) > 0 {
			copies[lab] = existing
			redirects = append(redirects, strconv.Quote(reference),
				strconv.Quote(importPrefix+lab))
		}
	}

	// Detect all conflicts before writing anything.
	incoming := map[string]bundle.Files{}
	for _, lab := range e.Labs() {
		incoming[lab] = replaceInGoFiles(e.relocate(lab, importPrefix), redirects)
		if err := e.resolveConflict(lab, copies[lab], incoming[lab]); err != nil {
			return err
		}
	}

	for lab, existing := range copies {
		var err error
		if e.solutions[lab] != nil {
			err = existing.overwrite(incoming[lab], e.originOf(lab))
		} else {
			err = existing.redirectImports(redirects)
		}
		if err != nil {
			return err
		}
	}

	_, hasOwnController := copies["shardctrler"]
	if err := redirectModuleImports(targetDir, redirects, hasOwnController); err != nil {
		return err
	}
	return course.MergeRequirements(targetDir, e.sourceDir)
}

// relocate returns the solution of lab with all imports of the source module changed to the
// corresponding paths below importPrefix.
func (e *EarlierSolutions) relocate(lab, importPrefix string) bundle.Files {
	oldRoot := `"` + e.sourcePath
	newRoot := `"` + importPrefix + e.sourceLab
	return replaceInGoFiles(e.solutions[lab], []string{
		oldRoot + "/" + course.EarlierLabsDir + "/", `"` + importPrefix, // the source's own copies
		oldRoot + "/", newRoot + "/", // other subpackages of the source
		oldRoot + `"`, newRoot + `"`, // the root package of the source
	})
}

// resolveConflict handles the case that the target's existing copy of lab differs from the
// incoming code. It returns an error if the student edited the copy. If the copy may be newer than
// the incoming code, it adds the copy's directory to e.SkippedDirs and removes lab from
// e.solutions.
func (e *EarlierSolutions) resolveConflict(lab string, existing *solutionCopy,
	incoming bundle.Files) error {
	if len(existing.files) == 0 || isSameCode(existing.files, incoming) {
		return nil
	}
	if existing.isEdited() {
		return contract.Errorf("%s has changes that a new copy would overwrite: make them in "+
			"the original too, or delete that folder", existing.dir)
	}

	// Overwriting is safe if the copy came from the same source. It is also safe if the source is
	// the module in which the lab was solved, unless the copy has edits from a third module.
	previous := existing.readOrigin()
	isSameSource := previous.modulePath == e.sourcePath
	isUpToDateOriginal := lab == e.sourceLab && !previous.hasEdits
	if !isSameSource && !isUpToDateOriginal {
		e.SkippedDirs = append(e.SkippedDirs, existing.dir)
		delete(e.solutions, lab)
	}
	return nil
}

// originOf returns the origin to record in the target's copy of lab.
func (e *EarlierSolutions) originOf(lab string) origin {
	if lab == e.sourceLab {
		return origin{modulePath: e.sourcePath}
	}
	sourceCopy := solutionCopy{dir: solutionDir(e.sourceDir, lab), files: e.solutions[lab]}
	hasEdits := sourceCopy.readOrigin().hasEdits || sourceCopy.isEdited()
	return origin{modulePath: e.sourcePath, hasEdits: hasEdits}
}

// redirectModuleImports applies redirects, pairs of old and new import paths, to the code of the
// module's own lab. hasOwnController says whether the module has the student's shard controller.
func redirectModuleImports(moduleDir string, redirects []string, hasOwnController bool) error {
	oldFiles, err := readCode(moduleDir)
	if err != nil {
		return err
	}
	newFiles := replaceInGoFiles(oldFiles, redirects)

	// readCode omits tests, but the shardkv test needs changes too, because it starts a shard
	// controller. The reference controller always runs on the reference Raft, so the test's
	// imports change only if the controller is the student's. The test must call RunCourseMixed,
	// which allows the controller and the store to use different Rafts.
	const shardTest = "shardkv_test.go"
	if code, err := os.ReadFile(filepath.Join(moduleDir, shardTest)); err == nil {
		replacements := []string{".RunCourse(", ".RunCourseMixed("}
		if hasOwnController {
			replacements = append(replacements, redirects...)
		}
		newFiles[shardTest] = replaceInGoCode(code, replacements)
	}
	return updateFiles(moduleDir, oldFiles, newFiles)
}
