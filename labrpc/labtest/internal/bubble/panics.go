package bubble

import (
	"slices"
	"strings"

	"6.824/labrpc/labtest/traceback"
)

// TrimPanicStack trims a stack trace that was taken while recovering from a panic. It removes the
// calls that handle the panic, and the calls by which the test harness entered the code under
// test. If the trace shows no panic in the code under test, it is returned unchanged.
func TrimPanicStack(stack string) string {
	lines, _ := framesOfPanic(stack)
	if lines == nil {
		return stack
	}
	return strings.Join(lines, "\n")
}

// PanicLines returns the source lines in the code under test that led to a panic, innermost first.
// stack is a trace that was taken while recovering from the panic.
func PanicLines(stack string) []Line {
	_, frames := framesOfPanic(stack)
	var lines []Line
	for _, f := range frames {
		if !f.isInfrastructure() {
			lines = append(lines, f.sourceLine())
		}
	}
	return lines
}

// framesOfPanic extracts the relevant calls from the stack trace of a panic. They begin with the
// call that panicked, and end with the outermost call in the code under test. The first result
// holds the calls as lines of text, and the second holds the same calls as parsed frames. It
// returns nil if no code under test was involved.
func framesOfPanic(stack string) ([]string, []frame) {
	lines := strings.Split(strings.TrimSpace(stack), "\n")
	panicLine := slices.IndexFunc(lines,
		func(line string) bool { return strings.HasPrefix(line, "panic(") })
	if panicLine < 0 || panicLine+linesPerFrame > len(lines) {
		return nil, nil
	}
	lines = lines[panicLine+linesPerFrame:]

	frames := parseFrames(strings.Join(lines, "\n"))
	userStart := slices.IndexFunc(frames, func(f frame) bool { return !f.isInfrastructure() })
	if userStart < 0 {
		return nil, nil
	}
	end := endOfUserCalls(frames, userStart)
	return lines[:end*linesPerFrame], frames[:end]
}

// endOfUserCalls returns the index of the first frame after start that belongs to the caller of
// the code under test: the harness or a test suite. If the frame at start is itself in a suite,
// the suite counts as code under test.
func endOfUserCalls(frames []frame, start int) int {
	startsInSuite := frames[start].owner() == traceback.Suite
	isCaller := func(f frame) bool {
		return f.owner() == traceback.Harness || (!startsInSuite && f.owner() == traceback.Suite)
	}
	end := start + 1
	for end < len(frames) && !isCaller(frames[end]) {
		end++
	}
	// The harness calls RPC handlers by reflection, so those frames belong to the caller too.
	for end > start+1 && strings.HasPrefix(frames[end-1].function, "reflect.") {
		end--
	}
	return end
}
