package lab1

import (
	"os"
	"path"
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/labrpc/labtest/sim"
	"6.824/mr/mrtest/internal/system"
)

// maxQuotedLines is the maximum number of source lines in a report.
const maxQuotedLines = 8

// A quoter collects the quotes of a failure report. A quote is a heading with some lines of the
// user's code, such as
//
//	the coordinator answered Ask of worker/1, at 12.3s:
//	  coordinator.go:77  if n < 0 {  // true, in Ask
//
// The rules that choose the lines are in quote_workers.go and quote_coordinator.go.
type quoter struct {
	job         *job
	rpcs        rpcLog
	coordinator coordinatorTrace

	quotes      []contract.Quote
	quotedLines []contract.SourceLine // the lines of all quotes
}

// quoteClues returns the quotes for some clues, in the order of the clues. It also quotes the line
// at which one of the clues' processes was last killed or frozen.
func (j *job) quoteClues(rpcs rpcLog, clues []clue) []contract.Quote {
	q := &quoter{job: j, rpcs: rpcs, coordinator: j.traceCoordinator(rpcs)}
	for _, c := range clues {
		if c.quote != nil {
			c.quote(q)
		} else {
			q.quoteStep(c)
		}
	}

	fault := findLast(j.logSnapshot().faults, func(fault clue) bool {
		return slices.ContainsFunc(clues, func(c clue) bool { return c.By == fault.By })
	})
	if fault != nil {
		q.quoteStep(*fault)
	}

	if len(q.quotes) == 0 { // the clues' own rules found nothing
		for _, c := range clues {
			q.quoteStep(c)
		}
	}
	return q.quotes
}

// add adds a quote of code that ran on a machine. It skips lines that have no text, are already
// quoted, or exceed maxQuotedLines.
func (q *quoter) add(machine string, heading contract.Message, lines ...contract.SourceLine) {
	var newLines []contract.SourceLine
	for _, line := range lines {
		if line.Code == "" || len(q.quotedLines) == maxQuotedLines || q.hasQuoted(line) {
			continue
		}
		newLines = append(newLines, line)
		q.quotedLines = append(q.quotedLines, line)
	}
	if len(newLines) == 0 {
		return
	}
	heading = q.job.shortenPaths(contract.Say("%s:", heading))
	q.quotes = append(q.quotes, contract.Quote{Node: machine, Heading: heading, Lines: newLines})
}

// addCoordinatorLines adds a quote of lines from the coordinator's trace.
func (q *quoter) addCoordinatorLines(heading contract.Message, lines []executedLine) {
	var annotated []contract.SourceLine
	for _, line := range lines {
		annotated = append(annotated, annotate(line.ExecutedLine))
	}
	q.add(q.job.coordinator.Name(), heading, annotated...)
}

func (q *quoter) hasQuoted(line contract.SourceLine) bool {
	return slices.ContainsFunc(q.quotedLines, func(quoted contract.SourceLine) bool {
		return quoted.File == line.File && quoted.Line == line.Line
	})
}

// annotate gives an executed line a remark such as "in Ask" or, for a condition, "true, in Ask".
func annotate(line sim.ExecutedLine) contract.SourceLine {
	line.Remark = contract.Say("in %s", line.Func)
	if line.Decides {
		line.Remark = contract.Say("%t, %s", line.True, line.Remark)
	}
	return line.SourceLine
}

// readSourceLine reads a line of the user's code. The result has no text if the file is unreadable.
func readSourceLine(place system.Place) contract.SourceLine {
	line := contract.SourceLine{
		File:   path.Base(place.File),
		Line:   place.Line,
		Func:   place.Func,
		Remark: contract.Say("in %s", place.Func),
	}
	text, err := os.ReadFile(place.File)
	if err != nil {
		return line
	}
	if lines := strings.Split(string(text), "\n"); place.Line >= 1 && place.Line <= len(lines) {
		line.Code = strings.TrimSpace(lines[place.Line-1])
	}
	return line
}
