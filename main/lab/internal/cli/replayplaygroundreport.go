package cli

import (
	"fmt"
	"strings"
	"unicode"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
	"6.824/main/internal/screen"
	"6.824/main/lab/internal/play"
)

// A playgroundReplay is the result of replaying a case (a saved session) of the playground.
type playgroundReplay struct {
	caseText string      // the contents of the case file
	mutant   string      // the deliberate bug that the case runs with, or ""
	frame    *play.Frame // the state of the playground at the end of the run
	digest   string      // hash of the run's events
	page     string      // HTML page of the run; set only with -o
}

// failed reports whether the run violated a check.
func (r *playgroundReplay) failed() bool { return r.frame.Verdict.Check != "" }

// print prints the verdict and the timeline of the run.
func (r *playgroundReplay) print(out screen.Screen) {
	frame := r.frame
	status := out.Paint(screen.Good, "ok")
	if r.failed() {
		status = out.Paint(screen.Bad, "FAIL")
	}
	fmt.Fprintf(out, "%s %s%s/%s seed=%d: until %s\n", status, play.CasePrefix, frame.Lab,
		frame.Setup, frame.Header.Seed, trace.Stamp(frame.Now))

	printSanitizedField(out, "mutant", r.mutant)
	printSanitizedField(out, contract.CheckField, frame.Verdict.Check)
	printSanitizedField(out, contract.WhatField, frame.Verdict.Text)
	printSanitizedField(out, contract.PaperField, frame.Verdict.Citation)
	printSanitizedField(out, contract.CodeField, frame.Verdict.Code)
	// A challenge is a puzzle in which the user has to provoke a bug.
	if frame.Verdict.State == "won" {
		printSanitizedField(out, "won", "this solves the challenge")
	}
	printSanitizedField(out, contract.DigestField, r.describeDigest())

	var timeline strings.Builder
	trace.Tell(&timeline, frame.Timeline, trace.Screenful)
	printSanitizedField(out, contract.StoryField, timeline.String())

	for _, warning := range frame.Warnings {
		printSanitizedField(out, "warning", warning.Error()+"\n"+warning.Args["text"])
	}
	// Unchecked lists the checks that could not be applied to this code.
	for _, unchecked := range frame.UncheckedProperties {
		fmt.Fprintln(out, out.Paint(screen.Faint, "not checked: "+unchecked.Error()))
	}
}

// describeDigest returns the run's digest, and says whether it matches the digest in the case.
func (r *playgroundReplay) describeDigest() string {
	mismatch := r.frame.Notice // nil unless the digests differ
	switch {
	case mismatch != nil && mismatch.Key == "play.notice.release":
		return r.digest + ", not as in the case:\n" +
			"the library has changed since another release of it saved the case"
	case mismatch != nil:
		return r.digest + ", not as in the case: " +
			"the case or the code has changed, and so has the history"
	case r.digest != "" && strings.Contains(r.caseText, r.digest):
		return r.digest + ", as in the case: this is the same history"
	}
	return r.digest
}

// printSanitizedField prints a labelled field without control characters. A case is untrusted
// input, so its text must not be able to control the terminal.
func printSanitizedField(out screen.Screen, label contract.Label, text string) {
	dropUnprintable := func(r rune) rune {
		if r == '\n' || unicode.IsPrint(r) {
			return r
		}
		return -1
	}
	fmt.Fprint(out, out.Field(label, strings.Map(dropUnprintable, strings.TrimRight(text, "\n"))))
}
