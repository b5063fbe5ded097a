package runner

import (
	"regexp"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
)

// Releases up to 599c6425 stored only the text of a report, and test binaries that are built with
// them still write only that. This file reads such texts. Nothing else parses a report.

var labelled = regexp.MustCompile(`^  [a-z]{3,7} +$`)

// parseText returns the report that a text was made from, as far as the text shows it.
func parseText(text string, class contract.Class) *contract.Report {
	title, rest, _ := strings.Cut(strings.TrimSpace(text), "\n")
	r := &contract.Report{Title: contract.Verbatim(title)}
	r.Undecided = strings.Contains(text, "undecided after")
	fields := splitFields(rest)
	// If a process has died or was ended, the title has the reason, and its output may follow.
	ofProcess := (fields != nil && fields[0].Label == "") || class == Exit || class == Late
	if run, reason, ok := strings.Cut(title, ": "); ok && ofProcess {
		r.Title = contract.Say("%s failed", run)
		r.What = contract.Verbatim(reason)
	}
	for _, f := range fields {
		text := f.Text(nil)
		switch m := contract.Verbatim(text); f.Label {
		case contract.CheckField:
			r.Check = text
		case "", contract.WhatField:
			r.What = contract.Join("\n", r.What, m)
		case contract.CodeField:
			r.Code = []contract.Quote{{Heading: m}}
		case contract.ThenField:
			r.Then = &contract.Failure{What: m}
		case contract.LocksField:
			r.Locks = m
		case contract.StallField:
			r.Stalls = m
		case contract.ErrorField:
			r.Errors = strings.Split(text, "\n")
		case contract.PaperField:
			r.Paper = text
		default:
			r.More = append(r.More, f)
			if end := strings.LastIndex(text, ".jsonl"); f.Label == contract.TraceField &&
				end > 0 {
				r.Trace = text[:end+len(".jsonl")]
			}
		}
	}
	return r
}

// splitFields returns the fields below a report's title. Lines that belong to none form fields
// without a label.
func splitFields(text string) (all []contract.Field) {
	const n = contract.Margin
	for line := range strings.Lines(text) {
		line = strings.TrimSuffix(line, "\n")
		inField := all != nil && all[len(all)-1].Label != ""
		switch {
		case len(line) > n && labelled.MatchString(line[:n]):
			all = append(all, contract.Field{Label: contract.Label(strings.TrimSpace(line[:n]))})
			line = line[n:]
		case inField && strings.TrimSpace(line[:min(n, len(line))]) == "":
			line = line[min(n, len(line)):]
		case inField || all == nil:
			all = append(all, contract.Field{})
		}
		last := &all[len(all)-1]
		last.Lines = append(last.Lines, contract.Line{Message: contract.Verbatim(line),
			Blamed: strings.HasPrefix(line, trace.BlameMark),
			Gap:    strings.HasSuffix(line, " left out)")})
	}
	return all
}
