package workspace

import (
	"context"
	"errors"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/main/lab/internal/build/course"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/learn/skeleton"
	"6.824/main/lab/internal/mutants"
	"6.824/main/lab/internal/run/testbin"
)

// A BuiltSuite is a test suite whose binary has been built. The binary exists until its
// [Workspace] is closed.
type BuiltSuite struct {
	suites.Suite
	Binary    testbin.Binary
	Scenarios []testbin.Scenario  // the selected test cases, including skipped ones
	Options   gotool.BuildOptions // the options with which Binary was built

	// Repo is the course repository that one of the library's suites tests, or nil.
	Repo *course.Repo

	// UnwrittenParts lists the parts of the lab, such as snapshots, that the code does not
	// implement.
	UnwrittenParts []contract.Part

	// Part is the graded part, such as "2A", to which Scenarios is restricted, or "".
	Part string

	// IsFiltered reports whether a name or a pattern has removed some of the suite's scenarios.
	IsFiltered bool

	// SourceSum is a checksum of the sources before the build, if Options requested one.
	SourceSum string

	mutantBundle *mutants.Bundle // the injected bugs that are compiled into Binary, or nil
}

// skeletonLab returns the lab for which "lab new" created the suite's module, or "" if the module
// was not created by "lab new".
func (b *BuiltSuite) skeletonLab() string {
	if b.Binary.ModuleDir == "" {
		return ""
	}
	return skeleton.LabOf(b.Binary.ModuleDir)
}

// Renumber renames the scenarios for display, as the course named them in the student's year. For
// example, TestBackup2B becomes TestBackup3B in 2024.
//
// The grading scheme and the patches that inject bugs refer to the original names, which remain
// available as the last element of each scenario's Test field.
func (b *BuiltSuite) Renumber() {
	for i := range b.Scenarios {
		b.Scenarios[i].Name = b.Binary.NameInYear(b.Scenarios[i].Name)
	}
}

// SkipReason returns the reason to show the user for skipping scenario, or "" if it can run.
func (b *BuiltSuite) SkipReason(scenario testbin.Scenario) string {
	// If a scenario needs an optional feature, scenario.Skip tells the user to declare that
	// feature. Code from a course repository (CodeDir is set) can't declare features.
	if b.Binary.CodeDir != "" && scenario.Cause == contract.NoAbility {
		return "beyond the course's API"
	}
	return scenario.Skip
}

// disableParts makes all runs avoid the given parts of the lab, and skips the scenarios that
// require one of those parts.
func (b *BuiltSuite) disableParts(parts []contract.Part) {
	if len(parts) == 0 {
		return
	}
	if b.Binary.ReproTemplate == "" {
		// The command that repeats a failed run needs the flag -without, which "go test" lacks.
		b.Binary.ReproTemplate = basicRerunCommand(b.Name, b.Binary.Race)
	}
	b.Binary = b.Binary.WithoutFeatures(parts)

	for i := range b.Scenarios {
		scenario := &b.Scenarios[i]
		for _, part := range parts {
			if scenario.Skip == "" && scenario.About.Has(part) {
				scenario.Skip = "-without " + string(part)
			}
		}
	}
}

// explainObstacles marks the scenarios that a solution of a lab should run, but that lab had to
// skip. It leaves out those of the parts that are unwritten or turned off.
func (b *BuiltSuite) explainObstacles() {
	if b.Binary.CodeDir == "" && b.skeletonLab() == "" {
		return
	}
	missing := slices.Concat(b.UnwrittenParts, b.Binary.DisabledFeatures)
	for i, scenario := range b.Scenarios {
		if !slices.ContainsFunc(missing, scenario.About.Has) {
			testbin.ExplainObstacle(&b.Scenarios[i])
		}
	}
}

// injectFaults adds faults to all runs, and skips the scenarios that don't support added faults.
// It returns an error if the suite rejects the faults.
func (b *BuiltSuite) injectFaults(ctx context.Context, faults fault.Added) error {
	b.Binary = b.Binary.WithFaults(faults)
	if faults.IsZero() || len(b.Scenarios) == 0 {
		return nil
	}

	// Only the binary knows how its scenarios respond to the faults, so list them again.
	var topLevelTests []string
	for _, scenario := range b.Scenarios {
		test, _, _ := strings.Cut(scenario.Test, "/")
		topLevelTests = append(topLevelTests, test)
	}
	updates, err := b.Binary.List(ctx, slices.Compact(topLevelTests))
	if err != nil {
		return err
	}

	for _, update := range updates {
		if update.Cause == contract.Excluded {
			return errors.New(update.Skip)
		}
		for i, scenario := range b.Scenarios {
			if scenario.Test == update.Test && scenario.Skip == "" {
				b.Scenarios[i].Skip = update.Skip
			}
		}
	}
	return nil
}

// withShortHangTimeout returns a copy of binary that gives up sooner on a run that uses CPU time
// without making progress. Use it for buggy or unfinished code, which may hang in every run.
func withShortHangTimeout(binary testbin.Binary) testbin.Binary {
	binary.Flags = append(slices.Clone(binary.Flags), "-lab.patience=10s")
	return binary
}
