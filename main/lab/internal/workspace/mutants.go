package workspace

import (
	"context"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"6.824/main/internal/screen"
	"6.824/main/lab/internal/build/gotool"
	"6.824/main/lab/internal/mutants"
	"6.824/main/lab/internal/run/testbin"
)

// A mutant is a patch that injects a bug into an implementation, to check that the test suite
// detects the bug. This file builds the binaries that package mutants runs.

// MutantTester returns a [mutants.Tester] that builds the suite's mutants in ws.
func (b *BuiltSuite) MutantTester(ws *Workspace) mutants.Tester {
	return mutants.Tester{
		Suite:     b.Suite,
		Scenarios: b.distinctScenarios(),
		Reference: withShortHangTimeout(b.Binary),
		Prebuilt:  b.mutantBundle,
		Build: func(ctx context.Context, overlayFile, out string) error {
			return ws.buildMutant(ctx, b, overlayFile, out)
		},
	}
}

// buildMutant rebuilds original with the changes in overlayFile, and writes the binary to out. It
// may use the directory of out for temporary files.
func (ws *Workspace) buildMutant(ctx context.Context, original *BuiltSuite,
	overlayFile, out string) error {
	opt := gotool.BuildOptions{Race: original.Binary.Race}
	if original.Repo == nil {
		opt.Overlay = overlayFile
		opt = ws.completeOptions(original.Suite, opt)
		return ws.ToolOf(original.Suite).BuildTest(ctx, original.ImportPath, out, opt)
	}

	// A course repository is rewritten before it is built, so the overlay is applied to a copy.
	child := ws.withScratch(filepath.Dir(out))
	child.Out = screen.Plain(io.Discard)
	child.bypassCache = true
	patchedDir := filepath.Join(child.Scratch, "patched")
	repo, err := original.Repo.CopyWithOverlay(patchedDir, overlayFile)
	if err != nil {
		return err
	}
	builds, err := child.buildCourseLabs(ctx, repo, []string{original.Name}, opt)
	if err != nil {
		return err
	}
	return os.Rename(builds[0].Binary.Path, out)
}

// distinctScenarios returns each of the suite's scenarios once. A package may run a scenario under
// several parent tests, each with a different variant of its implementation. Mutants are tested
// only with the main variant, which is the one that is configured to run the most random seeds.
func (b *BuiltSuite) distinctScenarios() []testbin.Scenario {
	seedsByParent := map[string]int{}
	for _, scenario := range b.Scenarios {
		seedsByParent[path.Dir(scenario.Test)] += scenario.Seeds
	}

	var distinct []testbin.Scenario
	indexByName := map[string]int{}
	for _, scenario := range b.Scenarios {
		index, seen := indexByName[scenario.Name]
		if !seen {
			indexByName[scenario.Name] = len(distinct)
			distinct = append(distinct, scenario)
		} else if isBetterVariant(scenario, distinct[index], seedsByParent) {
			distinct[index] = scenario
		}
	}
	return distinct
}

// isBetterVariant reports whether candidate should replace current, another variant of the same
// scenario. seedsByParent is the total number of seeds under each parent test.
func isBetterVariant(candidate, current testbin.Scenario, seedsByParent map[string]int) bool {
	if candidate.Seeds > current.Seeds {
		return true
	}

	// For a scenario that pauses goroutines for a long time, also prefer the variant whose parent
	// test has more seeds in total.
	hasLargerTotal := seedsByParent[path.Dir(candidate.Test)] >
		seedsByParent[path.Dir(current.Test)]
	if candidate.LongStalls && hasLargerTotal {
		return true
	}

	// Break a tie between subtests of one test by name. Their order in the list may be random,
	// because the test may iterate over a map.
	topLevelTest, _, _ := strings.Cut(candidate.Test, "/")
	areSiblings := strings.HasPrefix(current.Test, topLevelTest+"/")
	return candidate.Seeds == current.Seeds && areSiblings && candidate.Test < current.Test
}

// OpenWithMutants builds the suite in dir as a single binary that contains both the original code
// and the mutants whose patch files are listed in patchFiles.
func (ws *Workspace) OpenWithMutants(ctx context.Context, dir string, patchFiles []string) (
	*BuiltSuite, error) {
	scratch, err := os.MkdirTemp(ws.Scratch, "suite-")
	if err != nil {
		return nil, err
	}
	child := ws.withScratch(scratch)

	selected, _, err := ws.SelectSuites(ctx, []string{dir})
	if err != nil {
		return nil, err
	}
	suite := selected[0]

	available, err := mutants.Load(suite.MutantsDir())
	if err != nil {
		return nil, err
	}
	wanted := slices.DeleteFunc(available, func(mutant *mutants.Mutant) bool {
		return !slices.Contains(patchFiles, mutant.File)
	})
	mutantBundle, overlayFile, err := mutants.Merge(suite.Root, scratch, wanted)
	if err != nil {
		return nil, err
	}

	built, err := child.buildSuite(ctx, 0, suite, gotool.BuildOptions{Overlay: overlayFile})
	if err != nil {
		return nil, err
	}
	mutantBundle.Path = built.Binary.Path
	built.mutantBundle = mutantBundle
	return built, nil
}
