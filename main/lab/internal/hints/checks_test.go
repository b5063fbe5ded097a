package hints

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/labrpc/labtest/words"
	"6.824/main/lab/internal/hints/evidence"
	"6.824/main/lab/internal/play/catalog"
	"6.824/main/lab/internal/run/testbin"
)

// newerModule has the suites for the course's newer labs. This test can't import them.
const newerModule = root + "/main/6.5840"

// lister is a program that prints the checks of the packages that it imports.
const lister = `package main

import (
	"encoding/json"
	"os"

	"6.824/labrpc/labtest/sim"
	%s
)

func main() { json.NewEncoder(os.Stdout).Encode(sim.CheckSets()) }
`

func importPath(dir string) string {
	dir = filepath.ToSlash(dir)
	if rest, ok := strings.CutPrefix(dir, newerModule); ok {
		return "6.5840" + rest
	}
	return "6.824" + strings.TrimPrefix(dir, root)
}

// declaredSets returns the checks that the suites in dirs declare, with those of their imports.
func declaredSets(t *testing.T, dirs []string) (sets []*sim.CheckSet) {
	var imports strings.Builder
	for _, dir := range append(slices.Clone(dirs), root+"/mr/mrtest/lab1") {
		if !strings.Contains(dir, "/internal/") {
			fmt.Fprintf(&imports, "_ %q\n", importPath(dir))
		}
	}
	program := filepath.Join(t.TempDir(), "main.go")
	require.NoError(t, os.WriteFile(program, fmt.Appendf(nil, lister, &imports), 0o600))

	cmd := exec.Command("go", "run", "-C", newerModule, program)
	cmd.Stderr = t.Output()
	out, err := cmd.Output()
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(out, &sets))
	return sets
}

// checksBelow returns the checks of the packages whose import paths begin with prefix.
func checksBelow(sets []*sim.CheckSet, prefix string) (checks []sim.Check) {
	for _, set := range sets {
		if strings.HasPrefix(set.Package+"/", prefix) {
			checks = append(checks, set.List...)
		}
	}
	return checks
}

// deaths stand for the ends of processes that leave no report.
var deaths = []string{testbin.CheckProcessLives.Name, testbin.CheckMemoryLimit.Name,
	testbin.CheckNoDataRace.Name}

// lenders have checks that fail in other suites, too, which may have hints of their own for them.
var lenders = []string{root + "/raft/rsm/rsmtest", root + "/kvraft/kvtest"}

// A check that a suite can report has a hint, and a hint has a check.
func TestEveryCheckHasAHint(t *testing.T) {
	dirs := conformance(t)
	sets := declaredSets(t, dirs)
	var common []sim.Check
	for _, dir := range slices.Concat(shared, lenders) {
		common = append(common, checksBelow(sets, importPath(dir)+"/")...)
	}
	t.Run("playground", func(t *testing.T) { assertGoalsExist(t, checksBelow(sets, "")) })
	for _, dir := range dirs {
		t.Run(importPath(dir), func(t *testing.T) {
			checks := checksBelow(sets, importPath(dir)+"/")
			require.NotEmpty(t, checks)
			book := load(t, dir)
			if strings.HasPrefix(importPath(dir), "6.824/shard") { // as lab does for stores
				book.AddLayer("Raft", load(t, root+"/raft/rafttest"))
			}
			for _, check := range checks {
				assertExplained(t, book, check)
			}

			names := slices.Clone(deaths)
			for _, check := range slices.Concat(checks, common) {
				names = append(names, check.Name)
			}
			own, err := Load(words.English, dir)
			require.NoError(t, err)
			for _, h := range own.Hints {
				assert.True(t, slices.Contains(names, h.Check), "%q is no check", h.Check)
				for _, name := range h.MistakeNames {
					assert.NotNil(t, book.findMistake(name), "the mistake %s of %q", name, h.Check)
				}
			}
		})
	}
}

// assertGoalsExist asserts that the playground's challenges name declared checks. Its catalog has
// only their names, since importing all suites would put them into each of its programs.
func assertGoalsExist(t *testing.T, checks []sim.Check) {
	declared := map[string]bool{}
	for _, check := range checks {
		declared[check.Name] = true
	}
	for _, lab := range catalog.Labs {
		for _, setup := range lab.Setups {
			for _, name := range slices.Concat(setup.TargetChecks, setup.IgnoredChecks) {
				assert.True(t, declared[name], "%s/%s: %q is no check", lab.ID, setup.ID, name)
			}
		}
	}
}

// assertExplained asserts that a check has a hint, and that each of its facts leads to a mistake.
func assertExplained(t *testing.T, book *Book, check sim.Check) {
	if check.Name == contract.Modelled { // this is no failure of the code
		return
	}
	assert.NotNil(t, book.HintFor(check.Name), "%q has no hint", check.Name)
	for _, fact := range check.Facts {
		seen := evidence.Finding{Fact: fact.Name, BreaksRule: fact.BreaksRule}
		likely := book.LikelyMistakes(Failure{Check: check.Name,
			Findings: []evidence.Finding{seen}})
		assert.True(t, len(likely) > 0 && likely[0].Finding != nil,
			"the fact %s of %q leads to no mistake", fact.Name, check.Name)
	}
}
