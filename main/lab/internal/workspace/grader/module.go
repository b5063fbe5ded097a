package grader

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/learn/skeleton"
)

// prepareModule makes the copy of a student's standalone module in dir ready for grading. The
// module gets our tests in place of its own, and depends on this machine's copy of the library.
func (a *attempt) prepareModule(dir string) error {
	tests, err := skeleton.TestSource(a.lab)
	if err != nil {
		return err
	}
	goMod, err := a.rewriteGoMod(dir)
	if err != nil {
		return err
	}
	librarySums, err := os.ReadFile(filepath.Join(a.LibraryDir, "go.sum"))
	if err != nil {
		return err
	}
	studentSums, _ := os.ReadFile(filepath.Join(dir, "go.sum")) // The file is optional.

	if err := removeTestFiles(dir); err != nil {
		return err
	}
	return errors.Join(
		os.WriteFile(filepath.Join(dir, "lab_grade_test.go"), tests, 0o644),
		os.WriteFile(filepath.Join(dir, "go.mod"), goMod, 0o644),
		os.WriteFile(filepath.Join(dir, "go.sum"), slices.Concat(librarySums, studentSums), 0o644),
	)
}

// rewriteGoMod returns the content of a new go.mod for the module in dir. It refers to this
// machine's copy of the library instead of paths on the student's machine.
func (a *attempt) rewriteGoMod(dir string) ([]byte, error) {
	library := course.Kit{ModulePath: suites.Module, Dir: a.LibraryDir}
	replacements, err := library.Replacements(dir, a.copyDir(), a.scratch)
	if err != nil {
		return nil, err
	}
	// The course's newer labs are in a nested module, which not every installation includes.
	hasNewerLabs := pathExists(filepath.Join(a.LibraryDir, suites.NestedModuleDir, "go.mod"))
	requirements := skeleton.Requirements(a.LibraryDir, hasNewerLabs)
	return fmt.Append(library.PortableGoMod(dir), requirements, replacements), nil
}

// removeTestFiles removes the Go test files that are directly in dir.
func removeTestFiles(dir string) error {
	files, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, file := range files {
		if !strings.HasSuffix(file.Name(), "_test.go") {
			continue
		}
		if err := os.RemoveAll(filepath.Join(dir, file.Name())); err != nil {
			return err
		}
	}
	return nil
}
