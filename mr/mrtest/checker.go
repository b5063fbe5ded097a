//go:build !js

package mrtest

import (
	"flag"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/seal"
	"6.824/labrpc/labtest/trace"
)

// A checker runs the tests of [Commands], and reports them as a suite reports its seeds.
type checker struct {
	Commands
	// inputsAbove puts the inputs into the directory above the job's, as the course does.
	inputsAbove bool
	// inTurn says that the coordinator ignores MR_SOCKET, so that only one job can run at a time.
	inTurn bool
	hung   bool // with inTurn: a job has not ended
}

// runTest runs a subtest, beside the others if it can.
func (c *checker) runTest(t *testing.T, name string, within time.Duration, test func(*stage)) {
	t.Run(name, func(t *testing.T) {
		if !c.inTurn {
			t.Parallel()
		}
		s := &stage{complaint: "not run, since an earlier job has not ended"}
		if !c.hung {
			s = c.perform(within, test)
		}
		if c.inTurn && s.timedOut {
			c.hung = true
		}
		result := s.result(name)
		if path := flag.Lookup("lab.results").Value.String(); path != "" {
			if err := seal.AppendJSON(path, result); err != nil {
				t.Errorf("-lab.results: %v", err)
			}
		}
		if !result.OK {
			t.Error(result.Report.In(nil))
		}
	})
}

// outputLimit is the number of characters that a report keeps of each process's output.
const outputLimit = 250_000

// result returns the verdict on the test that has run on the stage.
func (s *stage) result(name string) contract.Result {
	result := contract.Result{Suite: "mr", Scenario: name, OK: s.complaint == ""}
	if result.OK {
		return result
	}
	result.Class = contract.Violation
	if slices.ContainsFunc(s.processes, func(p *process) bool { return p.disturbed }) {
		result.Class = contract.Killed
	}
	what := strings.Join(append(firstLines(s.complaint), firstLines(s.tellingOutput())...), "\n")
	result.Report = &contract.Report{
		Title:   contract.Verbatim("mr/" + name),
		Failure: contract.Failure{Kind: contract.Safety, What: contract.Verbatim(what)},
	}
	for _, p := range s.processes {
		if p.output.Len() > 0 {
			text := fmt.Sprintf("%s wrote:\n%.*s", p.name, outputLimit, &p.output)
			text = strings.Join(printableLines(text), "\n")
			result.Report.Add(contract.NoteField, contract.Verbatim(text))
		}
	}
	return result
}

// crashStart matches the first line of Go's report on a crash or a data race.
var crashStart = regexp.MustCompile(`(?m)^(panic: |fatal error: |WARNING: DATA RACE)`)

// tellingOutput returns what the processes have written, from the first crash on if there was one.
// A crash may be harmless: a worker may panic when the coordinator has exited.
func (s *stage) tellingOutput() string {
	var all strings.Builder
	for _, p := range s.processes {
		all.WriteString(p.output.String() + "\n")
	}
	if crash := crashStart.FindStringIndex(all.String()); crash != nil {
		return all.String()[crash[0]:]
	}
	return all.String()
}

// firstLines returns the beginning of a text. Each line occurs once, since several workers often
// write the same.
func firstLines(text string) (lines []string) {
	const maxLines, maxBytes = 25, 200
	for _, line := range printableLines(fmt.Sprintf("%.*s", outputLimit, text)) {
		if len(line) > maxBytes { // Grading can hide only whole paths, so cut between words.
			line = line[:strings.LastIndex(line[:maxBytes], " ")+1] + "…"
		}
		if len(lines) < maxLines && !slices.Contains(lines, line) {
			lines = append(lines, line)
		}
	}
	return lines
}

// printableLines returns the lines of a text that are not blank, without control characters.
func printableLines(text string) (lines []string) {
	for line := range strings.Lines(text) {
		if line = trace.Printable(line); line != "" {
			lines = append(lines, line)
		}
	}
	return lines
}
