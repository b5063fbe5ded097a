package runner

import (
	"regexp"
	"slices"
	"strings"
)

// A field is a part of a report. Results that were stored have only the report's text.
type field struct {
	label string
	lines []string // without the label and the indentation
}

// margin is what comes before the text of a field, in lines that don't have its label.
const margin = "          "

var labelled = regexp.MustCompile(`^  [a-z]{3,7} +$`)

// fields returns the fields of the report. Lines that belong to none, such as the first one and
// the output of a process that died, form fields with the label "".
func (f *Failure) fields() (all []field) {
	for line := range strings.SplitSeq(strings.TrimSpace(f.Text), "\n") {
		var last *field
		if len(all) > 0 {
			last = &all[len(all)-1]
		}
		switch n := len(margin); {
		case len(line) > n && labelled.MatchString(line[:n]):
			all = append(all, field{strings.TrimSpace(line[:n]), []string{line[n:]}})
		case last != nil && last.label == "":
			last.lines = append(last.lines, line)
		case last != nil && (line == "" || strings.HasPrefix(line, margin)):
			last.lines = append(last.lines, strings.TrimPrefix(line, margin))
		default:
			all = append(all, field{"", []string{line}})
		}
	}
	return all
}

// field returns the text of the first field with a label, "" if there is none.
func (f *Failure) field(label string) string {
	all := f.fields()
	i := slices.IndexFunc(all, func(x field) bool { return x.label == label })
	if i < 0 {
		return ""
	}
	return strings.TrimSpace(strings.Join(all[i].lines, "\n"))
}

// Rule returns the first rule that broke. That is Check, unless the run went on after a rule
// beyond the course had broken.
func (f *Failure) Rule() string {
	if f.field("then") != "" {
		return f.field("check")
	}
	return f.Check
}

// What returns how that rule broke, with the line "error", or else the whole report.
func (f *Failure) What() string {
	if what := f.field("what"); what != "" {
		return strings.TrimSpace(what + "\n" + f.field("error"))
	}
	return f.Text
}

// Trace returns the file with the trace of the run that the report is about, "" if there is none.
func (f *Failure) Trace() string {
	text := f.field("trace")
	if end := strings.LastIndex(text, ".jsonl"); end >= 0 {
		return text[:end+len(".jsonl")]
	}
	return ""
}

// Again returns the command that repeats the run that the report is about.
func (f *Failure) Again() string {
	if again := f.field("again"); again != "" {
		return again
	}
	return f.Command
}
