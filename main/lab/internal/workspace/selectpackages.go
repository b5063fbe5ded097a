package workspace

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"

	"6.824/main/lab/internal/build/here"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/learn/skeleton"
)

// selectPackages returns the suites and the scenario that the subject's argument selects. Inside a
// user's module, the name of a lab refers to the user's packages that run that lab's suite.
// Elsewhere it refers to the library's reference implementation.
//
// It may change s.Arg and s.Project, so that [Subject.announce] describes the selected packages.
func (s *Subject) selectPackages(ctx context.Context, ws *Workspace) (
	selected []suites.Suite, scenario string, err error) {
	if s.Project.Kind != here.UserModule || suites.IsPathArg(s.Arg) {
		return ws.SelectSuites(ctx, s.suiteArgs())
	}

	if s.part != nil {
		selected, err = s.selectPackagesForPart(ctx, ws)
		if err != nil {
			return nil, "", err
		}
		if len(selected) > 0 {
			return selected, "", nil
		}
		if lab := skeleton.LabOf(s.Project.Root); lab != "" {
			return nil, "", fmt.Errorf("your %s has no such part; -reference tests our %s",
				lab, s.part)
		}
	}

	selected, scenario, err = ws.Catalog.ResolveInUserModule(ctx, s.Project.Root, s.cwd, s.Arg)
	if err != nil {
		return nil, "", err
	}
	if len(selected) > 0 {
		var importPaths []string
		for _, suite := range selected {
			importPaths = append(importPaths, suite.ImportPath)
		}
		s.Arg = strings.Join(importPaths, ", ")
		return selected, scenario, nil
	}

	if lab, _, _ := strings.Cut(s.Arg, "/"); here.ImplementsLab(s.Project.Root, lab) {
		return nil, "", fmt.Errorf("no test in %s runs the suite: add one (see \"In a module of "+
			"your own\" in main/docs/your-code.md); -reference tests our code", s.Project.Root)
	}
	// The module uses the library but does not implement the lab, so test the reference.
	s.Project = here.Project{}
	return ws.SelectSuites(ctx, s.suiteArgs())
}

// selectPackagesForPart returns the packages of the user's module that implement the selected
// graded part, if there are any.
//
// A name such as 3A refers to different labs in different years. This method chooses the first
// interpretation for which the module has code, but prefers code in or below the working
// directory. It removes the other interpretations from s.part.
func (s *Subject) selectPackagesForPart(ctx context.Context, ws *Workspace) (
	[]suites.Suite, error) {
	var best partImplementation
	for _, candidate := range s.part.candidates {
		found, err := s.findPartImplementation(ctx, ws, candidate)
		if err != nil {
			return nil, err
		}
		isCloser := found.isBelowWorkingDir() && !best.isBelowWorkingDir()
		if len(best.packages) == 0 || isCloser {
			best = found
		}
	}

	if len(best.packages) > 0 {
		s.part.candidates = [][]grade.PartName{best.parts}
	}
	return best.packages, nil
}

// A partImplementation is the user's code for one interpretation of a part's name.
type partImplementation struct {
	parts    []grade.PartName // the parts for whose labs the module has packages
	packages []suites.Suite   // the packages, named by their paths from the working directory
}

func (p partImplementation) isBelowWorkingDir() bool {
	return len(p.packages) > 0 && filepath.IsLocal(p.packages[0].Name)
}

// findPartImplementation returns the packages of the user's module for the labs of parts.
func (s *Subject) findPartImplementation(ctx context.Context, ws *Workspace,
	parts []grade.PartName) (partImplementation, error) {
	var found partImplementation
	for _, part := range parts {
		packages, _, err := ws.Catalog.ResolveInUserModule(ctx, s.Project.Root, s.cwd, part.Lab)
		if err != nil {
			return partImplementation{}, err
		}
		if len(packages) > 0 {
			found.parts = append(found.parts, part)
			found.packages = append(found.packages, packages...)
		}
	}
	return found, nil
}
