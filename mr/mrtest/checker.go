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
		result := c.performUndisturbed(within, test).result(name)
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

// performUndisturbed gives a test a second try if it fails after a process was ended from outside.
func (c *checker) performUndisturbed(within time.Duration, test func(*stage)) *stage {
	if c.hung {
		return &stage{complaint: "not run, since an earlier job has not ended"}
	}
	s := c.perform(within, test)
	if s.complaint != "" && s.wasDisturbed() {
		time.Sleep(3 * time.Second) // Memory may become free.
		s = c.perform(within, test)
	}
	if c.inTurn {
		c.hung = s.timedOut
	}
	return s
}

func (s *stage) wasDisturbed() bool {
	return slices.ContainsFunc(s.processes, func(p *process) bool { return p.disturbed })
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
	if s.wasDisturbed() {
		result.Class = contract.Killed
	}
	what := strings.Join(append(printableLines(s.complaint), s.excerpt()...), "\n")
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

// excerpt returns the first lines that the processes have written, or those of a crash if there
// was one. A crash may be harmless: a worker may panic when the coordinator has exited.
func (s *stage) excerpt() (lines []string) {
	const maxLines, maxColumns = 25, 200
	var all strings.Builder
	for _, p := range s.processes {
		all.WriteString(p.output.String() + "\n")
	}
	text := all.String()
	if crash := crashStart.FindStringIndex(text); crash != nil {
		text = text[crash[0]:]
	}
	for _, line := range printableLines(fmt.Sprintf("%.*s", outputLimit, text)) {
		line = fmt.Sprintf("%.*s", maxColumns, line)
		// Several workers often write the same line.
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
