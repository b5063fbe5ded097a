package workspace

import (
	"context"
	"errors"
	"fmt"
	"path"
	"strings"

	"6.824/labrpc/labtest/shell"
	"6.824/labrpc/labtest/syllabus"
	"6.824/labrpc/labtest/words"
	"6.824/main/internal/suggest"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/run/testbin"
)

// This file selects suites and scenarios according to command-line arguments.

// AlternativesArg is a special argument for [Workspace.SelectSuites]. It selects the library's
// implementations, other than the references, that have mutants (patches that inject bugs).
const AlternativesArg = "-foreign"

// SelectSuites returns the suites that args name, without building them. If args is empty, it
// returns all labs. A single argument may also name a scenario, as in "raft/TestBackup2B". If
// there are several arguments, each must be the name of a lab.
func (ws *Workspace) SelectSuites(ctx context.Context, args []string) (
	selected []suites.Suite, scenario string, err error) {
	if len(args) == 0 {
		selected, err = ws.allLabs(ctx)
		return selected, "", err
	}
	if args[0] == AlternativesArg {
		selected, err = ws.alternativesWithMutants(ctx)
		return selected, "", err
	}

	for _, arg := range args {
		var matches []suites.Suite
		matches, scenario, err = ws.Catalog.Match(ctx, arg)
		if err != nil {
			return nil, "", err
		}
		selected = append(selected, matches...)
	}
	return selected, scenario, nil
}

// allLabs returns the suites of all reference implementations.
func (ws *Workspace) allLabs(ctx context.Context) ([]suites.Suite, error) {
	if err := ws.Catalog.LoadNestedModule(ctx); err != nil {
		return nil, err
	}
	if len(ws.Catalog.Labs) == 0 {
		return nil, errors.New("the module has no suites: " +
			"run lab in its own source tree; -code DIR tests the code of another")
	}
	return ws.Catalog.Labs, nil
}

// alternativesWithMutants returns the library's other implementations that have mutants, which are
// patches that inject bugs.
func (ws *Workspace) alternativesWithMutants(ctx context.Context) ([]suites.Suite, error) {
	if err := ws.Catalog.LoadNestedModule(ctx); err != nil {
		return nil, err
	}
	alternatives := ws.Catalog.AlternativesWithMutants()
	if len(alternatives) == 0 {
		return nil, errors.New("mutants: there are none of other implementations")
	}
	return alternatives, nil
}

// filterBuilds removes the scenarios that don't match pattern, and returns the builds that have
// any left. An empty pattern matches everything. args is used only for the error message.
func filterBuilds(builds []*BuiltSuite, pattern string, args []string) ([]*BuiltSuite, error) {
	if pattern == "" {
		return builds, nil
	}
	if len(builds) == 1 { // a single suite can give a more specific error
		if err := builds[0].filterScenarios(pattern); err != nil {
			return nil, err
		}
		return builds, nil
	}

	var matching []*BuiltSuite
	for _, built := range builds {
		if err := built.filterScenarios(pattern); err == nil {
			matching = append(matching, built)
		}
	}
	if len(matching) == 0 {
		return nil, fmt.Errorf("no scenario matches %q", args[0])
	}
	return matching, nil
}

// filterScenarios removes the scenarios that don't match pattern, which has the syntax of
// [path.Match]. It returns an error if none matches.
func (b *BuiltSuite) filterScenarios(pattern string) error {
	var matching []testbin.Scenario
	for _, scenario := range b.Scenarios {
		for _, name := range acceptedNames(scenario) {
			ok, err := path.Match(pattern, name)
			if err != nil {
				return fmt.Errorf("%q: %w", pattern, err)
			}
			if ok {
				matching = append(matching, scenario)
				break
			}
		}
	}
	if len(matching) == 0 {
		return b.noMatchError(pattern)
	}

	b.IsFiltered = len(matching) < len(b.Scenarios)
	b.Scenarios = matching
	return nil
}

// acceptedNames returns all names by which a user may refer to scenario, such as TestBackup2B,
// Backup2B, TestCourse/TestBackup2B, TestBackup3B and Backup3B.
func acceptedNames(scenario testbin.Scenario) []string {
	names := []string{scenario.Name, strings.TrimPrefix(scenario.Name, "Test"), scenario.Test}
	lab := syllabus.Of(scenario.Suite)
	for _, edition := range lab.Renumberings() {
		name := syllabus.Renumbered(scenario.Name, lab.NumberIn(edition.Year))
		names = append(names, name, strings.TrimPrefix(name, "Test"))
	}
	return names
}

// noMatchError returns the error for a pattern that matches no scenario, with a guess at what the
// user meant.
func (b *BuiltSuite) noMatchError(pattern string) error {
	// A binary without the race detector does not list the scenarios that look for data races, so
	// recognize a request for such a scenario from the pattern.
	if strings.Contains(pattern, "DataRaces") && !b.Binary.Race && !b.Binary.OwnTests {
		return fmt.Errorf("%s needs -race", pattern)
	}
	// The user may have written a regular expression, as for "go test -run".
	if glob := strings.ReplaceAll(pattern, ".*", "*"); glob != pattern {
		return fmt.Errorf("no scenario of %s matches %q; did you mean %q?", b.Name, pattern, glob)
	}

	var names []string
	for _, scenario := range b.Scenarios {
		names = append(names, b.Binary.NameInYear(scenario.Name))
	}
	if b.Binary.OwnTests { // which "lab list" does not show
		return fmt.Errorf("no scenario of %s matches %q; known: %s",
			b.Name, pattern, strings.Join(names, ", "))
	}
	if suites.IsPattern(pattern) {
		return fmt.Errorf("no scenario of %s matches %q; %s lists them",
			b.Name, pattern, b.listCommand())
	}
	return &suggest.UnknownError{
		What:  "scenario",
		Name:  pattern,
		Near:  words.Near(pattern, names),
		Known: []string{"see " + b.listCommand()},
	}
}

// listCommand returns the command that lists b's scenarios, which depend on the code under test.
func (b *BuiltSuite) listCommand() string {
	command := "lab list " + shell.Quote(b.Name)
	switch {
	case b.Binary.CodeDir != "":
		command += " -code " + shell.Path(b.Binary.CodeDir)
	case b.IsReference() && !suites.IsPathArg(b.Name) && !suites.SameDir(b.Root, "."):
		command += " -reference"
	}
	return command
}
