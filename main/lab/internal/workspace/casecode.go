package workspace

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"

	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/here"
	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/run/testbin"
)

// This file decides which code a case is replayed on. That is the code that the user names, or
// else the user's project in the working directory, or else the code that the case names.

// ChooseCaseCode changes record so that it names the code to replay the case on. codePath is the
// value of -code, or "".
func ChooseCaseCode(ctx context.Context, record *testbin.Case, codePath string) error {
	working := here.Working()
	named := cmp.Or(record.CodeDir, record.ModuleDir)
	// The cases in a student's feedback name no real place, but ".".
	if codePath == "" && (working.Rivals(named) || (named == "." && working.IsUsers())) {
		codePath = working.Root
	}

	isOfModule := record.CodeDir == "" && named != "" && !here.IsLibrary(named)
	switch {
	case codePath == "" && record.CodeDir != "":
		return nil
	case codePath == "" && isOfModule:
		return chooseModule(record, named)
	case codePath == "":
		return chooseWorkingModuleOrLibrary(ctx, record, working)
	case isOfModule && here.IsUserModule(codePath):
		return chooseModule(record, codePath)
	}

	// Graded selects the build method of "lab grade", which accepts any directory layout. It
	// cannot be used if the case comes from one of the repository's own tests.
	record.Graded = !record.OwnTests && (record.Graded || !isCourseRepo(codePath))
	record.CodeDir = codePath
	record.Mutant = ""
	return nil
}

// chooseModule makes record name the user's module at root.
func chooseModule(record *testbin.Case, root string) error {
	root, err := filepath.Abs(root)
	if err != nil {
		return err
	}
	if !home.IsDir(root) {
		return fmt.Errorf("the case is of the code in %s, which is gone: "+
			"run this in the folder of that code", root)
	}
	if !home.IsDir(filepath.Join(root, record.Package)) {
		return fmt.Errorf("the module in %s has no package %s; -code DIR says where your code is",
			root, record.Package)
	}
	record.ModuleDir = root
	return nil
}

// chooseWorkingModuleOrLibrary handles a case that names the library, or no code at all, as the
// cases that "lab run -save" puts into a user's module do.
func chooseWorkingModuleOrLibrary(ctx context.Context, record *testbin.Case,
	working here.Project) error {
	mayBeOwn := working.Kind == here.Library ||
		(working.Kind == here.UserModule && record.ModuleDir == "")
	if mayBeOwn && packageDir(working.Root, *record) != "" {
		record.ModuleDir = working.Root
	}
	if home.IsDir(record.ModuleDir) {
		return nil
	}
	cwd, err := os.Getwd()
	if err != nil {
		return err
	}
	record.ModuleDir, err = home.FindForModule(ctx, cwd)
	return err
}

// packageDir returns the directory of a case's package in the module at root or in the library's
// nested module there. It returns "" if neither has that package.
func packageDir(root string, record testbin.Case) string {
	for _, moduleDir := range []string{root, filepath.Join(root, suites.NestedModuleDir)} {
		if dir := filepath.Join(moduleDir, record.Package); home.IsDir(dir) {
			return dir
		}
	}
	return ""
}

// DescribeCaseCode returns the line that says whose code a replay tests. Call [ChooseCaseCode]
// first.
func DescribeCaseCode(record testbin.Case, out screen.Screen) string {
	dir := cmp.Or(record.CodeDir, record.ModuleDir)
	if absolute, err := filepath.Abs(dir); err == nil {
		dir = absolute
	}
	switch {
	case !here.InLibrary(dir):
		return out.Say("testing your code in %s: %s", dir, record.Name)
	case here.InLibrary("."):
		return out.Say("testing the library's code in %s: %s", dir, record.Name)
	}
	return out.Say("testing our reference: %s (-code DIR tests your code)", record.Name)
}
