package labtest

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/fault"
	"6.824/labrpc/labtest/internal/stalls"
	"6.824/labrpc/labtest/shrink"
)

// A case is a file that reproduces one failure: it holds the seed, the faults and the client
// requests of a run. With -lab.save, a case becomes a regression test, which go test runs before
// the seeds of its scenario.
const (
	regressionsDir = "testdata/regressions" // relative to the directory of the tests
	caseSuffix     = ".case"
)

// caseFileName returns a name such as "TestFaults-clients-finish-seed7.case".
func caseFileName(c *shrink.Case) string {
	return fmt.Sprintf("%s-%s-seed%d%s", c.Scenario, slug(c.Check), c.Seed, caseSuffix)
}

// slug makes text usable in a file name: "Clients finish!" becomes "clients-finish".
func slug(text string) string {
	words := strings.FieldsFunc(strings.ToLower(text), func(r rune) bool {
		isLetter := 'a' <= r && r <= 'z'
		isDigit := '0' <= r && r <= '9'
		return !isLetter && !isDigit
	})
	return strings.Join(words, "-")
}

// saveCase saves c in dir or, with -lab.save, as a regression test. It returns the absolute path.
func saveCase(c *shrink.Case, dir string) (string, error) {
	name := caseFileName(c)
	if *flags.save {
		dir = regressionsDir
	} else {
		// Give the case the same prefix as the trace beside it.
		name = strings.Replace(name, c.Scenario, runName(c.Suite, c.Test, c.Scenario), 1)
	}

	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", err
	}
	path, err := filepath.Abs(filepath.Join(dir, name))
	if err != nil {
		return "", err
	}
	return path, c.Save(path)
}

// A regression is a saved case, with the path of its file.
type regression struct {
	*shrink.Case
	path string
}

// regressions returns the saved cases of all suites in the package under test.
var regressions = sync.OnceValues(func() ([]regression, error) {
	return loadRegressions(regressionsDir)
})

// loadRegressions reads the cases in dir, in order of name. The error lists every invalid file.
func loadRegressions(dir string) ([]regression, error) {
	paths, err := filepath.Glob(filepath.Join(dir, "*"+caseSuffix))
	if err != nil {
		return nil, err
	}
	slices.Sort(paths)

	var cases []regression
	var errs []error
	for _, path := range paths {
		c, err := shrink.LoadFile(path)
		errs = append(errs, err)
		cases = append(cases, regression{Case: c, path: path})
	}
	return cases, errors.Join(errs...)
}

// runRegressions runs the saved cases of sc, unless the user has chosen seeds or faults. Normally,
// each case must pass. If sc is expected to fail ([Scenario.Breaks]), each case must instead still
// violate the check named in its file.
func (s *Suite) runRegressions(t *testing.T, sc Scenario) {
	t.Helper()
	if userChoseSeeds() || *flags.faults != "" || thisInvocation.shouldFailFast() {
		return
	}
	cases, err := regressions()
	if err != nil {
		t.Fatal(err)
	}
	failures, err := s.runSavedCases(t, sc, cases)
	if err != nil {
		t.Fatal(err)
	}
	if printsReports() && !sc.Breaks {
		reportFailures(t, failures)
		return
	}
	for _, res := range failures {
		t.Error(res.Failure)
	}
}

// runSavedCases runs those cases that belong to sc, and returns the results that are failures.
func (s *Suite) runSavedCases(t *testing.T, sc Scenario, cases []regression) ([]*result, error) {
	var failures []*result
	for _, saved := range cases {
		if saved.Suite != s.Name {
			continue // A package may have several suites.
		}
		if err := s.validateCase(saved.Case); err != nil {
			return nil, fmt.Errorf("%s: %w", saved.path, err)
		}
		if s.currentName(saved.Scenario) != sc.Name {
			continue
		}
		// A stall is an injected goroutine delay. It works only in code that the lab command has
		// instrumented.
		if slices.ContainsFunc(saved.Faults, fault.IsStall) && !stalls.Instrumented.Load() {
			t.Logf("%s has stalls, so only lab replay can run it", saved.path)
			continue
		}

		res := s.runCase(t, sc, saved.Case, saved.path)
		if res.OK {
			if res.stoppedEarly {
				t.Log(res.Replayed)
			}
			continue
		}
		verdict := " fails again\n"
		if sc.Breaks {
			verdict = " no longer fails, but must\n"
		}
		res.Report.Title = contract.Verbatim(saved.Name() + ": a saved case fails again")
		res.Failure = saved.path + verdict + res.Failure
		res.isSavedCase = true
		failures = append(failures, res)
	}
	return failures, nil
}
