package lab1

import (
	"slices"
	"strings"

	"6.824/labrpc/labtest/sim"
	"6.824/mr/mrtest/internal/system"
)

// An executedLine is one execution of a source line of the code under test.
type executedLine struct {
	sim.ExecutedLine
	call *system.Call // the RPC whose handler executed the line, or nil
}

// isCondition reports whether a line is the condition of a branch or loop.
func isCondition(line executedLine) bool { return line.Decides }

// isWrite reports whether a line assigns to a field of the program's state.
func isWrite(line executedLine) bool { return line.Writes != "" }

func (l executedLine) isInHandlerOf(call system.Call) bool {
	return l.call != nil && l.call.Number == call.Number
}

// isSameCode reports whether two executions are of the same condition or the same statement. One
// source line can hold both, as in "if c.left--; c.left == 0".
func (l executedLine) isSameCode(other executedLine) bool {
	return l.File == other.File && l.Line == other.Line && isCondition(l) == isCondition(other)
}

// lastExecutions keeps only the last execution of each condition and statement, in order.
func lastExecutions(lines []executedLine) []executedLine {
	var kept []executedLine
	for _, line := range slices.Backward(lines) {
		if !slices.ContainsFunc(kept, line.isSameCode) {
			kept = append(kept, line)
		}
	}
	slices.Reverse(kept)
	return kept
}

// summarize picks the lines that best show what a goroutine did: up to two conditions, and the
// first and last write that followed. baseline is another execution to compare with, or nil.
func summarize(lines, baseline []executedLine) []executedLine {
	picked, rest := pickConditions(lines, baseline)
	if writes := filter(rest, isWrite); len(writes) > 0 {
		picked = append(picked, writes[0], writes[len(writes)-1])
	}
	return filter(lastExecutions(lines), func(line executedLine) bool {
		return slices.ContainsFunc(picked, line.isSameCode)
	})
}

// pickConditions returns the first and last condition whose outcome does not occur in baseline. If
// there are none, or there is no baseline, it returns the last two conditions before the first
// write. rest is the suffix of lines in which the conditions can have had an effect.
func pickConditions(lines, baseline []executedLine) (conditions, rest []executedLine) {
	deviates := func(line executedLine) bool {
		hasSameOutcome := func(other executedLine) bool {
			return line.isSameCode(other) && line.True == other.True
		}
		return isCondition(line) && !slices.ContainsFunc(baseline, hasSameOutcome)
	}
	if first := slices.IndexFunc(lines, deviates); first >= 0 && baseline != nil {
		deviations := lastExecutions(filter(lines, deviates))
		return []executedLine{deviations[0], deviations[len(deviations)-1]}, lines[first:]
	}

	firstWrite := slices.IndexFunc(lines, isWrite)
	if firstWrite < 0 {
		firstWrite = len(lines)
	}
	conditions = lastExecutions(filter(lines[:firstWrite], isCondition))
	return lastN(conditions, 2), lines[firstWrite:]
}

// namesIn splits the code of some lines at Go's punctuation, to find the fields that they may read.
// For example, "if c.left == 0 {" gives "if", "c", "left" and "0".
func namesIn(lines []executedLine) []string {
	isSeparator := func(r rune) bool { return strings.ContainsRune(" \t.,;:()[]{}<>=!&|+-*/", r) }
	var names []string
	for _, line := range lastExecutions(lines) {
		names = append(names, strings.FieldsFunc(line.Code, isSeparator)...)
	}
	return names
}
