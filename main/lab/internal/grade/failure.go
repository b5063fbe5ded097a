package grade

import (
	"fmt"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/screen"
)

// Failure describes one failed run of a test, as it is stored in a grade and shown to the student.
type Failure struct {
	Test string `json:"test"`
	Seed int64  `json:"seed"`
	// Class is the category of the failure, such as "violation", "panic" or "race".
	Class contract.Class `json:"class"`
	// Check is the name of the check that failed.
	Check string `json:"check,omitempty"`
	// Text is the complete failure report.
	Text string `json:"text"`
	// ReproCommand is the shell command that reproduces the run.
	ReproCommand string `json:"again"`
	// Page is the path of an HTML page that visualizes the run.
	Page string `json:"page,omitempty"`
	// Commands lists the shell commands that occur in Text. Printing adapts them to the way in
	// which lab was invoked, so that the user can paste them.
	Commands []string `json:"commands,omitempty"`
	// Report is the structured form of Text. It uses only Title and More, the list of labeled
	// fields, whose texts are already translated. Report is nil for tests outside the simulator,
	// and in grades of earlier releases.
	Report *contract.Report `json:"report,omitempty"`
}

// SetReport stores report, and sets Text to its rendering in the language lang.
func (f *Failure) SetReport(report *contract.Report, lang contract.Translation) {
	f.Report = report
	f.Text = strings.TrimRight(report.In(lang), "\n")
}

// WithoutFiles returns a copy that does not refer to traces or other files, for students who have
// no access to the grading machine.
func (f Failure) WithoutFiles(lang contract.Translation) *Failure {
	f.Page = ""
	if f.Report != nil {
		report := *f.Report
		report.More = slices.DeleteFunc(slices.Clone(report.More), isFileField)
		f.SetReport(&report, lang)
	}
	return &f
}

// isFileField reports whether field holds the path of a file.
func isFileField(field contract.Field) bool {
	switch field.Label {
	case contract.TraceField, contract.PageField, contract.FaultsField, contract.TestField:
		return true
	}
	return false
}

// withPathsReplaced returns a copy in which replace has been applied to every text that may
// contain file paths.
func (f Failure) withPathsReplaced(replace func(string) string) *Failure {
	f.Text = replace(f.Text)
	f.ReproCommand = replace(f.ReproCommand)
	f.Page = replace(f.Page)

	f.Commands = slices.Clone(f.Commands)
	for i, command := range f.Commands {
		f.Commands[i] = replace(command)
	}

	if original := f.Report; original != nil {
		f.Report = &contract.Report{Title: original.Title}
		for _, field := range original.More {
			f.Report.Add(field.Label, contract.Verbatim(replace(field.Text(nil))))
		}
	}
	return &f
}

// print prints Text, followed by the reproduction command and the page unless Text mentions them.
func (f *Failure) print(out screen.Screen) {
	var replacements []string
	for _, command := range f.Commands {
		replacements = append(replacements, command, out.Pasteable(command))
	}
	fmt.Fprintln(out, strings.NewReplacer(replacements...).Replace(strings.TrimSpace(f.Text)))
	if !f.mentions(f.ReproCommand) {
		fmt.Fprint(out, out.Command(contract.AgainField, f.ReproCommand))
	}
	if !f.mentions(f.Page) {
		fmt.Fprint(out, out.Field(contract.PageField, f.Page))
	}
}

// mentions reports whether the failure report already contains value, a command or a path.
func (f *Failure) mentions(value string) bool {
	if f.Report == nil {
		return strings.Contains(f.Text, value)
	}
	return slices.ContainsFunc(f.Report.More,
		func(field contract.Field) bool { return field.Text(nil) == value })
}
