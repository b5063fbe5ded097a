package runner

import (
	"slices"
	"strings"

	"6.824/labrpc/labtest/contract"
	"6.824/main/internal/killed"
	"6.824/main/lab/internal/run/testbin"
)

// The classes of failure for a process that ends without reporting its seed. Such a failure can
// also have the class [contract.Panic], since a panic in any goroutine ends the process.
const (
	Exit    contract.Class = "exit"   // The process called os.Exit, or was killed.
	Race    contract.Class = "race"   // The race detector found a data race.
	Memory  contract.Class = "memory" // The process ran out of memory.
	Timeout contract.Class = "late"   // The process exceeded its time limit.
)

// A crashMarker is a string that the Go runtime prints when it terminates a process.
type crashMarker struct {
	text  string
	class contract.Class
}

// crashMarkers lists the markers, the most specific first.
var crashMarkers = []crashMarker{
	{text: "WARNING: DATA RACE", class: Race},
	{text: "out of memory", class: Memory},
	{text: "cannot allocate memory", class: Memory},
	{text: "panic: ", class: contract.Panic},
	{text: "fatal error: ", class: contract.Panic},
}

// findCrashMarker returns the most specific marker that occurs in output.
func findCrashMarker(output string) (crashMarker, bool) {
	for _, marker := range crashMarkers {
		if strings.Contains(output, marker.text) {
			return marker, true
		}
	}
	return crashMarker{}, false
}

// crashFailure returns the failure of a seed during which the process died.
func crashFailure(job Job, seed int64, outcome testbin.Outcome) Failure {
	class := Exit
	if marker, ok := findCrashMarker(outcome.Output); ok {
		class = marker.class
	}
	description := DescribeDeath(outcome)
	if class == Race { // The exit status adds nothing to a race report.
		description = crashExcerpt(outcome.Output)
	}
	failure := newProcessFailure(job, seed, class, "", description)
	failure.KilledEachTime = outcome.KilledEachTime
	failure.OutOfResources = killed.Starved(outcome.Output)
	return failure
}

// DescribeDeath says how a process ended prematurely, and quotes the output that explains it.
func DescribeDeath(outcome testbin.Outcome) contract.Message {
	return contract.Join("\n", describeExit(outcome), crashExcerpt(outcome.Output))
}

// describeExit says in one line how a process ended prematurely.
func describeExit(outcome testbin.Outcome) contract.Message {
	switch {
	case outcome.KilledEachTime:
		return contract.Say("the process died (%v), in each of %d attempts at this seed",
			outcome.ExitErr, killed.Attempts)
	case outcome.ExitErr != nil:
		return contract.Say("the process died (%v)", outcome.ExitErr)
	default:
		return contract.Say("the process exited without a result for this seed")
	}
}

// crashExcerpt returns the part of a process's output that explains its crash, with the reason
// first. It omits the debug output that students' code usually prints before the crash.
func crashExcerpt(output string) contract.Message {
	const maxLines = 60

	output = strings.TrimSpace(output)
	lines := strings.Split(output, "\n")
	marker, ok := findCrashMarker(output)
	if !ok {
		return lastLineWithContext(lines)
	}

	hasMarker := func(line string) bool { return strings.Contains(line, marker.text) }
	lines = lines[slices.IndexFunc(lines, hasMarker):]
	if marker.class == Race {
		lines = shortenRaceReport(lines)
	}
	if omitted := len(lines) - maxLines; omitted > 0 {
		return contract.Say("%s\n… %d more lines", strings.Join(lines[:maxLines], "\n"), omitted)
	}
	return contract.Verbatim(strings.Join(lines, "\n"))
}

// lastLineWithContext returns the last line, which is probably the message of log.Fatal, and then
// a few lines that precede it.
func lastLineWithContext(lines []string) contract.Message {
	const contextLines = 10

	last := len(lines) - 1
	if last == 0 {
		return contract.Verbatim(lines[last])
	}
	preceding := lines[max(0, last-contextLines):last]
	return contract.Say("%s\nBefore that it wrote:\n%s", lines[last],
		strings.Join(preceding, "\n"))
}

// shortenRaceReport reduces a report of the race detector to the two conflicting accesses. Of each
// stack it keeps the innermost frame, and the frames in the code under test.
func shortenRaceReport(lines []string) []string {
	var kept []string
	isInnermost := true
	// The accesses are followed by sections such as "Goroutine 9 (running) created at:".
	for len(lines) > 0 && !strings.HasPrefix(lines[0], "Goroutine ") {
		frame, isFrame := parseFrame(lines)
		if !isFrame {
			kept = append(kept, lines[0])
			lines = lines[1:]
			isInnermost = true
			continue
		}
		if isInnermost || IsUnderTest(frame) {
			kept = append(kept, lines[:linesPerFrame]...)
		}
		lines = lines[linesPerFrame:]
		isInnermost = false
	}
	trimmed := strings.TrimSpace(strings.Join(kept, "\n"))
	return strings.Split(trimmed, "\n")
}
