package report

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/number"
	"6.824/main/internal/screen"
)

// shortReportRows is the target height of the failure report in a short verdict.
const shortReportRows = 16

// printShort prints a failed run on one screen: the results per part, a line for each cause of
// failure, and a brief report on the first cause.
func (v *Verdict) printShort(out screen.Screen) {
	// A guided run (one that follows an assignment) prints its own overview instead.
	if v.Labs != nil && !v.isGuided {
		fmt.Fprintln(out)
		v.printPartTable(out)
	}
	v.printCourseResults(out)
	v.printFirstFailure(out)
	v.printVacuous(out)
	v.printMissingTests(out)
	v.printSkippedChecks(out)
	v.printChanges(out)

	fmt.Fprintln(out)
	if v.detailsFile != "" {
		fmt.Fprintln(out, out.Say("Every cause in full: %s", v.detailsFile))
	}
	printFaint(out, screen.Wrap(v.describeOtherScenarios(out), Width, "\n"))
	if v.Tip != "" {
		printFaint(out, screen.Wrap(v.Tip, Width, "\n"))
	}
	fmt.Fprintln(out, v.summary(out))
}

// printFirstFailure prints a brief report on the failure to fix first. If there are other
// failures, it lists all causes above the report.
func (v *Verdict) printFirstFailure(out screen.Screen) {
	groups := v.failureGroups()
	if len(groups) == 0 {
		return
	}

	first := groups[0][0]
	failsSecondCheck := first.Symptom().SecondCheck != ""
	if len(groups) > 1 || len(groups[0]) > 1 || failsSecondCheck {
		printCauses(out, groups)
	}
	brief, _ := Brief(out, first.Failure, shortReportRows)
	fmt.Fprintf(out, "\n%s\n%s%s", failureTitle(out, first), brief, Notes(out, first.Failure))
}

// describeOtherScenarios counts the scenarios that a short verdict does not list, and mentions the
// flag that lists them.
func (v *Verdict) describeOtherScenarios(out screen.Screen) string {
	counts := v.countScenarios()
	var clauses []contract.Message
	if n := counts[outcomePassed]; n > 0 {
		clauses = append(clauses, contract.Say("%s passed", number.Count(n)))
	}
	if n := counts[outcomeUndecided]; n > 0 {
		clauses = append(clauses, contract.Say("%s undecided", number.Count(n)))
	}
	if n := len(v.Skipped); n > 0 {
		clauses = append(clauses, contract.Say("%s skipped", number.Count(n)))
	}

	tip := contract.Say("-v prints all scenarios and whole reports.")
	if len(clauses) == 0 {
		return tip.In(out.Words)
	}
	return out.Say("Other scenarios: %s. %s", contract.Join(", ", clauses...), tip)
}

// SaveDetails writes the full reports, which a short verdict leaves out, to report.txt in dir.
// [Verdict.Print] then names that file. SaveDetails does nothing unless v.Short is set. out
// supplies only the language.
func (v *Verdict) SaveDetails(out screen.Screen, dir string) {
	if !v.Short {
		return
	}

	var text bytes.Buffer
	out.Writer = &text
	out.Colour = false
	v.printFullReports(out)
	if text.Len() == 0 {
		return
	}

	file := filepath.Join(dir, "report.txt")
	if err := os.WriteFile(file, text.Bytes(), 0o644); err != nil {
		return // The user can still get the full reports with -v.
	}
	v.detailsFile = file
}
