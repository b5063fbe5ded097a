package mutants

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/run/testbin"
)

// ErrExpired means that a saved case passes with its bug put back. That happens if a change to the
// code gives the case another history.
var ErrExpired = errors.New("it passes with that patch, so it has expired: save a new case, " +
	"or delete this one if a scenario kills the patch")

// A SavedCase is a regression case that names a patch on which it must fail.
type SavedCase struct {
	Path  string
	Test  string
	Patch *Mutant // its File is relative to the module's root
}

// LoadCases returns the regression cases of some scenarios, from the package in dir. It leaves out
// those that name no patch. "go test" refuses a case that is malformed or has an unknown scenario.
func LoadCases(root, dir string, scenarios []testbin.Scenario) ([]SavedCase, error) {
	paths, err := filepath.Glob(filepath.Join(dir, "testdata", "regressions", "*.case"))
	if err != nil {
		return nil, err
	}
	var cases []SavedCase
	for _, path := range paths {
		header, err := testbin.ReadCase(path)
		if err != nil {
			continue
		}
		test := contract.Renamed(header.Test)
		isItsTest := func(s testbin.Scenario) bool { return s.Test == test }
		if header.FailsOn == "" || !slices.ContainsFunc(scenarios, isItsTest) {
			continue
		}
		patch, err := readMutant(filepath.Join(root, filepath.FromSlash(header.FailsOn)))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		patch.File = header.FailsOn
		cases = append(cases, SavedCase{Path: path, Test: test, Patch: patch})
	}
	return cases, nil
}

// CheckCase returns an error unless a case passes without its patch, and fails with it.
func (t *Tester) CheckCase(ctx context.Context, c SavedCase) error {
	unpatched, err := replayCase(ctx, t.Reference, c.Test, c.Path)
	if err != nil {
		return err
	}
	if !unpatched.OK {
		return errors.New("it fails even without that patch")
	}
	binary, err := t.Binary(ctx, c.Patch)
	if err != nil {
		return err
	}
	patched, err := replayCase(ctx, binary, c.Test, c.Path)
	if err == nil && patched.OK {
		return ErrExpired
	}
	return err
}
