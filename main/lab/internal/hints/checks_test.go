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
var deaths = []string{"the process lives", "memory has a limit", "no data race"}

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
	for _, dir := range dirs {
		t.Run(importPath(dir), func(t *testing.T) {
			checks := checksBelow(sets, importPath(dir)+"/")
			require.NotEmpty(t, checks)
			book := load(t, dir)
			if strings.HasPrefix(importPath(dir), "6.824/shard") { // as lab does for stores
				book.Borrow("Raft", load(t, root+"/raft/rafttest"))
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
				for _, name := range h.From {
					assert.NotNil(t, book.findMistake(name), "the mistake %s of %q", name, h.Check)
				}
			}
		})
	}
}

// assertExplained asserts that a check has a hint, and that each of its facts leads to a mistake.
func assertExplained(t *testing.T, book *Book, check sim.Check) {
	if check.Name == contract.Modelled { // this is no failure of the code
		return
	}
	assert.NotNil(t, book.On(check.Name), "%q has no hint", check.Name)
	for _, fact := range check.Facts {
		seen := evidence.Finding{Fact: fact.Name, Breach: fact.BreaksRule}
		likely := book.Likely(Failure{Check: check.Name, Findings: []evidence.Finding{seen}})
		assert.True(t, len(likely) > 0 && likely[0].Seen != nil,
			"the fact %s of %q leads to no mistake", fact.Name, check.Name)
	}
}
