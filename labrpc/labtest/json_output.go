package labtest

import (
	"encoding/json"
	"os"
	"slices"
	"sync"
	"testing"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/cover"
	"6.824/labrpc/labtest/seal"
	"6.824/labrpc/labtest/sim"
)

// This file writes the JSON lines of -lab.results and -lab.list, which programs such as the lab
// command read. Package contract defines their formats.

// writeResult appends res, with the code coverage of its run, to the file of -lab.results. It does
// nothing if that flag is not set.
func writeResult(t *testing.T, res *contract.Result) {
	if *flags.results == "" {
		return
	}
	res.Ran = cover.Take() // the blocks of code that were executed
	if err := seal.AppendJSON(*flags.results, res); err != nil {
		t.Errorf("-lab.results: %v", err)
	}
}

// printListed prints a line of -lab.list.
func printListed(line string) {
	_ = seal.WriteLine(os.Stdout, line) // The reader notices a missing line.
}

// printedDeclarations is the set of lines that listDeclared has printed. It is global because each
// test may build its own copy of a suite.
var printedDeclarations sync.Map

// listDeclared prints each scenario of s as JSON, after the prefix [contract.Declared]. From these
// lines, the lab command detects scenarios that lack a test function. Each line is printed once
// per process. Scenarios that look for data races ([sim.FreeRun]) need no test function, and are
// omitted.
func listDeclared(s *Suite) {
	for _, sc := range s.Scenarios {
		if sc.Stalls == sim.FreeRun {
			continue
		}
		line := contract.Declared + scenarioJSON(s, sc, "")
		_, isRepeat := printedDeclarations.LoadOrStore(line, true)
		if !isRepeat {
			printListed(line)
		}
	}
}

// scenarioJSON returns the line of -lab.list for sc. test is the name of the Go test that runs sc,
// and may be empty.
func scenarioJSON(s *Suite, sc Scenario, test string) string {
	cause, ability := s.skipCause(sc)
	line, err := json.Marshal(contract.Scenario{
		Suite:   s.Name,
		Test:    test,
		Name:    sc.Name,
		Course:  sc.Course,
		Doc:     sc.Doc,
		Paper:   sc.Paper,
		Seeds:   sc.Seeds,
		Skip:    sc.Skip,
		Cause:   cause,
		Ability: ability,
		About: contract.PartSet{
			Log:         slices.Contains(sc.Parts, contract.Log),
			Persistence: slices.Contains(sc.Parts, contract.Persistence),
			Snapshots:   slices.Contains(sc.Parts, contract.Snapshots),
		},
		Enough: s.firstSufficientStage(sc), // the earliest stage of the lab that can pass sc
		Races:  sc.Stalls == sim.FreeRun,

		LongStalls: sc.Stalls == sim.LongStalls,
	})
	if err != nil {
		panic(err) // Strings, integers and booleans can always be encoded.
	}
	return string(line)
}

// skipCause classifies the reason why sc is skipped. If the reason is a single missing ability, it
// also returns the ability's name.
func (s *Suite) skipCause(sc Scenario) (cause contract.Cause, ability string) {
	if sc.Skip == "" {
		return "", ""
	}
	missing := s.missingAbilities(sc)
	switch {
	case s.addedFaultsRefusal() != "":
		return contract.Excluded, ""
	case len(missing) == 1:
		return contract.NoAbility, string(missing[0])
	case len(missing) > 1:
		return contract.NoAbility, ""
	case sc.cannotStall():
		return contract.NoStalls, ""
	}
	return sc.SkipCause, ""
}
