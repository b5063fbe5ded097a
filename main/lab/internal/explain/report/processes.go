package report

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/grade"
	"6.824/main/lab/internal/run/runner"
	"6.824/main/lab/internal/run/testbin"
)

// A ProcessVerdict is the result of testing a MapReduce as real processes, which have no seeds.
type ProcessVerdict struct {
	Results []testbin.Result // one for each test that has ended, the earliest first
	Outcome testbin.Outcome
	Command string // repeats the run

	Race, FailFast bool
	Short          bool // show the first failure; otherwise the caller has printed each
}

// OK reports whether all tests have run and passed.
func (v *ProcessVerdict) OK() bool {
	return v.Outcome.ExitErr == nil && len(v.Results) == len(grade.ProcessTests()) &&
		len(v.failed()) == 0
}

func (v *ProcessVerdict) failed() []testbin.Result {
	return slices.DeleteFunc(slices.Clone(v.Results), func(r testbin.Result) bool { return r.OK })
}

// FormatProcessResult formats the verdict on one test with real processes, and its whole report.
func FormatProcessResult(out screen.Screen, result testbin.Result) string {
	if result.OK {
		return out.Paint(screen.Good, out.Say("ok")) + " mr/" + result.Scenario
	}
	return failLabel(out) + " " + strings.TrimSuffix(Full(out, runner.FailureOf(result)), "\n")
}

// Print prints the verdict. A short one saves the whole reports of its failures in dir.
func (v *ProcessVerdict) Print(out screen.Screen, dir string) {
	failed := v.failed()
	status := failLabel(out)
	switch {
	case v.OK():
		status = out.Paint(screen.Good, out.Say("ok"))
		if !v.Race {
			fmt.Fprintln(out, RaceReminder(out))
		}
	case len(failed) == 0:
		death := runner.DescribeDeath(v.Outcome)
		fmt.Fprintln(out, out.Say("the tests could not finish: %v", death))
		fmt.Fprint(out, out.Command(contract.AgainField, v.Command))
	case v.Short:
		v.printFirst(out, failed, dir)
	}
	if v.FailFast && len(failed) > 0 {
		status = out.Say("%s, stopped by -failfast", status)
	}
	fmt.Fprintln(out, out.Say("%s: %s", status,
		out.Say("of the course's tests, %d passed and %d failed as real processes",
			len(v.Results)-len(failed), len(failed))))
}

// printFirst prints a brief report on the first failed test, and names the others.
func (v *ProcessVerdict) printFirst(out screen.Screen, failed []testbin.Result, dir string) {
	const maxRows = 11
	plain := screen.Plain(nil)
	var names []string
	var reports bytes.Buffer
	for _, result := range failed {
		names = append(names, result.Scenario)
		fmt.Fprintln(&reports, FormatProcessResult(plain, result))
	}
	more := filepath.Join(dir, "mr.log")
	if os.MkdirAll(dir, 0o755) != nil || os.WriteFile(more, reports.Bytes(), 0o644) != nil {
		more = out.Say("-v prints all scenarios and whole reports.")
	}

	first := runner.FailureOf(failed[0])
	first.Command = v.Command
	brief, _ := Brief(out, first, maxRows)
	fmt.Fprintln(out, failLabel(out), "mr/"+names[0])
	others := wrappedField(out, alsoField, contract.Verbatim(strings.Join(names[1:], ", ")))
	fmt.Fprint(out, brief, others.In(out.Words), out.Field(moreField, more))
}
