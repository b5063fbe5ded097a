package workspace

import (
	"fmt"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/here"
	"6.824/main/lab/internal/build/suites"
)

// This file determines whose code is about to be tested, and tells the user. That keeps a user
// from mistaking a pass of the reference implementation for a pass of their own code.

// A codeOrigin says where the tested packages come from.
type codeOrigin int

const (
	originOther      codeOrigin = iota // a directory that the user has named
	originUserModule                   // the module that contains the working directory
	originLibrary                      // this library
)

// originOf returns the origin of the selected suites.
func (s *Subject) originOf(selected []suites.Suite) codeOrigin {
	isOutsideLibrary := func(suite suites.Suite) bool { return !here.InLibrary(suite.Dir) }
	if !slices.ContainsFunc(selected, isOutsideLibrary) {
		return originLibrary
	}
	if s.Project.Kind == here.UserModule && suites.SameDir(selected[0].Root, s.Project.Root) {
		return originUserModule
	}
	return originOther
}

// IsLibraryCode reports whether [Subject.Open] has built only the library's own implementations.
func (s *Subject) IsLibraryCode() bool { return s.origin == originLibrary }

// announce prints a line that says which code is being tested, unless the subject is quiet.
func (s *Subject) announce(out screen.Screen) {
	if !s.Quiet {
		s.Announced = s.announcement(out) + "\n"
		fmt.Fprint(out, s.Announced)
	}
}

// announcement returns the line that announce prints, in the language of out.
func (s *Subject) announcement(out screen.Screen) string {
	selection := s.describeSelection()
	isStandalone := s.IsSubmission || (s.Repo != nil && s.Repo.IsStandaloneMapReduce())

	switch {
	case s.CodePath != "" && here.InLibrary(s.CodePath):
		return out.Say("testing the library's code in %s: %s", s.CodePath, selection)
	case isStandalone:
		return out.Say("testing your code in %s: %s", s.CodePath, selection)
	case s.Repo != nil:
		return out.Say("testing your code in %s (%s): %s", s.Repo, s.Repo.DescribeYear(),
			selection)
	case s.origin == originUserModule:
		return out.Say("testing your code in %s: %s", s.Project.Root, selection)
	case !suites.IsPathArg(s.Arg):
		return out.Say("testing our reference: %s (-code DIR tests your code)", selection)
	case s.origin == originLibrary:
		return out.Say("testing the library's code: %s", selection)
	case s.part != nil:
		return out.Say("testing the code in %s: %s", s.Arg, selection)
	default:
		return out.Say("testing the code in %s", s.Arg)
	}
}

// describeSelection returns what the user has selected, such as "raft, part 2A" or "all labs".
func (s *Subject) describeSelection() contract.Message {
	if s.part != nil {
		return contract.Verbatim(s.part.String())
	}
	if s.Arg == "" {
		return contract.Say("all labs")
	}
	return contract.Verbatim(s.Arg)
}
