package main

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/tier"
)

var compareTiers = flag.Bool("tiers", false, "compare the tiers of the references' suites")

// checkers has, for each reference, the packages with its suite's checks.
var checkers = map[string]string{
	"raft": "./raft/rafttest/...,./raft/internal/invariant,./raft/internal/rules," +
		"./raft/internal/operator",
	"kvraft":      "./kvraft/kvtest,./raft/rsm/rsmtest,./raft/internal/operator",
	"shardctrler": "./shardctrler/ctrltest,./raft/rsm/rsmtest",
	"shardkv":     "./shardkv/shardtest,./raft/rsm/rsmtest,./raft/internal/operator",
	"mr":          "./mr/mrtest",
	"pow":         "./pow/powtest",
}

// notForRaft has the kinds of fault that no tier of go test ./raft counts, and why.
var notForRaft = map[string]string{
	"clients":         "the clients call the servers without the network",
	"lie":             "Raft trusts its peers",
	"twin":            "Raft trusts its peers",
	"unreliable":      "the course's tests set this switch of the network themselves",
	"long-reordering": "the course's tests set this switch of the network themselves",
	fault.Stall:       "it needs code that the lab command has instrumented",
	fault.Stalls:      "it needs code that the lab command has instrumented",
}

// drawsFaults matches the scenarios in which the seed decides about the kinds of fault.
var drawsFaults = regexp.MustCompile(`Swarm|Mix|Mishaps|Reconfigurations`)

// The test runs a reference's quick tier. Then it runs all seeds of the scenarios that the quick
// tier has left out, and of those that draw their faults. These must show no kind of fault and no
// check that the quick tier lacks. The same runs count toward the reference's coverage.
func TestTiersReachTheCourseEveryFaultEveryCheckAndTheReference(t *testing.T) {
	if !*compareTiers {
		t.Skip("it builds each reference with coverage and runs it; give -tiers")
	}
	for _, lab := range slices.Sorted(maps.Keys(checkers)) {
		t.Run(lab, func(t *testing.T) {
			t.Parallel() // With flags, a suite runs in one process.
			s := buildSuite(t, lab, checkers[lab]+","+coverageGoals[lab].packages)
			quick := s.run(t, "quick", s.tests)
			var leftOut, drawing []string
			for _, sc := range s.scenarios(t) {
				if !quick.scenarios[sc.Name] && sc.Cause != contract.NoStalls {
					assert.False(t, sc.Course, "the quick tier lacks the course's %s", sc.Name)
					leftOut = append(leftOut, sc.Test)
				} else if drawsFaults.MatchString(sc.Name) {
					drawing = append(drawing, sc.Test)
				}
			}
			t.Logf("the quick tier has %d scenarios, %d kinds of fault and %d checks, but not %v",
				len(quick.scenarios), len(quick.faults), len(quick.checks), leftOut)
			require.NotEmpty(t, quick.faults)
			require.NotEmpty(t, quick.checks)
			if lab == "raft" {
				for _, kind := range fault.Kinds() {
					assert.Equal(t, notForRaft[kind] == "", quick.faults[kind] != "",
						"whether the quick tier has a fault of the kind %q", kind)
				}
			}
			long := s.run(t, "full", slices.Concat(leftOut, drawing))
			for kind, where := range long.faults {
				assert.NotEmpty(t, quick.faults[kind], "only %s has the fault %q", where, kind)
			}
			for check, where := range long.checks {
				assert.NotEmpty(t, quick.checks[check], "only the long tier checks %s, at %s",
					check, where)
			}
			rest := slices.DeleteFunc(slices.Clone(s.tests), func(test string) bool {
				return slices.Contains(leftOut, test) || slices.Contains(drawing, test)
			})
			coverageGoals[lab].require(t, s, rest, quick, long)
		})
	}
}

// A suite is the test binary of a reference, with coverage of some packages.
type suite struct {
	binary, dir string
	tests       []string // that run a scenario
}

func buildSuite(t *testing.T, lab, covered string) suite {
	s := suite{binary: filepath.Join(t.TempDir(), "suite.exe"), dir: filepath.Join(root, lab)}
	build := exec.Command("go", "test", "-c", "-vet=off", "-o", s.binary, "-covermode=set",
		"-coverpkg="+covered, "./"+lab)
	build.Dir = root
	out, err := build.CombinedOutput()
	require.NoError(t, err, "%s", out)
	needsRace := func(test string) bool { return strings.HasPrefix(test, "TestDataRaces") }
	s.tests = slices.DeleteFunc(namesIn(t, lab+"/*_test.go", scenarioTest), needsRace)
	return s
}

// start runs tests in a tier, and returns their output.
func (s suite) start(t *testing.T, tierName string, tests []string, flags ...string) []byte {
	cmd := exec.Command(s.binary, append(flags, "-test.run=^("+strings.Join(tests, "|")+")$")...)
	cmd.Dir, cmd.Env = s.dir, append(os.Environ(), tier.Variable+"="+tierName)
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", out)
	return out
}

// scenarios returns the scenarios of the suite's tests.
func (s suite) scenarios(t *testing.T) (all []contract.Scenario) {
	for line := range bytes.Lines(s.start(t, "quick", s.tests, "-lab.list")) {
		if bytes.HasPrefix(line, []byte("{")) {
			var sc contract.Scenario
			require.NoError(t, json.Unmarshal(line, &sc))
			all = append(all, sc)
		}
	}
	require.Len(t, all, len(s.tests))
	return all
}

// reach is what some tests have done.
type reach struct {
	scenarios map[string]bool
	faults    map[string]string // for each kind that has affected something, a seed in which it did
	checks    map[string]string // for each check that was made, a line that made it
	profile   map[string][]block
}

func (s suite) run(t *testing.T, tierName string, tests []string) reach {
	results, profile := filepath.Join(t.TempDir(), "results"), filepath.Join(t.TempDir(), "cover")
	s.start(t, tierName, tests, "-lab.results="+results, "-test.coverprofile="+profile)
	r := reach{scenarios: map[string]bool{}, faults: map[string]string{},
		checks: map[string]string{}, profile: readProfile(t, profile)}
	lines, _ := os.ReadFile(results) // There is none if the tier has no seed of these tests.
	for line := range bytes.Lines(lines) {
		var res contract.Result
		require.NoError(t, json.Unmarshal(line, &res))
		r.scenarios[res.Scenario] = true
		// Unlike res.Faults, the counters also tell what a bad link did, such as "duplicate".
		for counter, n := range res.Counters {
			how, kind, _ := strings.Cut(counter, ":")
			if (how == "hit" || how == "own") && n > 0 {
				r.faults[kind] = fmt.Sprintf("seed %d of %s", res.Seed, res.Scenario)
			}
		}
	}
	declared := declaredChecks(t)
	for file, blocks := range r.profile {
		for _, c := range sitesIn(t, file, declared) {
			evaluates := func(b block) bool { return b.executed && b.has(c.condition) }
			if slices.ContainsFunc(blocks, evaluates) {
				r.checks[c.check] = c.condition.String()
			}
		}
	}
	return r
}
