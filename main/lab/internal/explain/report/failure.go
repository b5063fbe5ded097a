package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/number"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/run/runner"
)

// The labels of the fields that lab adds to a report.
const (
	alsoField contract.Label = "also"
	harmField contract.Label = "harm"
	logField  contract.Label = "log"
	raftField contract.Label = "Raft"
	seenField contract.Label = "seen"
)

// Width is the number of columns that short reports are made for.
const Width = 100

// textWidth is what is left of them beside a label.
const textWidth = Width - contract.Margin

// Rows returns how many rows of that width a text takes.
func Rows(text string) (n int) {
	for line := range strings.Lines(text) {
		n += max(1, (screen.Columns(strings.TrimSuffix(line, "\n"))+Width-1)/Width)
	}
	return n
}

// fieldsOf returns the fields of a failure's report, with those that triage has found. There is
// always a field "again" if the failure has a command.
func fieldsOf(out screen.Screen, f *runner.Failure) []contract.Field {
	r := *f.Report()
	seen := f.Seen
	if f.HintsHaveSeen {
		seen = contract.Message{}
	}
	r.More = slices.Concat([]contract.Field{prose(out, seenField, seen),
		prose(out, harmField, contract.Verbatim(f.Harm))}, r.More)
	if !slices.ContainsFunc(r.More, has(contract.AgainField)) {
		r.Add(contract.AgainField, contract.Verbatim(f.Command))
	}
	last := max(slices.IndexFunc(r.More, has(contract.AgainField)),
		slices.IndexFunc(r.More, has(contract.PageField)))
	r.More = slices.Insert(r.More, last+1, contract.NewField(logField, f.Log))
	all := r.Fields(out.Words)
	for i, x := range all {
		if x.Label == contract.AgainField || x.Label == contract.WholeField {
			all[i] = pasteable(out, x)
		}
	}
	return all
}

func has(label contract.Label) func(contract.Field) bool {
	return func(x contract.Field) bool { return x.Label == label }
}

// prose returns a field whose text is broken into lines.
func prose(out screen.Screen, label contract.Label, text contract.Message) contract.Field {
	const width = textWidth - 2
	return contract.NewField(label,
		contract.Verbatim(screen.Wrap(text.In(out.Words), width, "\n")))
}

func textOf(out screen.Screen, fields []contract.Field) (text string) {
	for _, x := range fields {
		text += x.In(out.Words)
	}
	return text
}

// Whole returns all of a failure's report, without its hints.
func Whole(out screen.Screen, f *runner.Failure) string {
	return f.Report().Title.In(out.Words) + "\n" + textOf(out, fieldsOf(out, f))
}

// Notes returns the fields that follow a report: why the failure may not come back, and the hints.
func Notes(out screen.Screen, f *runner.Failure) string { return textOf(out, notes(out, f)) }

func notes(out screen.Screen, f *runner.Failure) []contract.Field {
	all := []contract.Field{prose(out, contract.NoteField, f.Doubt),
		prose(out, contract.NoteField, f.Missing),
		contract.NewField(contract.NoteField, f.Origin),
		contract.NewField(raftField, contract.Verbatim(wrapped(f.Raft.In(out.Words), textWidth)),
			contract.Verbatim(out.Pasteable(f.RaftCommand)))}
	for _, x := range f.Hints {
		if x.Label == runner.SeeField { // a command is to be copied, so it is not wrapped
			all = append(all, pasteable(out, x))
		} else {
			all = append(all, prose(out, x.Label, contract.Verbatim(x.Text(out.Words))))
		}
	}
	return all
}

// pasteable returns a field with a command, spelled as lab was started.
func pasteable(out screen.Screen, x contract.Field) contract.Field {
	return contract.NewField(x.Label, contract.Verbatim(out.Pasteable(x.Text(nil))))
}

// ForGrade returns a failure's report with its notes, as [grade.Failure] keeps it. A report that
// has not been shrunk is shortened to about so many rows.
func ForGrade(out screen.Screen, f *runner.Failure, rows int) *contract.Report {
	fields := fieldsOf(out, f)
	if f.Shrunk == nil && Rows(Whole(out, f)) > rows {
		fields = briefFields(out, f, rows)
	}
	r := &contract.Report{Title: contract.Verbatim(f.Report().Title.In(out.Words))}
	for _, x := range append(fields, notes(out, f)...) {
		r.Add(x.Label, contract.Verbatim(x.Text(out.Words)))
	}
	return r
}

func nameOf(t *runner.Tally) string { return t.Job.Scenario.Suite + "/" + t.Job.Scenario.Name }

// fail returns the word with which a failure begins.
func fail(out screen.Screen) string { return out.Paint(screen.Bad, out.Say("FAIL")) }

// title returns the line above a failure.
func title(out screen.Screen, f runner.FailedSeed) string {
	t := f.Tally
	known := 0
	sameRule := 0
	for _, o := range t.Failures() {
		known += 1 + o.Alike
		if o.Rule() == f.Rule() {
			sameRule += 1 + o.Alike
		}
	}
	what := out.Say("%s (%s of %s)", f.Headline, number.Count(sameRule), number.Seeds(t.Done))
	switch {
	case f.Headline != "":
	case t.Others == nil && (t.Failed == 1 || t.Happened[contract.UnusualSize] == 0):
		what = out.Say("%s of %s failed, the first is %d", number.Count(t.Failed),
			number.Seeds(t.Done), f.Seed)
	case known < t.Failed: // earlier releases stored only the first failure of each process
		what = out.Say("%s of %s failed, among them %d", number.Count(t.Failed),
			number.Seeds(t.Done), f.Seed)
	default:
		what = out.Say("%s of %s failed like seed %d", number.Count(1+f.Alike),
			number.Seeds(t.Done), f.Seed)
	}
	return fail(out) + " " + out.Say("%s: %s", nameOf(t), what)
}

// headline says in a few words what has gone wrong.
func headline(out screen.Screen, f *runner.Failure) string {
	if f.Headline == "" && f.Died() {
		return screen.Cut(observed(out, f), textWidth)
	}
	return cmp.Or(f.Headline, out.Say("check %s", out.Words.Of(f.Rule())))
}

// Announce returns a failure in one line, for the moment at which it is found.
func Announce(out screen.Screen, job runner.Job, f *runner.Failure) string {
	return out.Say("%s %s/%s seed=%d: %s", fail(out), job.Scenario.Suite, job.Scenario.Name,
		f.Seed, headline(out, f))
}

// alike returns the field about the other failures of a group that breaks one rule.
func alike(out screen.Screen, g runner.Group) string {
	var names []string
	for _, f := range g[1:] {
		names = append(names, fmt.Sprintf("%s(%d)", f.Tally.Job.Scenario.Name, f.Seed))
	}
	slices.Sort(names)
	if names == nil {
		return ""
	}
	fact := contract.Say("with the same check and place in the code")
	if slices.ContainsFunc(g, func(f runner.FailedSeed) bool { return f.Symptom().Place == "" }) {
		fact = contract.Say("with the same check, but perhaps another cause")
	}
	return prose(out, alsoField,
		contract.Say("%s %s: %s", seedsIn(g[1:]), fact, strings.Join(names, " "))).In(out.Words)
}

// seedsIn returns the number of seeds that some failures stand for.
func seedsIn(g runner.Group) contract.Message {
	n := 0
	for _, f := range g {
		n += 1 + f.Alike
	}
	return number.Seeds(n)
}
