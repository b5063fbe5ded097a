package workspace

import (
	"context"
	"errors"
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
	generate func(course.Kit) (*course.Written, error)
}

// buildGeneratedSuite generates a module, and builds its test in place of the suite's own package.
// id makes the name of the binary unique.
func (ws *Workspace) buildGeneratedSuite(ctx context.Context, id int, suite suites.Suite,
	generator moduleGenerator, opt gotool.BuildOptions) (*Built, *course.Written, error) {
	// The suite no longer describes a package of the library.
	suite.Conformance = ""
	suite.Within = ""

	var built *Built
	generated, err := ws.generateAndBuild(ctx, generator, func(test *course.Written) error {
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

	built.Binary.Code = generator.repo.String()
	built.Binary.Sharing = generated.Sharing
	return built, generated, nil
}

// generateAndBuild generates the module with each tester in turn and calls build, until build
// succeeds. It returns the test that was built, or the most helpful of the errors.
func (ws *Workspace) generateAndBuild(ctx context.Context, generator moduleGenerator,
	build func(*course.Written) error) (*course.Written, error) {
	var bestErr error
	for _, tester := range generator.testers {
		kit := course.Kit{Path: suites.Module, Dir: ws.Catalog.Root, Tester: tester}
		test, err := generator.generate(kit)
		if err != nil {
			return nil, err
		}
		if !test.OtherAPI.IsZero() {
			return nil, course.APIError(test.OtherAPI.In(ws.Out.Words))
		}

		err = build(test)
		if err == nil {
			return test, nil
		}
		if buildErr, ok := errors.AsType[*gotool.BuildError](err); ok {
			if !test.LikelyAPI.IsZero() && isInGeneratedTest(buildErr) {
				return nil, course.APIError(test.LikelyAPI.In(ws.Out.Words))
			}
			buildErr.Output += test.Notes(buildErr.Output)
		}

		if bestErr == nil {
			bestErr = err
		}
		if ctx.Err() != nil {
			break
		}
		// Prefer the attempt that includes the student's additions to the shared types. Other
		// attempts may fail merely because they lack those additions.
		if tester == course.TheirTypes {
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
the course's parameters and results, or see "Code of another shape" in main/docs/your-code.md.`

// appendAdvice adds likely causes of a failed build to the compiler's output in err.
func appendAdvice(err *gotool.BuildError, repo *course.Repo) {
	if isInGeneratedTest(err) {
		err.Output += apiMismatchAdvice
	}
	if warning := repo.Edited(); warning != "" {
		err.Output = strings.TrimRight(err.Output, "\n") + "\nnote: " + warning
	}
}
