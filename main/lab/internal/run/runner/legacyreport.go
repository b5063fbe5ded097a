package runner

import (
	"regexp"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
)

// Releases up to commit 599c6425 stored a failure report only as text. This file recovers the
// structure from such a text:
//
//	TestBackup2B seed=7 failed
//	  check   one vote per term
//	  what    s1 voted twice
//	          in term 3
//
// Below the title, each field has its label in a margin of [contract.Margin] columns.

// labelMargin matches a margin that contains a label.
var labelMargin = regexp.MustCompile(`^  [a-z]{3,7} +$`)

// parseLegacyReport reconstructs a report from its text, as far as that is possible.
func parseLegacyReport(text string, class contract.Class) *contract.Report {
	title, body, _ := strings.Cut(strings.TrimSpace(text), "\n")
	report := &contract.Report{Title: contract.Verbatim(title)}
	report.Undecided = strings.Contains(text, "undecided after")
	fields := splitFields(body)

	// If the process crashed or timed out, the title has the form "<test and seed>: <reason>", and
	// the output of the process may follow without a label.
	startsWithOutput := len(fields) > 0 && fields[0].Label == ""
	isProcessFailure := startsWithOutput || class == Exit || class == Timeout
	if run, reason, ok := strings.Cut(title, ": "); ok && isProcessFailure {
		report.Title = contract.Say("%s failed", run)
		report.What = contract.Verbatim(reason)
	}

	for _, field := range fields {
		addLegacyField(report, field)
	}
	return report
}

// addLegacyField stores field in the member of report that corresponds to its label.
func addLegacyField(report *contract.Report, field contract.Field) {
	text := field.Text(nil)
	message := contract.Verbatim(text)
	switch field.Label {
	case contract.CheckField:
		report.Check = text
	case "", contract.WhatField:
		report.What = contract.Join("\n", report.What, message)
	case contract.CodeField:
		report.Code = []contract.Quote{{Heading: message}}
	case contract.ThenField:
		report.Then = &contract.Failure{What: message}
	case contract.LocksField:
		report.Locks = message
	case contract.StallField:
		report.Stalls = message
	case contract.ErrorField:
		report.Errors = strings.Split(text, "\n")
	case contract.PaperField:
		report.Paper = text
	case contract.TraceField:
		report.More = append(report.More, field)
		const extension = ".jsonl" // Other text may follow the path.
		if i := strings.LastIndex(text, extension); i > 0 {
			report.Trace = text[:i+len(extension)]
		}
	default:
		report.More = append(report.More, field)
	}
}

// splitFields splits the text below a report's title into fields. Consecutive lines that belong to
// no field are collected in a field without a label.
func splitFields(body string) []contract.Field {
	var fields []contract.Field
	for line := range strings.Lines(body) {
		line = strings.TrimSuffix(line, "\n")
		margin := line[:min(contract.Margin, len(line))]
		content := line[len(margin):]
		label := strings.TrimSpace(margin)
		inLabeledField := len(fields) > 0 && fields[len(fields)-1].Label != ""

		switch {
		case content != "" && labelMargin.MatchString(margin): // A new field begins.
			fields = append(fields, contract.Field{Label: contract.Label(label)})
			line = content
		case inLabeledField && label == "": // The field continues.
			line = content
		case inLabeledField || len(fields) == 0: // Unlabeled text begins.
			fields = append(fields, contract.Field{})
		}

		current := &fields[len(fields)-1]
		current.Lines = append(current.Lines, contract.Line{
			Message: contract.Verbatim(line),
			Blamed:  strings.HasPrefix(line, trace.BlameMark),
			Gap:     strings.HasSuffix(line, " left out)"),
		})
	}
	return fields
}
