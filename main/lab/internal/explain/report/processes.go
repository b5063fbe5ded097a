package report

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/trace"
	"6.824/main/internal/screen"
)

// ProcessTests collects the results of MapReduce's tests with real processes, from their verbose
// output. The zero value is ready to use.
type ProcessTests struct {
	Passed, Failed []string // the names of the tests that have ended

	current string              // the test whose output is being read; "" for the parent test
	logs    map[string][]string // the output of each test, without stack traces
}

var (
	// testHeader matches lines such as "=== RUN TestMR/wc" and "--- FAIL: TestMR/wc (1.2s)". It
	// captures the action and the subtest.
	testHeader = regexp.MustCompile(`^(?:===|---) ([A-Z]+):?(?: \w+(?:/(\S+))?)?`)
	// testNoise matches what packages testing and testify add to a message: positions in our test
	// code, labels, the test's name, and the command line of the test binary.
	testNoise = regexp.MustCompile(`^(.* -test\.run=.*|` +
		`\w+\.go:\d+:|Error:|Messages:|Error Trace:.*|Test:.*|\S*/\S+\.(go|s):\d+$|FAIL$) ?`)
)

// Add reads the next line of the output.
func (p *ProcessTests) Add(line string) {
	line = trace.Printable(line)
	if header := testHeader.FindStringSubmatch(line); header != nil {
		action := header[1]
		p.current = header[2]
		if p.current != "" && action == "PASS" {
			p.Passed = append(p.Passed, p.current)
		} else if p.current != "" && action == "FAIL" {
			p.Failed = append(p.Failed, p.current)
		}
		return
	}

	if p.logs == nil {
		p.logs = map[string][]string{}
	}
	log := p.logs[p.current]
	line = testNoise.ReplaceAllString(line, "")
	// Several workers often print the same line.
	if line != "" && len(log) < ScreenRows && !slices.Contains(log, line) {
		p.logs[p.current] = append(log, line)
	}
}

// PrintFailure prints the beginning of the first failed test's output, and names the other failed
// tests. command repeats the run.
func (p *ProcessTests) PrintFailure(out screen.Screen, command string) {
	const maxRows = 10

	// The tests can also fail before the first one begins.
	name, log := "mr", p.logs[""]
	var others []string
	if len(p.Failed) > 0 {
		name, log = "mr/"+p.Failed[0], p.logs[p.Failed[0]]
		others = p.Failed[1:]
	}
	rows := strings.Split(wrapLines(strings.Join(log, "\n"), textWidth(out)), "\n")
	if len(rows) > maxRows {
		rows = append(rows[:maxRows], "…")
	}

	fmt.Fprintln(out, failLabel(out), name)
	fmt.Fprint(out,
		out.Field(contract.WhatField, strings.Join(rows, "\n")),
		out.Command(contract.AgainField, command),
		out.Field(alsoField, wrapLine(strings.Join(others, ", "), textWidth(out))),
		out.Field(moreField, out.Say("-v prints all output of the tests and of your processes.")))
}
