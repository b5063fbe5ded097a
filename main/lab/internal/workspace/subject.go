package workspace

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/shell"
	"6.824/labrpc/labtest/syllabus"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/here"
	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/build/suites"
)

// A Subject is the code that a command tests. The caller fills in the first group of fields from
// the command line, calls [Subject.Find] to locate the code, and then calls [Subject.Open] to
// build it.
type Subject struct {
	Arg            string          // the positional argument: a lab, scenario, part or directory
	CodePath       string          // -code: the path of the student's code
	Year           int             // -year: the year whose tests apply, or 0 to detect it
	UseRepoTests   bool            // -own: run the repository's tests instead of the library's
	Reference      bool            // -reference: test the library's reference implementation
	DisabledParts  []contract.Part // -without: the parts of the lab to disable
	InjectedFaults fault.Added     // -inject: the faults to add to every run
	Quiet          bool            // don't print which code is tested

	// Announced is the line that has told the user which code is tested, once it is printed.
	Announced string

	// These fields are set by Find.
	Project      here.Project  // the project that contains the working directory
	Repo         *course.Repo  // nil unless the code is a repository for MIT's course
	IsSubmission bool          // whether CodePath is an archive, loose files or a standalone module
	cwd          string        // the working directory
	part         *partSelector // nil unless Arg selects a graded part, such as 2A

	origin codeOrigin // set by Open
}

var errMisplacedYear = errors.New(
	"-year needs a repository of the course, and does not go with -own")

// Find validates the flags and locates the code. It infers from the working directory whatever the
// command line leaves unspecified. It builds nothing.
func (s *Subject) Find() error {
	namesOtherCode := s.CodePath != "" || s.UseRepoTests || suites.IsPathArg(s.Arg)
	if s.Reference && namesOtherCode {
		return errors.New("-reference goes with neither -code, -own nor a directory")
	}
	cwd, err := os.Getwd()
	if err != nil {
		return err
	}
	s.cwd = cwd

	if s.CodePath == "" && !s.Reference {
		if err := s.inferFromWorkingDir(); err != nil {
			return err
		}
	}
	if s.CodePath == "" {
		return s.resolvePackages()
	}

	if s.Year != 0 && s.UseRepoTests {
		return errMisplacedYear
	}
	s.Repo, err = course.Open(s.CodePath)
	if err != nil {
		return s.resolveSubmission(err)
	}
	return s.resolveCourseRepo()
}

// inferFromWorkingDir sets s.Project to the project that contains the working directory, and
// adjusts s.CodePath and s.Arg to that project.
func (s *Subject) inferFromWorkingDir() error {
	project, err := here.Find(s.cwd)
	if err != nil {
		return fmt.Errorf("%w; -code DIR says where your code is, -reference tests ours", err)
	}
	s.Project = project
	if project.Kind == here.CourseRepo {
		s.CodePath = project.Root
	}

	// In a subdirectory without tests, "." and "./TestX" refer to the root of the module.
	if root := s.PathToRootPackage(); strings.HasPrefix(root, "..") && namesWorkingDir(s.Arg) {
		s.Arg = root + strings.TrimPrefix(s.Arg, ".")
	}
	return nil
}

// namesWorkingDir reports whether arg refers to the package in the working directory, as "." and
// "./TestX" do, rather than to a subdirectory.
func namesWorkingDir(arg string) bool {
	rest, ok := strings.CutPrefix(arg, "./")
	if !ok {
		return arg == "."
	}
	firstElement, _, _ := strings.Cut(rest, "/")
	return !home.IsDir(firstElement)
}

// resolvePackages completes [Subject.Find] for packages of the library or of a user's module.
func (s *Subject) resolvePackages() error {
	if err := syllabus.CheckYear(s.Year); err != nil {
		return err
	}
	if err := s.parsePartArg(); err != nil {
		return err
	}

	// Without a course repository, the year only determines how parts are numbered.
	if s.Year != 0 && (s.part == nil || s.UseRepoTests) {
		return errMisplacedYear
	}
	if s.UseRepoTests {
		return errors.New("-own needs -code DIR, the repository whose tests are meant")
	}
	return nil
}

// resolveCourseRepo completes [Subject.Find] for a course repository.
func (s *Subject) resolveCourseRepo() error {
	if s.UseRepoTests && s.Repo.IsStandaloneMapReduce() {
		return fmt.Errorf("-own needs a repository of the course; in %s, use go test", s.CodePath)
	}

	// A user who selects a backup copy, such as raft-old, would not expect raft to be tested.
	isInsideRepo := s.Project.Kind == here.CourseRepo
	intendedDir := s.CodePath
	if isInsideRepo {
		intendedDir = s.cwd
	}
	if testedDir := s.Repo.DirTestedInsteadOf(intendedDir); testedDir != "" && !s.UseRepoTests {
		return fmt.Errorf("the suites test %s, not %s: swap their names, or use lab grade %s",
			testedDir, intendedDir, shell.Path(intendedDir))
	}

	if err := s.Repo.SetYear(s.Year); err != nil {
		return err
	}
	if err := s.parsePartArg(); err != nil {
		return err
	}
	selectsAllLabs := s.Arg == "" && !isInsideRepo // the user gave only -code
	if s.part == nil && !selectsAllLabs {
		s.Arg = s.Repo.ResolveArg(s.cwd, s.Arg, s.UseRepoTests)
	}
	return nil
}

// PathToRootPackage returns the relative path from the working directory to the root of the user's
// module, if the root package is the obvious one to test. That is the case if the user is at the
// root, or if the root has tests and the working directory has none. Otherwise it returns "".
func (s *Subject) PathToRootPackage() string {
	if s.Project.Kind != here.UserModule {
		return ""
	}
	if suites.SameDir(s.Project.Root, s.cwd) {
		return "."
	}
	rel, err := filepath.Rel(s.cwd, s.Project.Root)
	hasTests := func(dir string) bool { return len(suites.TestFileNames(dir)) > 0 }
	if err != nil || hasTests(s.cwd) || !hasTests(s.Project.Root) {
		return ""
	}
	return filepath.ToSlash(rel)
}

// MayBeUserCode reports whether the subject may be the user's code rather than the library's.
func (s *Subject) MayBeUserCode() bool {
	return s.CodePath != "" || s.Project.Kind == here.UserModule
}

// WantsReference reports whether the user has asked for the library's reference implementations,
// either with -reference or by working in the library's source tree.
func (s *Subject) WantsReference() bool {
	return s.Reference || s.Project.Kind == here.Library
}

// suiteArgs returns the arguments with which [Workspace.SelectSuites] selects the subject's
// suites.
func (s *Subject) suiteArgs() []string {
	if s.part != nil && s.part.isResolved() {
		return s.partSuiteArgs()
	}
	if s.Arg == "" {
		return nil
	}
	return []string{s.Arg}
}
