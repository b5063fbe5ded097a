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

// regressionsDir holds the saved cases that each `go test` of a suite runs first, below the
// directory of its tests.
const regressionsDir = "testdata/regressions"

// caseSuffix is the suffix of their files.
const caseSuffix = ".case"

// caseFile returns the name of a case's file.
func caseFile(c *shrink.Case) string {
	return fmt.Sprintf("%s-%s-seed%d%s", c.Scenario, slug(c.Check), c.Seed, caseSuffix)
}

// slug turns a text into a part of a file name.
func slug(text string) string {
	parts := strings.FieldsFunc(strings.ToLower(text),
		func(r rune) bool { return !(('a' <= r && r <= 'z') || ('0' <= r && r <= '9')) })
	return strings.Join(parts, "-")
}

// saveCase saves a shrunk case below dir or, with -lab.save, as a regression test. It returns the
// file.
func saveCase(c *shrink.Case, dir string) (path string, err error) {
	name := strings.Replace(caseFile(c), c.Scenario, runName(c.Suite, c.Test, c.Scenario), 1)
	if *flags.save {
		dir, name = regressionsDir, caseFile(c)
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", err
	}
	if path, err = filepath.Abs(filepath.Join(dir, name)); err != nil {
		return "", err
	}
	return path, c.Save(path)
}

// regression is a case with the file that it was read from.
type regression struct {
	*shrink.Case
	path string
}

// regressions returns the saved cases of all suites in the package, or an error if one is invalid.
var regressions = sync.OnceValues(func() ([]regression,
	error) {
	return loadRegressions(regressionsDir)
})

func loadRegressions(dir string) (all []regression, err error) {
	paths, err := filepath.Glob(filepath.Join(dir, "*"+caseSuffix))
	if err != nil {
		return nil, err
	}
	slices.Sort(paths)
	for _, path := range paths {
		c, e := shrink.LoadFile(path)
		err = errors.Join(err, e)
		all = append(all, regression{c, path})
	}
	return all, err
}

// regress runs the saved cases of a scenario, none of which may fail, or all if it must break.
func (s *Suite) regress(t *testing.T, sc Scenario) {
	t.Helper()
	if chosenSeeds() || *flags.faults != "" || thisRun.failsFast() {
		return
	}
	all, err := regressions()
	if err != nil {
		t.Fatal(err)
	}
	failures, err := s.again(t, sc, all)
	if err != nil {
		t.Fatal(err)
	}
	if isPlain() && !sc.Breaks {
		reportFailures(t, failures)
		return
	}
	for _, res := range failures {
		t.Error(res.Failure)
	}
}

// again runs the cases of a scenario and returns the result of each that fails.
func (s *Suite) again(t *testing.T, sc Scenario, all []regression) (failures []*result,
	err error) {
	for _, g := range all {
		if g.Suite != s.Name {
			continue // of another suite in this package
		}
		if err := s.fits(g.Case); err != nil {
			return nil, fmt.Errorf("%s: %w", g.path, err)
		}
		if s.current(g.Scenario) != sc.Name {
			continue
		}
		if slices.ContainsFunc(g.Faults, fault.IsStall) && !stalls.Instrumented.Load() {
			t.Logf("%s has stalls, so only lab replay can run it", g.path)
			continue
		}
		if res := s.runCase(t, sc, g.Case, g.path); !res.OK {
			what := " fails again\n"
			if sc.Breaks {
				what = " no longer fails, but must\n"
			}
			res.Report.Title = contract.Verbatim(g.Name() + ": a saved case fails again")
			res.Failure = g.path + what + res.Failure
			res.saved = true
			failures = append(failures, res)
		}
	}
	return failures, nil
}

// runCase runs a case and returns its result.
func (s *Suite) runCase(t *testing.T, sc Scenario, c *shrink.Case, path string) (res *result) {
	if sc.Limit == 0 {
		sc.Limit = defaultLimit
	}
	r := &runner{t: t, suite: s, sc: sc, seed: c.Seed, plan: &c.Plan, without: c.Without,
		added: c.Added, again: replayCommand(t.Name(), path)}
	s.onACore(func() {
		res = r.failing(c.Check, func() *result { return r.once(*flags.trace, nil) })
	})
	r.retell(c, res)
	if sc.Breaks {
		res.OK = r.breaks(res.violation) && res.violation.Check == c.Check
	} else {
		res.OK = res.violation == nil && res.run.Frozen == ""
	}
	if !res.OK {
		res.Failure = res.Replayed
		switch v := res.violation; {
		case res.run.Frozen != "":
			res.Class, res.Check = contract.Freeze, frozen(res).Check
		case v != nil:
			res.Class = classOf(v.Check)
			res.Check = v.Check
		}
	}
	return res
}

// current returns the suite's name for a scenario, which may have been renamed.
func (s *Suite) current(name string) string {
	if slices.ContainsFunc(s.Scenarios, func(sc Scenario) bool { return sc.Name == name }) {
		return name
	}
	return contract.Renamed(name)
}

// fits returns an error if the suite can't run a case.
func (s *Suite) fits(c *shrink.Case) error {
	name := s.current(c.Scenario)
	i := slices.IndexFunc(s.Scenarios, func(sc Scenario) bool { return sc.Name == name })
	switch {
	case c.Suite != s.Name:
		return c.Errorf("the case belongs to the suite %s, not to %s", c.Suite, s.Name)
	case i < 0:
		return c.Errorf("the suite %s has no scenario %q (any more)", s.Name, c.Scenario)
	case c.Played && s.Scenarios[i].Play == nil:
		return c.Errorf(`clients of %s can't be played, so the case can't be "played"`, c.Scenario)
	}
	return nil
}

// replay runs the case of -lab.replay, if it belongs to this scenario, and reports the result. It
// returns false if the flag is not set.
func (s *Suite) replay(t *testing.T, sc Scenario) bool {
	t.Helper()
	path := *flags.replay
	if path == "" {
		return false
	}
	c, err := shrink.LoadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := s.fits(c); err != nil {
		t.Fatalf("%s: %v", path, err)
	}
	if s.current(c.Scenario) != sc.Name {
		t.Skipf("%s is a case of %s", path, c.Scenario)
	}
	res := s.runCase(t, sc, c, path)
	if *flags.digest {
		fmt.Printf("digest %s seed=%d %s\n", t.Name(), c.Seed, res.Digest)
	}
	if res.OK {
		t.Log(res.Replayed)
	} else {
		t.Error(res.plainReport())
	}
	writeResult(t, &res.Result)
	return true
}

// retell adds to the result of a case its report, and that report's text.
func (r *runner) retell(c *shrink.Case, res *result) {
	title := contract.Say("%s seed=%d: %s", c.Name(), c.Seed, c.Summary())
	report := &contract.Report{Title: title}
	defer func() { res.Report, res.Replayed = report, strings.TrimSuffix(report.In(nil), "\n") }()
	var story, wholeStory contract.Field
	switch v := res.violation; {
	case res.run.Frozen != "":
		report.Code = res.run.FrozenAt
		report.Add(contract.FrozenField, res.run.FrozenBy)
		return
	case v == nil:
		report.Check = c.Check
		report.Remark = contract.Say("holds")
	default:
		if *flags.breakAt == 0 { // a second run would stop at the debugger's breakpoints again
			s, traced := r.follow(c, "")
			story = s.end(traced)
			wholeStory = s.field(traced, len(s.lines))
			if isPlain() && *flags.replay == "" {
				story = s.latest(traced)
			}
			if traced.Digest == res.Digest {
				addTraced(v, traced.violation)
			}
		}
		report = newReport(title, v)
		if !fails(v, c.Check) {
			report.Remark = contract.Say("(the file says %s)", contract.Term(c.Check))
		}
	}
	report.Add(contract.DigestField, compareDigests(c, res.Digest, res.violation != nil))
	before := slices.Clip(report.More)
	again := contract.NewField(contract.AgainField, contract.Verbatim(r.again))
	if wholeStory.Text(nil) != story.Text(nil) {
		report.More = append(before, wholeStory, again)
		res.WholeStory, res.Unabridged = wholeStory.Lines, strings.TrimSuffix(report.In(nil), "\n")
	}
	report.More = append(before, story, again)
}

// compareDigests says whether a run with a digest has the history that a case has recorded.
func compareDigests(c *shrink.Case, digest string, failed bool) contract.Message {
	switch {
	case c.Digest == "":
		return contract.Say("%s (the file has none)", digest)
	case c.Digest == digest:
		return contract.Say("%s, as in the file: this is the same history", digest)
	case c.Release != contract.Release && failed:
		return contract.Say("%s, not %s as in the file", digest, c.Digest)
	case c.Release != contract.Release:
		return contract.Say("%s, not %s as in the file:\n"+
			"the library has changed since another release of it saved the case.\n"+
			"Run the scenario again to look for the failure.", digest, c.Digest)
	}
	return contract.Say("%s, not %s as in the file: the file or the code has changed, "+
		"and so has the history", digest, c.Digest)
}
