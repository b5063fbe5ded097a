package workspace

import (
	"context"
	"os"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/shell"
	"6.824/main/internal/number"
	"6.824/main/lab/internal/learn/skeleton"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// whyUnwritten says for each part what a trial run has not seen.
var whyUnwritten = map[contract.Part]string{
	contract.Log:         "the log is not written yet: Start accepts no command",
	contract.Persistence: "persistence is not written yet: nothing is saved in the Persister",
	contract.Snapshots:   "snapshots are not written yet: none is saved",
}

// findUnwritten uses trial runs to find the parts of a lab that are not written yet. It skips the
// scenarios about those parts, and tells the others not to use them. It tries only the suspects:
// the parts of which the source shows no trace. Those that are stubs need no trial.
func (o *Built) findUnwritten(ctx context.Context, suspects []contract.Part,
	stubs ...contract.Part) error {
	for _, part := range suspects {
		about := func(sc testbin.Scenario) bool { return sc.About.Has(part) }
		if !slices.ContainsFunc(o.Scenarios, about) {
			continue
		}
		if !slices.Contains(stubs, part) {
			if written, err := o.try(ctx, part, about); err != nil {
				return err
			} else if written {
				continue
			}
		}
		o.Unwritten = append(o.Unwritten, part)
		o.Binary.Flags = append(o.Binary.Flags, testbin.Unwritten(part))
		for i := range o.Scenarios {
			if sc := &o.Scenarios[i]; about(*sc) && (sc.Skip == "" || sc.Ability == string(part)) {
				sc.Skip = whyUnwritten[part]
				sc.Cause = contract.Unwritten
				sc.Ability = ""
			}
		}
	}
	return nil
}

// try runs one seed, and reports whether the code may implement a part.
func (o *Built) try(ctx context.Context, part contract.Part,
	about func(testbin.Scenario) bool) (written bool, err error) {
	// Any scenario can show persistence, since an election must save. One about persistence
	// restarts servers, which may panic if nothing was saved.
	early := part == contract.Persistence
	i := slices.IndexFunc(o.Scenarios,
		func(sc testbin.Scenario) bool { return sc.Skip == "" && (early || about(sc)) })
	if i < 0 { // the code lacks the method, or an earlier part
		return false, nil
	}
	job := runner.Job{Binary: o.Binary, Scenario: o.Scenarios[i], First: 1, Seeds: 1}
	job.Binary.Traces = os.DevNull
	job.Binary.Flags = append(slices.Clone(job.Binary.Flags), mutantPatience)
	tallies, err := runner.Run(ctx, []runner.Job{job}, runner.Options{Workers: 1})
	if err != nil {
		return false, err
	}
	t := tallies[0]
	died := len(t.Happened) == 0 // a run that died proves nothing
	return t.Happened[part.Seen()] > 0 || (early && died), nil
}

// leaveOut makes the suite's runs do without some parts, and skips the scenarios about those.
func (o *Built) leaveOut(parts []contract.Part) {
	if len(parts) == 0 {
		return
	}
	if o.Binary.Again == "" {
		o.Binary.Again = "lab run " + shell.Quote(o.Name) + "/{scenario} -seed {seed}"
		if o.Binary.Race {
			o.Binary.Again += " -race"
		}
	}
	o.Binary = o.Binary.Leaving(parts)
	for i, sc := range o.Scenarios {
		if k := slices.IndexFunc(parts, sc.About.Has); k >= 0 && sc.Skip == "" {
			o.Scenarios[i].Skip = "-without " + string(parts[k])
		}
	}
}

// Gaps describes what a run of the suites leaves out of the course, for the verdict's last line.
// untested are the labs that can't be built.
func Gaps(all []*Built, untested []string) (gaps []contract.Message) {
	var ofCourse, others, liars int
	for _, o := range all {
		for _, sc := range o.Scenarios {
			switch {
			case sc.Skip == "" || sc.Skip == testbin.NoTest: // the summary counts NoTest itself
			case sc.Course:
				ofCourse++
			case sc.Cause == contract.Unwritten:
				others++
			case sc.Ability == testbin.WireFormat && o.Binary.Module != "" &&
				skeleton.LabOf(o.Binary.Module) == "pow":
				liars++
			}
		}
	}
	if ofCourse > 0 {
		gaps = append(gaps, contract.Say("skipped %s of the course", number.Scenarios(ofCourse)))
	} else if others > 0 {
		gaps = append(gaps, contract.Say("skipped %s of unwritten parts",
			number.Scenarios(others)))
	}
	if liars > 0 { // the module is from a release whose skeleton had no wire format
		gaps = append(gaps, contract.Say("skipped %s about proof of work and liars",
			number.Scenarios(liars)))
	}
	if len(untested) > 0 {
		gaps = append(gaps, contract.Say("skipped all of %s", strings.Join(untested, ", ")))
	}
	return gaps
}
