package report

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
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

	current    string              // the test whose output is being read; "" for the parent test
	logs       map[string][]string // the beginning of each test's output, without testNoise
	crashes    map[string][]string // the same, from the test's first crash or data race on
	output     strings.Builder     // all output
	outputFile string              // the file in which the output is saved, or ""
}

// FramingMark begins the lines that package testing itself prints with -test.v=test2json.
const FramingMark = "\x16"

// errorMarks removes what Go 1.27 adds to a test's log in that mode: ^O and ^N around an error,
// and a second ESC before each ESC.
var errorMarks = strings.NewReplacer("\x0f", "", "\x0e", "", "\x1b\x1b", "\x1b")

var (
	// testHeader matches lines such as "=== RUN TestMR/wc" and "--- FAIL: TestMR/wc (1.2s)". It
	// captures the action and the subtest.
	testHeader = regexp.MustCompile(`^(?:===|---) ([A-Z]+):?(?: \w+(?:/(\S+))?)?`)
	// crashStart matches the first line of Go's report on a crash or a data race.
	crashStart = regexp.MustCompile(`^(panic: |fatal error: |WARNING: DATA RACE)`)
	// testNoise matches what packages testing and testify add to a message: positions in our test
	// code, labels, the test's name, and the command line of the test binary.
	testNoise = regexp.MustCompile(`^(.* -test\.run=.*|` +
		`\w+\.go:\d+:|Error:|Messages:|Error Trace:.*|Test:.*|FAIL$) ?`)
	// barePosition matches a further line of testify's "Error Trace". In the stack of a crash, such
	// a line is the position of an inlined call.
	barePosition = regexp.MustCompile(`^\S*/\S+\.(go|s):\d+$`)
)

// Add reads the next line of the output, as it was printed but without its newline.
func (p *ProcessTests) Add(line string) {
	line, isFraming := strings.CutPrefix(line, FramingMark)
	line = errorMarks.Replace(line)
	p.output.WriteString(line + "\n")
	line = trace.Printable(line)
	if header := testHeader.FindStringSubmatch(line); isFraming && header != nil {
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
		p.crashes = map[string][]string{}
	}
	line = testNoise.ReplaceAllString(line, "")
	logs := p.logs
	if len(p.crashes[p.current]) > 0 || crashStart.MatchString(line) {
		logs = p.crashes
	} else if barePosition.MatchString(line) {
		return
	}
	log := logs[p.current]
	// Several workers often print the same line.
	if line != "" && len(log) < ScreenRows && !slices.Contains(log, line) {
		logs[p.current] = append(log, line)
	}
}

// SaveOutput writes all output to mr.log in dir. [ProcessTests.PrintFailure] then names that file.
// If the file can't be written, PrintFailure suggests -v instead.
func (p *ProcessTests) SaveOutput(dir string) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return
	}
	file := filepath.Join(dir, "mr.log")
	if err := os.WriteFile(file, []byte(p.output.String()), 0o644); err != nil {
		return
	}
	p.outputFile = file
}

// explanation returns the lines that best explain why a test failed: the beginning of its output,
// and a crash or a data race if there was one.
func (p *ProcessTests) explanation(test string) []string {
	// The test's complaint comes first, since a crash may be harmless: a worker may panic when the
	// coordinator has exited.
	const complaintLines = 2
	var complaint []string
	if slices.Contains(p.Failed, test) {
		log := p.logs[test]
		complaint = log[:min(complaintLines, len(log))]
	}

	// If a test itself panics, the panic is printed after the parent test's result.
	for _, name := range []string{test, ""} {
		if len(p.crashes[name]) > 0 {
			return slices.Concat(complaint, p.crashes[name])
		}
	}
	return p.logs[test]
}

// PrintFailure prints an excerpt of the first failed test's output, and names the other failed
// tests. command repeats the run.
func (p *ProcessTests) PrintFailure(out screen.Screen, command string) {
	const maxRows = 10

	// If no test has failed, the test binary ended early, and its last output may say why.
	name, log := "mr", p.explanation(p.current)
	var others []string
	if len(p.Failed) > 0 {
		name, log = "mr/"+p.Failed[0], p.explanation(p.Failed[0])
		others = p.Failed[1:]
	}
	rows := strings.Split(wrapLines(strings.Join(log, "\n"), textWidth(out)), "\n")
	if len(rows) > maxRows {
		rows = append(rows[:maxRows], "…")
	}

	more := cmp.Or(p.outputFile,
		out.Say("-v prints all output of the tests and of your processes."))
	fmt.Fprintln(out, failLabel(out), name)
	fmt.Fprint(out,
		out.Field(contract.WhatField, strings.Join(rows, "\n")),
		out.Command(contract.AgainField, command),
		out.Field(alsoField, wrapLine(strings.Join(others, ", "), textWidth(out))),
		out.Field(moreField, more))
}
