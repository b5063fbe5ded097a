package workspace

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
)

// A student's repository is tested through a generated module; see package course. The module can
// use the library's or the student's version of the course's test harness, called the tester. Only
// the compiler can tell which version the code needs, so this file tries them in turn.

// A moduleGenerator generates a module around a student's repository.
type moduleGenerator struct {
	repo     *course.Repo
	testers  []course.Tester // the versions of the tester to try, in order
	generate func(course.Kit) (*course.GeneratedTest, error)
}

// buildGeneratedSuite generates a module, and builds its test in place of the suite's own package.
// id makes the name of the binary unique.
func (ws *Workspace) buildGeneratedSuite(ctx context.Context, id int, suite suites.Suite,
	generator moduleGenerator, opt gotool.BuildOptions,
) (*BuiltSuite, *course.GeneratedTest, error) {
	// The suite no longer describes a package of the library.
	suite.ConformanceDir = ""
	suite.BuildDir = ""

	var built *BuiltSuite
	generated, err := ws.generateAndBuild(ctx, generator, func(test *course.GeneratedTest) error {
		suite.ImportPath = test.ImportPath
		suite.Dir = test.Dir
		suite.Tests = []string{test.Test}
		opt.Overlay = test.Overlay

		var err error
		built, err = ws.buildSuite(ctx, id, suite, opt)
		return err
	})
	if err != nil {
		return nil, nil, err
	}

	built.Binary.CodeDir = generator.repo.String()
	built.Binary.SharedVarsNote = generated.SharedVariablesWarning
	return built, generated, nil
}

// generateAndBuild generates the module with each tester in turn and calls build, until build
// succeeds. It returns the test that was built, or the most helpful of the errors.
func (ws *Workspace) generateAndBuild(ctx context.Context, generator moduleGenerator,
	build func(*course.GeneratedTest) error) (*course.GeneratedTest, error) {
	var bestErr error
	for _, tester := range generator.testers {
		kit := course.Kit{ModulePath: suites.Module, Dir: ws.Catalog.Root, Tester: tester}
		test, err := generator.generate(kit)
		if err != nil {
			return nil, err
		}
		if !test.APIMismatch.IsZero() {
			return nil, course.APIError(test.APIMismatch.In(ws.Out.Words))
		}

		err = build(test)
		if err == nil {
			return test, nil
		}
		if buildErr, ok := errors.AsType[*gotool.BuildError](err); ok {
			if !test.SuspectedAPIMismatch.IsZero() && isInGeneratedTest(buildErr) {
				return nil, course.APIError(test.SuspectedAPIMismatch.In(ws.Out.Words))
			}
			buildErr.Output += test.ReplacementNotes(buildErr.Output)
		}

		if bestErr == nil {
			bestErr = err
		}
		if ctx.Err() != nil {
			break
		}
		// Prefer the attempt that includes the student's additions to the shared types. Other
		// attempts may fail merely because they lack those additions.
		if tester == course.RepoTypes {
			bestErr = err
		}
	}

	if buildErr, ok := errors.AsType[*gotool.BuildError](bestErr); ok {
		appendAdvice(buildErr, generator.repo)
	}
	return nil, bestErr
}

// isInGeneratedTest reports whether the compiler rejected the generated test. That means that the
// student's code compiles, but does not have the expected API.
func isInGeneratedTest(err *gotool.BuildError) bool {
	return strings.Contains(err.Output, "lab_test.go:")
}

const apiMismatchAdvice = `
lab_test.go is written by lab, and calls the code as the course's tests do. Give the function above
the course's parameters and results, or see main/docs/reference/other-apis.md.`

// undefinedInTest captures the package and the name of a function that the generated test lacks.
var undefinedInTest = regexp.MustCompile(
	`lab_test\.go:[\d:]+ (?:undefined: )?(\w+)\.(\w+)(?:\n|$| \(type\) is not an expression)`)

const missingNameAdvice = `
The course's tests call a function %s in package %s. If you have renamed it, give it
that name again, or see main/docs/reference/other-apis.md.`

// appendAdvice adds likely causes of a failed build to the compiler's output in err.
func appendAdvice(err *gotool.BuildError, repo *course.Repo) {
	if missing := undefinedInTest.FindStringSubmatch(err.Output); missing != nil {
		err.Output += fmt.Sprintf(missingNameAdvice, missing[2], missing[1])
	} else if isInGeneratedTest(err) {
		err.Output += apiMismatchAdvice
	}
	if warning := repo.ModifiedLabrpcWarning(); warning != "" {
		err.Output = strings.TrimRight(err.Output, "\n") + "\nnote: " + warning
	}
}
