package grade

import (
	"fmt"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/screen"
)

// Failure is a run that failed.
type Failure struct {
	Test  string         `json:"test"`
	Seed  int64          `json:"seed"`
	Class contract.Class `json:"class"` // or one of package runner, such as "race"
	Check string         `json:"check,omitempty"`
	Text  string         `json:"text"`           // the whole report
	Again string         `json:"again"`          // the command that runs it again
	Page  string         `json:"page,omitempty"` // the file that shows it

	Commands []string `json:"commands,omitempty"` // in Text, to be spelled as lab was started

	// Report has the fields of Text under their labels, all in More and already translated. It is
	// nil for real processes, and in the grades of earlier releases.
	Report *contract.Report `json:"report,omitempty"`
}

// SetReport sets Report and Text.
func (f *Failure) SetReport(r *contract.Report, lang contract.Translation) {
	f.Report, f.Text = r, strings.TrimRight(r.In(lang), "\n")
}

// WithoutFiles returns a copy without the fields that name files, for a reader who can't get them.
func (f Failure) WithoutFiles(lang contract.Translation) *Failure {
	f.Page = ""
	if f.Report != nil {
		r := *f.Report
		r.More = slices.DeleteFunc(slices.Clone(r.More), func(x contract.Field) bool {
			return x.Label == contract.TraceField || x.Label == contract.PageField ||
				x.Label == contract.FaultsField || x.Label == contract.TestField
		})
		f.SetReport(&r, lang)
	}
	return &f
}

// rewritten is [Report.Rewritten] for a failure.
func (f Failure) rewritten(change func(string) string) *Failure {
	f.Text, f.Again, f.Page = change(f.Text), change(f.Again), change(f.Page)
	f.Commands = slices.Clone(f.Commands)
	for i, command := range f.Commands {
		f.Commands[i] = change(command)
	}
	if old := f.Report; old != nil {
		f.Report = &contract.Report{Title: old.Title}
		for _, x := range old.More {
			f.Report.Add(x.Label, contract.Verbatim(change(x.Text(nil))))
		}
	}
	return &f
}

// print prints the text, and adds the command and the page unless the text has them.
func (f *Failure) print(out screen.Screen) {
	var spelled []string
	for _, command := range f.Commands {
		spelled = append(spelled, command, out.Pasteable(command))
	}
	fmt.Fprintln(out, strings.NewReplacer(spelled...).Replace(strings.TrimSpace(f.Text)))
	if !f.shows(f.Again) {
		fmt.Fprint(out, out.Command(contract.AgainField, f.Again))
	}
	if !f.shows(f.Page) {
		fmt.Fprint(out, out.Field(contract.PageField, f.Page))
	}
}

// shows reports whether a command or a path is a field of the report.
func (f *Failure) shows(value string) bool {
	if f.Report == nil {
		return strings.Contains(f.Text, value)
	}
	return slices.ContainsFunc(f.Report.More,
		func(x contract.Field) bool { return x.Text(nil) == value })
}
