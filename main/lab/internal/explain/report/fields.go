package report

import (
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/run/runner"
)

// Labels of the fields that lab adds to the failure report of a test binary.
const (
	alsoField     contract.Label = "also"  // other failures of the run
	moreField     contract.Label = "more"  // where to find what a short verdict leaves out
	harmField     contract.Label = "harm"  // what the bug could do to a user of the system
	logField      contract.Label = "log"   // where to find the log output of the code under test
	debugField    contract.Label = "debug" // the command that opens a debugger
	raftField     contract.Label = "Raft"  // whether a service's underlying Raft passes its tests
	evidenceField contract.Label = "seen"  // evidence that lab found in the trace
)

// reportFields returns the fields of a failure's report, including the fields that package triage
// has filled in. It does not modify the failure.
func reportFields(out screen.Screen, f *runner.Failure) []contract.Field {
	evidence := f.Observations
	if f.ObservedInHints {
		evidence = contract.Message{} // The hints below the report show the same evidence.
	}
	triageFields := []contract.Field{
		wrappedField(out, evidenceField, evidence),
		wrappedField(out, harmField, contract.Verbatim(f.Impact)),
	}

	// Edit a copy. More holds the report's additional fields, and AgainField labels the command
	// that reproduces the failure.
	report := *f.Report()
	report.More = slices.Concat(triageFields, report.More)
	if !slices.ContainsFunc(report.More, hasLabel(contract.AgainField)) {
		report.Add(contract.AgainField, contract.Verbatim(f.Command))
	}

	// The log file is listed after both the repro command and the HTML page.
	commandIndex := slices.IndexFunc(report.More, hasLabel(contract.AgainField))
	pageIndex := slices.IndexFunc(report.More, hasLabel(contract.PageField))
	logIndex := max(commandIndex, pageIndex) + 1
	report.More = slices.Insert(report.More, logIndex, contract.NewField(logField, f.LogNote),
		contract.NewField(debugField, contract.Verbatim(f.DebugCommand)))

	fields := report.Fields(out.Words)
	for i, field := range fields {
		if isReproCommand(field) {
			fields[i] = commandField(out, field)
		}
	}
	return fields
}

// warningFields returns the warnings that follow a failure's report, such as that the failure may
// not be reproducible.
func warningFields(out screen.Screen, f *runner.Failure) []contract.Field {
	raftResult := contract.Verbatim(wrapLine(f.RaftResult.In(out.Words), textWidth(out)))
	raftCommand := contract.Verbatim(out.Pasteable(f.RaftCommand))
	return []contract.Field{
		wrappedField(out, contract.NoteField, f.ReproWarning),
		wrappedField(out, contract.NoteField, f.MissingNote),
		contract.NewField(contract.NoteField, f.OriginNote),
		contract.NewField(raftField, raftResult, raftCommand),
	}
}

// noteFields returns the fields that follow a failure's report: the warnings, and then the hints.
func noteFields(out screen.Screen, f *runner.Failure) []contract.Field {
	fields := warningFields(out, f)
	for _, hint := range f.Hints {
		// SeeField holds a command that demonstrates the mistake, which must not be wrapped.
		if hint.Label == runner.HintCommandLabel {
			fields = append(fields, commandField(out, hint))
			continue
		}
		text := contract.Verbatim(hint.Text(out.Words))
		fields = append(fields, wrappedField(out, hint.Label, text))
	}
	return fields
}

// wrappedField returns a field with text, translated and wrapped to the width of a report.
func wrappedField(out screen.Screen, label contract.Label, text contract.Message) contract.Field {
	const rightMargin = 2
	wrapped := screen.Wrap(text.In(out.Words), textWidth(out)-rightMargin, "\n")
	return contract.NewField(label, contract.Verbatim(wrapped))
}

// commandField rewrites a field that holds a command, so that the user can paste the command. For
// example, "lab run" becomes "go tool lab run" if that is how the user started lab.
func commandField(out screen.Screen, field contract.Field) contract.Field {
	return contract.NewField(field.Label, contract.Verbatim(out.Pasteable(field.Text(nil))))
}

// isReproCommand reports whether field holds a command that reproduces the failure.
func isReproCommand(field contract.Field) bool {
	return field.Label == contract.AgainField || field.Label == contract.WholeField ||
		field.Label == debugField
}

// hasLabel returns a predicate that matches the fields with the given label.
func hasLabel(label contract.Label) func(contract.Field) bool {
	return func(field contract.Field) bool { return field.Label == label }
}

// formatFields returns the text of the fields, in the language of out.
func formatFields(out screen.Screen, fields []contract.Field) string {
	var text strings.Builder
	for _, field := range fields {
		text.WriteString(field.In(out.Words))
	}
	return text.String()
}
