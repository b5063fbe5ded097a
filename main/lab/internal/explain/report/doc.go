// Package report formats the results of a test run for the terminal, in the user's language.
//
// A failure report describes one failed seed as a list of labelled fields, such as "check", "what"
// and "code". [Full] and [Brief] format it. A [Verdict] describes a whole run: a table of results,
// the failure reports, and a summary line.
//
// The package does not analyze failures. Package runner ranks and groups them, and package triage
// investigates them.
package report
