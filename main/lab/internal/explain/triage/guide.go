package triage

import (
	"path/filepath"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/shell"
	"6.824/labrpc/labtest/syllabus"
	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/build/home"
	"6.824/main/lab/internal/build/suites"
	"6.824/main/lab/internal/hints"
	"6.824/main/lab/internal/mutants"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
	"6.824/main/lab/internal/workspace"
)

// Directories with hints that several suites share, relative to the root of the source tree.
const (
	agreementHintsDir = "main/agreement/agreetest"
	simulatorHintsDir = "labrpc/labtest"
	newerLabsHintsDir = "main/6.5840/versiontest"
	raftHintsDir      = "raft/rafttest"
)

// A Guide holds the hints of one suite, and the mutants that illustrate them. A mutant is a patch
// that puts one known mistake into our solution.
type Guide struct {
	Book             *hints.Book       // the hints and the known mistakes
	referenceMutants []*mutants.Mutant // mutants of our reference solution

	// MapReduce has a second solution, which is written against the course's API.
	courseDir     string            // directory of that solution
	courseMutants []*mutants.Mutant // mutants of that solution
}

func emptyGuide() *Guide { return &Guide{Book: &hints.Book{}} }

// LoadGuide loads the guide of the named suite in the given language. A suite that is not one of
// the labs gets only the shared hints.
func LoadGuide(lang words.Language, catalog *suites.Catalog, suite string) (*Guide, error) {
	if len(catalog.Labs) == 0 {
		return emptyGuide(), nil
	}

	var guide Guide
	var suiteDir string
	var err error
	i := slices.IndexFunc(catalog.Labs, func(lab suites.Suite) bool { return lab.Name == suite })
	if i >= 0 {
		suiteDir = catalog.Labs[i].ConformanceDir
		guide.referenceMutants, err = mutants.Load(suiteDir)
		if err != nil {
			return nil, err
		}
	}

	courseDir := filepath.Join(catalog.Root, workspace.CourseMapReduceDir)
	if syllabus.Of(suite).Kind == syllabus.MapReduce && home.IsDir(courseDir) {
		guide.courseDir = courseDir
		guide.courseMutants, err = mutants.Load(filepath.Join(courseDir, "src", "mr"))
		if err != nil {
			return nil, err
		}
	}

	guide.Book, err = hints.Load(lang, hintDirs(catalog.Root, suiteDir)...)
	if err != nil {
		return nil, err
	}

	// A service can also fail because of a mistake in its underlying Raft.
	if syllabus.Of(suite).Kind != syllabus.Raft {
		raftHints, err := hints.Load(lang, filepath.Join(catalog.Root, raftHintsDir))
		if err != nil {
			return nil, err
		}
		guide.Book.AddLayer("Raft", raftHints)
	}
	return &guide, nil
}

// hintDirs returns the directories with hints for the suite in suiteDir, which may be "". If
// several directories explain the same check, the first one wins.
func hintDirs(root, suiteDir string) []string {
	// The hints of the newer labs (those in the nested module) are specific to those labs, so for
	// any other suite they must not override the simulator's general hints.
	shared := []string{agreementHintsDir, simulatorHintsDir, newerLabsHintsDir}
	if strings.Contains(filepath.ToSlash(suiteDir), suites.NestedModuleDir) {
		shared = []string{agreementHintsDir, newerLabsHintsDir, simulatorHintsDir}
	}

	var dirs []string
	if suiteDir != "" {
		dirs = append(dirs, suiteDir)
	}
	for _, dir := range shared {
		dirs = append(dirs, filepath.Join(root, dir))
	}
	return dirs
}

// LikelyMistakes returns the known mistakes for which a failure's report or trace has evidence,
// the likeliest first.
func (g *Guide) LikelyMistakes(f *runner.Failure) []hints.Guess {
	report := f.Report()
	// Match against the description, the warnings about misused RPCs, and the headings of the
	// source excerpts.
	text := contract.Join("\n", report.What, report.Mistaken())
	for _, quote := range report.Code {
		text = contract.Join("\n", text, quote.Heading)
	}
	return g.Book.LikelyMistakes(hints.Failure{Check: f.FirstCheck(), ReportText: text,
		Findings: readFindings(f)})
}

// exampleCommand returns a command that runs a mutant with the given mistake, or "" if there is no
// such mutant. It prefers the mutants of the solution in g.courseDir, which resembles a user's
// code more closely than the reference does.
func (g *Guide) exampleCommand(mistake *hints.Mistake, scenario testbin.Scenario) string {
	if mutant := findMutant(g.courseMutants, mistake, scenario.Name); mutant != nil {
		return mutant.ReproCommand(scenario.Suite) + " -code " + shell.Path(g.courseDir)
	}
	if mutant := findMutant(g.referenceMutants, mistake, scenario.Name); mutant != nil {
		return mutant.ReproCommand(scenario.Suite)
	}
	return ""
}

// findMutant returns a candidate that contains the given mistake, or nil. It prefers a mutant that
// the named scenario is known to detect.
func findMutant(candidates []*mutants.Mutant, mistake *hints.Mistake,
	scenario string) *mutants.Mutant {
	var best *mutants.Mutant
	for _, mutant := range candidates {
		// Patches in other directories apply to other implementations, such as tinyraft.
		patchesSolution := strings.HasPrefix(mutant.File, "mutants/")
		if !patchesSolution || !slices.Contains(mistake.Mutants, mutant.Name) {
			continue
		}
		if best == nil || slices.Contains(mutant.KilledBy, scenario) {
			best = mutant
		}
	}
	return best
}
