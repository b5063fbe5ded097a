package report

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"6.824/main/internal/screen"
)

// ScreenRows is the target height, in terminal rows, of all that a failed run or replay prints,
// excluding the hints that the user has asked for. See also [extraRows].
const ScreenRows = 25

// printShort prints a failed run on one screen: a brief report on the failure to fix first, and
// then a few lines about the run as a whole. The report gets all the rows that remain.
func (v *Verdict) printShort(out screen.Screen) {
	footer := Capture(out, v.printFooter)
	v.printFirstFailure(out, ScreenRows-CountRows(out, v.OtherOutput+footer))
	fmt.Fprint(out, footer)
}

// printFirstFailure prints a brief report on the failure to fix first, and names the others.
func (v *Verdict) printFirstFailure(out screen.Screen, maxRows int) {
	const maxOtherFailures = 5

	groups := v.failureGroups()
	if len(groups) == 0 {
		return
	}
	first := groups[0][0]
	title := wrapParagraph(out, failureTitle(out, first)) + "\n"
	maxRows -= CountRows(out, title+Warnings(out, first.Failure))

	// Further causes get their lines in any case. With them, the other failures get at most half
	// of the rows that the needed lines leave.
	spare := spareRows(out, first.Failure, maxRows)
	descriptions, causes := describeOtherFailures(out, groups)
	var others string
	for count := maxOtherFailures; count > 0; count-- {
		others = formatOtherFailures(out, descriptions, count)
		if count <= causes || CountRows(out, others) <= spare/2 {
			break
		}
	}

	brief, _ := Brief(out, first.Failure, maxRows-CountRows(out, others))
	fmt.Fprint(out, title, brief, Notes(out, first.Failure), others)
}

// printFooter prints what follows the failure reports of a short verdict.
func (v *Verdict) printFooter(out screen.Screen) {
	fmt.Fprint(out, out.Field(moreField, v.describeDetails(out)))
	v.printVacuous(out)
	v.printCourseResults(out)
	v.printChanges(out)
	v.printMissingTests(out)
	v.printUncheckedCounts(out)
	fmt.Fprintln(out, wrapParagraph(out, v.summary(out)))
	v.printInjectedFaults(out)
}

// describeDetails says where to find what a short verdict leaves out.
func (v *Verdict) describeDetails(out screen.Screen) string {
	switch {
	case v.detailsFile == "":
		return out.Say("-v prints all scenarios and whole reports.")
	case v.Tip != "":
		return out.Say("%s  (or try -hints 1)", v.detailsFile)
	}
	return v.detailsFile
}

// SaveDetails writes the long form of a failed run's verdict to report.txt in dir. [Verdict.Print]
// then names that file. SaveDetails does nothing unless v.Short is set. out supplies only the
// language.
func (v *Verdict) SaveDetails(out screen.Screen, dir string) {
	if !v.isOneScreen() {
		return
	}

	long := *v
	long.Short = false
	long.Labs = nil
	out.Colour = false
	out.Width = func() int { return 0 }
	text := Capture(out, func(out screen.Screen) {
		long.printFullReports(out)
		fmt.Fprintln(out)
		v.printPartTable(out)
		long.printCoverage(out)
		long.printConclusion(out)
	})

	file := filepath.Join(dir, "report.txt")
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		return // The user can still get the full reports with -v.
	}
	v.detailsFile = file
}

// Capture returns the text that write would print on out.
func Capture(out screen.Screen, write func(screen.Screen)) string {
	var text strings.Builder
	out.Writer = &text
	write(out)
	return text.String()
}
