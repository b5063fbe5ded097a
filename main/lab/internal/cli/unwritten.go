package cli

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/lab/internal/runner"
	"6.824/main/lab/internal/testbin"
)

// whyUnwritten says for each part what a trial run has not seen.
var whyUnwritten = map[contract.Part]string{
	contract.Log:         "the log is not written yet: Start accepts no command",
	contract.Persistence: "persistence is not written yet: nothing is saved in the Persister",
	contract.Snapshots:   "snapshots are not written yet: none is saved",
}

// findUnwritten finds out by trial runs which parts the code does not have. It skips the scenarios
// that are about them, and makes the others do without. Only the suspects can be unwritten: the
// parts at which the source shows no attempt.
func (o *opened) findUnwritten(ctx context.Context, suspects []contract.Part) error {
	for _, part := range suspects {
		about := func(sc testbin.Scenario) bool { return sc.About.Has(part) }
		if !slices.ContainsFunc(o.scenarios, about) {
			continue
		}
		if written, err := o.try(ctx, part, about); err != nil {
			return err
		} else if written {
			continue
		}
		o.binary.Flags = append(o.binary.Flags, "-lab.unwritten="+string(part))
		for i := range o.scenarios {
			if sc := &o.scenarios[i]; about(*sc) && (sc.Skip == "" || sc.Ability == string(part)) {
				sc.Skip, sc.Cause, sc.Ability = whyUnwritten[part], contract.Unwritten, ""
			}
		}
	}
	return nil
}

// try runs a seed, and reports whether the code may have a part.
func (o *opened) try(ctx context.Context, part contract.Part,
	about func(testbin.Scenario) bool) (written bool, err error) {
	// Any election shows persistence, whereas a restart without it may end in a panic.
	early := part == contract.Persistence
	i := slices.IndexFunc(o.scenarios,
		func(sc testbin.Scenario) bool { return sc.Skip == "" && (early || about(sc)) })
	if i < 0 { // the code lacks the method, or an earlier part
		return false, nil
	}
	job := runner.Job{Binary: o.binary, Scenario: o.scenarios[i], First: 1, Seeds: 1}
	job.Binary.Traces = os.DevNull
	job.Binary.Flags = append(slices.Clone(job.Binary.Flags), mutantPatience)
	tallies, err := runner.Run(ctx, []runner.Job{job}, runner.Options{Workers: 1})
	if err != nil {
		return false, err
	}
	t := tallies[0]
	died := len(t.Happened) == 0 // which shows nothing
	return t.Happened[part.Seen()] > 0 || early && died, nil
}

// gapsOf says what a run of the suites leaves out of the course, for the verdict's last line.
// untested are the labs that can't be built.
func gapsOf(all []*opened, untested []string) (gaps []string) {
	var ofCourse, others int
	for _, o := range all {
		for _, sc := range o.scenarios {
			switch {
			case sc.Skip == "" || sc.Skip == testbin.NoTest: // the summary counts the latter
			case sc.Course:
				ofCourse++
			case sc.Cause == contract.Unwritten:
				others++
			}
		}
	}
	if ofCourse > 0 {
		gaps = append(gaps, "skipped "+plural(ofCourse, "scenario")+" of the course")
	} else if others > 0 {
		gaps = append(gaps, "skipped "+plural(others, "scenario")+" of unwritten parts")
	}
	if len(untested) > 0 {
		gaps = append(gaps, "skipped all of "+strings.Join(untested, ", "))
	}
	return gaps
}

// reduced says how many scenarios have done without a part, "" if none has.
func reduced(tallies []*runner.Tally) string {
	n, missed := 0, map[contract.Part]bool{}
	for _, t := range tallies {
		for _, part := range t.Missed() {
			missed[part] = true
		}
		n += min(1, len(t.Missed()))
	}
	var names []string
	for _, part := range contract.Parts() {
		if missed[part] {
			names = append(names, string(part))
		}
	}
	if n == 0 {
		return ""
	}
	return fmt.Sprintf("%s ran without %s", plural(n, "scenario"), strings.Join(names, ", "))
}
